//! The one record of a run: all calls, the actions of the servers, and the reason why each thread ran.

mod call;
mod prints;
mod record;
mod recorder;
mod threads;
mod witness;

pub(crate) use call::{Body, Call};
pub(crate) use prints::Prints;
pub(crate) use record::{Action, Deed, Entry, Operation, Query, RunRecord, SentEntry};
pub(crate) use recorder::{Purpose, Recorder};
pub(crate) use threads::{Gap, Stimulus};
