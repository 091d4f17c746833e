//! Ends every command that changes a folder of results: writes the tables and the gradebook for the
//! new results, commits everything, and lists what has changed.

mod deadline;
mod listing;

use std::fs;

use crate::commands::merge::deadlines::Term;
use crate::commands::outcome::Outcome;
use crate::error::GradeError;
use crate::lab::installed;
use crate::reports::changes;
use crate::reports::files;
use crate::reports::gradebook::{self};
use crate::results::Report;
use crate::results::ledger::{COLUMN, DEADLINES, ROSTER, Transaction};
use crate::students::roster::Roster;
use crate::support::print::remark;
use deadline::{students, write_gradebook};
use listing::{changed_settings, deleted_lines};

/// The lines of the folder's tables, before the command changes anything.
pub(crate) fn lines(ledger: &Transaction) -> Result<Vec<Report>, GradeError> {
    Ok(match Term::read(&ledger.path(DEADLINES))? {
        Some(term) => term.join().reports,
        None => students(ledger, Vec::new()),
    })
}

/// Notes the column that `--column` names.
pub(crate) fn name_column(
    ledger: &mut Transaction,
    roster: Option<&Roster>,
    wanted: &str,
) -> Result<(), GradeError> {
    let instead = "the same command with an export as --roster, and one of its columns";
    let roster = roster.ok_or_else(|| GradeError::usage("--column needs a roster", instead))?;
    let column = roster.column_named(wanted).map_err(|why| GradeError::usage(why, instead))?;
    ledger.write(COLUMN, column.heading.as_bytes())
}

/// Returns the lines that the tables have now.
pub(crate) fn publish(
    ledger: &mut Transaction,
    before: &[Report],
    mut outcome: Outcome,
) -> Result<Vec<Report>, GradeError> {
    let folder = ledger.folder().to_owned();
    let has_other_roster = fs::read(folder.join(ROSTER)).ok() != fs::read(ledger.path(ROSTER)).ok();
    outcome.brings_roster &= has_other_roster;
    let term = Term::read(&ledger.path(DEADLINES))?;
    gradebook::remove(ledger)?;
    let (reports, last_lines) = match &term {
        Some(term) => term.publish(ledger, before, &outcome)?,
        None => {
            let reports = students(ledger, std::mem::take(&mut outcome.fresh));
            files::write_missing_pages(ledger, &reports)?;
            let lines = write_gradebook(ledger, before, &reports, &outcome)?;
            (reports, lines)
        }
    };
    let notes = files::write_tables(ledger, &reports)?;

    let mut changed = deleted_lines(&folder, before);
    if !before.is_empty() && !reports.is_empty() {
        changed.extend(changed_settings(ledger, has_other_roster)?);
    }
    changed.extend(changes::between(before, &reports, &outcome.reasons, term.is_some()));
    let number = ledger.commit(changed.clone())?;

    notes.iter().for_each(|note| remark!("note    {note}"));
    // For a new folder, the table says it all.
    if !before.is_empty() || outcome.reasons.of_all.is_some() {
        changed.iter().for_each(|change| remark!("changed {change}"));
        let (command, folder) = (installed::command(), folder.display());
        match number {
            Some(number) => {
                remark!("saved   as command {number}; `{command} undo {folder}` takes it back")
            }
            None => remark!("saved   nothing, because `{folder}` has these results already"),
        }
    }
    last_lines.iter().for_each(|line| remark!("{line}"));
    Ok(reports)
}
