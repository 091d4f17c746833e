//! A place in the source code.

use std::fmt;
use std::panic::Location;

/// A place in the source code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Place {
    /// In this program.
    Rust(&'static Location<'static>),
    /// In code that this program has loaded. See [`crate::guest`].
    Guest(&'static SourceLine),
}

/// A line that is known only at run time.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SourceLine {
    /// The path of its file.
    pub file: String,
    /// Its number; the first is 1.
    pub line: u32,
}

impl Place {
    /// Like [`Location::caller`].
    #[track_caller]
    #[inline(always)]
    pub fn caller() -> Self {
        Self::Rust(Location::caller())
    }

    /// The path of its file.
    pub fn file(self) -> &'static str {
        match self {
            Self::Rust(location) => location.file(),
            Self::Guest(line) => &line.file,
        }
    }

    /// The number of its line.
    pub fn line(self) -> u32 {
        match self {
            Self::Rust(location) => location.line(),
            Self::Guest(line) => line.line,
        }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rust(location) => location.fmt(f),
            Self::Guest(SourceLine { file, line }) => write!(f, "{file}:{line}"),
        }
    }
}
