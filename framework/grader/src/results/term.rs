//! Combines a student's reports from several deadlines into one report for the *term*, which here
//! means a semester and not a Raft term.

use std::collections::BTreeSet;

use super::decision::{Decision, Ruling};
use super::doubt::Doubt;
use super::ledger::Cache;
use super::report::{Report, worst_code};
use super::score::Score;
use super::status::Status;
use crate::error::GradeError;
use crate::students::student::Student;
use crate::support::text::{letters, number};

impl Report {
    /// A report for a student who has no results at this report's deadline: the same tests, and no
    /// submission.
    pub(crate) fn without_submission(&self) -> Self {
        let mut report = self.without_runs();
        report.status = Status::NotSubmitted;
        report.message.clear();
        report.is_incomplete = false;
        report.remarks.clear();
        report.similarity = None;
        report.roster.clear();
        report.late = None;
        report.doubt = None;
        report.student = None;
        report.decision = Decision::default();
        report.points_final = None;
        report.finish(false);
        report
    }

    /// Puts `folder` in front of the paths of an abridged report's pictures.
    pub(crate) fn move_pictures(&mut self, folder: &str) {
        for origin in self.tests_mut().flat_map(|test| &mut test.origin) {
            origin.pictures = format!("{folder}/");
        }
    }

    /// Combines one student's abridged reports at the `deadlines`. If several deadlines have the
    /// same test, the last submission counts for it.
    pub(crate) fn from_deadlines(
        name: String,
        mut deadlines: Vec<Report>,
        cache: &Cache,
    ) -> Result<Self, GradeError> {
        let mut term = Report::empty_term(name, &deadlines);
        let shares = keep_each_test_once(&mut deadlines);
        if deadlines.iter().any(|report| report.late.is_some() || report.has_decisions()) {
            term.points_of_term = Some(shares.iter().sum());
        }
        let counting = || deadlines.iter().filter(|it| !it.parts.is_empty());
        let has = |status: &Status| counting().any(|report| report.status_in_term() == *status);
        let open = [Status::NotGraded, Status::NotBegun, Status::NotMatched];
        let judged = [Status::Graded, Status::DoesNotCompile, Status::Refused];
        term.status = open.into_iter().chain(judged).find(has).unwrap_or(Status::NotSubmitted);
        term.is_incomplete = counting().any(|it| it.is_incomplete && !it.decision.is_fixed());
        term.doubt = counting().find_map(Report::open_doubt).map(|_| Doubt::InDeadline);
        term.message =
            counting().filter_map(Report::message_in_term).collect::<Vec<_>>().join("; ");

        deadlines.into_iter().for_each(|deadline| term.add_deadline(deadline));
        if term.parts.is_empty() && term.has_excused_deadline() {
            term.decision.grade = Some(Ruling::Excused);
        }
        term.parts.sort_by(|one, other| one.part.cmp(&other.part));
        term.add_up();
        term.renew_findings(cache)?;
        Ok(term)
    }

    /// A term report without any parts, which has only the facts that span all deadlines.
    fn empty_term(name: String, deadlines: &[Report]) -> Self {
        let mut term = deadlines.last().map(Report::without_submission).unwrap_or_default();
        let listed = deadlines.iter().rfind(|report| !report.roster.is_empty());
        if let Some(Report { roster, student, .. }) = listed {
            term.roster.clone_from(roster);
            term.roster.retain(|cell| letters(&cell.column) != "dayslate");
            term.student = student.clone().map(|it| Student {
                id: it.id,
                name: it.name,
                ..Student::default()
            });
        }
        term.submission = name;
        term.exit_code = worst_code(deadlines);
        term.interrupted = deadlines.iter().any(|report| report.interrupted);
        term.runs_planned = deadlines.iter().map(|report| report.runs_planned).sum();
        // Each deadline has its own policy and secret, and its own table warns if they are mixed.
        term.late_policy = None;
        term.secret = None;
        term.deadline.clear();
        term.parts.clear();
        term
    }

    /// Ranks the deadlines that have the same test; the last one with the lowest rank counts. A
    /// submission or decided points rank lowest, then an excuse, then no submission.
    pub(crate) fn rank_in_term(&self) -> impl Ord + use<> {
        (self.status_in_term().is_absent(), self.decision.is_excused())
    }

    fn status_in_term(&self) -> Status {
        if !self.status.has_points() && self.grade().is_some() {
            Status::Graded
        } else {
            self.status
        }
    }

    fn message_in_term(&self) -> Option<String> {
        let message = if self.status == Status::Graded {
            self.message.lines().next()?
        } else {
            self.status.name()
        };
        Some(format!("{}: {message}", self.deadline))
    }

    fn add_deadline(&mut self, report: Report) {
        let deadline = &report.deadline;
        self.decision.is_dropped |= report.decision.is_dropped;
        if !report.decision.comment.is_empty() {
            self.decision.add_comment(&format!("{deadline}: {}", report.decision.comment));
        }
        if report.parts.is_empty() && !report.decision.is_excused() {
            if let Some(grade) = report.points_final.map(number) {
                self.remarks.push(format!(
                    "{deadline}: a later deadline replaces the decided {grade} points"
                ));
            }
            return;
        }
        if let Some(remark) = &report.similarity {
            let earlier = self.similarity.take().map_or(String::new(), |it| it + "; ");
            self.similarity = Some(format!("{earlier}{deadline}: {remark}"));
        }
        if !report.missing_sandbox().is_empty() {
            self.sandbox = report.sandbox;
        }
        if report.has_decisions() {
            self.deadline_decisions.push((deadline.clone(), report.decision.clone()));
        }
        if !report.lateness().is_empty() {
            self.late_deadlines.push(format!("{deadline}: {}", report.lateness()));
        }
        let is_fixed = report.decision.is_fixed();
        let late =
            report.late.filter(|late| late.percent_off > 0 && !is_fixed).map(|it| it.to_string());
        self.remarks
            .extend(late.iter().chain(&report.remarks).map(|it| format!("{deadline}: {it}")));
        for mut part in report.parts {
            if is_fixed {
                part.tests.iter_mut().for_each(|test| test.score.points_undecided = 0.0);
            }
            match self.parts.iter_mut().find(|known| known.part == part.part) {
                Some(known) => known.tests.extend(part.tests),
                None => self.parts.push(part),
            }
        }
    }

    fn add_up(&mut self) {
        self.parts.retain(|part| !part.tests.is_empty());
        for part in &mut self.parts {
            part.score = Score::sum(part.tests.iter().map(|test| test.score));
        }
        self.score = Score::sum(self.parts.iter().map(|part| part.score));
    }
}

/// Removes each test from all deadlines but the one that counts for it. Returns the final points of
/// the tests that each deadline keeps. An excused deadline keeps none.
fn keep_each_test_once(deadlines: &mut [Report]) -> Vec<f64> {
    let mut reports: Vec<&mut Report> = deadlines.iter_mut().rev().collect();
    reports.sort_by_key(|report| report.rank_in_term());
    let mut seen = BTreeSet::new();
    let mut shares = Vec::new();
    for report in reports {
        let counts = !report.decision.is_excused();
        for part in &mut report.parts {
            part.tests.retain(|test| seen.insert((part.part.clone(), test.test.clone())) && counts);
        }
        shares.push(report.final_share(Score::sum(report.tests().map(|test| test.score))));
        report.add_up();
    }
    shares
}
