//! Turns bytes into values, with `rmp-serde`.

use std::any::type_name;

use rmp_serde::decode::Error;
use serde::Deserialize;

use crate::buffered::{Bytes, Reader};
use crate::decode_error::{DecodeError, DecodeErrorKind};
use crate::type_name::{fields_of, is_same_shape, is_same_type, loses_a_field, short_name};
use crate::value::Value;
use crate::{locate, type_tag};

/// Reads the values of a buffer, in the order in which [`Encoder`](crate::Encoder) wrote them.
///
/// Read each value as the type that was saved, or as one of the same shape. A saved `&T` can be
/// read as `T`, a slice as a `Vec`, an integer as any integer that can hold it, and a struct as
/// another one with the same fields.
#[derive(Clone, Debug)]
pub struct Decoder<'de> {
    rest: &'de [u8],
    total_bytes: usize,
    /// How many values it has read.
    count: usize,
    /// The type that the last value was saved as, if the buffer names it.
    saved_as: Option<&'de str>,
    /// The last pair of type names, saved and read, that meant the same type. It spares the next
    /// value the comparison.
    same_types: (&'de str, &'static str),
}

/// The result of `Decoder::peek`: the next value, its type tag, and the bytes after it.
struct Next<'de> {
    value: Value<'de>,
    saved_as: Option<&'de str>,
    after: &'de [u8],
}

impl<'de> Decoder<'de> {
    /// Creates a decoder for `bytes`.
    #[inline]
    pub fn new(bytes: &'de [u8]) -> Self {
        Self {
            rest: bytes,
            total_bytes: bytes.len(),
            count: 0,
            saved_as: None,
            same_types: ("", ""),
        }
    }

    /// Reads the next value.
    ///
    /// # Errors
    /// If the next value was saved as another type, or if there is none. The decoder does not move
    /// then, so you may try another type.
    pub fn decode<T: Deserialize<'de>>(&mut self) -> Result<T, DecodeError> {
        let read_as = type_name::<T>();
        let next = self.peek(read_as)?;
        if let Some(saved_as) = next.saved_as {
            self.check_type(&next, saved_as, read_as, fields_of::<T>)?;
        }
        match deserialize(next.value.bytes()) {
            Ok(value) => {
                self.pass(&next);
                Ok(value)
            }
            Err(error) => {
                Err(self.unreadable(&next, read_as, &error, |bytes| deserialize::<T>(bytes).err()))
            }
        }
    }

    /// Reads the next value without knowing its type.
    ///
    /// # Errors
    /// If there is none, or if its bytes are damaged. The decoder does not move then.
    pub fn value(&mut self) -> Result<Value<'de>, DecodeError> {
        let next = self.peek("")?;
        self.pass(&next);
        Ok(next.value)
    }

    /// Whether all values have been read.
    #[inline]
    pub fn is_at_end(&self) -> bool {
        self.rest.is_empty()
    }

    /// How many bytes have been read.
    pub fn position(&self) -> usize {
        self.total_bytes - self.rest.len()
    }

    /// Ends decoding.
    ///
    /// # Errors
    /// If not all values were read.
    pub fn finish(self) -> Result<(), DecodeError> {
        if self.is_at_end() { Ok(()) } else { Err(self.left_over("")) }
    }

    /// Finds the next value, without moving past it. This also checks its lengths and its depth,
    /// because `rmp-serde` follows nested enums without a limit.
    fn peek(&self, read_as: &str) -> Result<Next<'de>, DecodeError> {
        if self.is_at_end() {
            return Err(self.error(DecodeErrorKind::NoValueLeft, read_as));
        }
        let mut after = self.rest;
        let saved_as = type_tag::read(&mut after, self.saved_as);
        match Value::next(&mut after) {
            Some(value) => Ok(Next { value, saved_as, after }),
            None => Err(self.error(locate::damage(after), read_as)),
        }
    }

    /// Moves past a value that `peek` has returned.
    #[inline]
    fn pass(&mut self, next: &Next<'de>) {
        self.rest = next.after;
        self.saved_as = next.saved_as;
        self.count += 1;
    }

    /// Fails if the saved and the requested type differ in a way that `rmp-serde` might not notice:
    /// in their options or tuples, or by a field that would be lost.
    fn check_type(
        &mut self,
        next: &Next<'de>,
        saved_as: &'de str,
        read_as: &'static str,
        fields: fn() -> Option<&'static [&'static str]>,
    ) -> Result<(), DecodeError> {
        if self.same_types == (saved_as, read_as) || is_same_type(saved_as, read_as) {
            self.same_types = (saved_as, read_as);
            return Ok(());
        }
        let is_lossy = fields().is_some_and(|known| loses_a_field(next.value, known));
        if is_same_shape(saved_as, read_as) && !is_lossy {
            return Ok(());
        }
        let found = short_name(saved_as);
        let kind = DecodeErrorKind::Type { expected: short_name(read_as), found: found.clone() };
        let mut error = self.error(kind, read_as);
        error.0.saved_as = Some(found);
        Err(error)
    }

    /// Creates an error at the beginning of the next value.
    #[cold]
    fn error(&self, kind: DecodeErrorKind, read_as: &str) -> DecodeError {
        let mut error = DecodeError::new(kind);
        error.0.value = self.count + 1;
        error.0.position = self.position();
        error.0.decoding = short_name(read_as);
        error
    }

    /// Creates the error for a value that `rmp-serde` has rejected, with the path to the wrong
    /// part.
    #[cold]
    fn unreadable(
        &self,
        next: &Next<'de>,
        read_as: &str,
        cause: &Error,
        decode: fn(&'de [u8]) -> Option<Error>,
    ) -> DecodeError {
        let mut error = self.error(DecodeErrorKind::from_rmp_serde(cause), read_as);
        let (path, offset) = locate::wrong_part(next.value, error.kind(), decode);
        let start = self.total_bytes - next.after.len() - next.value.bytes().len();
        error.0.path = path;
        error.0.position = start + offset;
        error.0.saved_as = next.saved_as.filter(|it| !is_same_type(it, read_as)).map(short_name);
        error
    }

    #[cold]
    fn left_over(&self, read_as: &str) -> DecodeError {
        let mut error = self.error(DecodeErrorKind::LeftOver(self.rest.len()), read_as);
        error.0.saved_as = type_tag::read(&mut { self.rest }, self.saved_as).map(short_name);
        error
    }
}

/// Decodes a buffer with a single value, such as [`to_bytes`](crate::to_bytes) writes.
///
/// # Errors
/// If the bytes are not a `T`, or if they contain more than a `T`.
pub fn from_bytes<'de, T: Deserialize<'de>>(bytes: &'de [u8]) -> Result<T, DecodeError> {
    let mut decoder = Decoder::new(bytes);
    let value = decoder.decode()?;
    if !decoder.is_at_end() {
        return Err(decoder.left_over(type_name::<T>()));
    }
    Ok(value)
}

/// Decodes a `T`, first with untyped bytes as a sequence, and then as a slice. If both attempts
/// fail, returns the first error, because that form suits all types that own their bytes.
fn deserialize<'de, T: Deserialize<'de>>(bytes: &'de [u8]) -> Result<T, Error> {
    read(bytes, Bytes::AsSequence).or_else(|error| read(bytes, Bytes::AsSlice).map_err(|_| error))
}

/// Makes one attempt to decode a `T`. Not inlined, so that the code for `T` exists only once.
#[inline(never)]
fn read<'de, T: Deserialize<'de>>(bytes: &'de [u8], untyped: Bytes) -> Result<T, Error> {
    T::deserialize(Reader(&mut rmp_serde::Deserializer::from_read_ref(bytes), untyped))
}
