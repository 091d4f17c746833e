//! Merges gradings: the shares of one deadline, or the deadlines of a term.

use std::path::{Path, PathBuf};

use super::deadlines::{Deadline, ORDER, Term, folders_in};
use super::shares::{Line, Shares, tests_of};
use crate::commands::cli::MergeArgs;
use crate::commands::outcome::Outcome;
use crate::commands::publish;
use crate::error::GradeError;
use crate::reports::{class, files, mixed};
use crate::results::ledger::{
    COLUMN, DEADLINES, Lock, OFFERS, OVERWRITTEN, ROSTER, SETTINGS, Transaction,
};
use crate::results::{self, Decisions, Report};
use crate::students::roster::Roster;
use crate::support::print::{self, remark};

pub(super) fn merge_gradings(args: &MergeArgs) -> Result<u8, GradeError> {
    let reports = match &args.out {
        Some(out) => Transaction::run(out, &args.results, |ledger| merge_into(ledger, args))?,
        None => {
            let _locks = Lock::all(&args.results, None)?;
            let term = read(args)?;
            let (reports, mut notes) = match term.deadlines.as_slice() {
                [only] => (only.shares.reports(), Vec::new()),
                _ => {
                    let joined = term.join(&mut Decisions::default());
                    (joined.reports, joined.notes)
                }
            };
            notes.extend(mixed::sentences(&reports));
            notes.iter().for_each(|note| remark!("note    {note}"));
            reports
        }
    };
    print::out(class::text(&reports));
    Ok(results::worst_code(&reports))
}

/// The deadlines in the folders that the command line names.
fn read(args: &MergeArgs) -> Result<Term, GradeError> {
    let folders = |results: &PathBuf| match folders_in(&results.join(DEADLINES)) {
        deadlines if deadlines.is_empty() => vec![results.clone()],
        deadlines => deadlines,
    };
    let term = Term::of_folders(&args.results.iter().flat_map(folders).collect::<Vec<_>>())?;
    term.deadlines.iter().for_each(|deadline| deadline.shares.tell_missing());
    Ok(term)
}

fn merge_into(ledger: &mut Transaction, args: &MergeArgs) -> Result<Vec<Report>, GradeError> {
    let mut term = read(args)?;
    let before = publish::lines(ledger)?;
    let earlier = Term::read(&ledger.path(DEADLINES))?;
    let is_term = earlier.is_some() || 1 < term.deadlines.len();
    check_out(ledger.folder(), &term.deadlines, is_term)?;
    let mut outcome = Outcome {
        overwrites: args.overwrite,
        is_merge: true,
        names_column: args.column.is_some(),
        ..Outcome::default()
    };
    match term.deadlines.as_mut_slice() {
        [only] if !is_term => {
            copy_shares(&mut only.shares, &before, ledger)?;
            outcome.fresh = only.shares.reports();
            outcome.reasons.of_all =
                (!before.is_empty()).then(|| "the merge has other results".to_owned());
        }
        _ => {
            let mut kept = earlier.map_or(Vec::new(), |earlier| earlier.deadlines);
            kept.retain(|old| term.deadlines.iter().all(|new| new.name != old.name));
            term.deadlines.splice(..0, kept);
            copy_deadlines(&term.deadlines, ledger)?;
        }
    }
    if let Some(path) = &args.roster {
        let mut roster = Roster::read(path)?;
        outcome.export = Some(roster.fingerprint());
        // A late student is graded with this roster, and must not lose the days late.
        if let (false, Ok(Some(kept))) = (is_term, Roster::kept_at(&ledger.path(ROSTER))) {
            (roster, _) = roster.with_columns_of(&kept)?;
        }
        ledger.write(ROSTER, &roster.bytes)?;
    }
    if let Some(wanted) = &args.column {
        let own = Roster::kept_at(&ledger.path(ROSTER))?;
        publish::name_column(ledger, own.as_ref().or(term.last_roster()), wanted)?;
    }
    Ok(publish::publish(ledger, &before, outcome)?.tell())
}

/// The results of one deadline must not be written over those of another.
fn check_out(out: &Path, deadlines: &[Deadline], is_term: bool) -> Result<(), GradeError> {
    let tests = tests_of(&Line::all_in(out).unwrap_or_default());
    if tests.is_empty() || (!is_term && deadlines.iter().all(|it| !it.tests.is_disjoint(&tests))) {
        return Ok(());
    }
    let why =
        format!("`{}` has the results of one deadline, and cannot take others", out.display());
    Err(GradeError::usage(why, "./grade.sh merge results-2A results-2B --out term"))
}

fn copy_shares(
    shares: &mut Shares,
    before: &[Report],
    ledger: &mut Transaction,
) -> Result<(), GradeError> {
    let has_own_gradings = shares.keep_results_in(ledger.folder(), before)?;
    before.iter().try_for_each(|report| ledger.remove(&report.submission))?;
    shares.folders().try_for_each(|(name, folder)| ledger.copy_in(folder, name))?;
    for name in [SETTINGS, ROSTER, COLUMN, OFFERS, OVERWRITTEN] {
        // A grading in the merged folder is later than the shares, and so is its gradebook.
        let follows_shares = [SETTINGS, ROSTER].contains(&name) && !has_own_gradings;
        if shares.file(name).exists() && (follows_shares || !ledger.path(name).exists()) {
            ledger.copy_in(&shares.file(name), name)?;
        }
    }
    Ok(())
}

fn copy_deadlines(deadlines: &[Deadline], ledger: &mut Transaction) -> Result<(), GradeError> {
    let all = ledger.replace(DEADLINES)?;
    for Deadline { name, shares, .. } in deadlines {
        let to = all.join(name);
        shares.folders().try_for_each(|(name, folder)| ledger.copy(folder, &to.join(name)))?;
        for name in [SETTINGS, ROSTER, COLUMN, OFFERS, OVERWRITTEN] {
            ledger.copy(&shares.file(name), &to.join(name))?;
        }
        files::write_deadline(&shares.reports(), &to)?;
    }
    let order: String = deadlines.iter().map(|deadline| format!("{}\n", deadline.name)).collect();
    files::write_text(&order, &all.join(ORDER))
}
