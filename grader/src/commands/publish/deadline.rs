//! The grades and the gradebook in the folder of one deadline.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use crate::commands::outcome::Outcome;
use crate::error::GradeError;
use crate::reports::gradebook::{self, Gradebook, Sheet};
use crate::reports::part_names;
use crate::results::ledger::{COLUMN, OFFERS, Offers, ROSTER, Transaction};
use crate::results::{self, Report};
use crate::students::roster::Roster;
use crate::support::print::remark;

/// The report of each student in the folder of a deadline, by name.
pub(super) fn students(ledger: &Transaction, fresh: Vec<Report>) -> Vec<Report> {
    let mut fresh: BTreeMap<String, Report> =
        fresh.into_iter().map(|report| (report.submission.clone(), report)).collect();
    let mut reports = Vec::new();
    for name in ledger.students() {
        match fresh.remove(&name).map_or_else(|| results::report(&ledger.path(&name)), Ok) {
            Ok(mut report) => {
                report.submission = name;
                reports.push(report);
            }
            Err(GradeError::NotRead { path, why }) => {
                remark!(
                    "warning the tables lack {name}: `{}` cannot be read: {why}",
                    path.display()
                );
            }
            Err(error) => remark!("{error}"),
        }
    }
    reports
}

pub(super) fn write_gradebook(
    ledger: &mut Transaction,
    before: &[Report],
    reports: &[Report],
    outcome: &Outcome,
) -> Result<Vec<String>, GradeError> {
    let roster = Roster::kept_at(&ledger.path(ROSTER))?;
    let Some(roster) = roster.filter(|it| it.layout.import.is_some() && !reports.is_empty()) else {
        return Ok(Vec::new());
    };
    adopt_old_gradebook(ledger, before)?;
    let remembered = fs::read_to_string(ledger.path(COLUMN)).ok();
    let (parts, offers) =
        (Vec::from_iter(part_names(reports)), Offers::read(&ledger.path(OFFERS))?);
    let column = match gradebook::column(&roster, remembered.as_deref(), &parts, reports, &offers) {
        Ok(column) => column,
        Err(why) => {
            return Ok(vec![format!(
                "note    there is no gradebook: {why}; name the column with --column"
            )]);
        }
    };
    ledger.write(COLUMN, column.heading.as_bytes())?;
    let gradebook = Gradebook {
        roster: &roster,
        is_roster_new: outcome.brings_roster,
        other_exports: Vec::new(),
        sheets: vec![Sheet { column, reports }],
        other_offers: Vec::new(),
        overwrites: outcome.overwrites,
    };
    gradebook.write(ledger)
}

/// Releases before 0.4.0 kept no offers. Their gradebook had the points that the folder has.
fn adopt_old_gradebook(ledger: &mut Transaction, before: &[Report]) -> Result<(), GradeError> {
    let old = |name: &str| -> PathBuf { ledger.folder().join(name) };
    let has_gradebook = ["gradebook.csv", "gradebook.xls"].iter().any(|name| old(name).exists());
    if !has_gradebook || ledger.path(OFFERS).exists() {
        return Ok(());
    }
    let Ok(Some(roster)) = Roster::kept_at(&old(ROSTER)) else { return Ok(()) };
    let column = match fs::read_to_string(old(COLUMN)) {
        Ok(heading) => roster.column_as_before(&heading),
        Err(_) => roster.column_for(&Vec::from_iter(part_names(before))),
    };
    let Ok(column) = column else { return Ok(()) };
    let mut offers = Offers::default();
    for (id, points) in gradebook::final_points(before) {
        offers.add(&column.key, id, &points, true);
    }
    ledger.write(OFFERS, &offers.bytes())
}
