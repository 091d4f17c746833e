//! The deadlines of an academic term, and the tables that give each student one line for all of
//! them.
//!
//! The folder of a term has a copy of each deadline's results in `deadlines/PARTS`. Everything else
//! in it is derived from these copies.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use super::shares::Shares;
use super::source::{Role, Source};
use crate::error::GradeError;
use crate::lab::points::part_of;
use crate::reports::gradebook::{self};
use crate::reports::{lateness, part_names};
use crate::results::ledger::{COLUMN, Cache, DEADLINES, Offers};
use crate::results::{Decisions, Report};
use crate::students::identity::{Identity, Key, Match, Proof, identify};
use crate::students::intake::{FreeNames, stem};
use crate::students::lms::{GradeColumn, Lms};
use crate::students::roster::Roster;
use crate::support::files::names_in;
use crate::support::print::some_of;
use crate::support::text::{folded, letters};

/// The file that lists the names of the deadlines, in the order in which they were merged.
pub(crate) const ORDER: &str = ".order";

pub(crate) struct Deadline {
    /// The deadline's name, which consists of its parts: `2D-2X`.
    pub(crate) name: String,
    /// Its name in the term before this merge.
    pub(crate) former_name: Option<String>,
    pub(crate) tests: BTreeSet<String>,
    pub(crate) shares: Shares,
}

pub(crate) struct Term {
    pub(crate) deadlines: Vec<Deadline>,
}

/// The headings of repeated parts, by the index of the deadline and the name of the part.
type Headings<'a> = BTreeMap<(usize, &'a str), String>;

pub(crate) struct Joined {
    /// One report for each student.
    pub(crate) reports: Vec<Report>,
    pub(crate) notes: Vec<String>,
    /// A sentence for each line that may belong to the same student as another one.
    pub(crate) namesakes: Vec<String>,
}

/// The folders in the `deadlines` of a term. Empty if there is no such folder.
pub(crate) fn folders_in(deadlines: &Path) -> Vec<PathBuf> {
    let order = fs::read_to_string(deadlines.join(ORDER)).unwrap_or_default();
    let mut names = names_in(deadlines);
    names.sort_by_key(|name| order.lines().position(|line| line == name));
    let folders = names.iter().map(|name| deadlines.join(name));
    folders.filter(|folder| folder.join("scores.csv").exists()).collect()
}

pub(crate) fn name_of(copy: &Path) -> String {
    copy.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

impl Deadline {
    /// The deadline's column, if its roster is a gradebook with all assignments of the course.
    pub(crate) fn column(&self) -> Option<&GradeColumn> {
        let roster = self.shares.roster.as_ref().filter(|it| it.layout.is_of_course)?;
        if let Ok(heading) = fs::read_to_string(self.shares.file(COLUMN)) {
            return roster.column_as_before(&heading).ok();
        }
        let reports = self.reports();
        let parts: Vec<_> = part_names(&reports).into_iter().collect();
        gradebook::column(roster, None, &parts, &reports, &Offers::default()).ok()
    }

    /// The students' reports, with the decisions of the deadline's own folder applied.
    pub(crate) fn reports(&self) -> Vec<Report> {
        let mut reports = self.shares.reports();
        reports.iter_mut().for_each(|report| report.deadline.clone_from(&self.name));
        reports
    }
}

impl Term {
    /// Reads the `deadlines` of a term. `None` if there are none.
    pub(crate) fn read(deadlines: &Path, cache: &Cache) -> Result<Option<Self>, GradeError> {
        let mut all = Vec::new();
        for folder in folders_in(deadlines) {
            let copy = Source::read(&folder, Role::Copy, cache)?;
            all.push(Deadline {
                name: name_of(&folder),
                former_name: None,
                tests: copy.tests.clone(),
                shares: Shares::from_one(copy),
            });
        }
        Ok((!all.is_empty()).then_some(Term { deadlines: all }))
    }

    /// Joins the deadlines into one report for each student. Applies the term's decisions about
    /// single deadlines, but not those about the total.
    pub(crate) fn join(
        &self,
        decisions: &mut Decisions,
        cache: &Cache,
    ) -> Result<Joined, GradeError> {
        let headings = self.repeated_parts();
        // For each student, the report of each deadline so far.
        let mut students: Vec<Vec<Option<Report>>> = Vec::new();
        let mut namesakes = Vec::new();
        let mut blanks = Vec::new();
        let mut notes = Vec::new();
        for (number, deadline) in self.deadlines.iter().enumerate() {
            let mut reports = decisions.apply(deadline.reports());
            notes.extend(
                lateness::without_policy(&reports).map(|it| format!("{}: {it}", deadline.name)),
            );
            for part in reports.iter_mut().flat_map(|report| &mut report.parts) {
                part.part =
                    headings.get(&(number, part.part.as_str())).unwrap_or(&part.part).clone();
            }
            let graded = reports.iter().find(|report| !report.status.is_absent());
            blanks.push(graded.map(Report::without_submission).unwrap_or_default());
            let new: Vec<Identity> = reports.iter().map(|report| identity([report])).collect();
            let known: Vec<Identity> =
                students.iter().map(|it| identity(it.iter().flatten())).collect();
            students.iter_mut().for_each(|student| student.push(None));
            for (mut report, found) in reports.into_iter().zip(identify(&new, &known)) {
                let name = report.submission.clone();
                let deadline = &deadline.name;
                if let Match::Suggested(others) = &found {
                    let firsts =
                        others.iter().filter_map(|at| students[*at].iter().flatten().next());
                    let others = some_of(&firsts.map(|it| &it.submission).collect::<Vec<_>>());
                    namesakes.push(format!(
                        "{name} of {deadline} may be {others}, and has a line of its own"
                    ));
                }
                report.move_pictures(&format!("../{DEADLINES}/{deadline}/{name}"));
                let at = found.sure().unwrap_or(students.len());
                students.resize(students.len().max(at + 1), vec![None; number + 1]);
                students[at][number] = Some(report);
            }
        }
        let mut names = FreeNames::except([]);
        let mut reports = Vec::new();
        let mut unknown = Vec::new();
        for student in students {
            let first = student.iter().flatten().next();
            let name = names.take(first.map_or("", |report| &report.submission));
            if student.iter().any(Option::is_none) {
                unknown.push(name.clone());
            }
            let all =
                student.into_iter().zip(&blanks).map(|(it, blank)| it.unwrap_or(blank.clone()));

            reports.push(Report::from_deadlines(name, all.collect(), cache)?);
        }
        if !unknown.is_empty() {
            let names = some_of(&unknown);
            notes.push(format!(
                "some deadlines have no line for {names}; a roster's IDs join lines"
            ));
        }
        notes.extend(self.notes_on_repeats(&headings));
        reports.sort_by(|one, other| one.submission.cmp(&other.submission));
        Ok(Joined { reports, notes, namesakes })
    }

    /// Gives a part its own heading if a deadline with another gradebook column repeats it. Both
    /// deadlines then count in full, because the learning platform adds up the columns.
    fn repeated_parts(&self) -> Headings<'_> {
        let columns: Vec<_> = self
            .deadlines
            .iter()
            .map(|deadline| deadline.column().map(|column| &column.key))
            .collect();
        let mut headings = Headings::new();
        for (number, deadline) in
            self.deadlines.iter().enumerate().filter(|(at, _)| columns[*at].is_some())
        {
            let first = columns.iter().position(|it| *it == columns[number]).unwrap_or(number);
            for earlier in (0..first).filter(|at| columns[*at].is_some()) {
                for part in deadline
                    .tests
                    .intersection(&self.deadlines[earlier].tests)
                    .map(|it| part_of(it))
                {
                    headings.insert(
                        (number, part),
                        format!("{part} in {}", self.deadlines[first].name),
                    );
                }
            }
        }
        headings
    }

    fn notes_on_repeats(&self, headings: &Headings<'_>) -> Vec<String> {
        let mut notes = Vec::new();
        let own: Vec<_> = headings.values().collect::<BTreeSet<_>>().into_iter().collect();
        if !own.is_empty() {
            notes.push(format!(
                "{} counts again, because its deadline has a column of its own",
                some_of(&own)
            ));
        }
        let mut seen = BTreeSet::new();
        for (number, Deadline { name, tests, .. }) in self.deadlines.iter().enumerate() {
            let twice = tests
                .iter()
                .filter(|test| !seen.insert((headings.get(&(number, part_of(test))), *test)));
            let twice: Vec<_> = twice.collect();
            if !twice.is_empty() {
                notes.push(format!(
                    "{name} grades {} again; a submission there replaces the earlier one",
                    some_of(&twice)
                ));
            }
        }
        notes
    }

    pub(crate) fn last_roster(&self) -> Option<&Roster> {
        self.deadlines.iter().rev().find_map(|deadline| deadline.shares.roster.as_ref())
    }
}

/// The identity of the student who has these reports.
fn identity<'a>(reports: impl IntoIterator<Item = &'a Report>) -> Identity {
    let mut identity = Identity::default();
    for report in reports {
        identity.keys.push(Key::new(Proof::Results, &report.submission));
        if let Some(id) = report.id() {
            identity.keys.push(Key::new(Proof::Id, id));
            identity.accounts.insert("roster", id.clone());
        }
        let Some(upload) = report.upload() else { continue };
        let platform = upload.lms.platform();
        let is_plain_file = upload.lms == Lms::None;
        // With a roster, the upload may be that of another member of the group.
        if platform.has_lasting_senders() && report.id().is_none() {
            identity.accounts.insert(platform.name(), upload.sender.clone());
        }
        if platform.has_lasting_senders() || is_plain_file {
            identity.keys.push(Key::new(Proof::Sender, upload.key()));
        }
        let name = if is_plain_file { stem(&upload.file) } else { &upload.person };
        identity.keys.push(Key::new(Proof::Name, folded(name)));
        identity.keys.push(Key::new(Proof::Likeness, letters(name)));
    }
    identity
}
