//! Reports which results a grading replaces, and adds the new results to the transaction.

use std::collections::BTreeMap;

use crate::course::entries::Entry;
use crate::course::outcome::Outcome;
use crate::error::GradeError;
use crate::reports::closing::Todo;
use crate::results::ledger::Transaction;
use crate::results::{Doubt, Report, Status, Workplace};
use crate::support::print::{remark, some_of};

/// The results of one student, after all runs.
pub(crate) struct Graded<'a> {
    pub(crate) entry: &'a Entry,
    pub(crate) report: Report,
    pub(crate) place: Workplace,
}

/// Prints why runs will be repeated. The grader calls this before it builds any submission.
pub(crate) fn announce(students: &[(&Entry, Workplace)]) {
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

/// Adds the new results to the transaction. A student who was not graded because the machine failed
/// keeps the old results. `outdated` has the students whose old results are not for their latest
/// upload.
pub(crate) fn include(
    students: Vec<Graded<'_>>,
    ledger: &mut Transaction,
    outdated: &mut BTreeMap<String, Doubt>,
) -> Result<Outcome, GradeError> {
    let mut outcome = Outcome::default();
    let reasons = &mut outcome.reasons.by_student;
    for Graded { entry, report, place } in students {
        if report.status == Status::NotGraded && (place.has_results || !entry.replaces.is_empty()) {
            let why = report.message.lines().next().unwrap_or_default().to_owned();
            if place.change.is_some_and(|change| change.upload.is_some()) {
                outdated.insert(entry.name.clone(), Doubt::LaterUpload(why));
            } else {
                let what = format!("{} could not be graded again: {why}", entry.name);
                outcome
                    .todos
                    .push(Todo { what, run: "the same command, when that is solved".to_owned() });
            }
            continue;
        }
        // Regrading the kept sources does not help with a later upload.
        if entry.sent().is_some() {
            outdated.remove(&entry.name);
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
    Ok(outcome)
}
