//! Reads one item of MessagePack, or skips a whole value. An *item* is a scalar, or the header of a
//! sequence or a map. Its first byte is the *marker*.

/// How deeply sequences, maps and structs may nest. The limit protects the stack from damaged
/// bytes.
pub const MAX_DEPTH: usize = 128;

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

/// Takes a big-endian number of `WIDTH` bytes from `rest`.
#[inline(always)]
fn number<const WIDTH: usize>(rest: &mut &[u8]) -> Option<u64> {
    let (bytes, after) = rest.split_first_chunk::<WIDTH>()?;
    *rest = after;
    Some(bytes.iter().fold(0, |number, byte| number << 8 | u64::from(*byte)))
}

/// Takes a length of `WIDTH` bytes from `rest`, and then that many bytes, which it returns.
#[inline(always)]
fn with_length<'a, const WIDTH: usize>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = number::<WIDTH>(rest)? as usize;
    rest.split_off(..length)
}

/// The size of an item in bytes, including its marker, indexed by marker. 0 for sequences and maps,
/// and wherever the marker alone does not give the size.
const FIXED_BYTES: [u8; 256] = {
    let mut sizes = [0; 256];
    let mut marker = 0;
    while marker < sizes.len() {
        sizes[marker] = match marker as u8 {
            0x00..=0x7f | 0xc0 | 0xc2 | 0xc3 | 0xe0..=0xff => 1,
            short_string @ 0xa0..=0xbf => 1 + (short_string & 0x1f),
            0xcc | 0xd0 => 2,
            0xcd | 0xd1 => 3,
            0xca | 0xce | 0xd2 => 5,
            0xcb | 0xcf | 0xd3 => 9,
            _ => 0,
        };
        marker += 1;
    }
    sizes
};

/// The size of the first value of `bytes`, if it is complete and nests at most [`MAX_DEPTH`] levels.
#[inline(always)]
pub(crate) fn value_bytes(bytes: &[u8]) -> Option<usize> {
    let end = skip(bytes, 0, MAX_DEPTH)?;
    (end <= bytes.len()).then_some(end)
}

/// Skips the value at `start`, and returns its end. The end may be beyond the bytes: the next read
/// notices that. Every message is skipped at least once, so the common items come first.
#[inline(always)]
fn skip(bytes: &[u8], start: usize, depth: usize) -> Option<usize> {
    let marker = *bytes.get(start)?;
    let fixed = FIXED_BYTES[usize::from(marker)];
    if fixed != 0 {
        return Some(start + usize::from(fixed));
    }
    match marker {
        0xc4 => Some(start + 2 + usize::from(*bytes.get(start + 1)?)),
        0x80..=0x8f => skip_parts(bytes, start + 1, usize::from(marker & 0x0f) * 2, depth),
        _ => skip_other(bytes, start, depth),
    }
}

#[inline(never)]
fn skip_other(bytes: &[u8], start: usize, depth: usize) -> Option<usize> {
    let mut rest = &bytes[start..];
    let item = Item::read(&mut rest)?;
    let after = bytes.len() - rest.len();
    match item {
        Item::Seq(length) => skip_parts(bytes, after, length, depth),
        Item::Map(length) => skip_parts(bytes, after, length.checked_mul(2)?, depth),
        _ => Some(after),
    }
}

/// Skips `parts` values, and returns the end of the last. The recursion is in this separate
/// function, so that `skip` can be inlined and a number needs no call.
fn skip_parts(bytes: &[u8], start: usize, mut parts: usize, depth: usize) -> Option<usize> {
    let depth = depth.checked_sub(1)?;
    let mut end = start;
    while parts != 0 {
        end = skip(bytes, end, depth)?;
        parts -= 1;
    }
    Some(end)
}
