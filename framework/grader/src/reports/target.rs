//! The gradebook column that gets the grades. Converts between a student's points and the cell.

use super::number;
use crate::results::{EXCUSED, Report, Ruling};
use crate::students::lms::{AboveMaximum, Arithmetic, GradeColumn, Lms};
use crate::support::text::decimal;

#[derive(Clone, Copy)]
pub(crate) struct Target<'a> {
    pub(crate) column: &'a GradeColumn,
    pub(crate) lms: Lms,
    /// The value of a cell with full points. `None` if the points are not scaled.
    pub(crate) scale: Option<f64>,
}

impl Target<'_> {
    pub(crate) fn arithmetic(self) -> Arithmetic {
        self.lms.platform().arithmetic()
    }

    /// The student's grade as it is written to the gradebook file.
    pub(crate) fn grade(self, report: &Report) -> Option<String> {
        let grade = report.grade()?;
        Some(if grade == EXCUSED {
            grade
        } else {
            number(self.cap(report).unwrap_or(self.points(report)))
        })
    }

    pub(crate) fn points(self, report: &Report) -> f64 {
        report.final_points() * self.factor(report)
    }

    /// The factor that scales the student's points to the column. It depends on the student,
    /// because an excused deadline lowers the maximum.
    fn factor(self, report: &Report) -> f64 {
        match self.scale {
            Some(theirs) if report.score.points_max > 0.0 => theirs / report.score.points_max,
            _ => 1.0,
        }
    }

    /// The ruling that makes the student's cell show `grade`, with as few decimals as possible.
    pub(crate) fn ruling_for(self, report: &Report, grade: &str) -> Option<Ruling> {
        let Some(Ruling::Points(exported)) = self.ruling(grade) else { return self.ruling(grade) };
        let factor = self.factor(report);
        let exact = exported / factor;
        let rounded = [1e2, 1e3, 1e4, 1e5].map(|unit| (exact * unit).round() / unit);
        let shortest = rounded.into_iter().find(|points| number(points * factor) == grade);
        Some(Ruling::Points(shortest.unwrap_or(exact)))
    }

    /// Whether the learning platform would refuse the student's points.
    pub(crate) fn is_too_high(self, report: &Report) -> bool {
        let points = self.points(report);
        self.arithmetic().above_maximum == AboveMaximum::Skipped
            && self.column.points_max.is_some_and(|it| it < points && number(it) != number(points))
    }

    /// The column's maximum, if the import must use it because the platform refuses extra credit. A
    /// column that is too small for the lab is never capped, because that would give full points
    /// for a part of the work. It needs scaling.
    pub(crate) fn cap(self, report: &Report) -> Option<f64> {
        let maximum = self.column.points_max?;
        let fits = self.scale.is_some() || report.score.points_max <= maximum;
        (fits && self.is_too_high(report)).then_some(maximum)
    }

    /// The ruling that a grade in an export stands for. `None` if the grade is not a number of
    /// points, such as a letter or a percentage.
    pub(crate) fn ruling(self, grade: &str) -> Option<Ruling> {
        if grade == EXCUSED {
            return Some(Ruling::Excused);
        }
        decimal(grade)
            .filter(|points| *points >= 0.0 && self.column.shows_score)
            .map(Ruling::Points)
    }
}

/// Whether the learning platform can have given this student 0 at the due date.
pub(crate) fn can_get_automatic_zero(lms: Lms, report: &Report) -> bool {
    let Some(upload) = report.upload() else { return false };
    let arithmetic = lms.platform().arithmetic();
    let is_known_punctual = if arithmetic.deducts_for_lateness {
        // The download's late mark tells only whether the sender was late, and not a partner.
        report.id() == Some(&upload.sender)
    } else {
        report.late.is_some() || report.days_late().is_some()
    };
    arithmetic.zeroes_missing_work && (upload.lms != lms || report.is_late() || !is_known_punctual)
}
