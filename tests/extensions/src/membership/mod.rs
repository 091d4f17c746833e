//! The steps and checks for clusters whose voters change. The harness checks each result of `voters_at`.
//!
//! * `targets` sets target configurations, and waits until one has settled.
//! * `probe` finds the real quorums with partitions.
//! * `sweep` stops a change after any of its messages.
//! * `stories` has the faults that part 5C and its randomized test share.

pub(crate) mod probe;
pub(crate) mod stories;
pub(crate) mod sweep;
pub(crate) mod targets;
