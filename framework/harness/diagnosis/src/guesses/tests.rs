//! Pins the order of causes. These runs have no trace; `reasons` tests the order of clues.

use std::time::Duration;

use lab_cluster::Findings;
use lab_rules::Act;
use labrt_host::{RunError, RunErrorKind};

use super::*;
use crate::purpose::TestPurpose;
use crate::rule_id::RuleId::*;

const CLASSIC: TestPurpose =
    TestPurpose { title: "a classic test", rules: &["C2"], is_targeted: false };

fn violation(breach: Breach) -> Violation {
    Violation::new(breach, "", "")
}

/// A run that has had the `earlier` violations, and has failed with the `last` one.
fn findings(earlier: &[Breach], last: Violation) -> Findings {
    let warnings = earlier.iter().copied().map(violation).collect();
    Findings { warnings, violation: Some(last), ..Findings::default() }
}

fn targeting(rules: &'static [&'static str]) -> TestPurpose {
    TestPurpose { title: "a targeted test", rules, is_targeted: true }
}

fn diagnose(failure: &RunError, findings: &Findings, test: TestPurpose) -> Diagnosis {
    Diagnosis::new(&Run { failure, runtime_warnings: &[], findings, test, trace: None })
}

/// The origin, the proven rule, and the guesses.
fn causes(findings: &Findings, test: TestPurpose) -> (Option<Breach>, Option<RuleId>, Vec<RuleId>) {
    let Diagnosis { origin, proven, guesses, .. } = diagnose(&RunError::default(), findings, test);
    (origin, proven, guesses.iter().map(|it| it.rule).collect())
}

#[test]
fn a_proven_rule_is_no_guess_and_gets_the_hint() {
    let findings = findings(&[], violation(Breach::TWO_VOTES));
    assert_eq!(causes(&findings, targeting(&["E8"])), (None, Some(E5), vec![E8]));
    let hint = diagnose(&RunError::default(), &findings, targeting(&["E8"])).hint;
    assert_eq!(hint.and_then(|it| it.rule).as_deref(), Some("E5"));
}

#[test]
fn a_typical_symptom_gets_the_hint_of_its_rule_only_with_a_second_reason() {
    let findings = findings(&[], violation(Breach::TWO_LEADERS));
    let hint = |test| diagnose(&RunError::default(), &findings, test).hint.and_then(|it| it.rule);
    assert_eq!([hint(CLASSIC), hint(targeting(&["E5"]))], [None, Some("E5".to_owned())]);
}

#[test]
fn a_suspect_without_a_reason_is_no_guess() {
    let specific = findings(&[], violation(Breach::TWO_LEADERS));
    assert_eq!(causes(&specific, CLASSIC), (None, None, vec![E5]), "E7 and L5 have no reason");
    let vague = findings(&[], violation(Breach::DIFFERENT_COMMANDS));
    assert_eq!(causes(&vague, CLASSIC), (None, None, vec![]));
}

#[test]
fn the_list_of_the_violation_decides_a_tie_and_a_second_source_wins() {
    let tie = findings(&[], violation(Breach::TWO_LEADERS));
    assert_eq!(causes(&tie, targeting(&["L5"])).2, [E5, L5]);
    let twice = findings(&[], violation(Breach::TWO_LEADERS).suspecting(Some("L5")));
    assert_eq!(causes(&twice, targeting(&["L5"])).2, [L5, E5]);
}

#[test]
fn the_cause_that_a_check_names_hides_the_weak_guesses() {
    let findings = findings(&[], violation(Breach::TWO_LEADERS).likely_caused_by(Some("E7")));
    assert_eq!(causes(&findings, targeting(&["L5"])).2, [E7]);
}

#[test]
fn a_test_that_gets_no_leader_points_to_no_rule() {
    let stuck = findings(&[], violation(Breach::NO_LEADER));
    assert_eq!(causes(&stuck, targeting(&["E4"])).2, []);
    let differs = findings(&[], violation(Breach::DIFFERENT_COMMANDS));
    assert_eq!(causes(&differs, targeting(&["A4"])).2, [A4]);
}

#[test]
fn a_rule_about_restarts_needs_a_restart() {
    let mut findings = findings(&[], violation(Breach::TWO_LEADERS));
    assert_eq!(causes(&findings, targeting(&["P1"])).2, [E5]);
    findings.faults.insert(lab_report::FaultKind::Restart);
    assert_eq!(causes(&findings, targeting(&["P1"])).2, [E5, P1]);
}

#[test]
fn an_earlier_violation_with_a_common_rule_comes_first_unless_it_is_frequent() {
    let earlier = [Breach::TWO_VOTES, Breach::COMMIT_OF_OLD_TERM];
    let mut findings = findings(&earlier, violation(Breach::DIFFERENT_COMMANDS));
    assert_eq!(causes(&findings, CLASSIC), (Some(Breach::COMMIT_OF_OLD_TERM), Some(C1), vec![]));
    findings.frequent_latent.push(Breach::COMMIT_OF_OLD_TERM);
    assert_eq!(causes(&findings, CLASSIC), (None, None, vec![E5]), "the first is only a guess");
}

#[test]
fn entries_of_a_deposed_leader_explain_different_commands_but_not_two_leaders() {
    let origin =
        |last| causes(&findings(&[Breach::STALE_LEADER_ACCEPTED], violation(last)), CLASSIC).0;
    assert_eq!(origin(Breach::DIFFERENT_COMMANDS), Some(Breach::STALE_LEADER_ACCEPTED));
    assert_eq!(origin(Breach::TWO_LEADERS), None);
}

#[test]
fn the_violation_that_the_test_provokes_comes_before_an_older_one() {
    let earlier = [Breach::COMMIT_OF_OLD_TERM, Breach::TWO_VOTES];
    let findings = findings(&earlier, violation(Breach::DIFFERENT_COMMANDS));
    assert_eq!(causes(&findings, targeting(&["E5"])).0, Some(Breach::TWO_VOTES));
}

#[test]
fn an_unlinked_violation_of_raft_explains_no_failure_of_a_service() {
    let mut findings = findings(&[Breach::TWO_VOTES], violation(Breach::APPLIED_TWICE));
    assert_eq!(causes(&findings, CLASSIC), (None, None, vec![E5]));
    findings.setup.has_clients = true;
    assert_eq!(causes(&findings, CLASSIC), (None, None, vec![]));
}

#[test]
fn only_an_earlier_step_of_the_same_server_comes_before_a_proof() {
    let after_step_of = |server| {
        let last = violation(Breach::LEADER_WITHOUT_VOTES).by(Act::Now(0));
        let mut findings = findings(&[], last);
        findings.warnings.push(violation(Breach::LATE_VOTE_COUNTED).by(Act::Now(server)));
        causes(&findings, CLASSIC)
    };
    assert_eq!(after_step_of(0), (Some(Breach::LATE_VOTE_COUNTED), Some(E7), vec![]));
    assert_eq!(after_step_of(1), (None, Some(E7), vec![]));
}

#[test]
fn a_latent_violation_comes_before_the_rule_of_an_assertion() {
    let panic = RunError {
        kind: RunErrorKind::Panic,
        message: "C5: too far".to_owned(),
        ..RunError::default()
    };
    let mut findings = Findings::default();
    assert_eq!(diagnose(&panic, &findings, CLASSIC).proven, Some(C5));
    findings.warnings.push(violation(Breach::TWO_VOTES));
    let diagnosis = diagnose(&panic, &findings, targeting(&["E5"]));
    assert_eq!((diagnosis.proven, diagnosis.guesses[0].rule), (Some(E5), C5));
}

#[test]
fn only_an_assertion_of_a_rule_follows_from_the_violation_of_another_server() {
    let origin = |message: &str| {
        let message = message.to_owned();
        let panic = RunError { kind: RunErrorKind::Panic, message, ..RunError::default() };
        let mut findings = Findings::default();
        findings.warnings.push(violation(Breach::COMMIT_OF_OLD_TERM).by(Act::Now(2)));
        diagnose(&panic, &findings, targeting(&["C1"])).origin
    };
    assert_eq!(origin("C3: an entry is lost"), Some(Breach::COMMIT_OF_OLD_TERM));
    assert_eq!(origin("index out of range"), None);
}

/// The origin of a failure after one earlier violation, in a test that targets the rules of both.
fn origin(earlier: Violation, last: Violation) -> Option<Breach> {
    let mut findings = findings(&[], last);
    findings.warnings.push(earlier);
    causes(&findings, targeting(&["E5", "C1"])).0
}

#[test]
fn a_double_vote_explains_only_a_failure_in_its_own_term() {
    let after_vote_in = |term| {
        let last = violation(Breach::DIFFERENT_COMMANDS).in_term(7, 9);
        origin(violation(Breach::TWO_VOTES).in_term(term, 9), last)
    };
    assert_eq!(after_vote_in(7), Some(Breach::TWO_VOTES));
    assert_eq!(after_vote_in(6), None);
}

#[test]
fn a_wrong_commit_explains_a_failure_under_the_next_leader_or_about_its_entries() {
    let harm_at = |term, index| {
        let last = violation(Breach::DIFFERENT_COMMANDS).by(Act::Applied { server: 0, index });
        origin(violation(Breach::COMMIT_OF_OLD_TERM).in_term(2, 5), last.in_term(term, 9)).is_some()
    };
    assert_eq!([harm_at(3, 9), harm_at(7, 5), harm_at(7, 6)], [true, true, false]);
}

#[test]
fn an_old_violation_explains_no_timeout() {
    let seconds = Duration::from_secs;
    let after_violation_at = |at| {
        let last = violation(Breach::TEST_TOO_LONG).within(seconds(120)).at(seconds(120));
        origin(violation(Breach::TWO_VOTES).at(seconds(at)), last).is_some()
    };
    assert_eq!([after_violation_at(21), after_violation_at(115)], [false, true]);
}
