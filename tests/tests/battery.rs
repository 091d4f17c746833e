//! The battery, bound to the submission. Run it with `cargo test`; see `lab_tests` for more.
//!
//! The grader generates this file for each hand-out, with the crates that its tests run. If a submission
//! lacks a crate, or it does not compile, or no graded test runs it, the grader builds this file with
//! `--cfg without="CRATE"`. Other packages compile this file too, and may lack the features.
#![allow(unexpected_cfgs, reason = "only the grader sets `without`")]

use std::process::ExitCode;

/// Some tests measure the memory of the servers.
#[global_allocator]
static ALLOCATOR: lab_tests::CountingAllocator = lab_tests::CountingAllocator;

#[cfg(feature = "my-scenarios")]
#[path = "../my_scenarios.rs"]
mod my_scenarios;

/// A hand-out has its points file here, and so has only the tests that this file names.
const POINTS: Option<&str> = None;

/// The grader puts an instructor's own tests here, in its copies of the framework.
const OWN_TESTS: &[lab_tests::Test] = &[];

fn main() -> ExitCode {
    #[cfg(without = "raft")]
    let submission = lab_tests::Submission::without_raft();
    #[cfg(not(without = "raft"))]
    let submission = lab_tests::Submission::of::<raft::Raft>();
    #[cfg(all(feature = "single-server", not(without = "kvsrv")))]
    let submission = submission.with_kvsrv::<kvsrv::Server, kvsrv::Clerk, kvsrv::Lock>();
    #[cfg(not(without = "kvraft"))]
    let submission = submission.with_kv::<kvraft::KvServer, kvraft::Clerk>();
    #[cfg(all(feature = "sharding", not(without = "shardctrler")))]
    let submission = submission.with_ctrler::<shardctrler::CtrlerServer, shardctrler::Clerk>();
    #[cfg(all(feature = "sharding", not(without = "shardkv")))]
    let submission = submission.with_shardkv::<shardkv::ShardKvServer, shardkv::Clerk>();
    let lineup = lab_tests::Lineup::new(submission).limited_to(POINTS).with(OWN_TESTS);
    #[cfg(feature = "my-scenarios")]
    let lineup = lineup.with_scenarios(my_scenarios::TESTS);
    lineup.main()
}
