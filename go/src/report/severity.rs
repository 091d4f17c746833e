//! Sorts failures by how much they matter to somebody who has followed MIT's instructions, and not ours.

use lab_harness::rules;
use lab_record::{FactKind, Failure, MinorKind, Outcome};
use lab_tests::Breach;

use crate::error::{FAILED, FRAMEWORK_ERROR, INCONCLUSIVE, PASSED};

/// The most important comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Severity {
    Bug,
    Risk,
    FrameworkError,
    Inconclusive,
    LabOnly,
}

impl Severity {
    pub(crate) fn of(failure: &Failure) -> Self {
        match (failure.outcome, failure.minor.as_ref().map(|it| it.kind)) {
            (Outcome::FrameworkError, _) => Self::FrameworkError,
            (Outcome::Inconclusive, _) => Self::Inconclusive,
            _ if failure.symptom == Breach::NOT_REACHED.symptom => Self::Inconclusive,
            _ if own_requirement(failure).is_some() => Self::LabOnly,
            (_, Some(_)) => Self::Risk,
            (_, None) => Self::Bug,
        }
    }

    pub(crate) fn exit_code(self) -> u8 {
        match self {
            Self::Bug | Self::Risk => FAILED,
            Self::FrameworkError => FRAMEWORK_ERROR,
            Self::Inconclusive => INCONCLUSIVE,
            Self::LabOnly => PASSED,
        }
    }

    pub(super) fn heading(self) -> &'static str {
        match self {
            Self::Bug => "Bugs with observable harm",
            Self::Risk => {
                "Risks: violations without harm so far, and failures against scripted peers"
            }
            Self::FrameworkError => "Errors of the lab itself",
            Self::Inconclusive => "Inconclusive: these runs have neither passed nor shown a bug",
            Self::LabOnly => "Requirements of this lab alone: they do not change the exit code",
        }
    }
}

/// The beginnings of the extreme parameters of the tests `wide_world` that only ask for speed or room.
const EXTREME: [&str; 7] = [
    "round trips",
    "slow replies",
    "message times",
    "batches",
    "requests of",
    "a service that",
    "a command every",
];

/// Why a failure counts only in this lab, if it does.
pub(super) fn own_requirement(failure: &Failure) -> Option<&'static str> {
    let has_setting = |start: &str| {
        failure.facts.iter().any(|it| it.kind == FactKind::Setting && it.words.starts_with(start))
    };
    let breach = Breach::all().find(|it| it.symptom == failure.symptom);
    let is_limit = breach.is_some_and(|it| !it.is_safety());
    // Without its slow network, a run may fail for another reason, so shrinking cannot always prove it.
    let is_extreme = has_setting("the seed drew a run with round trips")
        || EXTREME.iter().any(|it| has_setting(&format!("only with {it}")));
    let has_copies = failure.test == "3X::late_duplicates"
        || failure
            .steps
            .iter()
            .any(|it| it.words.replace("arrives", "arrive").contains("arrive again"));
    // A deviation has no facts. A latent violation of Raft can lose a write, but it repeats none.
    let may_be_of_raft = breach != Some(Breach::APPLIED_TWICE)
        && failure.earlier.iter().any(|it| !it.facts.is_empty());
    let is_about_duplicates =
        breach.is_some_and(|it| it.is_safety() && it.rules.contains(&"K3")) && !may_be_of_raft;
    // Late snapshots also change the timing, which can expose any other bug.
    let panics_in_snapshot = failure.facts.iter().any(|it| it.words.contains(").Snapshot at "));
    let is_about_old_index = if has_setting("only with snapshots that are") {
        panics_in_snapshot || failure.suspects.iter().any(|rule| rule == "N9")
    } else {
        panics_in_snapshot && has_setting("the seed drew a run with snapshots that are")
    };
    let is_full = failure.outcome == Outcome::Aborted
        || failure.facts.iter().any(|it| it.words == "fatal error: out of memory");
    if !failure.outcome.is_failure() {
        None
    } else if failure.test == "2R::single_server" || has_setting("the seed drew 1 server") {
        Some("MIT's tests never run a cluster of one server")
    } else if failure.test == "2X::snapshot_again" || is_about_old_index {
        Some(
            "in MIT's tests, `Snapshot` gets an old index only in a rare race with InstallSnapshot",
        )
    } else if failure.test == "2X::kill_ends_threads" {
        Some("MIT's tests do not look at a server after `Kill`")
    } else if has_copies && is_about_duplicates {
        Some("MIT's network never delivers a client's request twice, although a real one can")
    } else if is_limit && is_extreme || is_full && failure.test.ends_with("::wide_world") {
        Some("MIT's tests require no progress under such extreme parameters")
    } else if failure.minor.as_ref().is_some_and(|it| it.kind == MinorKind::Limit) {
        Some("MIT's tests do not have this limit")
    } else if breach == Some(Breach::SCRIPT_MISFIT) {
        Some("MIT's tests have no scripted peers")
    } else if breach == Some(Breach::DEPOSED_LEADER_SPEAKS) {
        None // A follower that is still in the old term would accept those entries.
    } else if failure.minor.is_some()
        && breach.is_some_and(|it| it.severity == rules::Severity::Letter)
    {
        Some(
            "this deviates from the paper, but it has no known harm on its own, and MIT's tests accept it",
        )
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use lab_record::{EarlierViolation, Fact};

    use super::*;

    fn severity(breach: Breach, setting: &str) -> Severity {
        let facts = vec![Fact::new(FactKind::Setting, setting)];
        Severity::of(&Failure {
            facts,
            ..Failure::new("2R::wide_world", Outcome::Fail, breach.symptom)
        })
    }

    #[test]
    fn extreme_parameters_excuse_only_a_lack_of_progress() {
        let slow = "only with round trips of up to 220ms";
        assert_eq!(severity(Breach::TEST_TOO_LONG, slow), Severity::LabOnly);
        assert_eq!(severity(Breach::COMMAND_LOST, slow), Severity::Bug);
        assert_eq!(severity(Breach::TEST_TOO_LONG, "only with 4 servers"), Severity::Bug);
    }

    #[test]
    fn duplicates_excuse_no_failure_that_an_earlier_violation_can_explain() {
        let after = |facts: &[Fact], breach: Breach| {
            let earlier = vec![EarlierViolation {
                kind: None,
                symptom: String::new(),
                rule: None,
                facts: facts.to_vec(),
            }];
            Severity::of(&Failure {
                earlier,
                ..Failure::new("3X::late_duplicates", Outcome::Fail, breach.symptom)
            })
        };
        let latent = [Fact::new(FactKind::Seen, "it saved nothing")];
        assert_eq!(after(&[], Breach::APPENDS_REORDERED), Severity::LabOnly);
        assert_eq!(after(&latent, Breach::APPENDS_REORDERED), Severity::Bug);
        assert_eq!(after(&latent, Breach::APPLIED_TWICE), Severity::LabOnly);
    }

    #[test]
    fn late_snapshots_excuse_only_a_failure_of_the_snapshot_call() {
        let panic_in = |function: &str, setting: &str| {
            let frame = Fact::new(FactKind::Seen, format!("raft.(*Raft).{function} at raft.go:7"));
            let facts = vec![frame, Fact::new(FactKind::Setting, setting)];
            Severity::of(&Failure {
                facts,
                ..Failure::new("2R::wide_world", Outcome::Fail, "a panic")
            })
        };
        for setting in ["only with", "the seed drew a run with"] {
            let late = format!("{setting} snapshots that are 1 entry old");
            assert_eq!(panic_in("Snapshot", &late), Severity::LabOnly);
            assert_eq!(panic_in("InstallSnapshot", &late), Severity::Bug);
        }
        assert_eq!(panic_in("Snapshot", "only with 4 servers"), Severity::Bug);
    }

    #[test]
    fn a_missed_precondition_is_neither_a_pass_nor_a_bug() {
        assert_eq!(severity(Breach::NOT_REACHED, "").exit_code(), INCONCLUSIVE);
    }
}
