//! Short rounds in which the features of lab 5 overlap: one is interrupted in any phase by another.
//!
//! * `calls` begins a write, a read, a transfer or a configuration change.
//! * `freeze` stops those calls in a random phase.
//! * `round` adds the events, and ends the faults.
//! * `trial` runs the rounds, and checks the cluster after each.
//!
//! A server may decline each call, so a round does not require any feature to be implemented.

mod calls;
mod freeze;
mod round;
mod trial;

pub(crate) use trial::{is_drawn, limit_parameters, run_with_changes, run_with_fixed_voters};
