//! Chooses the upload that counts for each student, or for the members of a team together.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::entry::{Entry, Work};
use crate::error::GradeError;
use crate::reports::closing::Todo;
use crate::results::{Decision, Decisions, Report, Subject};
use crate::students::intake::{Sent, Upload, shown};
use crate::students::lms::Lateness;
use crate::support::print::remark;
use crate::support::text::folded;

pub(super) struct Attempts<'a> {
    pub(super) sent: &'a [Sent],
    /// The earlier results by student name. `results` is their folder.
    pub(super) graded: &'a BTreeMap<&'a String, &'a Report>,
    pub(super) results: &'a Path,
    /// The file that the command names, if it grades a single submission.
    pub(super) named: Option<&'a Path>,
    pub(super) is_class: bool,
    pub(super) decisions: &'a mut Decisions,
    /// The changes that `choose` has made to `decisions`.
    pub(super) choices: Vec<(Subject, Option<String>)>,
    pub(super) todos: Vec<Todo>,
}

/// The members of a team. A student without a team is a team of one.
type Team<'a> = [&'a mut Entry];

impl Attempts<'_> {
    pub(super) fn choose(&mut self, entries: &mut [Entry]) -> Result<(), GradeError> {
        let mut conflicts = Vec::new();
        for mut team in teams(entries) {
            if self.is_class || team.iter().any(|entry| entry.is_sender(self.named)) {
                let conflict = self.choose_for(&mut team).err();
                if !team.iter().all(|entry| self.decision(entry).is_dropped) {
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
        )
    }

    fn decision(&self, entry: &Entry) -> Decision {
        self.decisions.about(&entry.subject())
    }

    fn graded_upload(&self, entry: &Entry) -> Option<&Upload> {
        self.graded.get(&entry.name)?.upload()
    }

    fn choose_for(&mut self, team: &mut Team<'_>) -> Result<(), String> {
        let known = team.iter().filter_map(|it| self.graded_upload(it)?.latest_order()).max();
        let latest = team.iter().filter_map(|it| it.sent()?.latest_order()).max().max(known);
        let rivals = self.rivals(team);
        if let Some(path) = self.named {
            self.follow_command(team, path, latest, &rivals)?;
        } else if known.is_some() && known < latest {
            self.record(team, None);
        }

        for (at, attempt) in self.attempts(team).into_iter().enumerate() {
            let work = match (attempt, rivals.as_slice()) {
                (Some(file), _) => {
                    let name = &team[at].name;
                    let work = self.find(&file, latest).ok_or_else(|| {
                        format!(
                            "{name}: `{}` is neither in the download nor in the results",
                            shown(&file)
                        )
                    })?;
                    if known < latest && work.upload().is_some_and(|it| it.order < latest) {
                        remark!(
                            "note    {name}: `{}` counts as you have chosen, and not a later upload",
                            shown(&file)
                        );
                    }
                    work
                }
                (None, []) => continue,
                (None, [only]) => {
                    self.tell_passed_over(team[at], only);
                    team[at].has_sent_copy =
                        team[at].sent().is_some_and(|own| Some(own) != only.upload())
                            && team[at].work.code(self.results) == only.code(self.results);
                    only.clone()
                }
                (None, several) => {
                    let names =
                        Vec::from_iter(team.iter().map(|entry| entry.name.as_str())).join(" and ");
                    let files = several
                        .iter()
                        .filter_map(Work::upload)
                        .map(|it| format!("`{}`", shown(&it.file)));
                    return Err(format!(
                        "{names} are a team with different uploads: {}",
                        Vec::from_iter(files).join(", ")
                    ));
                }
            };
            team[at].set_work(work);
        }
        Ok(())
    }

    /// Says so if the student's own upload has no usable sources, so that `counting` counts. That
    /// upload may be just a message, but it may also be an archive with the team's later code.
    fn tell_passed_over(&mut self, entry: &Entry, counting: &Work) {
        let (Work::Sent(sent), Some(other)) = (&entry.work, counting.upload()) else { return };
        let Err(refusal) = sent.take().0 else { return };
        let name = &entry.name;
        let own = shown(&sent.upload.file);
        let other = shown(&other.file);
        let what =
            format!("{name}: `{own}` has no sources that can be graded, so `{other}` counts");
        if refusal.leaves_grade_open() {
            let run =
                "if it has the code that counts, convert it to a .zip, and grade that".to_owned();
            self.todos.push(Todo { what, run });
        } else {
            remark!("note    {what}");
        }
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

    /// Records the file at `path`, which the command names, as the attempt that counts, if another
    /// upload would count otherwise. Fails if `decisions.csv` names a different attempt.
    fn follow_command(
        &mut self,
        team: &Team<'_>,
        path: &Path,
        latest: Option<u64>,
        rivals: &[Work],
    ) -> Result<(), String> {
        let Some(at) = team.iter().position(|entry| entry.has_sent(path)) else { return Ok(()) };
        let sender = &team[at];
        let file = path.file_name().unwrap_or_default().to_string_lossy();
        if !rivals.is_empty() && sender.work.code(self.results).is_none() {
            return Ok(());
        }
        self.record(team, None);
        let is_other = |attempt: &String| !matches!(&sender.work, Work::Sent(sent) if sent.attempt_with(attempt).is_some());
        let other = self.attempts(team).swap_remove(at).filter(is_other);
        if team.iter().any(|entry| self.decision(entry).attempt.is_some()) {
            return other.map_or(Ok(()), |other| {
                Err(format!(
                    "{}: the command names `{}`, and decisions.csv `{}`",
                    sender.name,
                    shown(&file),
                    shown(&other)
                ))
            });
        }
        if let Some(upload) = sender.sent() {
            let is_earlier = upload.order.is_some() && upload.order < latest;
            if is_earlier || other.is_some() || 1 < rivals.len() {
                self.record(team, Some(&upload.file));
            }
        }
        Ok(())
    }

    /// Records `file` as the attempt that counts for each member, or withdraws the choice if it is
    /// `None`. Never changes an attempt that the instructor has typed into `decisions.csv`.
    fn record(&mut self, team: &Team<'_>, file: Option<&String>) {
        for entry in team {
            let decision = self.decision(entry);
            let is_named = decision.has_reason(Decision::NAMED)
                && decision.attempt.as_ref() == self.graded_upload(entry).map(|it| &it.file);
            if is_named || (decision.attempt.is_none() && file.is_some()) {
                self.decisions.choose(&entry.subject(), file.cloned());
                self.choices.push((entry.subject(), file.cloned()));
            }
        }
    }

    /// The file that is chosen for each member, by a decision or else by the roster. If only one
    /// file is chosen in the team, it counts for all members.
    fn attempts(&self, team: &Team<'_>) -> Vec<Option<String>> {
        let mut own: Vec<_> = team.iter().map(|entry| self.decision(entry).attempt).collect();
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

    fn find(&self, file: &str, latest: Option<u64>) -> Option<Work> {
        if let Some(mut sent) = self.sent.iter().find_map(|sent| sent.attempt_with(file)) {
            sent.pass_over(latest);
            return Some(Work::Sent(Box::new(sent)));
        }
        self.graded.values().find(|it| it.has_upload(file)).map(|report| Work::kept(report))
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
        if let [(days, seconds)] = Vec::from_iter(stated)[..]
            && !is_sender
            && !is_stated(entry)
        {
            team[at].student.days_late = days;
            team[at].student.seconds_late = seconds;
        }
    }
}
