//! Records the trace of a run.
//!
//! Most runs have no observer, so they pay nothing for this crate. The runner repeats a failed run with a
//! [`Recorder`]: under the virtual clock, the same seed leads to the same steps. `lab-drawing` and the trail of
//! `lab-diagnosis` then read its [`Trace`].

#![forbid(unsafe_code)]

mod lines;
mod recording;
mod state;
mod trigger;

pub use lines::line_of;
pub use recording::{
    ActionKind, Body, Call, CallEvents, Context, Entry, Gap, Operation, Prints, Purpose, Query,
    Recorder, SavedSnapshot, SentEntry, ServerAction, Snapshots, Thread, Trace, WaitEnd,
};
pub use state::{
    Bracket, Compound, Fields, Item, Path, Search, Section, Selection, State, StateHistory, Turn,
    Version, brief,
};
pub use trigger::Trigger;
