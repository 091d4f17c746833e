//! Tells the instructor where the roster and the download do not agree.

use std::collections::{BTreeMap, BTreeSet};

use super::entry::{Entry, Work};
use crate::error::{GradeError, Indented};
use crate::results::{Report, Status};
use crate::students::identity::Match;
use crate::students::intake::{Sent, Upload, shown};
use crate::students::lms::Lms;
use crate::students::roster::{Candidate, Roster};
use crate::support::print::{remark, some_of};

pub(super) fn print(entries: &[Entry], roster: Option<&Roster>, is_one: bool) {
    let those = |is_one_of_them: &dyn Fn(&Entry) -> bool| {
        let found = entries.iter().filter(|entry| is_one_of_them(entry));
        let names: Vec<&str> = found.map(|entry| entry.name.as_str()).collect();
        (!names.is_empty()).then(|| some_of(&names))
    };
    if let Some(names) = those(&|it| it.sent().is_some() && it.student.is_draft) {
        remark!("note    the upload of {names} is a draft that was not handed in; it is graded");
    }
    let unlisted = entries.iter().filter(|entry| entry.member.is_none());
    advice(unlisted.filter_map(Entry::sent)).iter().for_each(|advice| remark!("note    {advice}"));
    let Some(roster) = roster else { return };
    let is_missing = |it: &Entry| matches!(it.work, Work::Nothing(Status::NotSubmitted, _));
    if !is_one && let Some(names) = those(&is_missing) {
        remark!("note    there is no submission of {names}");
    }
    let doubled = roster.with_shared_id();
    if !doubled.is_empty() {
        remark!(
            "note    {} have no ID of their own, so a student may have two lines",
            some_of(&doubled)
        );
    }
    let is_unlisted = |it: &Entry| it.sent().is_some() && it.member.is_none();
    if let Some(names) = those(&|it| is_unlisted(it) && it.cells.is_empty()) {
        remark!("note    the roster has no line for {names}");
    }
    if let Some(names) = those(&|it| is_unlisted(it) && !it.cells.is_empty()) {
        remark!("note    the roster has no line for {names}, so that of an earlier roster counts");
    }
}

/// The students whom this command does not grade, but whose days late have changed in the roster.
pub(super) fn with_new_days(others: &[Entry], graded: &BTreeMap<&String, &Report>) -> Vec<String> {
    let has_other_days = |it: &&Entry| {
        graded
            .get(&it.name)
            .is_some_and(|old| old.days_late().unwrap_or(0) != it.student.days_late.unwrap_or(0))
    };
    others.iter().filter(has_other_days).map(|it| it.name.clone()).collect()
}

fn advice<'a>(nameless: impl Iterator<Item = &'a Upload>) -> BTreeSet<&'static str> {
    nameless.filter_map(|upload| upload.lms.platform().advice_for_nameless(upload)).collect()
}

/// The message for a student without a certain match, whose upload may be one of `uploads`.
pub(super) fn suggestion(uploads: &[usize], candidates: &[Candidate]) -> String {
    let file = |at: &usize| format!("`{}`", shown(&candidates[*at].upload.file));
    let files = some_of(&uploads.iter().map(file).collect::<Vec<_>>());
    format!("{files} may be this student's; to confirm it, name it in a column `file`")
}

/// The error for a roster that matches none of the uploads.
pub(super) fn no_match(
    roster: &Roster,
    sent: &[Sent],
    candidates: &[Candidate],
    matches: &[Match],
) -> GradeError {
    let quoted = |text: &String| format!("`{}`", shown(text));
    let rows: Vec<String> = roster.members.iter().map(|member| quoted(&member.label)).collect();
    let files: Vec<String> = sent.iter().map(|sent| quoted(&sent.upload.file)).collect();
    let mut facts = vec![
        format!("the grader takes it for {}", roster.kind()),
        match rows.len() {
            0 => "it has no row with a student".to_owned(),
            _ => format!("its rows are {}", some_of(&rows)),
        },
        format!("the uploads are {}", some_of(&files)),
    ];
    for (row, found) in rows.iter().zip(matches) {
        if let Match::Suggested(uploads) = found {
            facts.push(format!("{row}: {}", suggestion(uploads, candidates)));
        }
    }
    facts.extend(advice(sent.iter().map(|sent| &sent.upload)).into_iter().map(str::to_owned));
    let download_lms = sent.iter().map(|sent| sent.upload.lms).find(|lms| *lms != Lms::None);
    let remedy = match download_lms {
        Some(lms) if lms != roster.lms => format!(
            "name {}'s export with --roster (docs/submissions.md says which one)",
            lms.platform().name()
        ),
        _ => "name another roster, or give this one a column `file` with the uploads".to_owned(),
    };
    GradeError::Config {
        what: format!("no row of `{}` matches any upload", roster.path.display()),
        facts: Indented(facts.join("\n")),
        remedy,
    }
}
