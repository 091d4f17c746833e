//! The last step of every command that changes a results folder. It writes the tables and the
//! gradebook for the new results, commits everything, and lists what has changed.
//!
//! An *export* is a gradebook that comes from the learning platform. An *offer* is a grade that the
//! grader has written for import there. A *decision* is a row of the instructor's `decisions.csv`.

mod computed;
mod deadline;
mod draft;
pub(crate) mod edits;
mod entered;
mod listing;
mod open;
pub(crate) mod scale;
mod term;
mod unsure;

use std::fs;

use crate::course::join::deadlines::Term;
use crate::course::outcome::Outcome;
use crate::error::GradeError;
use crate::lab::installed;
use crate::reports::changes;
use crate::reports::closing::{Closing, Commands};
use crate::reports::files;
use crate::reports::gradebook::{self};
use crate::results::ledger::{Books, COLUMN, DEADLINES, DECISIONS, ROSTER, Transaction, history};
use crate::results::{Decisions, Report};
use crate::students::roster::Roster;
use crate::support::print::{self, remark};
use deadline::{adopt_old_gradebook, students};
use draft::Draft;
use listing::{changed_settings, outdated_lines};
use scale::Scaling;

/// Reads the students' reports with their decisions applied, before the command changes anything.
pub(crate) fn lines(ledger: &Transaction) -> Result<Vec<Report>, GradeError> {
    let mut decisions = Decisions::applied(ledger.folder())?;
    let reports = match Term::read(&ledger.path(DEADLINES), ledger.cache())? {
        Some(term) => term.join(&mut decisions, ledger.cache())?.reports,
        None => students(ledger, Vec::new(), &mut Vec::new())?,
    };
    Ok(decisions.apply(reports))
}

/// Checks and remembers the gradebook column that `--column` names.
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

/// Remembers the flags for the gradebook, in a folder that has its results and its roster.
pub(crate) fn remember_column(
    ledger: &mut Transaction,
    column: Option<&str>,
    scaling: Option<Scaling>,
) -> Result<(), GradeError> {
    if column.is_none() && scaling.is_none() {
        return Ok(());
    }
    let roster = match Roster::kept_at(&ledger.path(ROSTER))? {
        None => Term::read(&ledger.path(DEADLINES), ledger.cache())?
            .and_then(|term| term.last_roster().cloned()),
        kept => kept,
    };
    scale::remember(ledger, roster.as_ref(), scaling)?;
    column.map_or(Ok(()), |wanted| name_column(ledger, roster.as_ref(), wanted))
}

/// The result of a committed command.
#[must_use]
pub(crate) struct Published {
    /// The report of each student in the new tables, and of each dropped student.
    pub(crate) reports: Vec<Report>,
    remarks: Vec<String>,
    closing: Closing,
}

impl Published {
    /// Prints what the command has changed, and what is left to do. This must be its last output.
    pub(crate) fn print(self) {
        self.remarks.iter().chain(&self.closing.lines).for_each(|line| remark!("{line}"));
        print::err(self.closing.ending());
    }
}

pub(crate) fn publish(
    ledger: &mut Transaction,
    before: &[Report],
    mut outcome: Outcome,
) -> Result<Published, GradeError> {
    let folder = ledger.folder().to_owned();
    let has_other_roster = fs::read(folder.join(ROSTER)).ok() != fs::read(ledger.path(ROSTER)).ok();

    let term = Term::read(&ledger.path(DEADLINES), ledger.cache())?;
    // A grading can take an hour, and a row that was saved meanwhile counts.
    if outcome.decisions.is_none() {
        ledger.watch_decisions();
    }
    let edited = Decisions::edited(&folder)?;
    let lost = edited.lost_since(&Decisions::applied(&folder)?);
    let decisions = outcome.decisions.take().unwrap_or(edited);

    gradebook::remove(ledger)?;
    if term.is_none() {
        adopt_old_gradebook(ledger, before)?;
    }
    let books = Books::open(ledger)?;
    let commands = Commands::new(&folder, outcome.download.as_deref());
    let closing = Closing::new(commands.clone(), std::mem::take(&mut outcome.todos));
    let mut draft = Draft { ledger, before, outcome, decisions, books, closing };
    let reports = match &term {
        Some(term) => draft.finish_term(term)?,
        None => draft.finish_deadline()?,
    };
    let Draft { outcome, decisions, mut closing, .. } = draft;

    let mut notes = decisions.check(term.is_some())?;
    notes.extend(listing::doubts(before, &reports));
    notes.extend(listing::unequal_teams(&reports));
    open::list(&reports, term.is_some(), &mut closing);
    for name in edits::stray_decisions(&folder) {
        let what = format!("`{name}` decides nothing; only {DECISIONS} counts");
        closing.todo(what, commands.decide_after("delete that file, and put its rows"));
    }
    for column in decisions.unknown_columns() {
        let what = format!("the column `{column}` of {DECISIONS} decides nothing");
        closing.todo(
            what,
            commands.decide_after("unless it is for your own notes, correct its heading"),
        );
    }
    for row in lost {
        closing.todo(row, commands.decide_after("unless you meant to delete it, add it again"));
    }
    ledger.write(DECISIONS, &decisions.bytes(term.is_some()))?;
    for (name, bytes) in decisions.records(term.is_some()) {
        ledger.write(name, &bytes)?;
    }
    notes.extend(files::write_tables(ledger, &reports)?);

    let mut changed = outdated_lines(&folder, before);
    if !before.is_empty() && !reports.is_empty() {
        changed.extend(changed_settings(ledger, has_other_roster)?);
        changed.extend(listing::new_maximum(before, &reports));
    }
    changed.extend(changes::between(before, &reports, &outcome.reasons, term.is_some()));
    let edits = edits::edits_in(&folder, before);
    edits::keep_tables(ledger)?;
    let replaced = edits.iter().map(|edit| format!("an edited table: {edit}"));
    let number = ledger.commit(changed.iter().cloned().chain(replaced).collect())?;

    let mut remarks: Vec<String> = notes.iter().map(|note| format!("note    {note}")).collect();
    if let Some(number) = number {
        let kept = history::previous(&folder, number);
        for edit in edits {
            let what =
                format!("{edit}; the edited table is replaced, and kept in `{}`", kept.display());
            closing.todo(what, commands.decide_after("put the grades that you have set"));
        }
    }
    // A new folder gets no list of changes, because its table shows everything.
    if !before.is_empty() || outcome.reasons.for_all.is_some() {
        remarks.extend(changed.iter().map(|change| format!("changed {change}")));
        let command = installed::command();
        let folder = folder.display();
        remarks.push(match number {
            Some(number) => {
                format!("saved   as command {number}; `{command} undo {folder}` takes it back")
            }
            None => format!("saved   nothing, because `{folder}` has these results already"),
        });
    }
    Ok(Published { reports, remarks, closing })
}
