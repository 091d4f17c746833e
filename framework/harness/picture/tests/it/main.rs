//! The tests of pictures, in one binary.

mod check;
mod facts;
mod format;
mod groups;
mod page;
mod shorten;
mod sources;
mod trace;
