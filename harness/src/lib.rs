//! The harness: everything that scenarios are written with.
//!
//! A scenario is a function that gets a [`cluster::Lab`], makes a cluster, disturbs it, and checks
//! what it does. A [`Test`] gives it a name, and [`main`] runs a list of tests. `CONTRIBUTING.md`
//! shows how to write one.
//!
//! * [`cluster`] starts, connects, crashes and calls servers. Start here.
//! * [`random`] draws faults from the seed, for random runs.
//! * [`rules`] has the rules, and the checkers that watch every cluster.
//! * [`messages`] reads the messages of a submission without knowing their types.
//! * [`linearizability`] judges the answers of a service.
//!
//! # Not in this crate
//! Tests and points: they are in `tests/`. This crate does not know the types of a submission, and
//! reads none of its state except through `labapi`.

#![forbid(unsafe_code)]

pub mod cluster;
mod diagnosis;
mod evidence;
pub mod linearizability;
mod logging;
pub mod messages;
mod party;
mod price;
mod quorum;
pub mod random;
mod recording;
mod role;
pub mod rules;
mod runner;
mod test;
mod trace;

pub use cluster::{StudentCrate, Submission};
/// The result of a run.
pub use lab_record::Outcome as Verdict;
pub use lab_record::heap::CountingAllocator;
/// The former name of [`GroupIndex`].
pub use party::GroupIndex as GroupId;
pub use party::{GroupIndex, Party, ServerId};
pub use quorum::Quorum;
pub use runner::{TestRun, main, run_test, run_with_picture};
pub use test::{Approach, Battery, Test};
