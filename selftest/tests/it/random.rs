//! The failure of a randomized test is shrunk, and can be repeated.

use lab_harness::Approach;
use lab_harness::cluster::Lab;
use lab_harness::rules::Breach;
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{Submission, Test};
use labrt_host::RunConfig;

use crate::common::run_test;

const TRIALS: u32 = 100;

fn run(test: Test, trials: u32, seed: u64) -> TestRun {
    let reference = Submission::of::<raft::Raft>().with_kv::<kvraft::KvServer, kvraft::Clerk>();
    let test = test.with_approach(Approach::Random { trials });
    run_test(&test, reference, &RunConfig::virtual_time(seed))
}

/// A scenario of forty steps. If it takes both step 7 and step 23, it fails in one trial of four.
fn needs_two_steps(lab: &Lab) {
    let mut taken = Vec::new();
    for step in 0..40 {
        if lab.begin_step().is_none() {
            lab.describe_step(&format!("step {step}"));
            taken.push(step);
        }
    }
    if taken.contains(&7) && taken.contains(&23) && lab.chance(250) {
        lab.fail(Breach::COMMAND_LOST, "one of two steps", "both were taken");
    }
}

#[test]
fn a_failure_is_shrunk_and_its_seed_repeats_it() {
    let test = Test::new("2H::two_steps", "", &["P1"], needs_two_steps);
    let failed = run(test, TRIALS, 1);
    assert_eq!(
        (failed.verdict(), failed.findings.steps.taken_numbers().len()),
        (Verdict::Fail, 2),
        "{}",
        failed.text()
    );
    assert!(
        failed.text().contains("  step 7\n") && failed.text().contains("  step 23\n"),
        "{}",
        failed.text()
    );

    let seed = failed.text().lines().find_map(|line| line.split_once("--seed ")?.1.parse().ok());
    let again = run(test, 1, seed.expect("the text has a command"));
    assert_eq!((again.text(), again.event_hash), (failed.text(), failed.event_hash));
}
