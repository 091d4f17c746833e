//! Short rounds in which the features of lab 5 overlap: each phase of one meets each event of another.
//!
//! * `calls` begins a write, a read, a transfer or a configuration change.
//! * `freeze` stops those calls in a drawn phase.
//! * `round` adds the events, and ends the faults.
//! * `trial` draws the cluster, and checks it after each round.
//!
//! A server may decline each call, so a round demands no feature.

mod calls;
mod freeze;
mod round;
mod trial;

pub(crate) use trial::{is_drawn, limit_parameters, run_with_changes, run_with_fixed_voters};
