//! The picture of a failed run.
//!
//! The battery repeats a failed run, and `framework/harness/drawing/` turns its trace into a [`Picture`].
//! There are two ways to show it: [`page`] writes one HTML file that needs no network, and
//! [`trace()`] prints the same events for a terminal.
//!
//! This crate knows no submission and no rule of Raft. A submission can write anything into the
//! events, so their text is only ever shown as text.

#![forbid(unsafe_code)]

mod check;
mod columns;
mod events;
mod page;
mod shards;
mod shorten;
mod shorten_states;
mod sources;
mod state_update;
mod terminal;

pub use check::NoPicture;
pub use events::{Change, Event, FORMAT, History, Kind, Picture, Place, Role, Thread};
pub use lab_report::evidence::{
    Arrival, Fit, Operation, Owners, PathStep, ShardPath, Shards, Standing, micros,
};
pub use page::{fill, page};
pub use shards::Group;
pub use state_update::{StateUpdate, UpdateKind};
pub use terminal::{View, trace};
