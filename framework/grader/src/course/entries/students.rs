//! Builds one entry for each student, who has an upload, only earlier results, or neither.
//!
//! A *line* is a student's report in the results folder, which is one row of its tables.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::attempts::Attempts;
use super::entry::{Entry, Statement, Work, upload_key};
use super::known::Known;
use super::locate::{Located, locate};
use super::request::{ChosenRoster, Request};
use super::teams::{Assigned, assign_uploads};
use super::{dates, notes};
use crate::error::GradeError;
use crate::reports::closing::Todo;
use crate::results::ledger::{EXPORTS, Exports};
use crate::results::{Report, Status, Subject};
use crate::students::identity::{Identity, Key, Match, Proof, identify};
use crate::students::intake::{self, FreeNames, Sent, former_folder_name, shown};
use crate::students::lms::{LatestUpload, Lms};
use crate::students::roster::{Candidate, Member, Roster};
use crate::support::print::{remark, some_of};
use crate::support::text::folded;

pub(crate) struct Course {
    pub(crate) entries: Vec<Entry>,
    pub(crate) roster: Option<Roster>,
    pub(crate) overruled_roster: Option<String>,
    /// Whether the command names one student.
    pub(crate) is_one: bool,
    /// Whether the command grades the class, and not just a few late students.
    pub(crate) is_class: bool,
    /// Whether every student with results has an entry.
    pub(crate) is_whole: bool,
    /// The names of the lines that say that a student has sent nothing, and are no longer true.
    pub(crate) outdated: Vec<String>,
    /// Changes to the decisions about which upload counts. `None` withdraws an earlier choice.
    pub(crate) choices: Vec<(Subject, Option<String>)>,
    pub(crate) todos: Vec<Todo>,
    /// The students who are not graded, although the roster has other days late for them.
    pub(crate) with_new_days: Vec<String>,
}

/// A row of the roster, an upload, or both.
struct Person<'a> {
    member: Option<&'a Member>,
    found: Match,
}

/// The uploads of the download, followed by those that exist only in the earlier results.
struct Uploads<'a> {
    known: &'a Known,
    sent: Vec<Sent>,
    candidates: Vec<Candidate>,
    /// For each candidate, the index of its results in `known.graded`.
    results: Vec<Option<usize>>,
    /// Whether the results folder has already seen a later export than this roster.
    is_export_old: bool,
}

impl Course {
    pub(crate) fn list(request: &Request<'_>) -> Result<Self, GradeError> {
        let known = Known::new(request.earlier);
        let Located { mut items, around, named } =
            locate(request.submissions, &known, request.reads_names).map_err(|error| {
                GradeError::NotRead { path: request.submissions.to_owned(), why: error.to_string() }
            })?;
        let ChosenRoster { roster, overruled_roster, are_days_repeated } =
            request.choose_roster(&around)?;
        let own = [Some(request.results), roster.as_ref().map(|roster| roster.path.as_path())];
        let own: Vec<_> = own.into_iter().filter_map(|path| path?.canonicalize().ok()).collect();
        items.retain(|item| !own.contains(&item.path));
        let sent = uploads_among(items, named.as_deref(), roster.as_ref(), request.reads_names);

        let exports = Exports::read(&request.results.join(EXPORTS))?;
        let is_export_old =
            roster.as_ref().is_some_and(|it| exports.is_superseded(&it.fingerprint()));
        let uploads = Uploads { is_export_old, ..Uploads::new(&known, sent, named.as_deref()) };
        let persons = uploads.persons(roster.as_ref())?;
        let is_own_table = roster.as_ref().is_none_or(|it| it.lms == Lms::None);
        let mut entries = uploads.entries(&persons, named.is_some(), is_own_table);
        let graded: BTreeMap<&String, &Report> =
            known.graded.iter().map(|report| (&report.submission, report)).collect();
        // A few late students may come with a roster of their own, which says nothing about the others.
        let is_class = named.is_none() && uploads.cover_the_class();
        let is_sender = |entry: &&Entry| entry.is_sender(named.as_deref());
        let senders: BTreeSet<String> =
            entries.iter().filter(is_sender).map(|it| it.name.clone()).collect();
        let mut decisions = request.decisions(&entries)?;
        let attempts = Attempts {
            sent: &uploads.sent,
            graded: &graded,
            results: request.results,
            named: named.as_deref(),
        };
        let Assigned { choices, mut todos } =
            assign_uploads(&mut entries, &attempts, &mut decisions, is_class)?;
        // A decision may have given a student an upload that matched no row. Drop that upload's own
        // entry.
        let taken: BTreeSet<String> =
            entries.iter().filter(|it| it.member.is_some()).map(Entry::group).collect();
        entries.retain(|it| {
            it.member.is_some() || graded.contains_key(&it.name) || !taken.contains(&it.group())
        });

        let is_wanted = |entry: &mut Entry| match (&entry.work, &named) {
            _ if senders.contains(&entry.name) => true,
            (Work::Sent(_), Some(named)) => entry.has_sent(named),
            (Work::Nothing(..), Some(_)) => !known.graded.is_empty() || !known.absent.is_empty(),
            (Work::Kept(_), _) => is_class,
            (_, None) => true,
        };
        let others: Vec<Entry> = entries.extract_if(.., |entry| !is_wanted(entry)).collect();
        dates::check(&mut entries, &graded, &decisions, request.results, &mut todos)?;
        notes::print(&entries, roster.as_ref(), named.is_some());
        let with_new_days = notes::with_new_days(&others, &graded);
        if let Some(roster) = &roster {
            let earlier: BTreeMap<_, _> =
                known.absent.iter().chain(&known.graded).map(|it| (&it.submission, it)).collect();
            for entry in &mut entries {
                let old = earlier.get(&entry.name).copied();
                entry.statement =
                    Statement::about(entry, old, roster.has_days_late(), are_days_repeated);
            }
        }
        for entry in &mut entries {
            if let Some(old) = graded.get(&entry.name) {
                entry.bind_decided_days(old, &decisions.about(&old.subject()));
            }
        }
        let is_whole = others.iter().all(|entry| !graded.contains_key(&entry.name));

        let outdated = outdated_lines(&known, &entries, is_class);
        Ok(Course {
            entries,
            roster,
            overruled_roster,
            is_one: named.is_some(),
            is_class,
            is_whole,
            outdated,
            choices,
            todos,
            with_new_days,
        })
    }
}

fn outdated_lines(known: &Known, entries: &[Entry], is_class: bool) -> Vec<String> {
    let names: BTreeSet<&String> = entries.iter().map(|entry| &entry.name).collect();
    let ids: BTreeSet<&String> = entries.iter().filter_map(|it| it.student.id.as_ref()).collect();
    let folded_names: BTreeSet<String> = names.iter().map(|name| folded(name)).collect();
    let is_outdated = |line: &&Report| {
        let has_other_line = line.id().is_some_and(|id| ids.contains(id))
            || folded_names.contains(&folded(&line.submission));
        !names.contains(&line.submission) && (is_class || has_other_line)
    };
    known.absent.iter().filter(is_outdated).map(|it| it.submission.clone()).collect()
}

fn uploads_among(
    items: Vec<intake::Item>,
    named: Option<&Path>,
    roster: Option<&Roster>,
    reads_names: bool,
) -> Vec<Sent> {
    let class = reads_names.then(|| roster.map(Roster::class).unwrap_or_default());
    let (mut sent, mut passed_over) = intake::by_sender(items.clone(), class.as_ref());
    // If the roster has a row for each of a sender's files, they belong to different students, and
    // their names only look like a learning platform's.
    let is_listed_twice = |sent: &Sent| {
        let is_listed = |item: &&intake::Item| roster.is_some_and(|it| it.names(&item.name));
        sent.items.len() > 1 && sent.items.iter().filter(is_listed).count() > 1
    };
    if sent.iter().any(is_listed_twice) {
        (sent, passed_over) = intake::by_sender(items, None);
    }
    let Some(named) = named else {
        if !passed_over.is_empty() {
            remark!("note    these files are not submissions: {}", some_of(&passed_over));
        }
        return sent;
    };
    match sent.iter_mut().find(|sent| sent.items.iter().any(|item| item.path == named)) {
        Some(own) => own.choose(named),
        None => sent.push(Sent::from_file(intake::Item::at(named.to_owned()))),
    }
    sent
}

impl<'a> Uploads<'a> {
    fn new(known: &'a Known, sent: Vec<Sent>, named: Option<&Path>) -> Self {
        let uploads_of_lines = known.uploads_in(&sent);
        let first_line = |upload| uploads_of_lines.iter().position(|it| *it == Some(upload));
        let mut results: Vec<Option<usize>> = (0..sent.len()).map(first_line).collect();
        let mut free = FreeNames::except(known.graded.iter().map(|it| it.submission.as_str()));
        let mut candidates = Vec::new();
        for (Sent { upload, items, .. }, old) in sent.iter().zip(&results) {
            let old_name = old.map(|at| known.graded[at].submission.clone());
            let name = old_name.unwrap_or_else(|| free.take(&upload.label()));
            let files = items.iter().map(|item| item.name.clone()).collect();
            let is_named = items.iter().any(|item| Some(item.path.as_path()) == named);
            candidates.push(Candidate { upload: upload.clone(), files, name, is_named });
        }
        // The members of a group have one upload.
        let taken = (0..known.graded.len()).filter(|at| uploads_of_lines[*at].is_some());
        let mut seen: BTreeSet<String> = taken.map(|at| upload_key(&known.upload(at))).collect();
        let former =
            sent.iter().flat_map(|sent| &sent.items).map(|it| former_folder_name(&it.name));
        let former: BTreeSet<String> = former.collect();
        for (at, report) in known.graded.iter().enumerate() {
            let is_further_file = report.upload().is_none() && former.contains(&report.submission);
            let upload = known.upload(at);
            if !is_further_file && seen.insert(upload_key(&upload)) {
                let files = vec![upload.file.clone()];
                let name = report.submission.clone();
                candidates.push(Candidate { upload, files, name, is_named: false });
                results.push(Some(at));
            }
        }
        Uploads { known, sent, candidates, results, is_export_old: false }
    }

    /// Whether the download has at least half of the students with results. A smaller one is a
    /// batch of late work, and the other students must not be graded again.
    fn cover_the_class(&self) -> bool {
        let absent_count = self.candidates.len() - self.sent.len();
        absent_count <= self.results[..self.sent.len()].iter().flatten().count()
    }

    fn persons<'r>(&self, roster: Option<&'r Roster>) -> Result<Vec<Person<'r>>, GradeError> {
        let mut persons = Vec::new();
        if let Some(roster) = roster {
            roster.check_headings(self.candidates.iter().flat_map(|it| &it.files))?;
            let matches = roster.matches(&self.candidates);
            if self.has_only_strangers(&matches) {
                return Err(notes::no_match(roster, &self.sent, &self.candidates, &matches));
            }
            let rows = roster.members.iter().zip(matches);
            persons.extend(rows.map(|(member, found)| Person { member: Some(member), found }));
        }
        let listed: BTreeSet<usize> = persons.iter().filter_map(|it| it.found.sure()).collect();
        let unlisted = (0..self.sent.len()).filter(|at| !listed.contains(at));
        persons.extend(unlisted.map(|at| Person { member: None, found: Match::Sure(at) }));
        Ok(persons)
    }

    /// Whether the uploads fit the roster so badly that one of the two must be the wrong one. A
    /// single unknown upload is accepted if the roster matches earlier results: that student may
    /// have joined late.
    fn has_only_strangers(&self, matches: &[Match]) -> bool {
        let listed: BTreeSet<usize> = matches.iter().filter_map(Match::sure).collect();
        let is_stranger = |at: usize| !listed.contains(&at) && self.results[at].is_none();
        match self.sent.len() {
            0 => false,
            1 => listed.is_empty(),
            count => listed.is_empty() || (0..count).all(is_stranger),
        }
    }

    /// Finds the results of each person: by the ID, and otherwise by the upload.
    fn lines_of(&self, persons: &[Person<'_>]) -> Vec<Option<usize>> {
        let graded = &self.known.graded;
        let ids_of_persons: Vec<_> = persons.iter().map(|it| it.member?.id.as_ref()).collect();
        let ids_of_lines: Vec<_> = graded.iter().map(Report::id).collect();
        let place = |line: usize| upload_key(&self.known.upload(line));
        let place_of_person = |at: usize| Some(place(self.results[persons[at].found.sure()?]?));
        let seekers = identities(&ids_of_persons, &ids_of_lines, place_of_person);
        let lines = identities(&ids_of_lines, &ids_of_persons, |at| Some(place(at)));
        identify(&seekers, &lines).iter().map(Match::sure).collect()
    }

    fn entries(&self, persons: &[Person<'_>], is_one: bool, is_own_table: bool) -> Vec<Entry> {
        let graded = &self.known.graded;
        let lines = self.lines_of(persons);
        let mut is_taken = vec![false; graded.len()];
        lines.iter().flatten().for_each(|at| is_taken[*at] = true);
        let by_name: BTreeMap<&str, usize> =
            graded.iter().enumerate().map(|(at, it)| (it.submission.as_str(), at)).collect();
        let in_roster = persons.iter().filter(|person| person.member.is_some());
        let claimed = in_roster.filter_map(|person| self.results[person.found.sure()?]);
        let claimed: BTreeSet<String> =
            claimed.map(|at| upload_key(&self.known.upload(at))).collect();
        let mut entries = Vec::new();
        for (person, line) in persons.iter().zip(lines) {
            let old = line.map(|at| &graded[at]);
            // The earlier results no longer count if the roster assigns their upload to somebody
            // else.
            let is_lost = person.found.sure().is_none()
                && line.is_some_and(|at| claimed.contains(&upload_key(&self.known.upload(at))));
            let work = self.work(person, if is_lost { None } else { old }, is_one);
            // Earlier gradings may have created extra lines for this student: one for each file, or
            // one from a grading without the roster. This entry replaces them.
            let mut replaces = Vec::new();
            if let Some(candidate) = person.found.sure() {
                let files = self.candidates[candidate].files.iter();
                let by_file = files.filter_map(|it| by_name.get(&*former_folder_name(it)).copied());
                let by_file = by_file.filter(|at| graded[*at].upload().is_none());
                for at in by_file.chain(self.results[candidate]) {
                    if graded[at].id().is_none() && !std::mem::replace(&mut is_taken[at], true) {
                        replaces.push(graded[at].submission.clone());
                    }
                }
            }
            entries.push(Entry { replaces, ..Entry::new(person.member, old, work) });
        }
        self.name(&mut entries, persons, is_own_table);
        let others = graded.iter().zip(is_taken).filter(|(_, is_taken)| !is_taken);
        entries
            .extend(others.map(|(report, _)| Entry::new(None, Some(report), Work::kept(report))));
        entries
    }

    fn work(&self, person: &Person<'_>, old: Option<&Report>, is_one: bool) -> Work {
        let nothing =
            |status, message: String| old.map_or(Work::Nothing(status, message), Work::kept);
        let at = match &person.found {
            Match::Sure(at) => *at,
            Match::None => return nothing(Status::NotSubmitted, "no file was found".to_owned()),
            Match::Suggested(uploads) => {
                return nothing(Status::NotMatched, notes::suggestion(uploads, &self.candidates));
            }
        };
        let Some(sent) = self.sent.get(at) else {
            let own = self.results[at].map(|at| &self.known.graded[at]);
            return own.map_or(Work::Nothing(Status::NotSubmitted, String::new()), Work::kept);
        };
        if !sent.has_code() {
            let message = format!("`{}` has no code", shown(&sent.upload.file));
            return nothing(Status::NotSubmitted, message);
        }
        let mut sent = sent.clone();
        if let Some(old) = old
            && let Some(graded) = old.upload()
            && !is_one
        {
            let is_partners =
                graded.lms.platform().has_lasting_senders() && graded.sender != sent.upload.sender;
            // A student can make an earlier upload the active one on the platform, and then the
            // export names that upload.
            let exported = person.member.and_then(|member| member.latest.as_ref());
            let is_active = !self.is_export_old
                && matches!(exported, Some(LatestUpload::Order(order)) if sent.upload.order == Some(*order));
            let is_older = !is_active
                && graded.lms == sent.upload.lms
                && !is_partners
                && sent.upload.order < graded.order;
            let was_mailed = graded.lms == Lms::None && sent.upload.lms != Lms::None;
            if is_older || (was_mailed && self.results[at].is_none()) {
                let file = shown(&graded.file);
                let other = shown(&sent.upload.file);
                let name = &old.submission;
                remark!("note    {name}: `{file}` still counts; name `{other}` alone to grade it");
                return Work::kept(old);
            }
            sent.choose_after(graded);
        }
        Work::Sent(Box::new(sent))
    }

    /// Gives a unique name to each entry that has no results yet. Entries with an upload get theirs
    /// first, in the order of the download.
    fn name(&self, entries: &mut [Entry], persons: &[Person<'_>], is_own_table: bool) {
        let mut free = FreeNames::except(self.known.graded.iter().map(|it| it.submission.as_str()));
        let mut order: Vec<usize> =
            (0..entries.len()).filter(|at| entries[*at].name.is_empty()).collect();
        order.sort_by_key(|at| persons[*at].found.sure().unwrap_or(usize::MAX));
        for at in order {
            let upload_label =
                persons[at].found.sure().map(|at| self.candidates[at].upload.label());
            let roster_label = persons[at].member.map(|member| member.label.clone());
            let wanted = if is_own_table {
                upload_label.or(roster_label)
            } else {
                roster_label.or(upload_label)
            };
            entries[at].name = free.take(&wanted.unwrap_or_default());
        }
    }
}

/// Builds the identities by which students are matched with lines: the ID if `others` has it too,
/// and otherwise the upload. The members of a group share an upload, so a counter in the key pairs
/// them in order.
fn identities(
    ids: &[Option<&String>],
    others: &[Option<&String>],
    upload_of: impl Fn(usize) -> Option<String>,
) -> Vec<Identity> {
    let others: BTreeSet<&String> = others.iter().flatten().copied().collect();
    let mut counts = BTreeMap::<String, u32>::new();
    let identity = |(at, id): (usize, &Option<&String>)| {
        let key = match id {
            Some(id) if others.contains(id) => Some(Key::new(Proof::Id, *id)),
            _ => upload_of(at).map(|upload| {
                let count = counts.entry(upload.clone()).or_default();
                *count += 1;
                Key::new(Proof::File, format!("{count} {upload}"))
            }),
        };
        key.into_iter().collect()
    };
    ids.iter().enumerate().map(identity).collect()
}
