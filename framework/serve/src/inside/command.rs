//! Describes a command briefly, without knowing its type.

use lab_messages::{Command, in_brief};
use labgob::Value;

const CHARS_MAX: usize = 40;
const WORDS_MAX: usize = 5;
const DEPTH_MAX: usize = 8;

/// Describes a command by its variant names and its strings, such as `Put x 1`. Numbers are left
/// out, because they are mostly IDs.
pub(super) fn describe(command: Command<'_>) -> Vec<String> {
    if command.is_blank() {
        return vec!["blank".to_owned()];
    }
    let Ok(value) = Value::parse(command.bytes()) else {
        return vec![format!("{} bytes", command.bytes().len())];
    };
    let mut words = Vec::new();
    collect_words(value, DEPTH_MAX, &mut words);
    words.truncate(WORDS_MAX);
    if words.is_empty() { vec![in_brief(value)] } else { words }
}

fn collect_words(value: Value<'_>, depth: usize, words: &mut Vec<String>) {
    let Some(depth) = depth.checked_sub(1) else { return };
    if let Some(text) = value.as_str() {
        words.extend((!text.is_empty()).then(|| shortened(text)));
    } else if let Some(inner) = value.as_bytes().and_then(|bytes| Value::parse(bytes).ok()) {
        collect_words(inner, depth, words);
    } else if let Some(entries) = value.as_map() {
        // A struct with one field looks like a variant, but fields are not capitalised.
        words
            .extend(value.variant().filter(|it| it.starts_with(char::is_uppercase)).map(shortened));
        entries.into_iter().for_each(|(_, inner)| collect_words(inner, depth, words));
    } else if let Some(elements) = value.elements() {
        elements.take(CHARS_MAX).for_each(|inner| collect_words(inner, depth, words));
    }
}

/// Truncates a long text. Unlike `lab_messages::cut`, it does not need a copy of the whole text.
pub(crate) fn shortened(text: &str) -> String {
    match text.char_indices().nth(CHARS_MAX) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use serde::Serialize;

    use super::*;

    #[derive(Serialize)]
    enum Kind {
        Get,
        Put(&'static str, String),
    }

    #[derive(Serialize)]
    struct Op {
        client: u64,
        kind: Kind,
        key: &'static str,
    }

    fn described(command: &impl Serialize) -> String {
        describe(Command::Plain(&labgob::to_bytes(command).expect("it can be encoded"))).join(" ")
    }

    #[test]
    fn commands_of_any_design_get_words() {
        assert_eq!(described(&Op { client: 7, kind: Kind::Get, key: "x" }), "Get x");
        assert_eq!(
            described(&Op { client: 7, kind: Kind::Put("x", "1".into()), key: "" }),
            "Put x 1"
        );
        assert_eq!(
            described(&Kind::Put("x", "é".repeat(999))),
            format!("Put x {}...", "é".repeat(CHARS_MAX))
        );
        assert_eq!(described(&(1, 2)), "[1, 2]");
        assert_eq!(describe(Command::Plain(b"\xc1 no labgob")), ["11 bytes"]);
        assert_eq!(describe(Command::Plain(b"")), ["blank"]);
    }
}
