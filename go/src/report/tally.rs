//! Counts the runs of a command, and keeps an example of each way to fail.

use std::collections::{BTreeMap, BTreeSet};

use lab_record::{Failure, FailureKind, Note};
use lab_tests::Test;

use super::lab_only::lab_only;
use super::severity::Severity;
use crate::error::{NOTHING_SELECTED, PASSED};
use crate::run::{RunResult, is_randomized};

#[cfg(test)]
mod tests;

#[derive(Default)]
pub(crate) struct Tally {
    pub(super) tests: BTreeMap<&'static str, Counts>,
    pub(super) failures: BTreeMap<Way, FailedRun>,
    /// The notes that no test turns into a failure, each with a test that has it.
    pub(crate) notes: BTreeMap<String, &'static Test>,
}

/// The severity, the test, the kind, and the line of a panic or else the proven rule.
type Way = (Severity, &'static str, Option<FailureKind>, Option<String>);

#[derive(Default)]
pub(super) struct Counts {
    pub(super) runs: u64,
    pub(super) passed: u64,
    pub(super) skipped_because: Option<String>,
}

/// The run with the lowest seed among those that fail in one way.
pub(crate) struct FailedRun {
    pub(crate) test: &'static Test,
    pub(crate) seed: u64,
    pub(crate) event_hash: Option<u64>,
    /// As JSON, if the run was asked for it.
    pub(crate) picture: Option<String>,
    pub(crate) failure: Failure,
    pub(super) count: u64,
}

/// The failures that one bug can explain.
pub(crate) struct Cause<'a> {
    pub(crate) severity: Severity,
    pub(crate) example: &'a FailedRun,
    pub(super) members: Vec<&'a FailedRun>,
    /// An example of each other symptom.
    pub(super) other_symptoms: Vec<&'a FailedRun>,
}

impl Cause<'_> {
    /// Whether both have begun with the same wrong write, or else with the same panic or violation.
    fn is_same_defect(&self, other: &Self) -> bool {
        let [own, other] = [self, other].map(|cause| &cause.example.failure);
        if let (Some(own), Some(other)) = (&own.wrong_write, &other.wrong_write) {
            return own == other;
        }
        if own.panicked_at.is_some() && own.panicked_at == other.panicked_at {
            return true;
        }
        let [own_kind, other_kind] =
            [own, other].map(|it| it.origin_kind.as_ref().or(it.kind.as_ref()));
        // Many bugs show as the same lack of progress, or as a panic.
        let is_telling = own.rule().is_some() || own.is_safety && own.panicked_at.is_none();
        is_telling && own_kind == other_kind && own.rule() == other.rule()
    }
}

/// One defect can do harm in one test, and be a mere risk in another. It is listed once, where it matters
/// most.
fn merge_same_defects(causes: Vec<Cause<'_>>) -> Vec<Cause<'_>> {
    let mut merged: Vec<Cause<'_>> = Vec::new();
    for cause in causes {
        let is_graver = |known: &&mut Cause<'_>| {
            known.severity < cause.severity && known.is_same_defect(&cause)
        };
        match merged.iter_mut().find(is_graver) {
            Some(known) => known.members.extend(cause.members),
            None => merged.push(cause),
        }
    }
    merged
}

impl Tally {
    pub(crate) fn skip(&mut self, test: &Test, reason: &str) {
        self.tests.entry(test.name).or_default().skipped_because = Some(reason.to_owned());
    }

    /// Returns whether this is the first failure of its test.
    pub(crate) fn add(&mut self, test: &'static Test, seed: u64, result: RunResult) -> bool {
        let finding = match result {
            RunResult::Finished(finding) => finding,
            RunResult::Skipped(reason) => {
                self.skip(test, reason);
                return false;
            }
        };
        let is_kept = |note: &&Note| match note {
            Note::Runtime { rule, .. } => rule.is_none(),
            note => matches!(note, Note::ChecksOff { .. }),
        };
        self.notes.extend(finding.notes.iter().filter(is_kept).map(|note| (note.gist(), test)));
        let counts = self.tests.entry(test.name).or_default();
        counts.runs += 1;
        let Some(failure) = finding.failure else {
            counts.passed += 1;
            return false;
        };
        let line = failure.facts.first().and_then(|it| it.source.clone());
        let way = (
            Severity::of(test, &failure),
            test.name,
            failure.kind.clone(),
            line.or(failure.rule().map(str::to_owned)),
        );
        let mut run = FailedRun {
            test,
            seed,
            event_hash: finding.event_hash,
            picture: finding.picture,
            failure,
            count: 1,
        };
        if let Some(known) = self.failures.remove(&way) {
            let count = known.count + 1;
            run = FailedRun { count, ..std::cmp::min_by_key(known, run, |it| it.seed) };
        }
        self.failures.insert(way, run);
        counts.runs - counts.passed == 1
    }

    pub(crate) fn has_only_failures(&self) -> bool {
        self.tests.values().all(|it| it.passed == 0)
    }

    pub(super) fn run_count(&self) -> u64 {
        self.tests.values().map(|it| it.runs).sum()
    }

    /// The most important come first.
    pub(crate) fn causes(&self) -> Vec<Cause<'_>> {
        let mut groups = BTreeMap::<_, Vec<&FailedRun>>::new();
        for ((severity, ..), run) in &self.failures {
            groups.entry((*severity, lab_only(run.test, &run.failure))).or_default().push(run);
        }
        let mut causes = Vec::new();
        for ((severity, _), runs) in groups {
            let failures = Vec::from_iter(runs.iter().map(|it| &it.failure));
            // A randomized test takes longest to repeat.
            let found = lab_record::causes(&failures, |it| is_randomized(runs[it].test));
            causes.extend(found.into_iter().map(|cause| {
                let example = runs[cause.example];
                let members = Vec::from_iter(cause.members.iter().map(|it| runs[*it]));
                let mut kinds = BTreeSet::from([&example.failure.kind]);
                let mut other_symptoms = members.clone();
                other_symptoms.retain(|it| kinds.insert(&it.failure.kind));
                Cause { severity, example, members, other_symptoms }
            }));
        }
        merge_same_defects(causes)
    }

    pub(crate) fn exit_code(&self) -> u8 {
        match self.failures.keys().next() {
            Some((worst, ..)) => worst.exit_code(),
            None if self.run_count() == 0 => NOTHING_SELECTED,
            None => PASSED,
        }
    }
}
