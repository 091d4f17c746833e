//! The tests of pictures, in one binary.

mod check;
mod format;
mod groups;
mod page;
mod shorten;
mod sources;
mod trace;
