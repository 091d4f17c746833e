//! Shows and changes the contents of a message, without knowing its type.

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

/// The bytes of the same struct, with new contents in some fields. Ignores fields that the struct
/// does not have.
pub fn with_fields(message: Value<'_>, contents: &[(&str, Vec<u8>)]) -> Vec<u8> {
    let bytes = message.bytes();
    let (mut changed, mut copied) = (Vec::with_capacity(bytes.len()), 0);
    for (name, value) in message.fields().into_iter().flatten() {
        if let Some((_, content)) = contents.iter().find(|(field, _)| field.as_bytes() == name) {
            let start = value.bytes().as_ptr().addr() - bytes.as_ptr().addr();
            changed.extend_from_slice(&bytes[copied..start]);
            changed.extend_from_slice(content);
            copied = start + value.bytes().len();
        }
    }
    changed.extend_from_slice(&bytes[copied..]);
    changed
}

/// The bytes of a sequence of encoded elements: "array 32" in the MessagePack specification.
pub fn sequence(elements: &[Vec<u8>]) -> Vec<u8> {
    let length = u32::try_from(elements.len()).expect("a message has fewer elements");
    [&[0xdd][..], &length.to_be_bytes(), &elements.concat()].concat()
}

#[cfg(test)]
mod tests {
    use labgob::to_bytes;
    use serde::{Deserialize, Serialize};

    use super::*;

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Entry {
        term: u64,
        command: Vec<u8>,
    }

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

    /// The battery repeats messages that it has seen, with other contents.
    #[test]
    fn a_changed_message_has_the_new_contents() {
        #[derive(Debug, PartialEq, Serialize, Deserialize)]
        struct Args {
            term: u64,
            entries: Vec<Entry>,
            commit: u64,
        }
        let encoded = |args: &Args| to_bytes(args).expect("it can be encoded");
        let entry = |term| Entry { term, command: b"set x 1".to_vec() };
        let seen = encoded(&Args { term: 3, entries: vec![entry(2)], commit: 1 });
        let entries = Value::new(&seen).field("entries").and_then(Value::elements);
        let first = entries.expect("a sequence").next().expect("an entry");

        let term = |term: u64| to_bytes(&term).expect("a number");
        let entries =
            [5, 6].map(|number| with_fields(first, &[("term", term(number)), ("none", vec![])]));
        let changed = with_fields(
            Value::new(&seen),
            &[("term", term(1 << 40)), ("entries", sequence(&entries))],
        );
        let meant = Args { term: 1 << 40, entries: vec![entry(5), entry(6)], commit: 1 };
        assert_eq!(from_bytes(&changed), Ok(meant));
        assert_eq!(
            in_one_line(Value::new(&changed)),
            "{term: 1099511627776, entries: [{term: 5, command: <7 bytes>}, {term: 6, command: <7 bytes>}], \
             commit: 1}"
        );
    }
}
