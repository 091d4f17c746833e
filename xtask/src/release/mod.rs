//! The long checks and the measurements of a release.

mod command;
mod progress;
mod table;

pub(crate) use command::{Args, FOLDER};
