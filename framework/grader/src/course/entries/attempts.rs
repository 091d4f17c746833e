//! Decides which upload counts for a student, or for the members of a team together. It changes
//! nothing: `teams` applies the result.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::entry::{Entry, Work};
use crate::results::{Decision, Decisions, Report};
use crate::students::intake::{Sent, Upload, shown};
use crate::support::text::folded;

/// The uploads of a class, and the one that the command names.
pub(super) struct Attempts<'a> {
    pub(super) sent: &'a [Sent],
    /// The earlier results by student name. `results` is their folder.
    pub(super) graded: &'a BTreeMap<&'a String, &'a Report>,
    pub(super) results: &'a Path,
    /// The file that the command names, if it grades a single submission.
    pub(super) named: Option<&'a Path>,
}

/// The members of a team. A student without a team is a team of one.
pub(super) type Team<'a> = [&'a mut Entry];

pub(super) struct Choice {
    pub(super) change: Change,
    /// The upload for each member, in the order of the team.
    pub(super) uploads: Vec<Counting>,
}

/// The change to the attempt that an earlier command has recorded in `decisions.csv`. An attempt
/// that the instructor has typed there always stays.
pub(super) enum Change {
    Keep,
    Withdraw,
    /// This file takes its place, for every member.
    Record(String),
}

/// The upload that counts for one member.
#[derive(Clone)]
pub(super) enum Counting {
    /// The member's own upload, if there is one.
    Own,
    /// The command, a decision or the roster has chosen `file`.
    Chosen { file: String, work: Work, passes_over_new_upload: bool },
    /// The only code that the team has sent.
    Shared(Work),
    /// The instructor must choose, for this reason.
    Unclear(String),
}

/// The places of a team's latest uploads in the order of all uploads.
#[derive(Clone, Copy)]
struct Latest {
    graded: Option<u64>,
    /// Among the graded uploads and those of the download.
    any: Option<u64>,
}

impl Attempts<'_> {
    pub(super) fn choose(&self, team: &Team<'_>, decisions: &Decisions) -> Choice {
        let graded = team.iter().filter_map(|it| self.graded_upload(it)?.latest_order()).max();
        let sent = team.iter().filter_map(|it| it.sent()?.latest_order()).max();
        let latest = Latest { graded, any: sent.max(graded) };
        let rivals = self.rivals(team);

        let change = match self.change(team, decisions, latest, &rivals) {
            Ok(change) => change,
            Err(why) => {
                let uploads = vec![Counting::Unclear(why); team.len()];
                return Choice { change: Change::Withdraw, uploads };
            }
        };
        let decided = |entry: &Entry| match &change {
            Change::Keep => decisions.about(&entry.subject()).attempt,
            Change::Withdraw => self.attempt_after_withdrawal(entry, decisions),
            Change::Record(file) => Some(file.clone()),
        };
        let files = self.chosen_files(team, team.iter().map(|entry| decided(entry)).collect());
        let counting = |(entry, file): (&&mut Entry, Option<String>)| match file {
            Some(file) => self.chosen(entry, file, latest),
            None => without_choice(team, &rivals),
        };
        let uploads = team.iter().zip(files).map(counting).collect();
        Choice { change, uploads }
    }

    /// A recorded attempt ends with a later upload, or with a command that names a file. That file
    /// is recorded if another upload would count otherwise. Fails if the instructor has typed a
    /// different one.
    fn change(
        &self,
        team: &Team<'_>,
        decisions: &Decisions,
        latest: Latest,
        rivals: &[Work],
    ) -> Result<Change, String> {
        let Some(path) = self.named else {
            let has_later_upload = latest.graded.is_some() && latest.any > latest.graded;
            return Ok(if has_later_upload { Change::Withdraw } else { Change::Keep });
        };
        let Some(at) = team.iter().position(|entry| entry.has_sent(path)) else {
            return Ok(Change::Keep);
        };
        let sender = &team[at];
        let Work::Sent(sent) = &sender.work else { return Ok(Change::Keep) };
        if !rivals.is_empty() && sender.work.code(self.results).is_none() {
            return Ok(Change::Keep); // a mere message does not replace the team's code
        }

        let typed: Vec<_> =
            team.iter().map(|entry| self.attempt_after_withdrawal(entry, decisions)).collect();
        let is_typed = typed.iter().any(Option::is_some);
        let chosen = self.chosen_files(team, typed).swap_remove(at);
        let is_earlier = sent.upload.order.is_some() && sent.upload.order < latest.any;
        match chosen.filter(|file| sent.attempt_with(file).is_none()) {
            Some(other) if is_typed => Err(format!(
                "{}: the command names `{}`, and decisions.csv `{}`",
                sender.name,
                shown(&path.file_name().unwrap_or_default().to_string_lossy()),
                shown(&other)
            )),
            None if is_typed => Ok(Change::Withdraw),
            None if !is_earlier && rivals.len() <= 1 => Ok(Change::Withdraw),
            _ => Ok(Change::Record(sent.upload.file.clone())),
        }
    }

    /// Whether a command has recorded the member's attempt, and nobody has edited it since.
    pub(super) fn is_recorded(&self, entry: &Entry, decisions: &Decisions) -> bool {
        let decision = decisions.about(&entry.subject());
        decision.has_reason(Decision::NAMED)
            && decision.attempt.as_ref() == self.graded_upload(entry).map(|it| &it.file)
    }

    fn attempt_after_withdrawal(&self, entry: &Entry, decisions: &Decisions) -> Option<String> {
        if self.is_recorded(entry, decisions) {
            decisions.typed_attempt(&entry.subject())
        } else {
            decisions.about(&entry.subject()).attempt
        }
    }

    fn graded_upload(&self, entry: &Entry) -> Option<&Upload> {
        self.graded.get(&entry.name)?.upload()
    }

    /// The competing uploads of a team: one for each distinct version of the code. An upload
    /// without code, such as a message, does not compete.
    fn rivals(&self, team: &Team<'_>) -> Vec<Work> {
        if team.len() < 2 {
            return Vec::new();
        }
        let mut members: Vec<&&mut Entry> = team.iter().collect();
        members.sort_by_key(|member| {
            (
                !self.named.is_some_and(|path| member.has_sent(path)),
                member.sent().is_none(),
                member.sent().map(|upload| upload.order),
            )
        });
        let mut rivals = Vec::new();
        let mut senders = BTreeSet::new();
        let mut codes = BTreeSet::new();
        for work in members.iter().map(|entry| &entry.work) {
            if let Some(code) = work.code(self.results)
                && senders.insert(work.upload().map(Upload::key))
                && codes.insert(code)
            {
                rivals.push(work.clone());
            }
        }
        if rivals.is_empty() {
            let mut earlier = team
                .iter()
                .filter_map(|member| self.graded.get(&member.name))
                .map(|report| Work::kept(report));
            rivals.extend(earlier.find(|work| work.code(self.results).is_some()));
        }
        rivals
    }

    /// The file that is chosen for each member: the `decided` one, or else that of the roster. If
    /// only one file is chosen in the team, it counts for all members.
    fn chosen_files(&self, team: &Team<'_>, decided: Vec<Option<String>>) -> Vec<Option<String>> {
        let mut own = decided;
        if own.iter().all(Option::is_none) {
            own = team.iter().map(|entry| self.attempt_in_roster(entry)).collect();
        }
        let files: BTreeSet<&String> = own.iter().flatten().collect();
        if files.len() == 1 { vec![files.first().copied().cloned(); team.len()] } else { own }
    }

    /// The attempt that the roster's column `file` selects, if any. The column may also just
    /// identify the sender.
    fn attempt_in_roster(&self, entry: &Entry) -> Option<String> {
        let (file, Work::Sent(sent)) = (&entry.member.as_ref()?.file, &entry.work) else {
            return None;
        };
        let graded = self
            .graded_upload(entry)
            .filter(|upload| upload.order.is_some())
            .map(|upload| &upload.file);
        let mut names = sent.items.iter().map(|item| &item.name).chain(graded);
        (sent.upload.order.is_some() && names.any(|name| folded(name) == folded(file)))
            .then(|| file.clone())
    }

    /// Finds the chosen `file` in the download, or else in the earlier results.
    fn chosen(&self, entry: &Entry, file: String, latest: Latest) -> Counting {
        let work = if let Some(mut sent) = self.sent.iter().find_map(|it| it.attempt_with(&file)) {
            sent.pass_over(latest.any);
            Work::Sent(Box::new(sent))
        } else if let Some(report) = self.graded.values().find(|it| it.has_upload(&file)) {
            Work::kept(report)
        } else {
            return Counting::Unclear(format!(
                "{}: `{}` is neither in the download nor in the results",
                entry.name,
                shown(&file)
            ));
        };
        let passes_over_new_upload =
            latest.any > latest.graded && work.upload().is_some_and(|it| it.order < latest.any);
        Counting::Chosen { file, work, passes_over_new_upload }
    }
}

/// The upload that counts for a member for whom no file is chosen.
fn without_choice(team: &Team<'_>, rivals: &[Work]) -> Counting {
    match rivals {
        [] => Counting::Own,
        [only] => Counting::Shared(only.clone()),
        several => {
            let names: Vec<&str> = team.iter().map(|entry| entry.name.as_str()).collect();
            let uploads = several.iter().filter_map(Work::upload);
            let files: Vec<String> = uploads.map(|it| format!("`{}`", shown(&it.file))).collect();
            Counting::Unclear(format!(
                "{} are a team with different uploads: {}",
                names.join(" and "),
                files.join(", ")
            ))
        }
    }
}
