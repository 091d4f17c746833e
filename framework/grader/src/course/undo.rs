//! Reverts the last command in a results folder, or all commands after a given one. An undo is
//! recorded like any other command, so it can be reverted too.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::outcome::Outcome;
use super::publish;
use crate::error::GradeError;
use crate::exit_code;
use crate::reports::changes::Reasons;
use crate::reports::class;
use crate::results::Decisions;
use crate::results::ledger::history::{self, Revision};
use crate::results::ledger::{DEADLINES, LINEAGE, Lineage, Lock, OFFERS, Transaction};
use crate::support::print::{self, remark};

/// Takes back the commands after number `to`, or else the last one.
pub(crate) fn undo(folder: &Path, to: Option<u32>) -> Result<u8, GradeError> {
    records_in(folder)?;
    Transaction::run(folder, &[], |ledger| {
        let mut records = records_in(folder)?;
        let last = records.last().map_or(0, |record| record.number);
        records.retain(|record| to.map_or(record.number == last, |to| record.number > to));
        if records.is_empty() {
            let why = format!("`{}` has no command to take back", folder.display());
            return Err(GradeError::usage(
                why,
                &format!("./grade.sh history {}", folder.display()),
            ));
        }
        Decisions::settled(folder)?;
        let before = publish::lines(ledger)?;
        for (name, old) in earlier_entries(folder, &records)? {
            ledger.restore(name, old.as_deref())?;
        }
        publish::scale::record_undo(ledger)?;
        let mut lineage = Lineage::read(&ledger.path(LINEAGE))?;
        if folder.join(LINEAGE).exists() {
            lineage.undo(&Lineage::read(&folder.join(LINEAGE))?);
            ledger.write(LINEAGE, &lineage.bytes())?;
        }
        for record in records.iter().rev() {
            remark!("undo    command {}: {}", record.number, record.title());
        }
        let numbers: Vec<String> = records.iter().map(|it| it.number.to_string()).collect();
        let for_all = Some(format!("undo of command {}", numbers.join(", ")));
        let reasons = Reasons { for_all, ..Reasons::default() };
        let decisions = Some(Decisions::applied_at(|name| ledger.path(name))?);
        let outcome = Outcome { reasons, decisions, ..Outcome::default() };
        let published = publish::publish(ledger, &before, outcome)?;
        print::out(class::text(&published.reports));
        published.print();
        Ok(exit_code::ALL_PASSED)
    })
}

/// Reads the records of the commands that have changed `folder`. Fails if it has never had results.
pub(crate) fn records_in(folder: &Path) -> Result<Vec<Revision>, GradeError> {
    Lock::settle(folder)?;
    let records = history::records(folder)?;
    if records.is_empty() && !folder.join("scores.csv").exists() {
        let why = "there are no results in it".to_owned();
        return Err(GradeError::NotRead { path: folder.to_owned(), why });
    }
    Ok(records)
}

/// Maps each file or folder that these commands have changed to its backup from before the first of
/// them. `None` means that it did not exist then.
fn earlier_entries<'a>(
    folder: &Path,
    records: &'a [Revision],
) -> Result<BTreeMap<&'a String, Option<PathBuf>>, GradeError> {
    let mut entries = BTreeMap::new();
    for record in records.iter().rev() {
        let previous = history::previous(folder, record.number);
        // Restoring a whole folder supersedes the paths inside it that later commands have changed.
        for name in
            record.added.iter().chain(&record.replaced).filter(|it| it.starts_with(DEADLINES))
        {
            entries.retain(|inner: &&String, _| !Path::new(inner).starts_with(name));
        }
        entries.extend(record.added.iter().map(|name| (name, None)));
        entries.extend(record.replaced.iter().map(|name| (name, Some(previous.join(name)))));
    }
    // Keep the version history, so that a merge with another copy of the folder sees the undo as a
    // newer change. If only merges are undone, restore the history too, so that they can be
    // repeated.
    let keeps_lineage = !records.iter().all(Revision::is_merge);
    entries.retain(|name, _| *name != OFFERS && !(*name == LINEAGE && keeps_lineage));
    if let Some(missing) = entries.values().flatten().find(|old| !old.exists()) {
        let why =
            format!("the earlier results are incomplete: `{}` was deleted", missing.display());
        return Err(GradeError::usage(why, "the grading again, as it was before"));
    }
    Ok(entries)
}
