//! Why bytes could not be decoded.

use std::fmt;

use serde::de::{Expected, Unexpected};
use thiserror::Error;

use crate::MAX_DEPTH;
use crate::locate::in_path;

/// Why bytes could not be decoded. The text names types without their modules, and numbers the
/// values of a buffer from 1.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub struct DecodeError(pub(crate) Box<Details>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Details {
    pub(crate) value: usize,
    pub(crate) position: usize,
    pub(crate) path: String,
    pub(crate) decoding: String,
    /// The type that the value was saved as, if that explains the error.
    pub(crate) saved_as: Option<String>,
    pub(crate) kind: DecodeErrorKind,
}

/// The reason of a [`DecodeError`].
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum DecodeErrorKind {
    /// A value of another type, or one that the type cannot hold.
    #[error("expected {expected}, found {found}")]
    Type {
        /// The kind of value that the type asked for.
        expected: String,
        /// The kind of value in the bytes.
        found: String,
    },
    /// The bytes lack a field of the struct.
    #[error("missing field `{0}`")]
    MissingField(String),
    /// The bytes have a field that a struct with `#[serde(deny_unknown_fields)]` lacks.
    #[error("unknown field `{field}`, expected {expected}")]
    UnknownField {
        /// The name in the bytes.
        field: String,
        /// The names that the type has.
        expected: String,
    },
    /// The bytes have a field twice.
    #[error("duplicate field `{0}`")]
    DuplicateField(String),
    /// The bytes have a variant that the enum lacks.
    #[error("unknown variant `{variant}`, expected {expected}")]
    UnknownVariant {
        /// The name in the bytes.
        variant: String,
        /// The names that the type has.
        expected: String,
    },
    /// All values of the buffer have been read.
    #[error("no value is left")]
    NoValueLeft,
    /// The buffer ends inside a value.
    #[error("the bytes are damaged or cut short")]
    CutShort {
        /// At least this many bytes are missing.
        needed: usize,
        /// How many bytes the buffer has from the beginning of the value.
        left: usize,
    },
    /// This many bytes follow the last value that was read.
    #[error("{0} bytes are left over")]
    LeftOver(usize),
    /// Bytes that labgob never writes.
    #[error("not written by labgob: {0}")]
    Malformed(String),
    /// Nesting deeper than [`MAX_DEPTH`].
    #[error("nested deeper than {MAX_DEPTH} levels")]
    TooDeep,
    /// The error of the type's own `Deserialize`.
    #[error("{0}")]
    Message(String),
}

impl DecodeError {
    /// The number of the value in its buffer. The first is 1.
    pub fn value(&self) -> usize {
        self.0.value
    }

    /// The offset in the buffer at which the wrong part begins.
    pub fn position(&self) -> usize {
        self.0.position
    }

    /// The wrong part of the value, as in `entries[2].command`. Empty for the value itself.
    pub fn path(&self) -> &str {
        &self.0.path
    }

    /// The type that was asked for, without its modules. Empty if none was.
    pub fn decoding(&self) -> &str {
        &self.0.decoding
    }

    /// The reason.
    pub fn kind(&self) -> &DecodeErrorKind {
        &self.0.kind
    }

    /// Creates an error at the first byte of the first value. The decoder then fills in the real
    /// position.
    #[cold]
    pub(crate) fn new(kind: DecodeErrorKind) -> Self {
        let path = String::new();
        let decoding = String::new();
        Self(Box::new(Details { value: 1, position: 0, path, decoding, saved_as: None, kind }))
    }
}

impl fmt::Display for DecodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Details { value, path, decoding, saved_as, kind, .. } = &*self.0;
        let wanted = if decoding.is_empty() { "value".to_owned() } else { format!("`{decoding}`") };
        match (kind, saved_as) {
            (DecodeErrorKind::LeftOver(_), Some(saved)) => {
                write!(f, "value {value} was saved as `{saved}`, but never read")
            }
            (_, Some(saved)) => write!(
                f,
                "value {value} was saved as `{saved}` and read as {wanted}: read the same types in \
                 the same order"
            ),
            (DecodeErrorKind::LeftOver(_), None) if decoding.is_empty() => write!(f, "{kind}"),
            (DecodeErrorKind::NoValueLeft, None) if !decoding.is_empty() => {
                write!(f, "value {value} was read as {wanted}, but no `Encoder` saved it")
            }
            _ => write!(f, "no {wanted} can be read from these bytes: {kind}{}", in_path(path)),
        }
    }
}

impl serde::de::Error for DecodeError {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::new(DecodeErrorKind::from_message(&message.to_string()))
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        let expected = expected.to_string();
        let found = found.to_string();
        Self::new(DecodeErrorKind::Type { expected, found })
    }
}

impl DecodeErrorKind {
    pub(crate) fn from_rmp_serde(error: &rmp_serde::decode::Error) -> Self {
        use rmp_serde::decode::Error;
        let mismatch = |expected: &str, found| Self::Type { expected: expected.to_owned(), found };
        match error {
            Error::Syntax(message) => Self::from_message(message),
            Error::TypeMismatch(marker) => mismatch("another type", format!("{marker:?}")),
            Error::LengthMismatch(_) => mismatch("another length", "too many parts".to_owned()),
            Error::OutOfRange => mismatch("a smaller number", "one out of range".to_owned()),
            Error::DepthLimitExceeded => Self::TooDeep,
            other => Self::Malformed(other.to_string()),
        }
    }

    /// Recovers the kind from the text of one of serde's standard errors, because `rmp-serde` keeps
    /// only that text. Any other text becomes a `Message`.
    fn from_message(message: &str) -> Self {
        let name_after = |start| Some(message.strip_prefix(start)?.strip_suffix('`')?.to_owned());
        let facts_after = |start, separator| {
            let (found, expected) = message.strip_prefix(start)?.split_once(separator)?;
            Some((found.to_owned(), expected.to_owned()))
        };
        let mismatches = ["invalid type: ", "invalid value: ", "invalid "];
        if let Some(field) = name_after("missing field `") {
            Self::MissingField(field)
        } else if let Some(field) = name_after("duplicate field `") {
            Self::DuplicateField(field)
        } else if let Some((field, expected)) = facts_after("unknown field `", "`, expected ") {
            Self::UnknownField { field, expected }
        } else if let Some((variant, expected)) = facts_after("unknown variant `", "`, expected ") {
            Self::UnknownVariant { variant, expected }
        } else if let Some((found, expected)) =
            mismatches.into_iter().find_map(|start| facts_after(start, ", expected "))
        {
            Self::Type { expected, found }
        } else if message.ends_with("128 is not supported") {
            Self::Message(format!(
                "{message} below serde's `tag`, `flatten` or `untagged`; use 64 bits"
            ))
        } else {
            Self::Message(message.to_owned())
        }
    }
}
