//! The commands, one module each. `cli` has their flags, and `session` calls the command that the
//! command line names, or else `grade`. The logic of a class is in `crate::course`.

pub(crate) mod cli;
mod decide;
mod explain;
mod follow_up;
mod go;
pub(crate) mod grade;
mod gradescope;
pub(crate) mod handout;
pub(crate) mod history;
pub(crate) mod merge;
pub(crate) mod mutants;
mod one_submission;
pub(crate) mod replay;
pub(crate) mod session;
pub(crate) mod stress;
mod watch;
