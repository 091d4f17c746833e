//! Turns a download, a roster and the earlier results into a list of students.
//!
//! The *download* is the folder or archive with the students' *uploads*. An *export* is a roster
//! that comes from a learning platform.
//!
//! * `locate`: the download that the command names, or that the named submission is in.
//! * `known`: the students who already have results.
//! * `request`: the flags, and the roster that counts.
//! * `students`: one `entry` for each student, whatever they have sent.
//! * `attempts`: the upload that counts, if a student or a team has several.
//! * `teams`: gives that upload to each member.
//! * `dates`: checks that the export and the download describe the same uploads.
//! * `lateness`: the uploads whose late penalty is not certain.
//! * `notes`: warns the instructor where the roster and the download disagree.

mod attempts;
mod dates;
mod entry;
mod known;
mod lateness;
mod locate;
mod notes;
mod request;
mod students;
mod teams;

pub(crate) use entry::{Entry, Work};
pub(crate) use request::Request;
pub(crate) use students::Course;
