//! Checks that the learning platform's export describes the same uploads as the download. Otherwise
//! one upload would get the lateness of another.

use std::collections::BTreeMap;
use std::path::Path;

use super::entry::{Entry, Work};
use crate::error::GradeError;
use crate::reports::closing::Todo;
use crate::results::{Decisions, Report};
use crate::students::intake::shown;
use crate::students::lms::{LatestUpload, Lms};
use crate::students::student::{DatedCode, Student};
use crate::support::print::remark;

pub(super) fn check(
    entries: &mut [Entry],
    graded: &BTreeMap<&String, &Report>,
    decisions: &Decisions,
    results: &Path,
    todos: &mut Vec<Todo>,
) -> Result<(), GradeError> {
    // An upload that matches no roster row may belong to a student who seems to have none. Such a
    // student's row is then compared with the last upload of the download.
    let has_nameless = entries.iter().any(|it| it.member.is_none() && it.sent().is_some());
    let last =
        if has_nameless { entries.iter().filter_map(|it| it.sent()?.order).max() } else { None };
    let dated = senders(entries);
    let is_partner = |entry: &Entry| dated.contains_key(&entry.group()) && !is_sender(entry);
    let mut conflicts = Vec::new();
    for entry in entries.iter_mut().filter(|entry| !is_partner(entry)) {
        let old = graded.get(&entry.name).and_then(|old| old.student.clone()).unwrap_or_default();
        let is_mailed = entry.work.upload().is_some_and(|it| it.lms == Lms::None);
        let conflict = match entry.member.as_ref().and_then(|member| member.latest.clone()) {
            Some(_) if is_mailed && matches!(entry.work, Work::Kept(_)) => {
                // An extension also applies to a mailed file. But a later upload on the platform
                // must not make that file later.
                if old.days_late < entry.student.days_late {
                    copy_lateness(entry, &old);
                }
                None
            }
            Some(LatestUpload::Order(order)) => by_order(entry, order, last),
            Some(LatestUpload::Time(time)) => by_time(entry, time, old.days_late, results, todos),
            None => None,
        };
        let Some(conflict) = conflict else { continue };
        let decision = decisions.about(&entry.subject());
        if decision.attempt.is_none() && !decision.settles_lateness() {
            conflicts.push(format!("{}: {conflict}", entry.name));
            continue;
        }
        remark!("note    {}: {conflict}; the decision stays: {decision}", entry.name);
        copy_lateness(entry, &old);
    }
    // A partner's own row gives the lateness only if the partner has sent the same code. Other
    // partners get the lateness of the sender.
    let senders = senders(entries);
    for entry in entries.iter_mut().filter(|entry| is_partner(entry) && !entry.has_sent_copy) {
        copy_lateness(entry, &senders[&entry.group()]);
    }
    GradeError::if_conflicts(
        "the download is older than the export, or the other way round",
        &conflicts,
        "the same command with a new download and a new export; to keep this code, write its \
         `days_late` into decisions.csv",
    )
}

fn is_sender(entry: &Entry) -> bool {
    entry.member.as_ref().map(|member| &member.sender)
        == entry.work.upload().map(|upload| &upload.sender)
}

/// Maps each upload for which the export has a time or a number to the student who sent it.
fn senders(entries: &[Entry]) -> BTreeMap<String, Student> {
    let is_dated = |entry: &&Entry| {
        is_sender(entry) && entry.member.as_ref().is_some_and(|it| it.latest.is_some())
    };
    entries.iter().filter(is_dated).map(|it| (it.group(), it.student.clone())).collect()
}

/// Takes the lateness from `known`, because the student's row describes another upload. Clears it
/// if `known` is about another file too. Days that the instructor has typed stay.
fn copy_lateness(entry: &mut Entry, known: &Student) {
    if entry.has_typed_days() {
        return;
    }
    let is_same = known.upload.as_ref().map(|upload| &upload.file)
        == entry.work.upload().map(|upload| &upload.file);
    entry.student.days_late = if is_same { known.days_late } else { None };
    entry.student.seconds_late = if is_same { known.seconds_late } else { None };
}

fn by_order(entry: &Entry, exported: u64, last: Option<u64>) -> Option<String> {
    let (order, text) = match entry.work.upload() {
        Some(upload) => (upload.order?, "the grader has only"),
        None => (last?, "the download ends with"),
    };
    let is_newer = exported < order && entry.work.upload().is_some() && !entry.has_typed_days();
    (order < exported || is_newer)
        .then(|| format!("the export names upload {exported}, and {text} {order}"))
}

fn by_time(
    entry: &mut Entry,
    time: String,
    old_days: Option<u32>,
    results: &Path,
    todos: &mut Vec<Todo>,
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
        // A spreadsheet or a change of language can also alter the text of a time. So this is a
        // conflict only if the days late have changed too.
        let old_days = old_days.unwrap_or(0);
        let days = entry.student.days_late.unwrap_or(0);
        if old_days < days || (days < old_days && !entry.has_typed_days()) {
            return Some(facts);
        }
        todos.push(Todo {
            what: format!("{}: {facts}; the download may be older than the export", entry.name),
            run: "if it is, the same command with a new download".to_owned(),
        });
    }
    entry.student.dated = Some(DatedCode { time, code });
    None
}
