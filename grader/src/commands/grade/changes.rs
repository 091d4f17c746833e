//! Reports which results a grading replaces, and adds the new results to the transaction.

use std::collections::BTreeMap;

use crate::commands::grade::course::Entry;
use crate::commands::outcome::Outcome;
use crate::error::GradeError;
use crate::results::ledger::Transaction;
use crate::results::{Report, Status, Workplace};
use crate::support::print::{remark, some_of};

/// The results of one student, after all runs.
pub(super) struct Graded<'a> {
    pub(super) entry: &'a Entry,
    pub(super) report: Report,
    pub(super) place: Workplace,
}

/// Prints why runs will be repeated. The grader calls this before it builds any submission.
pub(super) fn announce(students: &[(&Entry, Workplace)]) {
    let mut by_settings = BTreeMap::<String, Vec<&str>>::new();
    for (entry, place) in students {
        let Some(change) = &place.change else { continue };
        if let Some(upload) = &change.upload {
            remark!("changed {}: {upload}", entry.name);
        }
        if !change.settings.is_empty() {
            by_settings.entry(change.settings.join(", ")).or_default().push(&entry.name);
        }
    }
    for (settings, names) in by_settings {
        remark!("changed {settings}, so all runs are repeated for {}", some_of(&names));
    }
}

/// Warns about students who have sent new code, but whose days late still refer to the old code.
pub(super) fn tell_old_lateness(students: &[(&Entry, Workplace)]) {
    let is_new = |place: &Workplace| place.change.as_ref().is_some_and(|it| it.upload.is_some());
    let those = students.iter().filter(|(it, place)| {
        it.student.days_late.is_some() && !it.is_lateness_decided && is_new(place)
    });
    let names: Vec<&String> = those.map(|(entry, _)| &entry.name).collect();
    if !names.is_empty() {
        remark!(
            "note    the roster is older than the upload of {}, so the days late are those of the earlier \
             upload; name a new one with --roster",
            some_of(&names)
        );
    }
}

/// Adds the new results to the transaction. A student who was not graded because the machine failed
/// keeps the old results.
pub(super) fn include(
    students: Vec<Graded<'_>>,
    ledger: &mut Transaction,
) -> Result<Outcome, GradeError> {
    let mut outcome = Outcome::default();
    let mut waiting = Vec::new();
    let reasons = &mut outcome.reasons.of_students;
    for Graded { entry, report, place } in students {
        if report.status == Status::NotGraded && (place.has_results || !entry.replaces.is_empty()) {
            waiting.push(&entry.name);
            continue;
        }
        ledger.include(&entry.name);
        if let Some(change) = place.change {
            let settings = change.settings.iter().map(|what| format!("a change of {what}"));
            reasons.insert(entry.name.clone(), change.upload.into_iter().chain(settings).collect());
        }
        for name in &entry.replaces {
            ledger.remove(name)?;
            reasons.insert(name.clone(), vec![format!("it was a further line of {}", entry.name)]);
        }
        outcome.fresh.push(report);
    }
    if !waiting.is_empty() {
        remark!("note    the tables keep the old results of {}", some_of(&waiting));
    }
    Ok(outcome)
}
