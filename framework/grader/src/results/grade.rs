//! The final grade of a student: a function of the runs, the points file and the decision.

use super::decision::{Decision, Ruling, Subject};
use super::doubt::Doubt;
use super::report::Report;
use super::score::Score;
use super::status::Status;
use crate::lab::points::LatePenalty;
use crate::support::text::number;

/// The grade of an excused student.
pub(crate) const EXCUSED: &str = "excused";

/// Extra credit stays below this multiple of the maximum. More is probably a typing error, or on
/// the scale of the gradebook.
const TIMES_THE_MAXIMUM: f64 = 1.5;

impl Report {
    pub(crate) fn subject(&self) -> Subject {
        Subject { name: self.submission.clone(), deadline: self.deadline.clone() }
    }

    /// Returns the report with `decision` applied on top of its earlier decision.
    pub(crate) fn decided(mut self, decision: &Decision) -> Self {
        if decision.is_empty() {
            self.decision.add_comment(&decision.comment);
            return self;
        }
        self.decision = self.decision.and(decision);
        match (decision.days_late, &self.late_policy) {
            (Some(days), Some(percents)) => self.late = Some(LatePenalty::new(days, percents)),
            (Some(0), None) => self.late = self.late.and(Some(LatePenalty::new(0, &[]))),
            _ => {}
        }
        self.points_final = self.final_cell();
        self
    }

    /// The points after the late penalty, but before any ruling on the grade.
    pub(crate) fn computed_points(&self) -> f64 {
        let percent = 100 - self.late.map_or(0, |late| late.percent_off);
        self.points_of_term.unwrap_or(self.score.points * f64::from(percent) / 100.0)
    }

    pub(crate) fn final_points(&self) -> f64 {
        match self.decision.grade {
            None => self.computed_points(),
            Some(Ruling::Points(points)) => points,
            Some(Ruling::Adjustment(points)) => (self.computed_points() + points).max(0.0),
            Some(Ruling::Excused) => 0.0,
        }
    }

    /// The final points for a table. `None` for an excused student, who must not appear to have 0.
    pub(crate) fn shown_points(&self) -> Option<f64> {
        (!self.decision.is_excused()).then(|| self.final_points())
    }

    /// Why the student has no grade yet, if no decision has settled that.
    pub(crate) fn open_doubt(&self) -> Option<Doubt> {
        let decision = &self.decision;
        let points = self.final_points();
        let is_typed = decision.grade.is_some() && !decision.has_reason(Decision::ENTERED);
        if is_typed && TIMES_THE_MAXIMUM * self.score.points_max.max(1.0) < points {
            return Some(Doubt::FarAboveMaximum(points));
        }
        let attempt = decision.attempt.as_ref().filter(|file| !self.has_upload(file));
        let mut doubts =
            attempt.cloned().map(Doubt::OtherAttempt).into_iter().chain(self.doubt.clone());
        // No late penalty changes 0 points.
        let is_moot = |doubt: &Doubt| doubt.is_about_lateness() && self.score.points == 0.0;
        doubts.find(|doubt| !doubt.is_settled_by(decision) && !is_moot(doubt))
    }

    /// The final points for a table that a script reads. `None` if they are not known.
    pub(crate) fn final_cell(&self) -> Option<f64> {
        let is_unknown = self.status.is_open() && !self.decision.is_fixed();
        if is_unknown || self.open_doubt().is_some() { None } else { self.shown_points() }
    }

    /// The final points as text, or [`EXCUSED`]. `None` if the student has no grade, or none yet.
    pub(crate) fn grade(&self) -> Option<String> {
        let is_adjusted = self.decision.grade.is_some() && self.status == Status::NotSubmitted;
        let has_grade = self.is_final() || self.decision.is_fixed() || is_adjusted;
        (has_grade && !self.decision.is_dropped && self.open_doubt().is_none())
            .then(|| self.shown_points().map_or(EXCUSED.to_owned(), number))
    }

    /// The part of the final points that belongs to the tests with the score `tests`. A deduction
    /// is shared in proportion to the points earned, and a bonus in proportion to the points
    /// missed.
    pub(crate) fn final_share(&self, tests: Score) -> f64 {
        let change = self.final_points() - self.score.points;
        let lacking = |score: Score| score.points_max - score.points;
        let share = if change < 0.0 {
            tests.points / self.score.points
        } else if lacking(self.score) > 0.0 {
            lacking(tests) / lacking(self.score)
        } else {
            tests.points_max / self.score.points_max.max(f64::MIN_POSITIVE)
        };
        tests.points + share * change
    }

    /// Whether the final grade can differ from the points of the tests.
    pub(crate) fn has_final_column(&self) -> bool {
        self.late.is_some()
            || self.points_of_term.is_some()
            || self.doubt.is_some()
            || self.has_decisions()
    }

    pub(crate) fn has_decisions(&self) -> bool {
        !self.decision.is_empty() || !self.deadline_decisions.is_empty()
    }

    /// Whether this is a term report that leaves out a deadline because the student is excused.
    pub(crate) fn has_excused_deadline(&self) -> bool {
        self.deadline_decisions.iter().any(|(_, decision)| decision.is_excused())
    }

    /// All decisions with their reasons. Empty if there is none.
    pub(crate) fn explained_decisions(&self) -> String {
        self.decisions_in(Decision::explained)
    }

    pub(crate) fn decisions_in(&self, text: fn(&Decision) -> String) -> String {
        let by_deadline =
            self.deadline_decisions.iter().map(|(name, it)| format!("{name}: {}", text(it)));
        let own = (!self.decision.is_empty()).then(|| text(&self.decision));
        by_deadline.chain(own).collect::<Vec<_>>().join("; ")
    }
}
