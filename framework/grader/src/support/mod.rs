//! Small tools that know nothing of grading: files, text, hashes, printing and Ctrl-C.

pub(crate) mod digest;
pub(crate) mod environment;
pub(crate) mod files;
pub(crate) mod interrupt;
pub(crate) mod pack;
pub(crate) mod print;
pub(crate) mod scratch;
pub(crate) mod sync;
pub(crate) mod text;
pub(crate) mod tokens;
