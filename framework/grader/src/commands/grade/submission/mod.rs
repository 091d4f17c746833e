//! One submission, with everything that is known about it so far.

mod pictures;
mod reuse;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use lab_record::ClockKind;

use super::setting::{Setting, Taken};
use crate::build::compile::Diagnosis;
use crate::build::submission::Built;
use crate::build::workspace::NotBuilt;
use crate::course::entries::Entry;
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::reports::files;
use crate::results::{self, Head, Log, LoggedRun, PICTURES, Report, SOURCES, Status, Workplace};
use crate::run::plan::{Plan, Run, SeedKeys};
use crate::run::report::RunReport;
use crate::run::verdict::{Verdict, clean};
use crate::sandbox::Sandbox;
use crate::students::intake::Sources;
use crate::support::files::remove;
use crate::support::interrupt::interrupted;
use reuse::{open_log, remove_files_of_old_code, reusable_runs};

/// How fast the battery of a submission runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Speed {
    /// The battery is as fast as the grader can make it.
    #[default]
    Full,
    /// The battery has less optimisation, to save build time.
    Reduced,
    /// The reduced speed may have affected a verdict. The remaining runs wait for a faster battery.
    TooSlow,
}

/// A submission during its grading.
#[derive(Default)]
pub(crate) struct Submission {
    pub(crate) report: Report,
    /// The sources. `None` if there are none, if they were refused, or if the user names the
    /// battery.
    pub(crate) sources: Option<Arc<Sources>>,
    pub(crate) battery: Option<PathBuf>,
    pub(crate) speed: Speed,
    /// All runs of the submission. `open` has those that are still pending.
    pub(super) planned: Vec<Run>,
    pub(crate) open: Vec<Run>,
    /// The keys for the seeds of the tests that can still get further runs.
    seed_keys: SeedKeys,
    /// Whether the code is untrusted, because somebody other than the user wrote it. Some of its
    /// runs are then also done as controls.
    pub(crate) is_controlled: bool,
    /// Whether each test gets a line as soon as its verdict is known.
    pub(crate) shows_verdicts: bool,
    /// Whether the first failure cancels all other runs.
    pub(crate) fails_fast: bool,
    /// The first error in writing files.
    pub(crate) first_error: Option<GradeError>,
    /// The results folder and its log. `None` if the grader cannot write into the working tree.
    results: Option<Results>,
    /// The folder for the pages of its failures; `None` if no page is needed.
    pub(crate) pictures: Option<PathBuf>,
}

struct Results {
    folder: PathBuf,
    head: Head,
    log: Log,
}

impl Submission {
    /// Creates a submission that has a report, but no results folder. If it has a `battery`, its
    /// grading time starts now.
    pub(crate) fn new(name: &str, battery: Option<PathBuf>, plan: &Plan, sandbox: Sandbox) -> Self {
        let mut submission = Submission::from_sources(name, None, plan, sandbox);
        submission.report.began = battery.as_ref().map(|_| Instant::now());
        Submission { battery, ..submission }
    }

    fn from_sources(name: &str, sources: Option<Sources>, plan: &Plan, sandbox: Sandbox) -> Self {
        let seed_keys = plan.seed_keys(name, sources.as_ref());
        let open = plan.runs_of(&seed_keys);
        let mut report = Report::new(&plan.grading, &open, name, sandbox, &plan.seeds);
        report.framework_hash.clone_from(&plan.framework_hash);
        report.shows_seeds = plan.shows_seeds;
        let planned = open.clone();
        Submission {
            report,
            sources: sources.map(Arc::new),
            open,
            planned,
            seed_keys,
            ..Submission::default()
        }
    }

    /// Replaces the planned runs by these, and plans no further ones.
    pub(crate) fn limit_to(&mut self, runs: Vec<Run>) {
        self.report.runs_planned = runs.len();
        self.seed_keys.clear();
        self.planned.clone_from(&runs);
        self.open = runs;
    }

    /// From now on, writes its log and its reports to `folder`, if that is possible.
    pub(crate) fn keep_in(&mut self, folder: PathBuf) {
        let report = Some(self.report.clone());
        let planned = self.open.clone();
        let sources = self.sources.as_deref().map(Sources::digest);
        let head = Head { report, planned, sources, ..Head::new(self.report.submission.clone()) };
        let log = Log::replace(&folder, head.clone()).ok();
        self.results = log.map(|log| Results { folder, head, log });
        self.write(); // replaces the reports of the last grading
    }

    /// Reads the sources of `entry`, and opens its log. The runs in the log are reused if neither
    /// the sources nor any setting that affects results has changed.
    pub(crate) fn take(
        entry: &Entry,
        setting: &Setting<'_>,
    ) -> Result<(Self, Workplace), GradeError> {
        let Setting { plan, sandbox, ledger, .. } = *setting;
        let Taken { sources, status, message, remarks, similarity } = setting.take(entry);
        let mut submission = Submission::from_sources(&entry.name, sources, plan, sandbox);
        let Submission { report, open, sources, .. } = &mut submission;
        report.status = status;
        report.message = message;
        report.remarks = remarks;
        report.similarity = similarity;
        report.sources = Some(sources.as_deref().map_or(String::new(), Sources::digest));
        setting.describe(entry, report);
        match &sources {
            Some(sources) => {
                for krate in sources.missing_crates() {
                    if plan.tests.iter().any(|test| plan.grading.needs(test, krate)) {
                        let remark =
                            format!("`{krate}/src` is missing, so its tests get no points");
                        report.remarks.push(remark);
                    }
                    mark_missing(report, &plan.grading, krate, None);
                    open.retain(|run| !plan.grading.needs(&run.test, krate));
                }
                if open.is_empty() {
                    report.status = Status::Graded; // there is nothing to run
                }
            }
            None => open.clear(),
        }
        let head = Head {
            report: Some(report.clone()),
            planned: open.clone(),
            sources: report.sources.clone(),
            ..setting.head.clone()
        };
        let place = Workplace::new(ledger, &entry.name, &head)?;
        let folder = place.folder.clone();
        let (log, logged_head, earlier) = open_log(&folder, &head)?;
        if earlier.is_empty() {
            remove_files_of_old_code(&folder);
        }
        let pictures = folder.join(PICTURES);
        let copy = folder.join(SOURCES);
        let copied = sources.as_ref().map_or(Ok(()), |sources| sources.write(&copy));
        copied.map_err(GradeError::not_written(copy))?;
        submission.is_controlled = true;
        submission.results = Some(Results { folder, head, log });
        submission.pictures = Some(pictures);
        // Undecided runs are repeated, unless the decided ones have already lost their test's
        // points. So add the decided ones first.
        let (decided, undecided): (Vec<_>, _) =
            earlier.into_iter().partition(|run| run.verdict.counts());
        for run in decided.into_iter().chain(undecided) {
            let is_settled = run.verdict.counts() || submission.has_lost(&run.run());
            if is_settled && submission.open.contains(&run.run()) {
                submission.open.retain(|open| *open != run.run());
                let test = run.test.clone();
                submission.report.add(run);
                submission.give_up(&test);
                submission.plan_further_runs(&test, plan);
            }
        }
        if let Some(Results { head, log, .. }) = &mut submission.results
            && serde_json::to_string(head).ok() != serde_json::to_string(&logged_head).ok()
        {
            log.head(head.clone())?;
        }
        // Without pending runs, the files would only be replaced at the end of the grading.
        if submission.open.is_empty() {
            submission.score();
        } else {
            submission.write();
        }
        Ok((submission, place))
    }

    /// Takes the pending runs from the log in `folder`, if that has the same sources and settings.
    /// So copies of one solution get the same points under the real clock too.
    pub(super) fn take_runs_from(&mut self, folder: &Path, plan: &Plan) {
        if self.open.is_empty() {
            return;
        }
        let Some(Results { head, .. }) = &self.results else { return };
        let Some((other, runs)) = reusable_runs(folder, head) else { return };
        if other.sources != head.sources {
            return;
        }
        for run in runs {
            if run.verdict.counts() && self.open.contains(&run.run()) {
                self.add(run, plan);
            }
        }
        self.expect_pictures();
        self.write();
    }

    /// Gives another member of the group a copy of its results, with that member's own lateness.
    pub(crate) fn share(
        &self,
        own: &Workplace,
        member: &Entry,
        setting: &Setting<'_>,
    ) -> Result<(Report, Workplace), GradeError> {
        let mut report = self.report.clone();
        let mut head =
            self.results.as_ref().map(|results| results.head.clone()).unwrap_or_default();
        setting.describe(member, &mut report);
        if let Some(first) = &mut head.report {
            first.sources.clone_from(&report.sources);
            setting.describe(member, first);
        }
        let place = Workplace::new(setting.ledger, &member.name, &head)?;
        remove(&place.folder)?;
        setting.ledger.copy(&own.folder, &place.folder)?;
        Log::open_for_append(&place.folder)?.head(head)?;
        files::write_submission(&report, &place.folder)?;
        Ok((report, place))
    }

    /// Whether the submission has pending runs, or failures whose pictures an interrupted grading
    /// did not draw.
    pub(crate) fn needs_battery(&self) -> bool {
        let has_failed = self.report.runs().any(|run| run.verdict.is_failure());
        !self.open.is_empty() || has_failed && self.pictures_due().is_some_and(|file| file.exists())
    }

    /// Records the result of building the submission.
    pub(crate) fn built(&mut self, result: Result<Built, NotBuilt>, grading: &Grading) {
        match result {
            Ok(Built { battery, left_out }) => {
                self.battery = Some(battery);
                self.expect_pictures();
                if !left_out.is_empty() {
                    self.leave_out(&left_out, grading);
                }
            }
            Err(NotBuilt::DoesNotCompile(why)) => {
                self.write_build_errors(&why.full);
                self.end(Status::DoesNotCompile, why.short);
            }
            Err(NotBuilt::Refused(why)) => self.end(Status::Refused, clean(&why)),
            Err(NotBuilt::Crashed(why) | NotBuilt::ByMachine(why)) => {
                self.end(Status::NotGraded, why)
            }
            Err(NotBuilt::Interrupted) => {}
        }
        self.write();
    }

    /// Drops the runs that need a crate which does not compile.
    fn leave_out(&mut self, crates: &[(&str, Diagnosis)], grading: &Grading) {
        let texts: Vec<&str> = crates.iter().map(|(_, why)| why.full.as_str()).collect();
        self.write_build_errors(&texts.join("\n"));
        for (krate, why) in crates {
            mark_missing(&mut self.report, grading, krate, Some(&why.short));
            self.open.retain(|run| !grading.needs(&run.test, krate));
            if let Some(results) = &mut self.results {
                results.head.planned.retain(|run| !grading.needs(&run.test, krate));
            }
            let remark = format!("{krate} does not compile, so its tests get no points");
            if !self.report.remarks.contains(&remark) {
                self.report.remarks.push(remark);
            }
        }
        if self.report.parts.iter().flat_map(|part| &part.tests).all(|test| test.is_missing) {
            let reasons: Vec<&str> = crates.iter().map(|(_, why)| why.short.as_str()).collect();
            self.end(Status::DoesNotCompile, reasons.join("\n"));
        } else {
            self.write_head();
        }
    }

    fn write_build_errors(&mut self, text: &str) {
        if let Some(results) = &self.results {
            let written = files::write_text(text, &results.folder.join("build.txt"));
            self.keep_first_error(written);
        }
    }

    /// Refuses the submission because it has passed a control, a run that must fail. It has changed
    /// the harness, or has written the run's record itself, so none of its passes count.
    pub(crate) fn refuse_for_tampering(&mut self, control: &RunReport) {
        let escaped = if control.minor().is_some() { "lowered the penalty for" } else { "passed" };
        let message = format!(
            "it {escaped} a control: {}, {} clock, seed {}\n\
             the harness lets every control fail at its end, so the submission has tampered with it; \
             none of its passes count",
            control.test, control.clock, control.seed
        );
        self.end(Status::Refused, message);
        self.write();
    }

    /// Ends the grading of this submission, and records why. A later grading will find the same
    /// reason again.
    fn end(&mut self, status: Status, message: String) {
        self.report.status = status;
        self.report.message = message;
        self.open.clear();
        self.write_head();
    }

    fn write_head(&mut self) {
        if let Some(results) = &mut self.results {
            results.head.report = Some(self.report.without_runs());
            let written = results.log.head(results.head.clone());
            self.keep_first_error(written);
        }
    }

    /// Adds a result, and writes it to the log. Returns the open runs that are no longer needed.
    pub(crate) fn add(&mut self, mut result: RunReport, plan: &Plan) -> Vec<Run> {
        result.quote(|file| self.sources.as_ref()?.files.get(file).cloned());
        let run = result.run();
        let logged = LoggedRun { test: run.test.clone(), kept: None, run: result.clone() };
        let is_last = self.fails_fast && result.verdict.is_failure();
        self.report.add(result);
        self.open.retain(|open| *open != run);
        if is_last {
            return std::mem::take(&mut self.open);
        }
        let needless = self.give_up(&run.test);
        // The head comes first, so that a log never looks complete while further runs are due.
        if self.plan_further_runs(&run.test, plan) {
            self.log(|results| results.log.head(results.head.clone()));
        }
        self.log(|results| results.log.add(results::Entry::Run(Box::new(logged))));
        needless
    }

    fn log(&mut self, write: impl FnOnce(&mut Results) -> Result<(), GradeError>) {
        let written = self.results.as_mut().map_or(Ok(()), write);
        self.keep_first_error(written);
    }

    /// Plans more runs of `test` when its results become mixed. Returns whether there are any.
    fn plan_further_runs(&mut self, test: &str, plan: &Plan) -> bool {
        if !self.seed_keys.contains_key(test) || !self.report.is_mixed(test) {
            return false;
        }
        let runs = plan.further_runs(&self.seed_keys, test);
        self.seed_keys.remove(test);
        self.open.splice(..0, runs.iter().cloned());
        self.planned.extend_from_slice(&runs);
        if let Some(results) = &mut self.results {
            results.head.planned.extend_from_slice(&runs);
        }
        !runs.is_empty()
    }

    /// The number of runs of `test` under `clock`, if they are all over and have all passed.
    pub(super) fn passed_count(&self, test: &str, clock: ClockKind) -> Option<usize> {
        if self.open.iter().any(|run| run.test == test && run.clock == clock) {
            return None;
        }
        let runs = || self.report.runs().filter(|run| run.test == test && run.clock == clock);
        runs().all(|run| run.verdict == Verdict::Pass).then(|| runs().count())
    }

    /// Whether the points for the test of `run` are lost, whatever the result of `run` is.
    pub(crate) fn has_lost(&self, run: &Run) -> bool {
        self.report.is_lost(run, &self.planned)
    }

    /// Marks the battery as too slow, and makes the undecided runs pending again for a faster one.
    pub(crate) fn wait_for_faster_battery(&mut self) {
        self.speed = Speed::TooSlow;
        let undecided = self.report.runs().filter(|run| !run.verdict.counts());
        self.open.extend(undecided.map(RunReport::run));
    }

    /// Cancels the pending runs that failures of `test` have made unnecessary, and returns them.
    fn give_up(&mut self, test: &str) -> Vec<Run> {
        let left_out = self.report.leave_out(test, &self.planned);
        self.open.extract_if(.., |open| left_out.contains(&&*open)).collect()
    }

    fn score(&mut self) {
        self.report.set_complete(self.open.is_empty());
        self.report.finish(interrupted());
    }

    /// Calculates the score so far, and writes it.
    pub(crate) fn write(&mut self) {
        self.score();
        if let Some(results) = &self.results {
            let written = files::write_submission(&self.report, &results.folder);
            self.keep_first_error(written);
        }
    }

    fn keep_first_error(&mut self, done: Result<(), GradeError>) {
        if self.first_error.is_none() {
            self.first_error = done.err();
        }
    }
}

/// Marks the tests that need `krate` as unable to run. `errors` are the compiler's errors, or
/// `None` if the crate was not submitted.
fn mark_missing(report: &mut Report, grading: &Grading, krate: &str, errors: Option<&str>) {
    for part in &mut report.parts {
        for test in &mut part.tests {
            let name = format!("{}::{}", part.part, test.test);
            if grading.needs(&name, krate) {
                test.is_missing = true;
                test.build_errors = errors.map(str::to_owned);
            }
        }
    }
}
