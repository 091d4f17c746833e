//! The texts of failing tests. Small broken Rafts cause the failures.

use crate::broken::{
    AllLead, AppliesAlone, Behaviour, BreaksAnAssertion, DeliversNothing, DeliversUnderTheLock,
    ForgetsTheTerm, NeverElects, SendsUnderTheLock, SleepsUnderALockOfItsOwn, SleepsUnderTheLock,
    SleepsUnderTheMainLock, StartsForEver, TakesLocksInBothOrders, VotesForAll, submission,
};
use crate::common::run_test;
use lab_harness::Approach;
use lab_harness::rules::Breach;
use lab_report::Verdict;
use lab_runner::TestRun;
use lab_tests::{TESTS, Test};
use labrt_host::RunConfig;

#[track_caller]
fn run<B: Behaviour>(name: &str) -> TestRun {
    let test = TESTS.iter().find(|test| test.name == name).expect("a test of the table");
    run_test(test, submission::<B>(), &RunConfig::virtual_time(7))
}

/// Runs the test `name` as a targeted test that ends at the first of `breaches`. Otherwise a Raft
/// that never elects a leader would fail for that instead.
fn run_targeting<B: Behaviour>(name: &str, breaches: &'static [Breach]) -> TestRun {
    let test = TESTS.iter().find(|test| test.name == name).expect("a test of the table");
    let test =
        Test { names_costs: false, ..test.with_approach(Approach::Targeted).failing_for(breaches) };
    run_test(&test, submission::<B>(), &RunConfig::virtual_time(7))
}

/// The text without the parts that depend on the number of steps.
fn text(run: &TestRun) -> String {
    let mut lines = Vec::new();
    for line in run.text().lines() {
        let message = line.split(' ').map(|word| if is_time(word) { "[time]" } else { word });
        lines.push(message.collect::<Vec<_>>().join(" "));
    }
    lines.join("\n")
}

fn is_time(word: &str) -> bool {
    let number = word.trim_end_matches(|c: char| c.is_alphabetic() || c == ',' || c == ')');
    number.contains('.') && number.parse::<f64>().is_ok()
}

#[test]
fn nobody_is_elected() {
    let run = run::<NeverElects>("2A::initial_election");
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    insta::assert_snapshot!(text(&run));
}

#[test]
fn a_missed_limit_names_the_lock_that_a_sleeping_thread_holds() {
    let run = run::<SleepsUnderTheLock>("2A::initial_election");
    let violation = run.findings.violation.as_ref().expect("the battery found it");
    assert_eq!(violation.breach, Breach::NOBODY_STANDS, "{}", run.text());
    assert_eq!(run.rule(), Some("L4"), "the ticker waits for the lock: {}", run.text());
    assert!(
        run.text().contains("look at E9"),
        "the text names the missed rule too: {}",
        run.text()
    );
}

#[test]
fn a_lock_that_no_other_thread_needs_is_not_the_headline() {
    let run = run::<SleepsUnderALockOfItsOwn>("2A::initial_election");
    assert_eq!(
        (run.rule(), run.guesses()[0]),
        (None, "E9"),
        "the lock keeps no thread waiting: {}",
        run.text()
    );
}

#[test]
fn a_call_that_never_returns_is_named() {
    let run = run::<StartsForEver>("2B::basic_agree");
    let violation = run.findings.violation.as_ref().expect("the battery found it");
    assert_eq!((violation.breach, run.guesses()[0]), (Breach::CALL_HANGS, "C7"), "{}", run.text());
    assert!(run.text().contains("`start` of server 1 to return at once"), "{}", run.text());
}

#[test]
fn two_servers_lead_one_term() {
    let run = run::<AllLead>("2A::initial_election");
    let violation = run.findings.violation.as_ref().expect("the battery found it");
    assert_eq!(violation.breach, Breach::TWO_LEADERS, "{}", run.text());
    assert!(violation.breach.is_safety(), "a slow machine is no excuse");
    insta::assert_snapshot!(text(&run));
}

#[test]
fn a_command_is_applied_by_one_server_only() {
    let run = run::<AppliesAlone>("2B::basic_agree");
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    insta::assert_snapshot!(text(&run));
}

#[test]
fn an_assertion_names_its_rule() {
    let run = run::<BreaksAnAssertion>("2A::initial_election");
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    let text = run.text();
    let head: Vec<_> = text.lines().take(4).collect();
    insta::assert_snapshot!(head.join("\n"));
    assert!(run.text().contains("hint C2 "), "the hint must belong to the rule: {}", run.text());
}

#[test]
fn entries_delivered_under_the_lock_deadlock_with_the_snapshot() {
    let run = run::<DeliversUnderTheLock>("2D::snapshot_basic");
    assert_eq!(run.verdict(), Verdict::Fail, "{}", run.text());
    let text = run.text();
    let rule = text.lines().next().unwrap_or_default();
    assert_eq!(
        rule,
        "2D::snapshot_basic FAIL  no agreement: a command is not committed (rule L4)",
        "{}",
        run.text()
    );
    let place = "selftest/tests/it/broken/mod.rs";
    assert!(run.text().contains(place), "the text names the places: {}", run.text());
    assert!(run.text().contains("locks   '"), "the text names the locks: {}", run.text());
}

/// Checks that the run fails for `rule`, and that its only guess is `second`, if any.
#[track_caller]
fn names(run: &TestRun, rule: &str, second: Option<&str>) {
    assert_eq!((run.verdict(), run.rule()), (Verdict::Fail, Some(rule)), "{}", run.text());
    assert_eq!(run.guesses(), Vec::from_iter(second), "{}", run.text());
}

#[test]
fn a_deadlock_names_a_second_rule_only_if_a_thread_waits_for_more_than_a_lock() {
    names(&run::<SendsUnderTheLock>("2A::initial_election"), "L4", Some("L7"));
    names(&run::<TakesLocksInBothOrders>("2A::initial_election"), "L7", None);
}

#[test]
fn a_wait_under_a_lock_names_no_second_rule() {
    names(&run_targeting::<SleepsUnderTheMainLock>("2X::no_wait_under_lock", &[]), "L4", None);
}

#[track_caller]
fn breaks<B: Behaviour>(name: &str, broken: Breach) {
    let run = run::<B>(name);
    assert_eq!(run.breach(), Some(broken), "{}", run.text());
}

#[test]
fn servers_that_deliver_nothing_are_told_from_those_that_stopped_at_a_restart() {
    breaks::<DeliversNothing<false>>("2D::snapshot_init", Breach::NOT_APPLIED_IN_SILENCE);
    breaks::<DeliversNothing<true>>("2D::snapshot_init", Breach::SILENT_AFTER_RESTART);
}

#[test]
fn a_lost_term_of_a_snapshot_is_told_from_old_entries_after_it() {
    breaks::<ForgetsTheTerm<false>>("2X::partial_snapshot", Breach::SNAPSHOT_TERM);
    breaks::<ForgetsTheTerm<true>>("2X::partial_snapshot", Breach::OTHER_HISTORY_KEPT);
}

#[test]
fn two_votes_of_one_server_are_found_in_its_messages() {
    let run = run_targeting::<VotesForAll<true>>("2A::initial_election", &[Breach::TWO_VOTES]);
    let violation = run.findings.violation.as_ref().expect("a checker found it");
    assert_eq!(violation.breach, Breach::TWO_VOTES, "{}", run.text());
    assert_eq!((run.verdict(), run.rule()), (Verdict::Fail, Some("E5")), "{}", run.text());
    assert!(
        run.text().contains("\n        1 asked for votes in term 1\n"),
        "the state of server 1 comes from its messages: {}",
        run.text()
    );
}

#[test]
fn a_term_that_is_not_saved_is_found_before_any_crash() {
    let run = run_targeting::<VotesForAll<false>>("2A::initial_election", &[Breach::UNSAVED_TERM]);
    let violation = run.findings.violation.as_ref().expect("a checker found it");
    assert_eq!(violation.breach, Breach::UNSAVED_TERM, "{}", run.text());
    assert_eq!((run.verdict(), run.rule()), (Verdict::Fail, Some("P1")), "{}", run.text());
}

#[test]
fn messages_that_the_battery_cannot_read_are_noted() {
    let run = run::<DeliversUnderTheLock>("2B::basic_agree");
    let noted = |what: &str| run.notes.iter().any(|note| note.to_string().contains(what));
    assert!(noted("checks off: E3, E5, E6, E7, E8"), "{:?}", run.notes);
    assert!(noted("checks off: A1, A2, A3, A4"), "{:?}", run.notes);
}
