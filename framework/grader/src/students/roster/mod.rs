//! The list of the students: the instructor's `roster.csv`, or the export of a learning platform.
//!
//! `table` reads the file, `member` the students in it, and `matching` finds their uploads. `added`
//! keeps the instructor's own columns. `column` chooses the column for the points, and `import`
//! writes the file that has them.

mod added;
mod column;
mod file;
mod import;
mod matching;
mod member;
mod table;
#[cfg(test)]
mod tests;

pub(crate) use column::parts_in;
pub(crate) use file::Roster;
pub(crate) use import::encode;
pub(crate) use matching::Candidate;
pub(crate) use member::{Cell, Member, plain_id};
pub(crate) use table::{LineError, Row, Table};
