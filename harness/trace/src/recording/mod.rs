//! The one record of a run: all calls, the actions of the servers, and the reason why each thread ran.

mod call;
mod prints;
mod record;
mod recorder;
mod threads;
mod timeouts;
mod variables;
mod witness;

pub(crate) use call::Body;
pub use call::Call;
pub use prints::Prints;
pub(crate) use record::Entry;
pub use record::{Action, Deed, Operation, Query, RunRecord, SentEntry};
pub use recorder::{Purpose, Recorder};
pub use threads::{Gap, Stimulus, Thread, WaitEnd};
