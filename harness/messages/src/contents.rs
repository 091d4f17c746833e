//! Shows the contents of a message, without knowing its type.

use labgob::{Value, from_bytes};

/// The value on one line, with the number of bytes instead of the bytes:
/// `{term: 3, entries: [{term: 3, command: <7 bytes>}]}`.
pub fn in_one_line(value: Value<'_>) -> String {
    if let Some(fields) = value.fields() {
        let fields =
            fields.map(|(name, it)| format!("{}: {}", name.escape_ascii(), in_one_line(it)));
        format!("{{{}}}", fields.collect::<Vec<_>>().join(", "))
    } else if let Some(elements) = value.elements() {
        format!("[{}]", elements.map(in_one_line).collect::<Vec<_>>().join(", "))
    } else if let Some(bytes) = value.as_bytes() {
        format!("<{} bytes>", bytes.len())
    } else if let Some(number) = value.as_u64() {
        number.to_string()
    } else if let Some(is_true) = value.as_bool() {
        is_true.to_string()
    } else if value.is_none() {
        "none".to_owned()
    } else if let Ok(number) = from_bytes::<i64>(value.bytes()) {
        number.to_string()
    } else if let Ok(number) = from_bytes::<f64>(value.bytes()) {
        number.to_string()
    } else {
        from_bytes::<&str>(value.bytes()).map_or("?".to_owned(), |text| format!("{text:?}"))
    }
}

/// Like [`in_one_line`], for a sentence. Long lists and texts are shortened, so that all fields fit.
pub fn in_brief(value: Value<'_>) -> String {
    const FIELD_CHARS_MAX: usize = 60;
    const CHARS_MAX: usize = 220;
    let cut = |text: String, most: usize| match text.char_indices().nth(most) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    };
    let whole = in_one_line(value);
    if whole.len() <= FIELD_CHARS_MAX / 2 {
        whole
    } else if let Some(fields) = value.fields() {
        let fields = fields.map(|(name, it)| format!("{}: {}", name.escape_ascii(), in_brief(it)));
        cut(format!("{{{}}}", fields.collect::<Vec<_>>().join(", ")), CHARS_MAX)
    } else if let Some(elements) = value.elements() {
        format!("<{}>", lab_record::counted(elements.count(), "item", "items"))
    } else {
        cut(whole, FIELD_CHARS_MAX)
    }
}

#[cfg(test)]
mod tests {
    use labgob::to_bytes;

    use super::*;

    #[test]
    fn every_kind_of_value_is_shown() {
        let value = (u64::MAX, -33, i64::MIN, 0.5, true, None::<u8>, "a \"b\"", [0_u64; 0]);
        assert_eq!(
            in_one_line(Value::new(&to_bytes(&value).expect("it can be encoded"))),
            r#"[18446744073709551615, -33, -9223372036854775808, 0.5, true, none, "a \"b\"", []]"#
        );
    }

    #[test]
    fn damaged_bytes_are_shown() {
        for first in 0..=u8::MAX {
            assert_ne!(in_one_line(Value::new(&[first, 0xc1])), "", "marker {first:#x}");
        }
        assert_eq!(in_one_line(Value::new(&[0x91; 100_000])), "[]", "it is nested too deeply");
    }
}
