//! Records the trace of a run: all calls, the actions of the servers, and the reason why each
//! thread ran.

mod call;
mod prints;
mod recorder;
mod snapshots;
mod threads;
mod timeouts;
mod trace;
mod variables;
mod witness;

pub use call::{Body, Call, CallEvents};
pub use prints::Prints;
pub use recorder::{Purpose, Recorder};
pub use snapshots::{SavedSnapshot, Snapshots};
pub use threads::{Context, Gap, Thread, WaitEnd};
pub use trace::{ActionKind, Entry, Operation, Query, SentEntry, ServerAction, Trace};
