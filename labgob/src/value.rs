//! Reads a message without knowing its type.

use std::fmt;

use crate::item::{Item, value_bytes};
use crate::parts::{Elements, Fields};
use crate::{DecodeError, Decoder, from_bytes};

/// An encoded value, which you read by the names of its fields, without knowing its type.
///
/// The battery reads the messages of a submission this way. Nothing is decoded before you ask for
/// it. If a part does not exist or has another kind, you get `None`.
///
/// ```
/// #[derive(serde::Serialize)]
/// struct RequestVoteArgs { term: u64, candidate_id: usize }
///
/// let bytes = labgob::to_bytes(&RequestVoteArgs { term: 3, candidate_id: 1 })?;
/// let message = labgob::Value::new(&bytes);
/// assert_eq!(message.field("term").and_then(labgob::Value::as_u64), Some(3));
/// assert_eq!(message.field("leader_id"), None);
/// # Ok::<(), labgob::EncodeError>(())
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Value<'a> {
    bytes: &'a [u8],
}

impl<'a> Value<'a> {
    /// The value at the beginning of `bytes`, which [`to_bytes`](crate::to_bytes) wrote.
    #[inline]
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { bytes }
    }

    /// The value's bytes. Two values of one type are equal if their bytes are.
    /// [`from_bytes`](crate::from_bytes) can read them.
    #[inline]
    pub fn bytes(self) -> &'a [u8] {
        self.bytes
    }

    /// An integer that is not negative.
    #[inline]
    pub fn as_u64(self) -> Option<u64> {
        match self.item()? {
            Item::Unsigned(value) => Some(value),
            _ => None,
        }
    }

    /// A boolean.
    #[inline]
    pub fn as_bool(self) -> Option<bool> {
        match self.item()? {
            Item::Bool(value) => Some(value),
            _ => None,
        }
    }

    /// Whether the value is the `None` of an option.
    #[inline]
    pub fn is_none(self) -> bool {
        matches!(self.item(), Some(Item::Nil))
    }

    /// A sequence of `u8`.
    #[inline]
    pub fn as_bytes(self) -> Option<&'a [u8]> {
        match self.item()? {
            Item::Bytes(value) => Some(value),
            Item::Seq(0) => Some(&[]), // an empty sequence of any type
            _ => None,
        }
    }

    /// The elements of a sequence, unless they are `u8`. Stops early if the bytes are damaged.
    #[inline]
    pub fn elements(self) -> Option<Elements<'a>> {
        Elements::of(self.bytes)
    }

    /// The names and values of a struct's fields. A variant with data has one field, named after
    /// the variant. Stops early if the bytes are damaged.
    #[inline]
    pub fn fields(self) -> Option<Fields<'a>> {
        Fields::of(self.bytes)
    }

    /// The field with this name. Reads only the fields up to it.
    pub fn field(self, name: &str) -> Option<Self> {
        self.fields()?.find(|(field, _)| *field == name.as_bytes()).map(|(_, value)| value)
    }

    /// An integer that fits an `i64`.
    pub fn as_i64(self) -> Option<i64> {
        from_bytes(Self::next(&mut { self.bytes })?.bytes).ok()
    }

    /// A string, a character, or the name of a variant without data.
    pub fn as_str(self) -> Option<&'a str> {
        match self.item()? {
            Item::Str(text) => str::from_utf8(text).ok(),
            _ => None,
        }
    }

    /// The name of a variant. A string, and a struct with one field, look like variants too.
    pub fn variant(self) -> Option<&'a str> {
        match self.item()? {
            Item::Map(1) => str::from_utf8(self.fields()?.next()?.0).ok(),
            _ => self.as_str(),
        }
    }

    /// The keys and values of a map or a struct.
    pub fn as_map(self) -> Option<Vec<(Self, Self)>> {
        let mut rest = self.bytes;
        let Item::Map(count) = Item::read(&mut rest)? else { return None };
        (0..count).map(|_| Some((Self::next(&mut rest)?, Self::next(&mut rest)?))).collect()
    }

    /// Takes the first value of `rest`, if it is complete.
    #[inline(always)]
    pub(crate) fn next(rest: &mut &'a [u8]) -> Option<Self> {
        let (bytes, after) = rest.split_at(value_bytes(rest)?);
        *rest = after;
        Some(Self { bytes })
    }

    #[inline(always)]
    fn item(self) -> Option<Item<'a>> {
        Item::read(&mut { self.bytes })
    }

    /// The only value of `bytes`. Unlike [`Value::new`], this checks the bytes.
    ///
    /// # Errors
    /// If the bytes are damaged, or have no value, or more than one.
    pub fn parse(bytes: &'a [u8]) -> Result<Self, DecodeError> {
        let mut decoder = Decoder::new(bytes);
        let value = decoder.value()?;
        decoder.finish()?;
        Ok(value)
    }

    /// All values that an [`Encoder`](crate::Encoder) wrote.
    ///
    /// # Errors
    /// If the bytes are damaged.
    pub fn parse_all(bytes: &'a [u8]) -> Result<Vec<Self>, DecodeError> {
        let mut decoder = Decoder::new(bytes);
        let mut values = Vec::new();
        while !decoder.is_at_end() {
            values.push(decoder.value()?);
        }
        Ok(values)
    }
}

/// Prints the value on one line, and only the length of a byte string:
/// `{term: 3, entries: [{term: 3, command: <7 bytes>}]}`. Damaged bytes are `?`.
impl fmt::Display for Value<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(value) = Self::next(&mut { self.bytes }) else { return f.write_str("?") };
        match value.item() {
            None => f.write_str("?"),
            Some(Item::Nil) => f.write_str("none"),
            Some(Item::Bool(truth)) => write!(f, "{truth}"),
            Some(Item::Unsigned(number)) => write!(f, "{number}"),
            Some(Item::OtherNumber) => match value.as_i64() {
                Some(number) => write!(f, "{number}"),
                None => write!(f, "{:?}", from_bytes(value.bytes).unwrap_or(f64::NAN)),
            },
            Some(Item::Str(text)) => write!(f, "{:?}", String::from_utf8_lossy(text)),
            Some(Item::Bytes(bytes)) => write!(f, "<{} bytes>", bytes.len()),
            Some(Item::Seq(_)) => {
                let elements = value.elements().into_iter().flatten();
                let elements: Vec<_> = elements.map(|element| element.to_string()).collect();
                write!(f, "[{}]", elements.join(", "))
            }
            Some(Item::Map(_)) => {
                let entry = |(key, value): (Self, Self)| match key.as_str() {
                    Some(name) => format!("{}: {value}", name.escape_debug()),
                    None => format!("{key} => {value}"),
                };
                let entries: Vec<_> = value.as_map().into_iter().flatten().map(entry).collect();
                write!(f, "{{{}}}", entries.join(", "))
            }
        }
    }
}
