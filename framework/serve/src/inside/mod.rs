//! The internals of one server, as the page shows them. Only a cluster with a page records them.
//!
//! * `log` reads the server's log from its messages, as the battery does, so any Raft works
//! * `command` describes the command of an entry
//! * `operations` follows the clerks
//! * `recorder` collects these, and the values of `watch!`

mod command;
mod log;
mod operations;
mod recorder;

pub(crate) use command::shortened;
pub(crate) use recorder::{Inside, Recorder};
