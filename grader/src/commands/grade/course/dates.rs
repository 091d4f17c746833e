//! Checks that the export describes the uploads in the download. Otherwise old code would pay for the
//! lateness of a new upload.

use std::collections::BTreeMap;
use std::path::Path;

use super::entry::Entry;
use crate::error::GradeError;
use crate::results::{Decisions, Report};
use crate::students::intake::shown;
use crate::students::lms::{Lateness, LatestUpload};
use crate::students::student::DatedCode;
use crate::support::print::remark;

pub(super) fn check(
    entries: &mut [Entry],
    graded: &BTreeMap<&String, &Report>,
    decisions: &Decisions,
    results: &Path,
) -> Result<(), GradeError> {
    // An upload that no row names may be the earlier one of a student who seems to have none.
    let has_nameless = entries.iter().any(|it| it.member.is_none() && it.sent().is_some());
    let last =
        if has_nameless { entries.iter().filter_map(|it| it.sent()?.order).max() } else { None };
    let mut conflicts = Vec::new();
    for entry in entries {
        let old = graded.get(&entry.name).and_then(|old| old.student.clone()).unwrap_or_default();
        let conflict = match entry.member.as_ref().and_then(|member| member.latest.clone()) {
            Some(LatestUpload::Order(order)) => by_order(entry, order, last),
            Some(LatestUpload::Time(time)) => by_time(entry, time, old.days_late, results),
            None => None,
        };
        let Some(conflict) = conflict else { continue };
        let decision = decisions.about(&entry.subject());
        if decision.attempt.is_none()
            && decision.days_late.is_none()
            && !decision.is_fixed()
            && !decision.is_dropped
        {
            conflicts.push(format!("{}: {conflict}", entry.name));
            continue;
        }
        remark!("note    {}: {conflict}; the decision stays: {decision}", entry.name);
        if matches!(entry.lateness(), Lateness::Seconds(_)) {
            entry.student.days_late = old.days_late;
            entry.student.seconds_late = old.seconds_late;
        }
    }
    GradeError::if_conflicts(
        "the download is older than the export",
        &conflicts,
        "the same command with a new download; to keep this code, write its `days_late` into \
         decisions.csv",
    )
}

fn by_order(entry: &Entry, exported: u64, last: Option<u64>) -> Option<String> {
    let (order, words) = match entry.work.upload() {
        Some(upload) => (upload.order?, "the grader has only"),
        None => (last?, "the download ends with"),
    };
    (order < exported).then(|| format!("the export names upload {exported}, and {words} {order}"))
}

fn by_time(
    entry: &mut Entry,
    time: String,
    old_days: Option<u32>,
    results: &Path,
) -> Option<String> {
    let earlier = entry.student.dated.as_ref();
    if earlier.is_some_and(|earlier| earlier.time == time) {
        return None;
    }
    let code = entry.work.code(results)?;
    if let Some(earlier) = earlier.filter(|earlier| earlier.code == code) {
        let facts = format!(
            "the export has an upload of `{}`, and the code is that of `{}`",
            shown(&time),
            shown(&earlier.time)
        );
        // A spreadsheet or another language can change the text of a time too.
        if old_days.unwrap_or(0) < entry.student.days_late.unwrap_or(0) {
            return Some(facts);
        }
        remark!("note    {}: {facts}; the download may be older than the export", entry.name);
    }
    entry.student.dated = Some(DatedCode { time, code });
    None
}
