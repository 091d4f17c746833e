//! Computes the [`Findings`] of a report from its runs.

use std::collections::BTreeSet;
use std::sync::Arc;

use lab_report::Note;

use super::causes::{Cause, Cost};
use super::findings::{CauseText, Example, FailedTest, Findings};
use super::report::Report;
use crate::run::report::{PictureLink, RunReport};
use crate::run::verdict::{Verdict, clean};

impl Report {
    pub(crate) fn findings(&self) -> Arc<Findings> {
        self.findings.clone().unwrap_or_else(|| Arc::new(Findings::new(self)))
    }

    /// One line for each remark about the submission's files, and for each check that the harness
    /// could not do. These lines do not depend on the verdicts.
    pub(crate) fn all_remarks(&self) -> Vec<String> {
        [&self.remarks[..], &self.findings().checks_off].concat()
    }

    /// Removes the links to all pictures but those for whose path `is_kept` holds.
    pub(crate) fn retain_pictures(&mut self, is_kept: impl Fn(&str) -> bool) {
        let mut findings = Arc::unwrap_or_clone(self.findings());
        for CauseText { example, tests, .. } in &mut findings.causes {
            for link in tests.iter_mut().map(|it| &mut it.picture).chain([&mut example.picture]) {
                link.take_if(|path| !is_kept(path));
            }
        }
        self.findings = Some(Arc::new(findings));
    }
}

impl Findings {
    fn new(report: &Report) -> Self {
        let undecided = |run: &RunReport| {
            let RunReport { test, clock, seed, .. } = run;
            format!("{test}, {clock} clock, seed {seed}: {}", run.failure().symptom)
        };
        let mut findings = Findings {
            run_count: report.runs().count(),
            not_passed_count: report.runs().filter(|run| run.verdict != Verdict::Pass).count(),
            causes: report.causes().iter().map(CauseText::new).collect(),
            undecided: report.runs().filter(|run| !run.verdict.counts()).map(undecided).collect(),
            ..Findings::default()
        };
        for note in report.runs().flat_map(RunReport::notes).collect::<BTreeSet<_>>() {
            findings.warnings.extend(note.as_warning().map(|text| clean(&text)));
            if let Note::ChecksOff { rules, .. } = &note {
                findings.unchecked_rules.extend(rules.iter().map(|rule| clean(rule)));
                findings.checks_off.push(clean(&note.to_string()));
            }
        }
        findings
    }
}

impl CauseText {
    fn new(cause: &Cause<'_>) -> Self {
        let is_hidden =
            cause.costs.iter().any(|it| it.test.is_hidden && it.first.test == cause.example.test);
        let test = |&Cost { test, first, run_count, points }: &Cost<'_>| FailedTest {
            name: first.test.clone(),
            points,
            failed_count: run_count,
            run_count: test.runs.len(),
            clock: first.clock,
            seed: first.seed,
            picture: page(first),
        };
        CauseText {
            title: cause.title(),
            points: Cost::sum(&cause.costs),
            example: Example::new(cause.example, failure_text(cause.example, is_hidden)),
            consequences: cause.consequences().collect(),
            tests: cause.costs.iter().map(test).collect(),
        }
    }
}

impl Example {
    fn new(run: &RunReport, text: String) -> Self {
        let failure = run.failure();
        // A run's record may lack its failure.
        let symptom =
            Some(failure.first_symptom()).filter(|it| !it.is_empty()).unwrap_or(&failure.test);
        Example {
            text,
            symptom: symptom.to_owned(),
            rule: failure.broken.as_ref().or(failure.guesses.first()).cloned(),
            is_proven: failure.broken.is_some(),
            is_minor: run.minor().is_some(),
            picture: page(run),
            why_no_picture: match &run.picture {
                Some(PictureLink::Missing(why)) => Some(why.clone()),
                _ => None,
            },
        }
    }
}

fn page(run: &RunReport) -> Option<String> {
    match &run.picture {
        Some(PictureLink::Page { path, .. }) => Some(path.clone()),
        _ => None,
    }
}

/// The message of a failed run. A student cannot replay a hidden test.
pub(crate) fn failure_text(run: &RunReport, is_hidden: bool) -> String {
    if is_hidden && !run.replay.is_empty() {
        return run.text.replace(&run.replay, "only your instructor has this hidden test");
    }
    run.text.clone()
}
