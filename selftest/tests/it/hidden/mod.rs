//! The hidden tests of earlier releases still compile, and judge as they did.

mod paths;
mod release_0_3_1;

use lab_tests::{Submission, TestRun, Verdict, run_test};
use labrt_host::RunConfig;

use crate::broken::{VotesForAll, submission};

fn reference() -> Submission {
    Submission::of::<raft::Raft>()
        .with_kv::<kvraft::KvServer, kvraft::Clerk>()
        .with_ctrler::<shardctrler::CtrlerServer, shardctrler::Clerk>()
        .with_shardkv::<shardkv::ShardKvServer, shardkv::Clerk>()
}

fn run(name: &str, submission: Submission) -> TestRun {
    let test = release_0_3_1::TESTS.iter().find(|test| test.name == name).expect("a hidden test");
    run_test(test, submission, &RunConfig::virtual_time(1))
}

#[test]
fn the_reference_passes_them() {
    for test in release_0_3_1::TESTS {
        let run = run(test.name, reference());
        assert_eq!(run.verdict, Verdict::Pass, "{}", run.text);
    }
}

#[test]
fn warn_still_adds_a_note() {
    let notes = run("2H::parties", reference()).notes;
    assert!(notes.iter().any(|note| note.contains("the group has")), "{notes:?}");
}

#[test]
fn a_wrong_raft_fails_them() {
    let run = run("2H::leader_is_cut_off", submission::<VotesForAll<false>>());
    assert_eq!(run.verdict, Verdict::Fail, "{}", run.text);
}

#[test]
fn a_place_has_the_methods_of_the_location_that_it_was() {
    let place = labrt_host::Place::caller();
    assert_eq!(format!("{}:{}:{}", place.file(), place.line(), place.column()), place.to_string());
}
