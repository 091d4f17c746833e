//! Gives the members of each team the upload that `attempts` chooses, and one lateness.

use std::collections::{BTreeMap, BTreeSet};

use super::attempts::{Attempts, Change, Choice, Counting, Team};
use super::entry::{Entry, Work};
use crate::error::GradeError;
use crate::reports::closing::Todo;
use crate::results::{Decisions, Subject};
use crate::students::intake::shown;
use crate::students::lms::Lateness;
use crate::support::print::remark;
use crate::support::text::folded;

#[derive(Default)]
pub(super) struct Assigned {
    /// The changes that [`assign_uploads`] has made to the decisions.
    pub(super) choices: Vec<(Subject, Option<String>)>,
    pub(super) todos: Vec<Todo>,
}

/// Sets the work of every team if `is_class` is set, and otherwise that of the senders' teams.
pub(super) fn assign_uploads(
    entries: &mut [Entry],
    attempts: &Attempts<'_>,
    decisions: &mut Decisions,
    is_class: bool,
) -> Result<Assigned, GradeError> {
    let mut assigned = Assigned::default();
    let mut conflicts = Vec::new();
    for mut team in teams(entries) {
        if is_class || team.iter().any(|entry| entry.is_sender(attempts.named)) {
            let Choice { change, uploads } = attempts.choose(&team, decisions);
            for (subject, file) in choices(&team, &change, attempts, decisions) {
                decisions.choose(&subject, file.clone());
                assigned.choices.push((subject, file));
            }
            let conflict = set_work(&mut team, uploads, attempts, &mut assigned.todos).err();
            if !team.iter().all(|entry| decisions.about(&entry.subject()).is_dropped) {
                conflicts.extend(conflict);
            }
        }
        share_lateness(&mut team);
    }
    GradeError::if_conflicts(
        "it is not clear which upload counts",
        &conflicts,
        "the same command with only the file that counts; if the column `attempt` of \
         decisions.csv names another one, correct it first",
    )?;
    Ok(assigned)
}

/// The edits of the decisions that `change` needs. `None` withdraws a member's recorded attempt.
fn choices(
    team: &Team<'_>,
    change: &Change,
    attempts: &Attempts<'_>,
    decisions: &Decisions,
) -> Vec<(Subject, Option<String>)> {
    let recorded = team.iter().filter(|entry| attempts.is_recorded(entry, decisions));
    let withdrawals = recorded.map(|entry| (entry.subject(), None));
    match change {
        Change::Keep => Vec::new(),
        Change::Withdraw => withdrawals.collect(),
        Change::Record(file) => {
            let records = team.iter().map(|entry| (entry.subject(), Some(file.clone())));
            withdrawals.chain(records).collect()
        }
    }
}

fn set_work(
    team: &mut Team<'_>,
    uploads: Vec<Counting>,
    attempts: &Attempts<'_>,
    todos: &mut Vec<Todo>,
) -> Result<(), String> {
    for (entry, counting) in team.iter_mut().zip(uploads) {
        match counting {
            Counting::Own => {}
            Counting::Chosen { file, work, passes_over_new_upload } => {
                if passes_over_new_upload {
                    remark!(
                        "note    {}: `{}` counts as you have chosen, and not a later upload",
                        entry.name,
                        shown(&file)
                    );
                }
                entry.set_work(work);
            }
            Counting::Shared(work) => {
                warn_if_passed_over(entry, &work, todos);
                entry.has_sent_copy = entry.sent().is_some_and(|own| Some(own) != work.upload())
                    && entry.work.code(attempts.results) == work.code(attempts.results);
                entry.set_work(work);
            }
            Counting::Unclear(why) => return Err(why),
        }
    }
    Ok(())
}

/// Says so if the student's own upload has no usable sources, so that `counting` counts. That
/// upload may be just a message, but it may also be an archive with the team's later code.
fn warn_if_passed_over(entry: &Entry, counting: &Work, todos: &mut Vec<Todo>) {
    let (Work::Sent(sent), Some(other)) = (&entry.work, counting.upload()) else { return };
    let Err(refusal) = sent.take().0 else { return };
    let name = &entry.name;
    let own = shown(&sent.upload.file);
    let other = shown(&other.file);
    let what = format!("{name}: `{own}` has no sources that can be graded, so `{other}` counts");
    if refusal.leaves_grade_open() {
        let run = "if it has the code that counts, convert it to a .zip, and grade that".to_owned();
        todos.push(Todo { what, run });
    } else {
        remark!("note    {what}");
    }
}

fn teams(entries: &mut [Entry]) -> Vec<Vec<&mut Entry>> {
    let mut teams = BTreeMap::<String, Vec<_>>::new();
    let mut singles = Vec::new();
    for entry in entries {
        match entry.member.as_ref().map(|member| folded(&member.team)) {
            Some(team) if !team.is_empty() => teams.entry(team).or_default().push(entry),
            _ => singles.push(vec![entry]),
        }
    }
    teams.into_values().chain(singles).collect()
}

/// Gives a member without a stated lateness that of the partners with the same upload, if they
/// agree.
fn share_lateness(team: &mut Team<'_>) {
    let is_stated =
        |entry: &Entry| !matches!(entry.lateness(), Lateness::NotStated | Lateness::NoUpload);
    for at in 0..team.len() {
        let entry = &team[at];
        let is_sender = entry.member.as_ref().map(|member| &member.sender)
            == entry.work.upload().map(|upload| &upload.sender);
        let partners = team.iter().filter(|it| is_stated(it) && it.group() == entry.group());
        let stated: BTreeSet<_> =
            partners.map(|it| (it.student.days_late, it.student.seconds_late)).collect();
        if let [(days, seconds)] = stated.into_iter().collect::<Vec<_>>()[..]
            && !is_sender
            && !is_stated(entry)
        {
            team[at].student.days_late = days;
            team[at].student.seconds_late = seconds;
        }
    }
}
