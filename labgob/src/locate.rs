//! Finds the cause and the place of an error, after decoding has failed.

use rmp_serde::decode::Error;

use crate::decode_error::DecodeErrorKind;
use crate::item::{Item, MAX_DEPTH};
use crate::value::Value;

/// Joins two paths: `entries` and `[2].command` give `entries[2].command`.
pub(crate) fn joined(outer: &str, inner: &str) -> String {
    if outer.is_empty() || inner.is_empty() || inner.starts_with('[') {
        format!("{outer}{inner}")
    } else {
        format!("{outer}.{inner}")
    }
}

/// The suffix `, in PATH` for an error message. Empty if the path is empty.
pub(crate) fn in_path(path: &str) -> String {
    if path.is_empty() { String::new() } else { format!(", in {path}") }
}

/// Why `bytes` do not begin with a complete value.
#[cold]
pub(crate) fn damage(bytes: &[u8]) -> DecodeErrorKind {
    let mut rest = bytes;
    // For each open container, how many of its parts are still to come.
    let mut open = vec![1_usize];
    while let Some(parts) = open.pop() {
        if parts == 0 {
            continue;
        }
        open.push(parts - 1);
        // These are MessagePack's unused marker and its extension types.
        if let Some(marker @ (0xc1 | 0xc7..=0xc9 | 0xd4..=0xd8)) = rest.first() {
            return DecodeErrorKind::Malformed(format!("a value begins with {marker:#x}"));
        }
        match Item::read(&mut rest) {
            None => break,
            Some(Item::Seq(length)) => open.push(length),
            Some(Item::Map(length)) => open.push(length.saturating_mul(2)),
            Some(_) => {}
        }
        if MAX_DEPTH + 1 < open.len() {
            return DecodeErrorKind::TooDeep;
        }
    }
    let needed = open.into_iter().fold(1, usize::saturating_add);
    DecodeErrorKind::CutShort { needed, left: bytes.len() }
}

/// The path and the offset of the part of `value` at which `decode` fails with `kind`.
///
/// `rmp-serde` does not report how far it has read. So a binary search finds the shortest prefix of
/// the bytes on which `decode` fails for a reason other than the end of its input.
#[cold]
pub(crate) fn wrong_part<'de>(
    value: Value<'de>,
    kind: &DecodeErrorKind,
    decode: fn(&'de [u8]) -> Option<Error>,
) -> (String, usize) {
    let bytes = value.bytes();
    let mut too_short = 0;
    let mut enough = bytes.len();
    while too_short + 1 < enough {
        let middle = too_short.midpoint(enough);
        match decode(&bytes[..middle]) {
            Some(Error::InvalidMarkerRead(_) | Error::InvalidDataRead(_)) => too_short = middle,
            _ => enough = middle,
        }
    }

    let offset_of = |part: Value<'_>| part.bytes().as_ptr().addr() - bytes.as_ptr().addr();
    let has_last_byte = |part: Value<'_>| {
        offset_of(part) < enough && enough <= offset_of(part) + part.bytes().len()
    };
    let mut around = vec![(String::new(), value)];
    while let Some((path, outer)) = around.last()
        && let Some((step, part)) = parts(*outer).find(|(_, part)| has_last_byte(*part))
    {
        around.push((joined(path, &step), part));
    }
    // serde reports a missing field only after it has read the last part of the struct. So go back
    // to the innermost struct that lacks the field.
    if let DecodeErrorKind::MissingField(name) = kind {
        let lacks_it = |part: &Value<'_>| part.fields().is_some() && part.field(name).is_none();
        around.retain(|(_, part)| lacks_it(part));
    }
    around.pop().map(|(path, part)| (path, offset_of(part))).unwrap_or_default()
}

/// The fields or elements of a value, each with its step in a path.
fn parts(value: Value<'_>) -> impl Iterator<Item = (String, Value<'_>)> {
    let fields = value.fields().into_iter().flatten();
    let elements = value.elements().into_iter().flatten().enumerate();
    let fields = fields.map(|(name, field)| (name.escape_ascii().to_string(), field));
    fields.chain(elements.map(|(index, element)| (format!("[{index}]"), element)))
}
