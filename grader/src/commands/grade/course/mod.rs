//! Turns a download, a roster and the earlier results into a list of students.
//!
//! * `locate`: the download that the command names, or that the named submission is in.
//! * `known`: the students who already have results.
//! * `request`: the flags, and the roster that counts.
//! * `students`: one `entry` for each student, whatever they have sent.
//! * `attempts`: the upload that counts, if a student or a team has several.
//! * `dates`: whether the export is about these uploads.
//! * `notes`: what the instructor must know about them.

mod attempts;
mod dates;
mod entry;
mod known;
mod locate;
mod notes;
mod request;
mod students;

pub(crate) use entry::{Entry, Work};
pub(crate) use request::Request;
pub(crate) use students::Course;
