//! Tests of the reference Raft. They require more than the battery does.

mod agreement;
mod common;
mod election;
mod kill;
mod persistence;
mod receiver;
mod snapshot;
mod storm;
mod traffic;
