//! Why a value could not be encoded.

use std::fmt::Display;

use thiserror::Error;

use crate::MAX_DEPTH;
use crate::locate::{in_path, joined};
use crate::type_name::short_name;

/// Why a value could not be encoded: its type, the part of it, and the reason.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("a `{}` cannot be encoded: {}{}", .0.encoding, .0.kind, in_path(&.0.path))]
pub struct EncodeError(Box<Details>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Details {
    value: usize,
    encoding: String,
    path: String,
    kind: EncodeErrorKind,
}

/// The reason of an [`EncodeError`].
///
/// labgob encodes everything that serde can describe, so only `Message`, `WrongLength` and
/// `TooLong` occur. The other variants exist so that programs that name them still compile.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum EncodeErrorKind {
    /// The error of the value's own `Serialize`.
    #[error("{0}")]
    Message(String),
    /// A `Serialize` wrote a different number of elements than it announced.
    #[error("{announced} elements were announced and {written} written")]
    WrongLength {
        /// The number given when the sequence, map or struct began.
        announced: usize,
        /// The number that followed.
        written: usize,
    },
    /// A string, sequence or map is too long for a length of 32 bits.
    #[error("a length of {0} is more than the format can hold, {max}", max = u32::MAX)]
    TooLong(usize),
    /// A type that the format lacks.
    #[error("{0} is not supported")]
    Unsupported(&'static str),
    /// A sequence or a map of unknown length.
    #[error("a {0} of unknown length is not supported")]
    UnknownLength(&'static str),
    /// A field that `skip_serializing_if` left out.
    #[error("field `{0}` is left out")]
    SkippedField(&'static str),
    /// Nesting deeper than [`MAX_DEPTH`].
    #[error("nested deeper than {MAX_DEPTH} levels")]
    TooDeep,
}

impl EncodeError {
    /// The number of the value among those of its encoder. The first is 1.
    pub fn value(&self) -> usize {
        self.0.value
    }

    /// The part of the value, as in `entries[2].command`. Empty for the value itself.
    pub fn path(&self) -> &str {
        &self.0.path
    }

    /// The reason.
    pub fn kind(&self) -> &EncodeErrorKind {
        &self.0.kind
    }

    #[cold]
    pub(crate) fn new(kind: EncodeErrorKind) -> Self {
        Self(Box::new(Details { value: 1, encoding: String::new(), path: String::new(), kind }))
    }

    #[cold]
    pub(crate) fn in_field(mut self, name: &str) -> Self {
        self.0.path = joined(name, &self.0.path);
        self
    }

    #[cold]
    pub(crate) fn in_element(self, index: usize) -> Self {
        self.in_field(&format!("[{index}]"))
    }

    #[cold]
    pub(crate) fn in_value(mut self, value: usize, type_name: &str) -> Self {
        self.0.value = value;
        self.0.encoding = short_name(type_name);
        self
    }
}

impl serde::ser::Error for EncodeError {
    #[cold]
    fn custom<T: Display>(message: T) -> Self {
        Self::new(EncodeErrorKind::Message(message.to_string()))
    }
}
