//! Decides whether a failure only misses a requirement that this lab adds to MIT's course.
//!
//! Tests, violations, parameters and faults declare these requirements. Each one excuses only the failures
//! that it can explain: extreme parameters excuse a timeout, for example, but no lost write.

use lab_harness::random::wide::dimensions;
use lab_harness::rules::{Breach, LabOnly};
use lab_report::{Failure, FailureKind, MinorKind, Parameter, Verdict};
use lab_tests::Test;

/// The requirement that `failure` misses, if MIT's course does not have it.
pub(super) fn lab_only(test: &Test, failure: &Failure) -> Option<LabOnly> {
    if !failure.outcome.is_failure() {
        return None;
    }
    let parameters = failure.parameters.iter().map(|it| from_parameter(it, failure));
    let others = [from_test(test, failure), from_faults(failure), from_violation(failure)];
    parameters.chain(others).flatten().min()
}

fn from_test(test: &Test, failure: &Failure) -> Option<LabOnly> {
    let requirement = test.lab_only?;
    let breach = Breach::from_failure(failure);
    let explains = match requirement {
        // An aborted run may not have reported its parameters. `from_parameter` judges the failures
        // that have them.
        LabOnly::ExtremeParameters => {
            failure.outcome == Verdict::Aborted || failure.kind == Some(FailureKind::MemoryLimit)
        }
        LabOnly::ProgressInPartitions => breach.is_some_and(|it| !it.is_safety()),
        // An operation that hangs fails long before the limit of the whole test.
        LabOnly::LaterEdition => {
            breach.is_some_and(|it| it.is_own_limit || it.is_cost || it == Breach::TEST_TOO_LONG)
        }
        _ => true,
    };
    explains.then_some(requirement)
}

fn from_parameter(parameter: &Parameter, failure: &Failure) -> Option<LabOnly> {
    let requirement = dimensions::lab_only(&parameter.name, parameter.value)?;
    let explains = match requirement {
        LabOnly::ExtremeParameters => {
            // A long round trip counts even if shrinking has not proved it necessary: without the
            // slow network, the run may fail for another reason.
            let is_cause = parameter.is_needed || parameter.name == dimensions::ROUND_TRIP.name;
            is_cause && Breach::from_failure(failure).is_some_and(|it| !it.is_safety())
        }
        // Late snapshots also change the timing, which can expose any other bug.
        LabOnly::OldSnapshotIndex => {
            let is_suspected = failure.suspects.iter().any(|rule| rule == "N9");
            panics_in_snapshot(failure) || parameter.is_needed && is_suspected
        }
        _ => true,
    };
    explains.then_some(requirement)
}

fn panics_in_snapshot(failure: &Failure) -> bool {
    let mut functions = failure.facts.iter().filter_map(|it| it.function.as_deref());
    functions.any(|function| function.ends_with(").Snapshot"))
}

fn from_faults(failure: &Failure) -> Option<LabOnly> {
    let requirement = failure.faults.iter().copied().find_map(LabOnly::from_fault)?;
    let breach = Breach::from_failure(failure)?;
    // An earlier violation with facts is a latent violation, because a deviation has no facts. Such
    // a violation in Raft can explain a lost write, but not a write that is applied twice.
    let may_be_of_raft =
        breach != Breach::APPLIED_TWICE && failure.earlier.iter().any(|it| !it.facts.is_empty());
    let is_about_duplicates = breach.is_safety() && breach.rules.contains(&"K3");
    (is_about_duplicates && !may_be_of_raft).then_some(requirement)
}

fn from_violation(failure: &Failure) -> Option<LabOnly> {
    let minor = failure.minor.as_ref().map(|it| it.kind);
    let breach = Breach::from_failure(failure)?;
    // A follower that only lags until the next command has a violation that is otherwise harm.
    if minor == Some(MinorKind::Limit) && breach.is_harm() {
        return Some(LabOnly::Limit);
    }
    let requirement = breach.lab_only?;
    let explains = match requirement {
        // A failure that is not minor has failed one of MIT's own checks.
        LabOnly::NoDeviation => minor.is_some(),
        LabOnly::Limit => minor == Some(MinorKind::Limit),
        _ => true,
    };
    explains.then_some(requirement)
}

#[cfg(test)]
mod tests {
    use lab_harness::cluster::Dimension;
    use lab_report::{EarlierViolation, Fact, FactKind, FaultKind, Minor};
    use lab_tests::TESTS;

    use super::*;

    fn in_test(name: &str, failure: &Failure) -> Option<LabOnly> {
        lab_only(TESTS.iter().find(|it| it.name == name).expect("a test"), failure)
    }

    /// Returns a failure without any text, so that no decision can depend on its text.
    fn failure(kind: FailureKind) -> Failure {
        Failure::new("", Verdict::Fail, "").with_kind(kind)
    }

    fn with(
        dimension: &Dimension,
        value: u64,
        is_needed: bool,
        failure: Failure,
    ) -> Option<LabOnly> {
        let parameters = vec![Parameter { name: dimension.name.to_owned(), value, is_needed }];
        in_test("2R::wide_world", &Failure { parameters, ..failure })
    }

    #[test]
    fn extreme_parameters_excuse_only_a_lack_of_progress() {
        use dimensions::{BATCH, COMMAND_GAP, ROUND_TRIP, SERVERS};
        let late = || failure(Breach::TEST_TOO_LONG.kind());
        let excused = Some(LabOnly::ExtremeParameters);
        assert_eq!(with(&BATCH, 1200, true, late()), excused);
        assert_eq!(with(&BATCH, 1200, false, late()), None, "it may fail without them too");
        assert_eq!(with(&ROUND_TRIP, 220_000, false, late()), excused);
        assert_eq!(with(&BATCH, 1200, true, failure(Breach::COMMAND_LOST.kind())), None);
        assert_eq!(with(&SERVERS, 4, true, late()), None);
        assert_eq!(with(&COMMAND_GAP, 0, true, late()), None, "MIT's tests start commands at once");
    }

    #[test]
    fn a_partition_excuses_a_wait_but_no_stale_read() {
        let with = |breach: Breach| in_test("4X::stale_owner", &failure(breach.kind()));
        assert_eq!(with(Breach::OPERATION_HANGS), Some(LabOnly::ProgressInPartitions));
        assert_eq!(with(Breach::STALE_READ), None);
    }

    #[test]
    fn a_single_server_excuses_any_failure() {
        let panic = || failure(FailureKind::Panic);
        assert_eq!(with(&dimensions::SERVERS, 1, false, panic()), Some(LabOnly::SingleServer));
        assert_eq!(in_test("2R::single_server", &panic()), Some(LabOnly::SingleServer));
        assert_eq!(in_test("2R::faults", &panic()), None);
        let undecided = Failure { outcome: Verdict::Inconclusive, ..panic() };
        assert_eq!(in_test("2R::single_server", &undecided), None, "it has missed nothing");
    }

    #[test]
    fn only_a_test_with_extreme_parameters_may_run_out_of_memory() {
        let full = failure(FailureKind::MemoryLimit);
        assert_eq!(in_test("3R::wide_world", &full), Some(LabOnly::ExtremeParameters));
        assert_eq!(in_test("3R::faults", &full), None);
        assert_eq!(in_test("3R::wide_world", &failure(FailureKind::Panic)), None);
    }

    #[test]
    fn duplicates_excuse_no_failure_that_an_earlier_violation_can_explain() {
        let after = |fault, facts: &[Fact], breach: Breach| {
            let earlier = vec![EarlierViolation { facts: facts.to_vec(), ..Default::default() }];
            let failure = Failure { earlier, faults: vec![fault], ..failure(breach.kind()) };
            in_test("3X::late_duplicates", &failure)
        };
        let latent = [Fact::default()];
        let excused = Some(LabOnly::DuplicateRequests);
        assert_eq!(after(FaultKind::Duplicate, &[], Breach::APPENDS_REORDERED), excused);
        assert_eq!(after(FaultKind::Duplicate, &latent, Breach::APPENDS_REORDERED), None);
        assert_eq!(after(FaultKind::Duplicate, &latent, Breach::APPLIED_TWICE), excused);
        assert_eq!(
            after(FaultKind::MessageLoss, &[], Breach::APPLIED_TWICE),
            None,
            "a clerk retries"
        );
    }

    #[test]
    fn late_snapshots_excuse_only_a_failure_of_the_snapshot_call() {
        let panic_in = |function: &str| {
            let function = Some(format!("raft.(*Raft).{function}"));
            let frame = Fact { function, ..Fact::new(FactKind::Frame, "") };
            Failure { facts: vec![frame], ..failure(FailureKind::Panic) }
        };
        for is_needed in [true, false] {
            let late = |function| with(&dimensions::SNAPSHOT_LAG, 1, is_needed, panic_in(function));
            assert_eq!(late("Snapshot"), Some(LabOnly::OldSnapshotIndex));
            assert_eq!(late("InstallSnapshot"), None);
        }
        assert_eq!(with(&dimensions::SERVERS, 4, true, panic_in("Snapshot")), None);
    }

    #[test]
    fn a_limit_of_this_lab_is_excused_but_a_stopped_timer_is_not() {
        let missed = |breach: Breach| {
            let minor = Minor { kind: MinorKind::Limit, rules: Vec::new(), risk: String::new() };
            in_test("2R::faults", &Failure { minor: Some(minor), ..failure(breach.kind()) })
        };
        assert_eq!(missed(Breach::LEADER_FLOODS), Some(LabOnly::Limit));
        assert_eq!(missed(Breach::NOT_APPLIED_BY_ALL), Some(LabOnly::Limit), "it only lags");
        assert_eq!(missed(Breach::TIMER_STOPPED), None);
        assert_eq!(missed(Breach::NEVER_STANDS_AGAIN), None);
        assert_eq!(in_test("2B::count", &failure(Breach::TOO_MANY_RPCS.kind())), None);
    }

    #[test]
    fn a_deviation_is_excused_unless_its_violation_says_otherwise() {
        let deviation = |breach: Breach| {
            let minor =
                Minor { kind: MinorKind::Deviation, rules: Vec::new(), risk: String::new() };
            in_test("2R::faults", &Failure { minor: Some(minor), ..failure(breach.kind()) })
        };
        assert_eq!(deviation(Breach::TERM_HIDDEN), Some(LabOnly::NoDeviation));
        assert_eq!(deviation(Breach::DEPOSED_LEADER_SPEAKS), None);
    }
}
