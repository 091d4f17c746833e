//! The report about one submission. Its field names are those of the JSON results;
//! `docs/formats.md` explains them.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use lab_record::ClockKind;
use lab_report::DEFAULT_MINOR_CAP;
use serde::{Deserialize, Serialize};

use super::cap;
use super::decision::Decision;
use super::doubt::Doubt;
use super::findings::Findings;
use super::score::Score;
use super::status::Status;
use super::test_report::TestReport;
use crate::exit_code;
use crate::lab::points::{Curve, Grading, LatePenalty, PerClock, part_of};
use crate::lab::version;
use crate::run::plan::Run;
use crate::run::report::{PictureLink, RunReport, seconds, wall_s};
use crate::run::seeds::Seeds;
use crate::run::verdict::Verdict;
use crate::sandbox::{Level, Sandbox};
use crate::students::roster::Cell;
use crate::students::student::Student;
use crate::support::text::{number, printable};

const FORMAT: u32 = 1;
const INCOMPLETE: &str = "incomplete: some runs are missing, so these points can still change";

/// If a test fails this many first runs under the virtual clock, its other runs are skipped. They
/// would hardly earn a point, and one failing run can take longer than all others together.
const HOPELESS: usize = 5;

/// The results of one submission.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Report {
    format: u32,
    pub(crate) framework_version: String,
    /// Empty if it is not known.
    #[serde(default)]
    pub(crate) framework_hash: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) course: Option<String>,
    pub(crate) submission: String,
    pub(crate) status: Status,
    pub(crate) message: String,
    /// Whether runs are missing, so that the points can still change. It is derived from the log.
    #[serde(skip)]
    pub(crate) is_incomplete: bool,
    pub(crate) remarks: Vec<String>,
    /// A remark for the instructor alone, if the code resembles the reference solution.
    #[serde(skip)]
    pub(crate) similarity: Option<String>,
    pub(crate) sandbox: Level,
    /// `used` if cgroups limited the memory and the tasks of runs, otherwise `none`.
    pub(crate) cgroups: String,
    /// `counted`, or `secret`.
    pub(crate) seeds: String,
    /// Whether Gradescope may show secret seeds to the student.
    #[serde(skip)]
    pub(crate) shows_seeds: bool,
    pub(crate) exit_code: u8,
    pub(crate) interrupted: bool,
    pub(crate) runs_planned: usize,
    pub(crate) wall_s: f64,
    #[serde(flatten)]
    pub(crate) score: Score,
    weights: PerClock<u32>,
    #[serde(default)]
    real_only_if_virtual_passes: bool,
    /// `None` for the default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    minor_cap: Option<u32>,
    #[serde(skip)]
    pub(super) is_real_left_out: bool,
    pub(crate) parts: Vec<PartReport>,
    /// The columns of the roster for this submission.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) roster: Vec<Cell>,
    /// `None` if there is no late policy, or if the roster does not say how late the submission is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) late: Option<LatePenalty>,
    /// The percentages of the late policy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) late_policy: Option<Vec<u32>>,
    /// The doubt that arose when the student was graded. A decision may have settled it since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) doubt: Option<Doubt>,
    /// A hash of the secret for the seeds. Only the log stores it.
    #[serde(skip)]
    pub(crate) secret: Option<String>,
    /// A hash of the submission's sources. Only the log stores it.
    #[serde(skip)]
    pub(crate) sources: Option<String>,
    /// `None` for the working tree, and in results of earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) student: Option<Student>,
    /// A hash of the instructor's hidden tests, if there are any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) hidden_tests: Option<String>,
    /// For the report of a term (a semester) with late penalties or decisions: the sum of the final
    /// grades of its deadlines.
    #[serde(skip)]
    pub(crate) points_of_term: Option<f64>,
    /// For a term: the decision about each deadline that has one.
    #[serde(skip)]
    pub(crate) deadline_decisions: Vec<(String, Decision)>,
    /// For a term: a description of each deadline's upload time and lateness.
    #[serde(skip)]
    pub(crate) late_deadlines: Vec<String>,
    /// Tells the student why the gradebook may show another grade than this report.
    #[serde(skip)]
    pub(crate) gradebook_remark: String,
    /// For a deadline in a term: its name.
    #[serde(skip)]
    pub(crate) deadline: String,
    /// The instructor's decision. It comes from `decisions.csv`, and is never stored in a log.
    #[serde(skip_deserializing, skip_serializing_if = "Decision::is_empty")]
    #[serde(serialize_with = "Decision::serialize_for_student")]
    pub(crate) decision: Decision,
    /// The final points, if there is a decision.
    #[serde(skip_deserializing, skip_serializing_if = "Option::is_none")]
    pub(super) points_final: Option<f64>,
    /// When the grading began, if this is its only submission. `None` if several were graded
    /// together, or if the report was read from a log: `wall_s` is then the sum over its runs.
    #[serde(skip)]
    pub(crate) began: Option<Instant>,
    /// For an abridged report: the findings of its runs.
    #[serde(skip)]
    pub(super) findings: Option<Arc<Findings>>,
}

/// A part, with those of its tests that the user selected.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct PartReport {
    pub(crate) part: String,
    pub(crate) title: String,
    #[serde(flatten)]
    pub(crate) score: Score,
    pub(crate) tests: Vec<TestReport>,
    curve: Curve,
}

impl Report {
    /// An empty report, with an entry for each test that the runs belong to.
    pub(crate) fn new(
        grading: &Grading,
        runs: &[Run],
        submission: &str,
        sandbox: Sandbox,
        seeds: &Seeds,
    ) -> Self {
        let planned: BTreeSet<&str> = runs.iter().map(|run| run.test.as_str()).collect();
        let names: Vec<String> =
            grading.test_names().filter(|name| planned.contains(name.as_str())).collect();
        let test = |name: &String| TestReport {
            test: name.split_once("::").map_or(name.clone(), |(_, bare)| bare.to_owned()),
            score: Score {
                points_max: grading.test(name).map_or(0.0, |test| test.points),
                ..Score::default()
            },
            ..TestReport::default()
        };
        let parts = grading.parts().filter_map(|(name, part)| {
            let part_tests = names.iter().filter(|test| part_of(test) == *name);
            let tests: Vec<TestReport> = part_tests.map(test).collect();
            (!tests.is_empty()).then(|| PartReport {
                part: name.clone(),
                title: part.title.clone(),
                score: Score::default(),
                tests,
                curve: part.curve,
            })
        });
        Report {
            format: FORMAT,
            framework_version: version::VERSION.to_owned(),
            course: grading.file.course.as_deref().map(printable),
            submission: submission.to_owned(),
            sandbox: sandbox.level,
            cgroups: sandbox.cgroups().to_owned(),
            seeds: seeds.name().to_owned(),
            exit_code: exit_code::FRAMEWORK_ERROR,
            runs_planned: runs.len(),
            weights: *grading.file.weights.get_ref(),
            real_only_if_virtual_passes: grading.file.real_only_if_virtual_passes,
            minor_cap: grading.file.minor_cap.filter(|cap| *cap != DEFAULT_MINOR_CAP),
            parts: parts.collect(),
            ..Report::default()
        }
    }

    /// The version and the hash of the framework, as text.
    pub(crate) fn framework(&self) -> String {
        version::text(&self.framework_version, &self.framework_hash)
    }

    /// The part with this name, if it was selected.
    pub(crate) fn part(&self, name: &str) -> Option<&PartReport> {
        self.parts.iter().find(|part| part.part == name)
    }

    /// Whether `grading` gives the same points for the tests that both have.
    pub(crate) fn has_points_of(&self, grading: &Grading) -> bool {
        let has_same = |part: &PartReport| {
            let points = |it: &TestReport| grading.test(&format!("{}::{}", part.part, it.test));
            part.tests
                .iter()
                .all(|it| points(it).is_none_or(|own| own.points == it.score.points_max))
        };
        self.parts.iter().all(has_same)
            && self.minor_cap() == grading.file.minor_cap.unwrap_or(DEFAULT_MINOR_CAP)
    }

    /// The points that the minor failures of one rule cost at most.
    pub(crate) fn minor_cap(&self) -> u32 {
        self.minor_cap.unwrap_or(DEFAULT_MINOR_CAP)
    }

    /// A key for the scoring rules: two reports with the same key get equal points for equal runs.
    pub(crate) fn scale(&self) -> String {
        let mut scale = format!("{:?}", self.weights);
        scale.extend(self.minor_cap.map(|cap| format!("cap {cap}")));
        for part in &self.parts {
            // The stored versions of a folder contain hashes of this text.
            let test =
                |it: &TestReport| format!("({:?}, {})", it.test, number(it.score.points_max));
            let tests = part.tests.iter().map(test).collect::<Vec<_>>().join(", ");
            scale.push_str(&format!("{} {:?} [{tests}]", part.part, part.curve));
        }
        scale
    }

    /// A copy of the report with its runs removed.
    pub(crate) fn without_runs(&self) -> Self {
        let mut report = Report { findings: None, ..self.clone() };
        for test in report.tests_mut() {
            test.runs = Vec::new();
            test.origin = None;
        }
        report
    }

    /// A copy of the report that says nothing about the hidden tests, or about the final grade.
    pub(crate) fn without_hidden_tests(&self) -> Self {
        let mut report = self.clone();
        report.parts.iter_mut().for_each(|part| part.tests.retain(|test| !test.is_hidden));
        report.parts.retain(|part| !part.tests.is_empty());
        report.decision = Decision::default();
        report.doubt = None;
        report.is_real_left_out = false;
        report.finish(report.interrupted);
        report
    }

    /// Adds a result. The result of a repeated run replaces the earlier one.
    pub(crate) fn add(&mut self, result: RunReport) {
        if self.status == Status::NotBegun {
            self.status = Status::Graded;
        }
        let Some(test) = self.test(&result.test) else { return };
        match test.runs.iter_mut().find(|run| run.seed == result.seed && run.clock == result.clock)
        {
            Some(earlier) => *earlier = result,
            None => test.runs.push(result),
        }
    }

    /// Returns the `planned` runs that are not needed because `test` failed under the virtual
    /// clock, and drops any results that they already have. So the report does not depend on the
    /// order in which runs end. A minor failure cancels no run, because a later run may show harm.
    pub(crate) fn leave_out<'a>(&mut self, test: &str, planned: &'a [Run]) -> Vec<&'a Run> {
        let Some(TestReport { runs, score, .. }) = self.test(test) else { return Vec::new() };
        let has_points = score.points_max > 0.0;
        let failed =
            runs.iter().filter(|run| run.clock == ClockKind::Virtual && run.fails_in_full());
        let failed: Vec<Run> = failed.map(RunReport::run).collect();
        let mut left_out = Vec::new();
        if failed.is_empty() {
            return left_out;
        }
        if self.real_only_if_virtual_passes && has_points {
            left_out.extend(planned.iter().filter(|run| run.clock == ClockKind::Real));
            self.is_real_left_out = !left_out.is_empty();
        }
        let mut test_runs =
            planned.iter().filter(|run| run.test == test && run.clock == ClockKind::Virtual);
        if test_runs.by_ref().take(HOPELESS).all(|run| failed.contains(run)) {
            left_out.extend(test_runs);
        }
        for test in self.tests_mut() {
            test.runs.retain(|run| !left_out.contains(&&run.run()));
        }
        left_out
    }

    /// Whether the test of `run` gets no points under that clock, even if all its undecided runs pass.
    pub(crate) fn is_lost(&self, run: &Run, planned: &[Run]) -> bool {
        let Some(part) = self.parts.iter().find(|it| it.part == part_of(&run.test)) else {
            return false;
        };
        let failed: Vec<Run> =
            self.runs().filter(|it| it.fails_in_full()).map(RunReport::run).collect();
        let test_runs = || planned.iter().filter(|it| it.test == run.test && it.clock == run.clock);
        let is_given_up = run.clock == ClockKind::Virtual
            && test_runs().take(HOPELESS).all(|it| failed.contains(it));
        let passed_max = test_runs().filter(|it| !failed.contains(it)).count();
        is_given_up || part.curve.share(passed_max as f64 / test_runs().count() as f64) <= 0.0
    }

    /// The reason why the report has no runs under the real clock, if they were left out.
    pub(crate) fn why_no_real_runs(&self) -> Option<&'static str> {
        self.is_real_left_out.then_some(
            "A run under the virtual clock did not pass, so no test ran under the real clock.",
        )
    }

    /// Gives a run of this report the failure that `other`, a copy of it, has now.
    pub(crate) fn replace_failure(&mut self, other: &RunReport) {
        let Some(test) = self.test(&other.test) else { return };
        if let Some(run) = test.runs.iter_mut().find(|it| it.run() == other.run()) {
            run.replace_failure(other.failure().into_owned());
        }
    }

    /// Adds the picture of a failed run.
    pub(crate) fn add_picture(&mut self, run: &Run, picture: PictureLink) {
        let Some(test) = self.test(&run.test) else { return };
        if let Some(failed) = test.runs.iter_mut().find(|it| it.run() == *run) {
            failed.picture = Some(picture);
        }
    }

    /// Whether `test` has runs under the virtual clock that count, and has passed them all.
    pub(crate) fn has_passed_virtual_runs(&self, test: &str) -> bool {
        let counts = |run: &&RunReport| {
            run.test == test && run.clock == ClockKind::Virtual && run.verdict.counts()
        };
        let mut runs = self.runs().filter(counts).peekable();
        runs.peek().is_some() && runs.all(|run| run.verdict == Verdict::Pass)
    }

    /// Whether the points of `test` depend on its pass rate under the virtual clock, and it has both
    /// passed and failed there.
    pub(crate) fn is_mixed(&self, test: &str) -> bool {
        let Some((part, bare)) = test.split_once("::") else { return false };
        let Some(part) = self.part(part) else { return false };
        let Some(test) = part.tests.iter().find(|it| it.test == bare) else { return false };
        let verdicts =
            || test.runs.iter().filter(|it| it.clock == ClockKind::Virtual).map(|it| it.verdict);
        part.curve != Curve::AllOrNothing
            && test.score.points_max > 0.0
            && verdicts().any(|verdict| verdict == Verdict::Pass)
            && verdicts().any(Verdict::is_failure)
    }

    /// Finds a test by its full name, with its part.
    pub(crate) fn test(&mut self, name: &str) -> Option<&mut TestReport> {
        self.parts.iter_mut().find_map(|part| {
            let bare = name.strip_prefix(&part.part)?.strip_prefix("::")?;
            part.tests.iter_mut().find(|test| test.test == bare)
        })
    }

    /// Records whether runs are missing, and sets the message accordingly.
    pub(crate) fn set_complete(&mut self, is_complete: bool) {
        self.is_incomplete = self.status.is_of_runs() && !is_complete;
        if self.status.is_of_runs() {
            self.message = if is_complete { String::new() } else { INCOMPLETE.to_owned() };
        }
    }

    /// Whether the points are final: the submission was judged, and no run is missing or undecided.
    pub(crate) fn is_final(&self) -> bool {
        self.status.has_points() && !self.is_incomplete && self.score.points_undecided == 0.0
    }

    /// Says so if the submission's code has run without isolation, and is empty otherwise.
    pub(crate) fn missing_sandbox(&self) -> String {
        if self.sandbox == Level::OnlyWatched && self.student.is_some() && self.status.has_points()
        {
            return self.sandbox.to_string();
        }
        String::new()
    }

    /// Counts and scores the runs. You can call it again after more results.
    pub(crate) fn finish(&mut self, interrupted: bool) {
        self.interrupted = interrupted;
        self.wall_s = match self.began {
            Some(began) => seconds(began.elapsed()),
            None => wall_s(self.runs()),
        };
        for part in &mut self.parts {
            for test in &mut part.tests {
                test.finish(self.weights, part.curve, self.status);
            }
        }
        let cap = self.minor_cap();
        cap::apply(&mut self.tests_mut().collect::<Vec<_>>(), cap);
        for part in &mut self.parts {
            part.score = Score::sum(part.tests.iter().map(|test| test.score));
        }
        self.score = Score::sum(self.parts.iter().map(|part| part.score));
        self.exit_code = self.worst_code();
    }

    fn worst_code(&self) -> u8 {
        match self.status {
            Status::NotSubmitted | Status::NotMatched => return exit_code::ALL_PASSED,
            _ if self.interrupted => return exit_code::INTERRUPTED,
            Status::NotBegun | Status::Graded => {}
            Status::DoesNotCompile => return exit_code::DOES_NOT_COMPILE,
            Status::Refused => return exit_code::FAILED,
            Status::NotGraded => return exit_code::FRAMEWORK_ERROR,
        }
        let is_missing = self.tests().any(|test| test.is_missing);
        let missing = is_missing.then_some(exit_code::FAILED);
        let run_codes = self.runs().map(|run| exit_code::from_verdict(run.verdict));
        exit_code::worst(run_codes.chain(missing)).unwrap_or(exit_code::NOTHING_SELECTED)
    }

    pub(crate) fn tests(&self) -> impl Iterator<Item = &TestReport> {
        self.parts.iter().flat_map(|part| &part.tests)
    }

    pub(super) fn tests_mut(&mut self) -> impl Iterator<Item = &mut TestReport> {
        self.parts.iter_mut().flat_map(|part| &mut part.tests)
    }

    pub(crate) fn runs(&self) -> impl Iterator<Item = &RunReport> {
        self.tests().flat_map(|test| &test.runs)
    }
}

/// The worst exit code among the submissions. It is `DOES_NOT_COMPILE` only if none of them
/// compiles.
pub(crate) fn worst_code(reports: &[Report]) -> u8 {
    let code =
        |it: &Report| if it.decision.is_dropped { exit_code::ALL_PASSED } else { it.exit_code };
    let codes = || reports.iter().filter(|it| !it.status.is_absent()).map(code);
    if codes().any(|code| code == exit_code::INTERRUPTED) {
        return exit_code::INTERRUPTED;
    }
    if codes().next().is_some() && codes().all(|code| code == exit_code::DOES_NOT_COMPILE) {
        return exit_code::DOES_NOT_COMPILE;
    }
    let among_others =
        |code| if code == exit_code::DOES_NOT_COMPILE { exit_code::FAILED } else { code };
    exit_code::worst(codes().map(among_others)).unwrap_or(exit_code::NOTHING_SELECTED)
}
