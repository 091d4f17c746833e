//! Finds the uploads whose late penalty the grader cannot be sure of.

use super::entry::{Entry, Statement};
use crate::lab::points::LatePolicy;
use crate::results::{Decision, Doubt, Report};
use crate::students::lms::Lateness;

impl Statement {
    /// The statement about a student with the `old` results. `is_repeated` says that the days late
    /// come from a roster that an earlier command has used.
    pub(super) fn about(
        entry: &Entry,
        old: Option<&Report>,
        has_column: bool,
        is_repeated: bool,
    ) -> Self {
        let days = entry.student.days_late;
        let earlier = old.filter(|old| is_repeated && old.days_late() == days);
        let sources = match earlier.map(|old| (old, &old.doubt)) {
            Some((_, Some(Doubt::DaysOfOtherUpload(sources)))) => Some(sources.clone()),
            // Days that were stated in advance are meant for the upload that follows.
            Some((old, _)) if old.status.is_absent() => days.is_none().then(String::new),
            Some((old, _)) if old.status.has_points() => old.sources.clone(),
            _ => None,
        };
        match sources {
            _ if entry.member.is_none() && days.is_none() => Statement::NoCell,
            _ if !has_column && days.is_none() => Statement::NoCell,
            Some(sources) => Statement::OldCell(sources),
            None => Statement::Cell,
        }
    }
}

impl Entry {
    /// Ties decided days late to the `old` sources. An extension, which is 0, holds for any upload.
    pub(super) fn bind_decided_days(&mut self, old: &Report, decision: &Decision) {
        let digest = decision.lateness_digest();
        self.doubt_if_changed = match &old.doubt {
            _ if decision.days_late.unwrap_or(0) == 0 => None,
            Some(Doubt::DaysDecidedBefore { decision, .. }) if *decision == digest => {
                old.doubt.clone()
            }
            _ if old.status.has_points() && old.decision.lateness_digest() == digest => old
                .sources
                .clone()
                .map(|sources| Doubt::DaysDecidedBefore { sources, decision: digest }),
            _ => None,
        };
    }

    /// Why the penalty under `policy` is not certain. `sources` is the hash of the graded ones.
    pub(crate) fn doubt_about_lateness(&self, policy: &LatePolicy, sources: &str) -> Option<Doubt> {
        if let Some(Doubt::DaysDecidedBefore { sources: earlier, .. }) = &self.doubt_if_changed
            && earlier != sources
        {
            return self.doubt_if_changed.clone();
        }
        let student = &self.student;
        let upload = student.upload.as_ref()?;
        // The download may show whether the upload is late: by a mark, or by its time.
        let is_late = match student.handed_in.as_ref().and_then(|time| policy.seconds_late(time)) {
            Some(_) if student.days_late.is_none() => return None,
            Some(seconds) => Some(seconds > 0),
            None => {
                upload.lms.platform().arithmetic().deducts_for_lateness.then_some(upload.is_late)
            }
        };
        let is_unreadable = matches!(self.lateness(), Lateness::NoUpload | Lateness::Unreadable);
        match (is_late, student.days_late, &self.statement) {
            (Some(false), Some(1..), _) => Some(Doubt::PunctualUpload),
            (Some(false), ..) => None,
            (Some(true), None, _) | (_, None, Statement::NoCell) => Some(Doubt::DaysUnknown),
            (_, None, _) if is_unreadable => Some(Doubt::DaysUnknown),
            (.., Statement::OldCell(earlier)) if earlier != sources => {
                Some(Doubt::DaysOfOtherUpload(earlier.clone()))
            }
            _ => None,
        }
    }
}
