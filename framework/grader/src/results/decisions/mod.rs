//! The instructor's decisions in a results folder: overrides of a student's grade, attempt or
//! lateness.
//!
//! The instructor edits `decisions.csv`. Each command applies it, and keeps a copy of what it has
//! applied. `file` reads and writes the rows, `names` finds their students, and `table` joins the
//! two.

mod file;
mod names;
mod table;

pub(crate) use names::Names;
pub(crate) use table::Decisions;
