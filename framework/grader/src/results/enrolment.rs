//! The student of a report: the row of the roster, the upload, and how late it is.

use super::report::Report;
use crate::students::intake::Upload;
use crate::support::text::{decimal, folded, letters};

impl Report {
    /// The student's cell in this column of the roster; empty if there is none.
    pub(crate) fn enrolled(&self, column: &str) -> &str {
        let cell = self.roster.iter().find(|cell| cell.column == column);
        cell.map_or("", |cell| &cell.value)
    }

    pub(crate) fn upload(&self) -> Option<&Upload> {
        self.student.as_ref()?.upload.as_ref()
    }

    pub(crate) fn has_upload(&self, file: &str) -> bool {
        self.upload().is_some_and(|upload| folded(&upload.file) == folded(file))
    }

    /// The student's ID in the roster.
    pub(crate) fn id(&self) -> Option<&String> {
        self.student.as_ref()?.id.as_ref()
    }

    /// The student's name in the roster, or else the name of the results.
    pub(crate) fn student_name(&self) -> &str {
        self.student.as_ref().and_then(|student| student.name.as_ref()).unwrap_or(&self.submission)
    }

    /// The days late according to the roster. Releases before 0.4.0 stored them only in a penalty
    /// or in a roster cell, so those are the fallbacks.
    pub(crate) fn days_late(&self) -> Option<u32> {
        let cell = self.roster.iter().find(|cell| letters(&cell.column) == "dayslate");
        let cell_days = cell.and_then(|cell| decimal(&cell.value)).map(|days| days.ceil() as u32);
        let own = self.student.as_ref().and_then(|student| student.days_late);
        // A penalty can also come from a deadline or from a decision.
        let is_from_roster = self.handed_in().is_none() && self.decision.days_late.is_none();
        let penalty = if is_from_roster { self.late } else { None };
        own.or(penalty.map(|late| late.days)).or(cell_days)
    }

    pub(crate) fn handed_in(&self) -> Option<&String> {
        self.student.as_ref()?.handed_in.as_ref()
    }

    /// Whether the download, the roster or the late policy says that the upload is late.
    pub(crate) fn is_late(&self) -> bool {
        let days = self.days_late().max(self.late.map(|late| late.days));
        !self.status.is_absent()
            && (days.unwrap_or(0) > 0 || self.upload().is_some_and(|it| it.is_late))
    }

    /// The time of the upload and how late it is, as far as these are known.
    pub(crate) fn lateness(&self) -> String {
        if !self.late_deadlines.is_empty() {
            return self.late_deadlines.join("; ");
        }
        let roster_days = self.days_late();
        let late = match self.late.map(|late| late.days).or(roster_days) {
            _ if self.status.is_absent() => None,
            Some(0) if roster_days.unwrap_or(0) > 0 => Some("late, without a penalty".to_owned()),
            Some(0) | None => {
                self.upload().is_some_and(|it| it.is_late).then(|| "marked late".to_owned())
            }
            Some(1) => Some("1 day late".to_owned()),
            Some(days) => Some(format!("{days} days late")),
        };
        let draft =
            self.student.as_ref().is_some_and(|it| it.is_draft).then(|| "a draft".to_owned());
        let facts = [self.handed_in().cloned(), late, draft];
        facts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }
}
