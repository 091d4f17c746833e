//! Reads a message without knowing its type.

/// How deeply sequences, maps and structs may nest. The limit protects the stack from damaged
/// bytes.
const MAX_DEPTH: usize = 128;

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
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { bytes }
    }

    /// The value's bytes. Two values of one type are equal if their bytes are.
    /// [`from_bytes`](crate::from_bytes) can read them.
    pub fn bytes(self) -> &'a [u8] {
        self.bytes
    }

    /// An integer that is not negative.
    pub fn as_u64(self) -> Option<u64> {
        match self.item()? {
            Item::Unsigned(value) => Some(value),
            _ => None,
        }
    }

    /// A boolean.
    pub fn as_bool(self) -> Option<bool> {
        match self.item()? {
            Item::Bool(value) => Some(value),
            _ => None,
        }
    }

    /// Whether it is an option without a value.
    pub fn is_none(self) -> bool {
        matches!(self.item(), Some(Item::Nil))
    }

    /// A sequence of `u8`.
    pub fn as_bytes(self) -> Option<&'a [u8]> {
        match self.item()? {
            Item::Bytes(value) => Some(value),
            Item::Seq(0) => Some(&[]), // an empty sequence of any type
            _ => None,
        }
    }

    /// The elements of a sequence, unless they are `u8`. Stops early if the bytes are damaged.
    pub fn elements(self) -> Option<impl Iterator<Item = Self>> {
        let mut rest = self.bytes;
        let Item::Seq(count) = Item::read(&mut rest)? else { return None };
        Some((0..count).map_while(move |_| Self::next(&mut rest)))
    }

    /// The names and values of a struct's fields. A variant with data has one field, named after
    /// the variant. Stops early if the bytes are damaged.
    pub fn fields(self) -> Option<impl Iterator<Item = (&'a [u8], Self)>> {
        let mut rest = self.bytes;
        let Item::Map(count) = Item::read(&mut rest)? else { return None };
        Some((0..count).map_while(move |_| match Item::read(&mut rest)? {
            Item::Str(name) => Some((name, Self::next(&mut rest)?)),
            _ => None,
        }))
    }

    /// The field with this name.
    pub fn field(self, name: &str) -> Option<Self> {
        self.fields()?.find(|(field, _)| *field == name.as_bytes()).map(|(_, value)| value)
    }

    /// Takes the first value of `rest`, if it is complete.
    #[inline(always)]
    pub(crate) fn next(rest: &mut &'a [u8]) -> Option<Self> {
        let bytes = *rest;
        skip(rest, MAX_DEPTH)?;
        Some(Self { bytes: &bytes[..bytes.len() - rest.len()] })
    }

    #[inline(always)]
    fn item(self) -> Option<Item<'a>> {
        Item::read(&mut { self.bytes })
    }
}

/// The beginning of a value: the whole value, or the number of its parts.
pub(crate) enum Item<'a> {
    Nil,
    Bool(bool),
    Unsigned(u64),
    /// A negative or a floating-point number.
    OtherNumber,
    Str(&'a [u8]),
    Bytes(&'a [u8]),
    Seq(usize),
    /// Each entry is a key and a value.
    Map(usize),
}

impl<'a> Item<'a> {
    /// Takes an item from `rest`. The numbers come from the MessagePack specification.
    #[inline(always)]
    pub(crate) fn read(rest: &mut &'a [u8]) -> Option<Self> {
        let marker = *rest.split_off_first()?;
        // Most items are names and small numbers. Two tests are faster than the table of a `match`.
        if let 0xa0..=0xbf = marker {
            return Some(Self::Str(rest.split_off(..usize::from(marker & 0x1f))?));
        } else if marker < 0x80 {
            return Some(Self::Unsigned(marker.into()));
        }
        Some(match marker {
            0x80..=0x8f => Self::Map((marker & 0x0f).into()),
            0x90..=0x9f => Self::Seq((marker & 0x0f).into()),
            0xc0 => Self::Nil,
            0xc2 | 0xc3 => Self::Bool(marker == 0xc3),
            0xc4 => Self::Bytes(with_length::<1>(rest)?),
            0xc5 => Self::Bytes(with_length::<2>(rest)?),
            0xc6 => Self::Bytes(with_length::<4>(rest)?),
            0xca | 0xcb => rest.split_off(..4 << (marker - 0xca)).and(Some(Self::OtherNumber))?,
            0xcc => Self::Unsigned(number::<1>(rest)?),
            0xcd => Self::Unsigned(number::<2>(rest)?),
            0xce => Self::Unsigned(number::<4>(rest)?),
            0xcf => Self::Unsigned(number::<8>(rest)?),
            0xd0..=0xd3 => rest.split_off(..1 << (marker - 0xd0)).and(Some(Self::OtherNumber))?,
            0xd9 => Self::Str(with_length::<1>(rest)?),
            0xda => Self::Str(with_length::<2>(rest)?),
            0xdb => Self::Str(with_length::<4>(rest)?),
            0xdc => Self::Seq(number::<2>(rest)? as usize),
            0xdd => Self::Seq(number::<4>(rest)? as usize),
            0xde => Self::Map(number::<2>(rest)? as usize),
            0xdf => Self::Map(number::<4>(rest)? as usize),
            0xe0..=0xff => Self::OtherNumber,
            _ => return None, // labgob writes no others
        })
    }
}

/// A number of `WIDTH` bytes.
#[inline(always)]
fn number<const WIDTH: usize>(rest: &mut &[u8]) -> Option<u64> {
    let (bytes, after) = rest.split_first_chunk::<WIDTH>()?;
    *rest = after;
    Some(bytes.iter().fold(0, |number, byte| number << 8 | u64::from(*byte)))
}

/// The number of bytes that the length before them gives.
#[inline(always)]
fn with_length<'a, const WIDTH: usize>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = number::<WIDTH>(rest)? as usize;
    rest.split_off(..length)
}

/// Skips a value that nests at most `depth` levels deep.
#[inline(always)]
fn skip(rest: &mut &[u8], depth: usize) -> Option<()> {
    let parts = match Item::read(rest)? {
        Item::Seq(length) => length,
        Item::Map(length) => length.checked_mul(2)?,
        _ => return Some(()),
    };
    skip_parts(rest, parts, depth.checked_sub(1)?)
}

/// The recursion is in a function of its own, so that skipping a number needs no call.
fn skip_parts(rest: &mut &[u8], parts: usize, depth: usize) -> Option<()> {
    (0..parts).try_for_each(|_| skip(rest, depth))
}
