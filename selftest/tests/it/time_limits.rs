//! The battery's own rounds and faults make no server miss a limit.

use lab_harness::Approach;
use lab_harness::cluster::Lab;
use lab_tests::{Breach, Submission, Test, run_test};
use labrt::channel::bounded;
use labrt_host::RunConfig;

fn targeted(scenario: fn(&Lab)) -> Test {
    Test::new("2H::limits", "", &["C7"], scenario).naming_costs()
}

/// The violation that fails the test, if one does.
fn breach(test: Test, submission: Submission) -> Option<Breach> {
    let run = run_test(&test, submission, &RunConfig::virtual_time(1));
    assert_eq!(run.verdict.is_failure(), run.violation.is_some(), "{}", run.text);
    run.violation.map(|violation| violation.breach)
}

fn reference() -> Submission {
    Submission::of::<raft::Raft>()
}

#[test]
fn only_a_classic_test_limits_the_sum_of_its_rounds() {
    let rounds = targeted(|lab| (0..30).for_each(|_| lab.sleep_ms(12_000)));
    assert_eq!(breach(rounds, reference()), None);
    let classic = rounds.with_approach(Approach::Classic);
    assert_eq!(breach(classic, reference()), Some(Breach::TEST_TOO_LONG));
}

#[test]
fn a_targeted_test_that_makes_no_progress_still_ends() {
    let blocked = targeted(|_| {
        let (_open, never) = bounded::<()>(0);
        let _ = never.recv();
    });
    assert_eq!(breach(blocked, reference()), Some(Breach::TEST_TOO_LONG));
}
