//! Each test of the battery declares the student crates that it runs, and gets no others. So the
//! reference fails a test that declares too few. This file finds a test that declares too many.

use lab_harness::StudentCrate;
use lab_harness::cluster::{Lab, Net};
use lab_report::Verdict;
use lab_tests::{Submission, TESTS, Test};
use labrt_host::RunConfig;

use crate::common::run_test;

/// The reference, without the crate `missing`.
fn reference_without(missing: StudentCrate) -> Submission {
    let mut submission = match missing {
        StudentCrate::Raft => Submission::without_raft(),
        _ => Submission::of::<raft::Raft>(),
    };
    if missing != StudentCrate::KvSrv {
        submission = submission.with_kvsrv::<kvsrv::Server, kvsrv::Clerk, kvsrv::Lock>();
    }
    if missing != StudentCrate::KvRaft {
        submission = submission.with_kv::<kvraft::KvServer, kvraft::Clerk>();
    }
    if missing != StudentCrate::ShardCtrler {
        submission = submission.with_ctrler::<shardctrler::CtrlerServer, shardctrler::Clerk>();
    }
    if missing != StudentCrate::ShardKv {
        submission = submission.with_shardkv::<shardkv::ShardKvServer, shardkv::Clerk>();
    }
    submission
}

#[test]
fn no_test_can_do_without_a_crate_that_it_declares() {
    for test in TESTS {
        assert!(!test.crates.is_empty(), "{} declares no crate", test.name);
        for &krate in test.crates {
            let run = run_test(test, reference_without(krate), &RunConfig::virtual_time(1));
            let name = test.name;
            assert!(run.text().contains("was built without"), "{name}, {krate:?}\n{}", run.text());
        }
    }
}

#[test]
fn a_test_gets_only_the_crates_that_it_declares() {
    fn agrees(lab: &Lab) {
        lab.cluster(3, Net::Reliable).agree(3);
    }
    let test = Test::new("2H::agrees", "three servers agree", &["C2"], agrees);
    let submission = reference_without(StudentCrate::KvSrv);
    let verdict = |test: Test| run_test(&test, submission, &RunConfig::virtual_time(1)).verdict();
    assert_eq!(verdict(test), Verdict::Pass, "without a declaration it gets all");
    assert_eq!(verdict(test.running(&[StudentCrate::Raft])), Verdict::Pass);
    assert_eq!(verdict(test.running(&[StudentCrate::KvRaft])), Verdict::Fail);
}
