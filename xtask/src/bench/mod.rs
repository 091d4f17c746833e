//! The benchmarks. The speed of a machine drifts, so each figure is a ratio against a release or a peer,
//! measured in the same run. `docs/figures.md` has the published ones.

mod checkout;
mod class;
mod cluster;
mod command;
mod commands;
mod driver;
mod grading;
mod handout;
mod large_store;
mod search;
mod serve;
mod state;
mod stress;

pub(crate) use command::{Args, print, publish};
