//! Merges gradings: the shares or copies of one deadline, or the deadlines of an academic term.

use std::path::{Path, PathBuf};

use super::join::copies::{Differences, joined_lineage};
use super::join::deadlines::{Deadline, ORDER, Term, folders_in};
use super::join::places;
use super::join::shares::Shares;
use super::join::source::{Role, Source};
use crate::course::outcome::Outcome;
use crate::course::publish::scale::Scaling;
use crate::course::publish::{self, Published, edits::edits_in};
use crate::error::GradeError;
use crate::reports::closing::{Commands, Todo};
use crate::reports::{class, files, mixed};
use crate::results::ledger::{
    COLUMN, Cache, DEADLINES, DECISIONS, EXPORTS, Exports, LINEAGE, Lock, OFFERS, OVERWRITTEN,
    ROSTER, SCALE, Transaction,
};
use crate::results::{self, Decisions, Report};
use crate::students::roster::Roster;
use crate::support::files::write_bytes;
use crate::support::print::{self, remark};

/// The folders to merge, and the flags for the result.
pub(crate) struct Request<'a> {
    pub(crate) results: &'a [PathBuf],
    /// Without this folder, the merge only prints a table.
    pub(crate) out: Option<&'a Path>,
    pub(crate) roster: Option<&'a Path>,
    pub(crate) column: Option<&'a str>,
    pub(crate) scaling: Option<Scaling>,
    pub(crate) overwrites: bool,
}

/// The folders that the command line names.
struct Named {
    deadlines: Vec<Vec<Source>>,
    /// The folders of terms. These sources hold only the decisions; the results are in `deadlines`.
    terms: Vec<Source>,
    /// The tables in these folders that were edited by hand.
    edits: Vec<Todo>,
}

pub(crate) fn merge(request: &Request<'_>) -> Result<u8, GradeError> {
    let show = |reports: &[Report]| {
        print::out(class::text(reports));
        results::worst_code(reports)
    };
    let Some(out) = request.out else { return Ok(show(&merge_for_table(request)?)) };
    let published = Transaction::run(out, request.results, |ledger| merge_into(ledger, request))?;
    let code = show(&published.reports);
    published.print();
    Ok(code)
}

fn merge_for_table(request: &Request<'_>) -> Result<Vec<Report>, GradeError> {
    let _locks = Lock::all(request.results, None)?;
    let cache = &Cache::new(None, request.results);
    let named = read(request, cache)?;
    named.edits.iter().for_each(|edit| remark!("note    {}", edit.what));
    let term = places::term(named.deadlines, Vec::new())?;
    for Deadline { shares, .. } in &term.deadlines {
        shares.print_notes();
        shares.missing().iter().for_each(|todo| remark!("note    {}", todo.what));
    }
    let (reports, notes) = match term.deadlines.as_slice() {
        [only] => (only.shares.reports(), Vec::new()),
        _ => {
            let mut decisions = merge_decisions(&named.terms)?;
            let joined = term.join(&mut decisions, cache)?;
            (decisions.apply(joined.reports), [joined.notes, joined.namesakes].concat())
        }
    };
    notes.iter().chain(&mixed::sentences(&reports)).for_each(|note| remark!("note    {note}"));
    Ok(reports)
}

fn read(request: &Request<'_>, cache: &Cache) -> Result<Named, GradeError> {
    let mut sources = Vec::new();
    let mut terms = Vec::new();
    let mut edits = Vec::new();
    let out = request.out.and_then(|out| out.canonicalize().ok());
    for folder in request.results {
        let is_out = out.is_some() && folder.canonicalize().ok() == out;
        let role = if is_out { Role::Out } else { Role::Named };
        let copies = folders_in(&folder.join(DEADLINES));
        if copies.is_empty() {
            let source = Source::read(folder, role, cache)?;
            let reports: Vec<Report> =
                source.lines.iter().map(|it| it.report.without_runs()).collect();
            for edit in edits_in(folder, &reports) {
                let decide =
                    Commands::new(folder, None).decide_after("put the grades that you have set");
                edits.push(Todo {
                    what: format!("{edit}; a merge reads only the runs and {DECISIONS}"),
                    run: format!("{decide}, and this command again"),
                });
            }
            sources.push(source);
        } else if !is_out {
            terms.push(decisions_in(folder, role, cache)?);
        }
        for copy in copies {
            sources.push(Source::read(&copy, Role::Named, cache)?);
        }
    }
    Ok(Named { deadlines: places::by_deadline(sources), terms, edits })
}

/// Reads only the decisions of `folder`, which is the folder of a term or has no results.
fn decisions_in(folder: &Path, role: Role, cache: &Cache) -> Result<Source, GradeError> {
    let mut decisions = role.decisions(folder)?;
    if !decisions.subjects().is_empty()
        && let Some(term) = Term::read(&folder.join(DEADLINES), cache)?
    {
        let totals = term.join(&mut decisions, cache)?.reports;
        decisions.bind(&totals);
    }
    Source::new(folder, role, Vec::new(), decisions, cache)
}

fn merge_decisions(terms: &[Source]) -> Result<Decisions, GradeError> {
    let mut differences = Differences::default();
    let decisions = differences.decisions(terms);
    differences.end()?.iter().for_each(|note| remark!("note    {note}"));
    Ok(decisions)
}

fn merge_into(ledger: &mut Transaction, request: &Request<'_>) -> Result<Published, GradeError> {
    let mut named = read(request, ledger.cache())?;
    let edits = std::mem::take(&mut named.edits);
    let before = publish::lines(ledger)?;
    let was_term = !folders_in(&ledger.path(DEADLINES)).is_empty();
    let is_term = was_term || named.deadlines.len() > 1;
    let own = if was_term || before.is_empty() {
        None
    } else {
        Some(Source::read(ledger.folder(), Role::Out, ledger.cache())?)
    };
    // The results of one deadline must not be written over those of another.
    let is_other = |own: &Source| {
        is_term || named.deadlines.iter().flatten().any(|it| it.tests.is_disjoint(&own.tests))
    };
    if own.as_ref().is_some_and(|own| !own.tests.is_empty() && is_other(own)) {
        let why = format!(
            "`{}` has the results of one deadline, and cannot take others",
            ledger.folder().display()
        );
        return Err(GradeError::usage(why, "./grade.sh merge results-2A results-2B --out term"));
    }

    let mut outcome = Outcome {
        overwrites: request.overwrites,
        is_merge: true,
        todos: edits,
        names_column: request.column.is_some(),
        ..Outcome::default()
    };
    if is_term {
        let (term, decisions) = merge_term(named, ledger)?;
        outcome.todos.extend(term.deadlines.iter().flat_map(|it| it.shares.missing()));
        outcome.decisions = Some(decisions);
    } else {
        let mut sources = named.deadlines.pop().unwrap_or_default();
        sources.retain(|source| source.role != Role::Out);
        sources.push(
            own.map_or_else(|| decisions_in(ledger.folder(), Role::Out, ledger.cache()), Ok)?,
        );
        let shares = Shares::join(&sources)?;
        copy_shares(&shares, &before, ledger)?;
        outcome.todos.extend(shares.missing());
        outcome.fresh = shares.computed().cloned().collect();
        outcome.decisions = Some(shares.decisions);
        outcome.reasons.for_all =
            (!before.is_empty()).then(|| "the merge has other results".to_owned());
    }
    if let Some(path) = request.roster {
        let mut roster = Roster::read(path)?;
        outcome.export = Some(roster.fingerprint());
        // Keep the columns that the instructor added to the old roster. A later grading uses this
        // roster, and must not lose the days late.
        if let (false, Ok(Some(kept))) = (is_term, Roster::kept_at(&ledger.path(ROSTER))) {
            (roster, _) = roster.with_columns_of(&kept)?;
        }
        ledger.write(ROSTER, &roster.bytes)?;
    }
    publish::remember_column(ledger, request.column, request.scaling)?;
    publish::publish(ledger, &before, outcome)
}

/// Prepares the copies of the deadlines. Also returns the term's own decisions.
fn merge_term(
    Named { deadlines, mut terms, .. }: Named,
    ledger: &mut Transaction,
) -> Result<(Term, Decisions), GradeError> {
    let copies = folders_in(&ledger.path(DEADLINES));
    let copies = copies
        .iter()
        .map(|copy| Source::read(copy, Role::Copy, ledger.cache()))
        .collect::<Result<_, _>>()?;
    let term = places::term(deadlines, copies)?;
    for other in &terms {
        let mut exports = Exports::read(&ledger.path(EXPORTS))?;
        exports.join(&Exports::read(&other.folder.join(EXPORTS))?);
        ledger.write(EXPORTS, &exports.bytes())?;
    }
    terms.push(decisions_in(ledger.folder(), Role::Out, ledger.cache())?);
    let mut decisions = merge_decisions(&terms)?;
    if terms.len() > 1 {
        ledger.write(LINEAGE, &joined_lineage(&terms).bytes())?;
    }

    let all = ledger.replace(DEADLINES)?;
    for Deadline { name, former_name, shares, .. } in &term.deadlines {
        shares.print_notes();
        if let Some(former) = former_name.as_ref().filter(|former| *former != name) {
            remark!("note    the deadline {name} takes the place of {former}");
            decisions.rename_deadline(former, name);
        }
        let to = all.join(name);
        shares.folders().try_for_each(|(name, folder)| ledger.copy(folder, &to.join(name)))?;
        shares
            .records()?
            .iter()
            .try_for_each(|(name, bytes)| write_bytes(bytes, &to.join(name)))?;
        for (name, bytes) in shares.decisions.records(false) {
            write_bytes(&bytes, &to.join(name))?;
        }
        files::write_deadline(&shares.reports(), &to)?;
    }
    let order: String =
        term.deadlines.iter().map(|deadline| format!("{}\n", deadline.name)).collect();
    files::write_text(&order, &all.join(ORDER))?;
    Ok((term, decisions))
}

fn copy_shares(
    shares: &Shares,
    before: &[Report],
    ledger: &mut Transaction,
) -> Result<(), GradeError> {
    shares.print_notes();
    before.iter().try_for_each(|report| ledger.remove(&report.submission))?;
    shares.folders().try_for_each(|(name, folder)| ledger.copy_in(folder, name))?;
    for (name, bytes) in shares.records()? {
        // The output folder keeps its own gradebook files, if it has them.
        if !([COLUMN, SCALE, OFFERS, OVERWRITTEN].contains(&name) && ledger.path(name).exists()) {
            ledger.write(name, &bytes)?;
        }
    }
    Ok(())
}
