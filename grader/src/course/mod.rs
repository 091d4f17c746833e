//! Turns a download, a roster and the earlier results into a list of students.
//!
//! * `locate`: the download that the command names, or that the named submission is in.
//! * `known`: the students who already have results.
//! * `students`: one entry for each student, whatever they have sent.
//! * `history`: new results replace old ones only when they are complete, and the old ones are kept.

pub(crate) mod history;
mod known;
mod locate;
mod students;

pub(crate) use students::{Course, Entry, Request, Work};
