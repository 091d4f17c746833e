//! The tag that an [`Encoder`](crate::Encoder) writes before each value, with the name of its type.
//!
//! No value begins like a tag. So a decoder can also read values without one, as
//! [`to_bytes`](crate::to_bytes) writes them.

/// The tag of a value with the same type as the previous one. It saves space, because a log has
/// many entries of one type. MessagePack never uses this byte.
const SAME_TYPE: u8 = 0xc1;

/// MessagePack's "ext 8" and "ext 32": the length of the name follows, then the kind, then the name.
const SHORT_NAME: u8 = 0xc7;
const LONG_NAME: u8 = 0xc9;
const KIND: u8 = b'T';

/// Writes the tag of a value of type `name`, which follows a value of type `before`.
pub(crate) fn write(bytes: &mut Vec<u8>, name: &str, before: Option<&str>) {
    if before == Some(name) {
        return bytes.push(SAME_TYPE);
    }
    match u8::try_from(name.len()) {
        Ok(length) => bytes.extend_from_slice(&[SHORT_NAME, length]),
        Err(_) => {
            bytes.push(LONG_NAME);
            bytes.extend_from_slice(&(name.len() as u32).to_be_bytes());
        }
    }
    bytes.push(KIND);
    bytes.extend_from_slice(name.as_bytes());
}

/// Takes the tag from `rest`, and returns the name of the next value's type. `None` if there is no
/// tag, or a damaged one; then `rest` does not change.
#[inline]
pub(crate) fn read<'a>(rest: &mut &'a [u8], before: Option<&'a str>) -> Option<&'a str> {
    let (length, after) = match **rest {
        [SAME_TYPE, ref after @ ..] if before.is_some() => {
            *rest = after;
            return before;
        }
        [SHORT_NAME, length, KIND, ref after @ ..] => (usize::from(length), after),
        [LONG_NAME, a, b, c, d, KIND, ref after @ ..] => {
            (u32::from_be_bytes([a, b, c, d]) as usize, after)
        }
        _ => return None,
    };
    let (name, after) = after.split_at_checked(length)?;
    let name = str::from_utf8(name).ok()?;
    *rest = after;
    Some(name)
}
