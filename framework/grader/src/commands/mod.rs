//! The commands, one module each. `cli` has their flags, and `session` calls the command that the
//! command line names, or else `grade`. `publish` is the last step of every command that changes a
//! results folder.

pub(crate) mod cli;
mod decide;
mod go;
pub(crate) mod grade;
mod gradescope;
pub(crate) mod handout;
pub(crate) mod history;
pub(crate) mod merge;
pub(crate) mod mutants;
mod outcome;
mod publish;
pub(crate) mod replay;
pub(crate) mod session;
pub(crate) mod stress;
pub(crate) mod undo;
