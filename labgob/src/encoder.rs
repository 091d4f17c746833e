//! Turns values into bytes.

use std::any::type_name;

use serde::Serialize;

use crate::encode_error::EncodeError;
use crate::serializer::write;
use crate::type_tag;

/// Writes one value after another into a buffer, each with the name of its type.
///
/// [`Decoder`](crate::Decoder) reads them back in the same order.
#[derive(Clone, Debug, Default)]
pub struct Encoder {
    bytes: Vec<u8>,
    /// The beginning of each value, and the name of its type.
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
        let start = self.bytes.len();
        let name = type_name::<T>();
        type_tag::write(&mut self.bytes, name, self.values.last().map(|(_, before)| *before));
        if let Err(error) = write(&mut self.bytes, value) {
            self.bytes.truncate(start);
            return Err(error.in_value(self.values.len() + 1, name));
        }
        self.values.push((start, name));
        Ok(())
    }

    /// Keeps the first `count` values that this encoder wrote, and removes the later ones.
    pub fn truncate(&mut self, count: usize) {
        if let Some(&(start, _)) = self.values.get(count) {
            self.bytes.truncate(start);
            self.values.truncate(count);
        }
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
    match write(&mut bytes, value) {
        Ok(()) => Ok(bytes),
        Err(error) => Err(error.in_value(1, type_name::<T>())),
    }
}
