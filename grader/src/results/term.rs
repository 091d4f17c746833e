//! Joins the reports of one student at several deadlines.

use std::collections::BTreeSet;

use super::report::{Report, Score, worst_code};
use super::status::Status;
use crate::run::report::PictureLink;

impl Report {
    /// The report of a student who is not among the results of this report's deadline.
    pub(crate) fn without_submission(&self) -> Self {
        let mut report = self.without_runs();
        report.status = Status::NotSubmitted;
        report.message.clear();
        report.is_incomplete = false;
        report.remarks.clear();
        report.roster.clear();
        report.late = None;
        report.student = None;
        report.finish(false);
        report
    }

    /// Puts `folder` in front of the paths of its pictures.
    pub(crate) fn move_pictures(&mut self, folder: &str) {
        let tests = self.parts.iter_mut().flat_map(|part| &mut part.tests);
        for run in tests.flat_map(|test| &mut test.runs) {
            if let Some(PictureLink::Page { path, .. }) = &mut run.picture {
                *path = format!("{folder}/{path}");
            }
        }
    }

    /// One report of those that a student has, each with the name of its deadline. If several have a
    /// test, the last submission counts for it.
    pub(crate) fn of_term(name: String, mut deadlines: Vec<(&str, Report)>) -> Self {
        keep_each_test_once(&mut deadlines);
        let reports: Vec<Report> = deadlines.iter().map(|(_, report)| report.clone()).collect();
        let mut term = reports.last().cloned().unwrap_or_default();
        if let Some(listed) = reports.iter().rfind(|report| !report.roster.is_empty()) {
            term.roster.clone_from(&listed.roster);
            term.student.clone_from(&listed.student);
        }
        // It belongs to one deadline.
        term.roster.retain(|cell| crate::support::text::letters(&cell.column) != "dayslate");
        let has = |status: &Status| reports.iter().any(|report| report.status == *status);
        let open = [Status::NotGraded, Status::NotBegun, Status::NotMatched];
        let judged = [Status::Graded, Status::DoesNotCompile, Status::Refused];
        term.status = open.into_iter().chain(judged).find(has).unwrap_or(Status::NotSubmitted);
        term.submission = name;
        term.exit_code = worst_code(&reports);
        term.interrupted = reports.iter().any(|report| report.interrupted);
        term.is_incomplete = reports.iter().any(|report| report.is_incomplete);
        term.runs_planned = reports.iter().map(|report| report.runs_planned).sum();
        term.late = None;
        // Each deadline has its own, and its table says if they are mixed.
        (term.late_policy, term.secret) = (None, None);
        if reports.iter().any(|report| report.late.is_some()) {
            term.points_of_term = Some(reports.iter().map(Report::final_points).sum());
        }
        term.parts.clear();
        term.remarks.clear();
        let mut messages = Vec::new();
        for (deadline, report) in deadlines {
            match (report.status, report.message.lines().next()) {
                (Status::Graded, None) => {}
                (Status::Graded, Some(message)) => messages.push(format!("{deadline}: {message}")),
                (status, _) => messages.push(format!("{deadline}: {}", status.name())),
            }
            let late = report.late.filter(|late| 0 < late.percent_off).map(|late| late.to_string());
            let remarks = late.iter().chain(&report.remarks);
            term.remarks.extend(remarks.map(|remark| format!("{deadline}: {remark}")));
            for part in report.parts {
                match term.parts.iter_mut().find(|known| known.part == part.part) {
                    Some(known) => known.tests.extend(part.tests),
                    None => term.parts.push(part),
                }
            }
        }
        term.message = messages.join("; ");
        term.parts.sort_by(|one, other| one.part.cmp(&other.part));
        term.add_up();
        term
    }

    fn add_up(&mut self) {
        self.parts.retain(|part| !part.tests.is_empty());
        for part in &mut self.parts {
            part.score = Score::sum(part.tests.iter().map(|test| test.score));
        }
        self.score = Score::sum(self.parts.iter().map(|part| part.score));
    }
}

fn keep_each_test_once(deadlines: &mut [(&str, Report)]) {
    let mut reports: Vec<&mut Report> = deadlines.iter_mut().rev().map(|(_, it)| it).collect();
    reports.sort_by_key(|report| report.status.is_absent());
    let mut seen = BTreeSet::new();
    for report in reports {
        for part in &mut report.parts {
            part.tests.retain(|test| seen.insert((part.part.clone(), test.test.clone())));
        }
        report.add_up();
    }
}
