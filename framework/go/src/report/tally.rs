//! Counts the runs of a command, and keeps an example of each way to fail.

use std::collections::{BTreeMap, BTreeSet};

use lab_report::{Failure, FailureKind, MinorKind, Note};
use lab_tests::Test;

use super::lab_only::lab_only;
use super::severity::Severity;
use crate::error::{FAILED, NOTHING_SELECTED, PASSED};
use crate::run::{Skip, WorkerResult, is_randomized};

#[cfg(test)]
mod tests;

#[derive(Default)]
pub(crate) struct Tally {
    pub(super) tests: BTreeMap<&'static str, Counts>,
    pub(super) failures: BTreeMap<Way, FailedRun>,
    /// The notes that no test turns into a failure, each with a test that has it.
    pub(crate) notes: BTreeMap<String, &'static Test>,
    /// One warning for each kind of violation.
    warnings: BTreeMap<FailureKind, Warning>,
    /// The names of the skipped tests that count as failed.
    pub(crate) demanded: Vec<&'static str>,
    pub(super) has_checks_off: bool,
    pub(crate) is_interrupted: bool,
}

/// A violation that has not failed its test, with the first run that had it.
pub(super) struct Warning {
    pub(super) note: Note,
    pub(super) test: &'static Test,
    pub(super) seed: u64,
    pub(super) count: u64,
}

/// A way to fail: the severity, the test, the kind, and the line of a panic or else the proven
/// rule.
type Way = (Severity, &'static str, Option<FailureKind>, Option<String>);

#[derive(Default)]
pub(super) struct Counts {
    pub(super) runs: u64,
    pub(super) passed: u64,
    pub(super) skip: Option<Skip>,
}

/// The run with the lowest seed among those that fail in one way.
pub(crate) struct FailedRun {
    pub(crate) test: &'static Test,
    pub(crate) seed: u64,
    pub(crate) event_hash: Option<u64>,
    /// The picture as JSON, if the run was asked to record one.
    pub(crate) picture: Option<String>,
    pub(crate) failure: Failure,
    pub(super) count: u64,
}

impl FailedRun {
    fn is_scripted(&self) -> bool {
        self.failure.minor.as_ref().is_some_and(|minor| minor.kind == MinorKind::Scripted)
    }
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
    /// Whether both causes began with the same wrong write, or else with the same panic or
    /// violation.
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
        // An equal kind is not enough for a lack of progress or a panic, which many bugs can cause.
        let is_informative = own.rule().is_some() || own.is_safety && own.panicked_at.is_none();
        is_informative && own_kind == other_kind && own.rule() == other.rule()
    }
}

/// Lists each defect once, at its highest severity. One defect can do harm in one test, and be only
/// a risk in another.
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
    pub(crate) fn skip(&mut self, test: &Test, skip: Skip) {
        self.tests.entry(test.name).or_default().skip = Some(skip);
    }

    /// Counts a run. Returns it if it is the first of its test to fail in this way.
    pub(crate) fn add(
        &mut self,
        test: &'static Test,
        seed: u64,
        result: WorkerResult,
    ) -> Option<&FailedRun> {
        let summary = match result {
            WorkerResult::Finished(summary) => summary,
            WorkerResult::Skipped(reason) => {
                self.skip(test, Skip::inapplicable(reason));
                return None;
            }
            WorkerResult::Interrupted => return None,
        };
        self.add_notes(test, seed, summary.notes);
        let counts = self.tests.entry(test.name).or_default();
        counts.runs += 1;
        let Some(failure) = summary.failure else {
            counts.passed += 1;
            return None;
        };
        let line = failure.facts.first().and_then(|it| it.source.clone());
        let way = (
            Severity::new(test, &failure),
            test.name,
            failure.kind.clone(),
            line.or(failure.rule().map(str::to_owned)),
        );
        let mut run = FailedRun {
            test,
            seed,
            event_hash: summary.event_hash,
            picture: summary.picture,
            failure,
            count: 1,
        };
        if let Some(known) = self.failures.remove(&way) {
            let count = known.count + 1;
            run = FailedRun { count, ..std::cmp::min_by_key(known, run, |it| it.seed) };
        }
        let run = &*self.failures.entry(way).or_insert(run);
        (run.count == 1).then_some(run)
    }

    fn add_notes(&mut self, test: &'static Test, seed: u64, notes: Vec<Note>) {
        let mut warnings = BTreeMap::new();
        for note in notes {
            match &note {
                Note::Warning { violation: Some(name), .. } => {
                    warnings.entry(FailureKind::Violation(name.clone())).or_insert(note);
                }
                Note::Runtime { rule: Some(rule), .. } if rule == "L4" => {
                    warnings.entry(FailureKind::WaitUnderLock).or_insert(note);
                }
                Note::Runtime { .. } => {
                    self.notes.insert(note.gist(), test);
                }
                Note::ChecksOff { .. } => self.has_checks_off = true,
                _ => {}
            }
        }
        for (kind, note) in warnings {
            let mut warning = Warning { note, test, seed, count: 1 };
            if let Some(known) = self.warnings.remove(&kind) {
                let count = known.count + 1;
                let first = std::cmp::min_by_key(known, warning, |it| {
                    (is_randomized(it.test), it.test.name, it.seed)
                });
                warning = Warning { count, ..first };
            }
            self.warnings.insert(kind, warning);
        }
    }

    /// The warnings that no failure shows as its symptom or its origin.
    pub(super) fn warnings(&self) -> Vec<&Warning> {
        let kinds =
            self.failures.values().flat_map(|run| [&run.failure.kind, &run.failure.origin_kind]);
        let shown: BTreeSet<_> = kinds.flatten().collect();
        self.warnings
            .iter()
            .filter(|(kind, _)| !shown.contains(kind))
            .map(|(_, warning)| warning)
            .collect()
    }

    pub(crate) fn has_only_failures(&self) -> bool {
        self.tests.values().all(|it| it.passed == 0)
    }

    /// Whether a test has not run because its code is not written.
    pub(super) fn has_unwritten(&self) -> bool {
        self.tests.values().flat_map(|it| &it.skip).any(|skip| skip.is_unwritten)
    }

    pub(super) fn run_count(&self) -> u64 {
        self.tests.values().map(|it| it.runs).sum()
    }

    /// Groups the failures by cause. The most important causes come first.
    pub(crate) fn causes(&self) -> Vec<Cause<'_>> {
        let mut groups = BTreeMap::<_, Vec<&FailedRun>>::new();
        for ((severity, ..), run) in &self.failures {
            groups.entry((*severity, lab_only(run.test, &run.failure))).or_default().push(run);
        }
        let mut causes = Vec::new();
        for ((severity, _), runs) in groups {
            let failures: Vec<_> = runs.iter().map(|it| &it.failure).collect();
            // Avoid a randomized test as the example, because it takes longest to repeat.
            let found = lab_report::causes(&failures, |it| is_randomized(runs[it].test));
            causes.extend(found.into_iter().map(|cause| {
                let members: Vec<_> = cause.members.iter().map(|it| runs[*it]).collect();
                let mut example = runs[cause.example];
                if example.is_scripted() {
                    let real = members.iter().copied().filter(|it| !it.is_scripted());
                    example = real.min_by_key(|it| is_randomized(it.test)).unwrap_or(example);
                }
                let mut kinds = BTreeSet::from([&example.failure.kind]);
                let mut other_symptoms = members.clone();
                other_symptoms.retain(|it| kinds.insert(&it.failure.kind));
                Cause { severity, example, members, other_symptoms }
            }));
        }
        // Failures against scripted peers come later, because real servers may never send those
        // messages.
        causes.sort_by_key(|cause| (cause.severity, cause.example.is_scripted()));
        merge_same_defects(causes)
    }

    pub(crate) fn exit_code(&self) -> u8 {
        match self.failures.keys().next() {
            _ if !self.demanded.is_empty() => FAILED,
            Some((worst, ..)) => worst.exit_code(),
            None if self.run_count() == 0 => NOTHING_SELECTED,
            None => PASSED,
        }
    }
}
