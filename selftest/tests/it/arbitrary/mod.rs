//! No submission can make the harness panic. The submissions here wrap the reference, but now and
//! then they return, send, save and apply arbitrary values.

mod raft;
mod services;
mod whim;

use lab_harness::Approach;
use lab_harness::cluster::Net;
use lab_report::Verdict;
use lab_tests::{Submission, TESTS, Test};
use labrt_host::RunConfig;

use self::raft::WildRaft;
use self::services::{WildClerk, WildCtrlerClerk, WildShardClerk};
use crate::common::{run_test, runner};
use crate::idle::submission;

/// The number of seeds for each test. `LAB_ARBITRARY_SEEDS` asks for a longer search.
fn seed_count(usual: u64) -> u64 {
    std::env::var("LAB_ARBITRARY_SEEDS").map_or(usual, |it| it.parse().expect("a number"))
}

/// Runs the tests of these parts, and draws the picture of some failures.
fn assert_no_panic(parts: &[&str], submission: Submission, usual_seeds: u64) {
    let mut failure_count = 0;
    let mut panics = Vec::new();
    let all = TESTS.iter().chain(lab_extensions::TESTS);
    for (number, test) in (0..).zip(all).filter(|(_, test)| parts.contains(&test.part)) {
        let test = match test.approach {
            Approach::Random { .. } => test.with_approach(Approach::Random { trials: 1 }),
            _ => *test,
        };
        for seed in (0..seed_count(usual_seeds)).map(|seed| 1000 * number + seed) {
            let config = RunConfig::virtual_time(seed);
            let run = match seed % 2 {
                0 => runner(&test, submission, &config).run_with_picture().0,
                _ => run_test(&test, submission, &config),
            };
            failure_count += u32::from(run.verdict() == Verdict::Fail);
            if run.verdict() == Verdict::FrameworkError {
                panics.push(format!("seed {seed}: {}", run.text()));
            }
        }
    }
    assert!(panics.is_empty(), "{} runs panicked:\n{}", panics.len(), panics.join("\n"));
    assert!(failure_count >= 10, "the arbitrary values reach the checks: {failure_count} failures");
}

#[test]
fn no_raft_makes_the_classic_tests_panic() {
    assert_no_panic(&["2A", "2B", "2C", "2D"], submission::<WildRaft>(), 4);
}

#[test]
fn no_raft_makes_the_targeted_and_random_tests_panic() {
    assert_no_panic(&["2X", "2R", "5A", "5R"], submission::<WildRaft>(), 4);
}

#[test]
fn no_clerk_makes_the_harness_panic() {
    let submission = Submission::of::<::raft::Raft>()
        .with_kv::<kvraft::KvServer, WildClerk>()
        .with_ctrler::<shardctrler::CtrlerServer, WildCtrlerClerk>()
        .with_shardkv::<shardkv::ShardKvServer, WildShardClerk>();
    assert_no_panic(&["3A", "3X", "3R", "4A", "4B", "4X", "4R"], submission, 1);
}

fn verdict_of(scenario: fn(&lab_harness::cluster::Lab)) -> (Verdict, String) {
    let test = Test::new("2H::panics", "", &["E1"], scenario);
    let run = run_test(&test, Submission::of::<::raft::Raft>(), &RunConfig::virtual_time(1));
    (run.verdict(), run.text())
}

#[test]
fn a_panic_of_the_harness_is_neither_a_failure_nor_a_pass() {
    let (verdict, text) = verdict_of(|lab| lab.cluster(3, Net::Reliable).crash(7));
    assert_eq!(verdict, Verdict::FrameworkError, "{text}");
    assert!(text.contains("tells you nothing about your code") && !text.contains("FAIL"), "{text}");
}

#[test]
fn an_assertion_in_a_hidden_test_is_a_failure() {
    let (verdict, text) = verdict_of(|lab| assert_eq!(lab.cluster(3, Net::Reliable).agree(3), 2));
    assert_eq!(verdict, Verdict::Fail, "{text}");
}
