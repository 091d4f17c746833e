//! Turns values into bytes.

use std::any::type_name;

use serde::Serialize;

use crate::error::{EncodeError, short_name};
use crate::serializer::Writer;

/// Writes one value after another into a buffer, each with the name of its type.
///
/// [`Decoder`](crate::Decoder) reads them back in the same order.
#[derive(Clone, Debug, Default)]
pub struct Encoder {
    bytes: Vec<u8>,
    /// The end of each value, and the name of its type.
    values: Vec<(usize, &'static str)>,
}

impl Encoder {
    /// Creates an encoder with an empty buffer.
    pub fn new() -> Self {
        Self::default()
    }

    /// Appends one value.
    ///
    /// # Errors
    /// The error of the value's own `Serialize`. The buffer does not change then.
    pub fn encode<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), EncodeError> {
        let (start, name) = (self.bytes.len(), type_name::<T>());
        // An empty name means the same type as before: a log has many entries of one type.
        let is_known = self.values.last().is_some_and(|(_, before)| *before == name);
        let written = write(&mut self.bytes, if is_known { "" } else { name })
            .and_then(|()| write(&mut self.bytes, value));
        match written {
            Ok(()) => self.values.push((self.bytes.len(), name)),
            Err(_) => self.bytes.truncate(start),
        }
        written
    }

    /// Keeps the first `count` values, and removes the others.
    pub fn truncate(&mut self, count: usize) {
        self.values.truncate(count);
        self.bytes.truncate(self.values.last().map_or(0, |(end, _)| *end));
    }

    /// The bytes written so far.
    pub fn as_bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Returns the buffer.
    pub fn finish(self) -> Vec<u8> {
        self.bytes
    }
}

/// Encodes a single value, without the name of its type.
///
/// # Errors
/// The error of the value's own `Serialize`.
///
/// ```
/// let bytes = labgob::to_bytes(&["x", "y"])?;
/// assert_eq!(labgob::from_bytes::<Vec<String>>(&bytes)?, ["x", "y"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn to_bytes<T: Serialize + ?Sized>(value: &T) -> Result<Vec<u8>, EncodeError> {
    // This is enough for a request with an entry or two, so most messages need one allocation.
    let mut bytes = Vec::with_capacity(256);
    write(&mut bytes, value)?;
    Ok(bytes)
}

fn write<T: Serialize + ?Sized>(bytes: &mut Vec<u8>, value: &T) -> Result<(), EncodeError> {
    let written = value.serialize(&mut Writer { bytes, is_dry: false });
    written.map(|_| ()).map_err(|error| unwritable(type_name::<T>(), error))
}

#[cold]
fn unwritable(name: &str, reason: rmp_serde::encode::Error) -> EncodeError {
    EncodeError(format!("a `{}` cannot be encoded: {reason}", short_name(name)))
}
