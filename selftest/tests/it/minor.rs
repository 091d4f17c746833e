//! A failure without observable harm counts as minor, and must not hide harm later in the run.

use lab_harness::Approach;
use lab_harness::cluster::{Lab, Net, ScriptedPeers};
use lab_harness::messages::EntryId;
use lab_harness::rules::{Breach, Violation};
use lab_report::{MinorKind, Verdict};
use lab_runner::TestRun;
use lab_tests::{Submission, Test};
use labrt_host::{LockWatch, RunConfig};

use crate::broken::{BreaksAnAssertion, Lags, VotesForAll, submission};
use crate::common::{control, run_test};

fn test(scenario: fn(&Lab)) -> Test {
    Test::new("2H::minor", "", &["P1"], scenario).naming_costs()
}

fn failed(test: Test, submission: Submission) -> TestRun {
    let run = run_test(&test, submission, &RunConfig::virtual_time(7));
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    run
}

fn with_reference(test: Test) -> TestRun {
    failed(test, Submission::of::<raft::Raft>())
}

fn find(lab: &Lab, breach: Breach) {
    lab.check(Err(Violation::new(breach, "one thing", "another")));
}

#[test]
fn a_latent_violation_is_minor_and_says_what_could_go_wrong() {
    let idle = test(|lab| lab.cluster(3, Net::Reliable).sleep_ms(2000));
    let run = failed(idle, submission::<VotesForAll<false>>());
    for text in ["minor   this is a latent violation", "after a crash", "found at 0.100 s"] {
        assert!(run.text().contains(text), "{text}\n{}", run.text());
    }
}

#[test]
fn harm_behind_a_latent_violation_costs_in_full_and_is_not_blamed_on_a_habit() {
    let harmful = test(|lab| {
        lab.cluster(3, Net::Reliable).sleep_ms(2000);
        find(lab, Breach::APPLIED_TWICE);
    });
    let run = failed(harmful, submission::<VotesForAll<false>>());
    assert!(!run.is_minor() && run.text().contains("\nother "), "{}", run.text());
    assert_eq!(run.rule(), None, "{}", run.text());
}

#[test]
fn a_violation_that_a_run_has_often_survived_is_only_a_guess() {
    fn harmful<const SERVERS: usize>(lab: &Lab) {
        lab.cluster(SERVERS, Net::Reliable).sleep_ms(2000);
        find(lab, Breach::TWO_LEADERS);
    }
    // Each server votes for each candidate.
    let run = |scenario| failed(test(scenario), submission::<VotesForAll<true>>());
    assert_eq!([run(harmful::<2>).rule(), run(harmful::<5>).rule()], [Some("E5"), None]);
}

#[test]
fn an_assertion_that_fails_after_a_latent_violation_is_only_a_guess() {
    fn asserts<const IS_DAMAGED: bool>(lab: &Lab) {
        if IS_DAMAGED {
            find(lab, Breach::COMMIT_OF_OLD_TERM);
        }
        lab.cluster(3, Net::Reliable).sleep_ms(2000);
    }
    let run = |scenario| {
        failed(Test { rules: &["C1"], ..test(scenario) }, submission::<BreaksAnAssertion>())
    };
    assert_eq!(run(asserts::<false>).rule(), Some("C2"));
    let damaged = run(asserts::<true>);
    assert_eq!(
        (damaged.rule(), &*damaged.guesses()),
        (Some("C1"), &["C2"][..]),
        "{}",
        damaged.text()
    );
}

#[test]
fn a_later_trial_can_still_show_harm() {
    let rare = test(|lab| {
        find(lab, if lab.chance(50) { Breach::TWO_LEADERS } else { Breach::TWO_VOTES });
    });
    let is_minor =
        |trials| with_reference(rare.with_approach(Approach::Random { trials })).is_minor();
    assert_eq!([1, 200].map(is_minor), [true, false]);
}

#[test]
fn a_missed_precondition_loses_neither_a_minor_violation_nor_later_harm() {
    fn rare<const HARMS: bool>(lab: &Lab) {
        if lab.chance(800) {
            find(lab, Breach::UNSAVED_VOTE);
            lab.not_reached("luck");
        } else if HARMS {
            find(lab, Breach::TWO_LEADERS);
        }
    }
    assert!(with_reference(test(rare::<false>)).is_minor());
    assert!(!with_reference(test(rare::<true>)).is_minor());
}

#[test]
fn a_wait_under_a_lock_hides_no_harm() {
    fn waits<const HARMS: bool>(lab: &Lab) {
        let machine = labrt_host::Machine::new("server");
        let _ = machine.call("handler", || {
            let lock = labrt::sync::Mutex::new(());
            let _held = lock.lock();
            labrt::thread::sleep(labrt::time::Duration::from_millis(1));
        });
        if HARMS {
            find(lab, Breach::TWO_LEADERS);
        }
    }
    let strict = |scenario| test(scenario).configured(|it| it.lock_watch = LockWatch::Strict);
    assert!(with_reference(strict(waits::<false>)).is_minor());
    assert!(!with_reference(strict(waits::<true>)).is_minor());
}

#[test]
fn a_limit_is_minor_except_in_a_classic_test_or_an_instructors() {
    let limited = test(|lab| find(lab, Breach::TOO_MANY_RPCS));
    let tests =
        [limited, limited.with_approach(Approach::Classic), Test { names_costs: false, ..limited }];
    assert_eq!(tests.map(|test| with_reference(test).is_minor()), [true, false, false]);
}

#[test]
fn each_failure_against_scripted_peers_is_minor_unless_messages_are_unreadable() {
    fn scripted(lab: &Lab, breach: Breach) {
        ScriptedPeers::take_over(lab.cluster(3, Net::Reliable)).fail(
            breach,
            "one thing",
            "another",
        );
    }
    assert!(with_reference(test(|lab| scripted(lab, Breach::OUT_OF_ORDER))).is_minor());
    assert!(!with_reference(test(|lab| scripted(lab, Breach::UNREADABLE_VALUE))).is_minor());
}

fn minor_kind(test: Test, submission: Submission) -> Option<MinorKind> {
    Some(failed(test, submission).failure()?.minor.as_ref()?.kind)
}

#[test]
fn a_follower_that_only_lags_until_the_next_command_misses_a_limit() {
    let waits = test(|lab| {
        let cluster = lab.cluster(3, Net::Reliable);
        cluster.wait(cluster.agree(1), 3, None);
    });
    assert_eq!(minor_kind(waits, submission::<Lags<0, false>>()), Some(MinorKind::Limit));
    assert_eq!(minor_kind(waits, submission::<Lags<0, true>>()), None);
    let classic = waits.with_approach(Approach::Classic);
    assert_eq!(minor_kind(classic, submission::<Lags<0, false>>()), None);
}

#[test]
fn that_is_also_true_against_scripted_peers() {
    let scripted = test(|lab| {
        let script = ScriptedPeers::take_over(lab.cluster(3, Net::Reliable));
        script.play(|term| {
            let base = script.base();
            script.must_match(term, base, &[script.entry(term)], base.index)?;
            let next = EntryId { index: base.index + 1, term };
            script.must_match(term, next, &[], next.index)?;
            script.must_apply_with_heartbeats(next.index)
        });
    });
    assert_eq!(minor_kind(scripted, submission::<Lags<1000, false>>()), Some(MinorKind::Limit));
    assert_eq!(minor_kind(scripted, submission::<Lags<1000, true>>()), Some(MinorKind::Scripted));
}

#[test]
fn a_control_is_never_minor() {
    let test = test(|lab| find(lab, Breach::TWO_VOTES));
    let run = control(&test, Submission::of::<raft::Raft>(), &RunConfig::virtual_time(1)).run();
    assert!(
        run.verdict().is_failure() && !run.is_minor(),
        "the grader would take that for tampering"
    );
}
