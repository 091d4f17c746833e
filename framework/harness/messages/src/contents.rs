//! Shortens the contents of a message, without knowing its type.

use labgob::Value;

const FIELD_CHARS_MAX: usize = 60;
const CHARS_MAX: usize = 220;

/// Formats a value for a one-line message. Long lists and strings are shortened, so that all fields
/// fit.
pub fn in_brief(value: Value<'_>) -> String {
    let whole = value.to_string();
    if whole.len() <= FIELD_CHARS_MAX / 2 {
        whole
    } else if let Some(entries) = value.as_map() {
        let entries: Vec<String> = entries.into_iter().map(entry_in_brief).collect();
        cut(format!("{{{}}}", entries.join(", ")), CHARS_MAX)
    } else if let Some(elements) = value.elements() {
        format!("<{}>", lab_report::counted(elements.count(), "item", "items"))
    } else {
        cut(whole, FIELD_CHARS_MAX)
    }
}

fn entry_in_brief((key, value): (Value<'_>, Value<'_>)) -> String {
    match key.as_str() {
        Some(name) => format!("{}: {}", name.escape_debug(), in_brief(value)),
        None => format!("{} => {}", in_brief(key), in_brief(value)),
    }
}

/// Truncates `text` to `chars_max` characters, and adds `...` if it was longer.
pub fn cut(text: String, chars_max: usize) -> String {
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use labgob::to_bytes;

    use super::*;

    #[test]
    fn a_map_shows_its_keys_of_any_kind() {
        let groups = BTreeMap::from([(7, vec!["a"]), (101, vec!["a server"; 9])]);
        let bytes = to_bytes(&BTreeMap::from([("groups", groups)])).expect("it can be encoded");
        assert_eq!(in_brief(Value::new(&bytes)), r#"{groups: {7 => ["a"], 101 => <9 items>}}"#);
    }

    #[test]
    fn damaged_bytes_are_shown() {
        for first in 0..=u8::MAX {
            assert_ne!(in_brief(Value::new(&[first, 0xc1])), "", "marker {first:#x}");
        }
        assert_eq!(in_brief(Value::new(&[0x91; 100_000])), "?", "it is nested too deeply");
    }
}
