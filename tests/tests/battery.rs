//! The battery, bound to the submission. Run it with `cargo test`; see `lab_tests` for more.
//!
//! If a submission lacks a service, or the service does not compile, the grader builds this file
//! with `--cfg without="CRATE"`. Other packages compile it too, and lack the feature `sharding`.
#![allow(unexpected_cfgs, reason = "only the grader sets `without`")]

use std::process::ExitCode;

fn main() -> ExitCode {
    let submission = lab_tests::Submission::of::<raft::Raft>();
    #[cfg(not(without = "kvraft"))]
    let submission = submission.with_kv::<kvraft::KvServer, kvraft::Clerk>();
    #[cfg(all(feature = "sharding", not(without = "shardctrler")))]
    let submission = submission.with_ctrler::<shardctrler::CtrlerServer, shardctrler::Clerk>();
    #[cfg(all(feature = "sharding", not(without = "shardkv")))]
    let submission = submission.with_shardkv::<shardkv::ShardKvServer, shardkv::Clerk>();
    lab_tests::main(submission)
}
