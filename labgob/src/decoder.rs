//! Turns bytes into values.

use std::any::type_name;
use std::fmt::Display;

use serde::Deserialize;

use crate::deserializer::Reader;
use crate::error::{DecodeError, is_same_type, short_name};
use crate::value::{Item, Value};

/// Reads the values of a buffer, in the order in which [`Encoder`](crate::Encoder) wrote them.
///
/// Read each value as the type that was saved. References don't matter: a saved `&T` can be read as
/// `T`, a slice as a `Vec`, and a `str` as a `String`.
#[derive(Clone, Debug)]
pub struct Decoder<'de> {
    rest: &'de [u8],
    /// How many values it has read.
    count: usize,
    /// The saved type of the last value, and the type that it was read as.
    types: (&'de str, &'static str),
}

impl<'de> Decoder<'de> {
    /// Creates a decoder for `bytes`.
    pub fn new(bytes: &'de [u8]) -> Self {
        Self { rest: bytes, count: 0, types: ("", "") }
    }

    /// Reads the next value.
    ///
    /// # Errors
    /// If the next value was saved as another type, or if there is none. The decoder does not move
    /// then, so you may try another type.
    pub fn decode<T: Deserialize<'de>>(&mut self) -> Result<T, DecodeError> {
        let mut next = self.clone();
        next.expect_type(type_name::<T>())?;
        let value = read(&mut next.rest)?;
        *self = next;
        Ok(value)
    }

    /// Ends decoding.
    ///
    /// # Errors
    /// If not all values were read.
    pub fn finish(mut self) -> Result<(), DecodeError> {
        if self.rest.is_empty() {
            return Ok(());
        }
        let saved = short_name(self.next_type());
        let value = self.count + 1;
        Err(DecodeError(format!("value {value} was saved as `{saved}`, but never read")))
    }

    /// Takes the name of the next value's type, which must fit `read`.
    fn expect_type(&mut self, read: &'static str) -> Result<(), DecodeError> {
        let (types, value) = ((self.next_type(), read), self.count + 1);
        if types == self.types || is_same_type(types.0, read) {
            (self.types, self.count) = (types, value);
            return Ok(());
        }
        let [saved, read] = [types.0, read].map(short_name);
        Err(DecodeError(match saved.is_empty() {
            true => format!("value {value} was read as `{read}`, but no `Encoder` saved it"),
            false => format!(
                "value {value} was saved as `{saved}` and read as `{read}`: read the same types in \
                 the same order"
            ),
        }))
    }

    /// Takes the name of the next value's type; empty if there is no value.
    fn next_type(&mut self) -> &'de str {
        match Item::read(&mut self.rest) {
            Some(Item::Str(b"")) => self.types.0,
            Some(Item::Str(name)) => str::from_utf8(name).unwrap_or_default(),
            _ => "",
        }
    }
}

/// Decodes a buffer with a single value, which [`to_bytes`](crate::to_bytes) wrote.
///
/// # Errors
/// If the bytes are not a `T`, or if they contain more than a `T`.
pub fn from_bytes<'de, T: Deserialize<'de>>(mut bytes: &'de [u8]) -> Result<T, DecodeError> {
    let value = read(&mut bytes)?;
    if !bytes.is_empty() {
        return Err(unreadable(type_name::<T>(), &format!("{} bytes are left over", bytes.len())));
    }
    Ok(value)
}

fn read<'de, T: Deserialize<'de>>(rest: &mut &'de [u8]) -> Result<T, DecodeError> {
    // This checks the lengths and the depth first. `rmp-serde` follows nested enums without a limit.
    let damaged = || unreadable(type_name::<T>(), &"the bytes are damaged or cut short");
    let value = Value::next(rest).ok_or_else(damaged)?;
    T::deserialize(Reader(value)).map_err(|error| unreadable(type_name::<T>(), &error))
}

#[cold]
fn unreadable(read: &str, reason: &dyn Display) -> DecodeError {
    DecodeError(format!("no `{}` can be read from these bytes: {reason}", short_name(read)))
}
