//! The facts about a submission's runs that the tables and the student's report show. They are
//! small, so a command can hold those of a whole class.

use std::collections::BTreeSet;
use std::sync::Arc;

use lab_record::ClockKind;
use lab_report::{Note, RuleText};
use serde::{Deserialize, Serialize};

use super::causes::{Cause, Cost};
use super::report::Report;
use crate::run::report::{PictureLink, RunReport};
use crate::run::verdict::{Verdict, clean};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Findings {
    pub(crate) run_count: usize,
    pub(crate) not_passed_count: usize,
    /// In the order of [`Report::causes`].
    pub(crate) causes: Vec<CauseText>,
    /// Each warning once, without its prefix.
    pub(crate) warnings: BTreeSet<String>,
    /// One line for each run that does not count.
    pub(crate) undecided: Vec<String>,
    /// The rules that the harness could not check in some run.
    pub(crate) unchecked_rules: BTreeSet<String>,
    /// One line for each check that the harness could not do.
    pub(crate) checks_off: Vec<String>,
}

/// A [`Cause`] without its runs.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct CauseText {
    pub(crate) title: String,
    pub(crate) points: f64,
    pub(crate) example: Example,
    pub(crate) consequences: Vec<String>,
    pub(crate) tests: Vec<FailedTest>,
}

/// The simplest failure of a cause.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Example {
    pub(crate) text: String,
    pub(crate) symptom: String,
    /// The proven rule, or else the likeliest one.
    pub(crate) rule: Option<RuleText>,
    pub(crate) is_proven: bool,
    pub(crate) is_minor: bool,
    /// The path of its picture, from the folder of the report.
    pub(crate) picture: Option<String>,
    pub(crate) why_no_picture: Option<String>,
}

/// The failures of one test that have the same cause. `clock`, `seed` and `picture` are those of
/// the first one.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct FailedTest {
    pub(crate) name: String,
    pub(crate) points: f64,
    pub(crate) failed_count: usize,
    pub(crate) run_count: usize,
    pub(crate) clock: ClockKind,
    pub(crate) seed: u64,
    pub(crate) picture: Option<String>,
}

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
