//! The logic of a class: whose upload is graded, and how its results become grades. Nothing here
//! parses a flag, or builds or runs a battery.
//!
//! A grading goes through these modules:
//!
//! 1. `entries`: one entry for each student, with the upload that counts.
//! 2. `groups`: the students who share an upload, and the share that this machine grades.
//! 3. `changes`: the results that the new runs replace. It returns the command's `outcome`.
//! 4. `publish`: the last step of every command that changes a results folder.
//!
//! `merge` and `undo` change a folder without any run. `join` combines folders in memory.

pub(crate) mod changes;
pub(crate) mod entries;
pub(crate) mod groups;
pub(crate) mod join;
pub(crate) mod merge;
pub(crate) mod outcome;
pub(crate) mod publish;
pub(crate) mod undo;
