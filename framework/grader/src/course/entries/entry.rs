//! One student of a grading: who it is, and what there is to grade.

use std::path::Path;

use crate::results::{Doubt, Report, SOURCES, Status, Subject};
use crate::students::intake::{self, Sent, Upload};
use crate::students::lms::Lateness;
use crate::students::roster::{Cell, Member};
use crate::students::student::Student;
use crate::support::text::letters;

pub(crate) struct Entry {
    /// The student's name in the tables, which is also the name of the student's folder of results.
    pub(crate) name: String,
    pub(crate) student: Student,
    pub(crate) cells: Vec<Cell>,
    /// The student's row in the roster.
    pub(super) member: Option<Member>,
    pub(crate) work: Work,
    pub(super) statement: Statement,
    /// The doubt that arises unless the sources are those for which days late were decided.
    pub(super) doubt_if_changed: Option<Doubt>,
    /// Whether a partner's upload counts, and the student has sent the same code.
    pub(super) has_sent_copy: bool,
    /// Other folders of results that belong to this student, and that this entry replaces.
    pub(crate) replaces: Vec<String>,
}

/// The roster's statement about an upload's days late.
#[derive(Clone, Debug, Default)]
pub(super) enum Statement {
    /// There is no roster, as in a self-check.
    #[default]
    NoRoster,
    /// The roster has no column `days_late`, or no row for the student.
    NoCell,
    /// The cell may be empty, which means that the upload is on time.
    Cell,
    /// The cell has not changed since the student's sources had this hash.
    OldCell(String),
}

#[derive(Clone)]
pub(crate) enum Work {
    Sent(Box<Sent>),
    /// The download lacks the upload that counts, so its sources come from these earlier results.
    Kept(Box<Report>),
    /// There is nothing to grade. Holds the status and the message for the student's report.
    Nothing(Status, String),
}

impl Work {
    pub(super) fn kept(report: &Report) -> Self {
        Work::Kept(Box::new(report.clone()))
    }

    pub(super) fn upload(&self) -> Option<&Upload> {
        match self {
            Work::Sent(sent) => Some(&sent.upload),
            Work::Kept(report) => report.upload(),
            Work::Nothing(..) => None,
        }
    }

    /// A hash of its sources, if it has any. `results` is the folder of results.
    pub(super) fn code(&self, results: &Path) -> Option<String> {
        let sources = match self {
            Work::Sent(sent) => sent.take().0,
            Work::Kept(report) => intake::take(&results.join(&report.submission).join(SOURCES)),
            Work::Nothing(..) => return None,
        };
        Some(sources.ok()?.digest())
    }

    fn describe(&self, student: &mut Student) {
        (student.upload, student.handed_in) = match self {
            Work::Sent(sent) => (Some(sent.upload.clone()), sent.time()),
            Work::Kept(report) => (report.upload().cloned(), report.handed_in().cloned()),
            Work::Nothing(..) => (None, None),
        };
    }
}

impl Entry {
    /// Creates an entry from a roster row and the `old` results. Without a row, it keeps the
    /// student's data from `old`.
    pub(super) fn new(member: Option<&Member>, old: Option<&Report>, work: Work) -> Self {
        let mut student = old.and_then(|old| old.student.clone()).unwrap_or_default();
        student.days_late = old.and_then(Report::days_late);
        let mut cells = old.map_or(Vec::new(), |old| old.roster.clone());
        if let Some(member) = member {
            student.id = member.id.clone().or(student.id);
            student.name = (!member.name.is_empty()).then(|| member.name.clone());
            student.is_draft = member.is_draft;
            if !matches!(member.lateness, Lateness::NoUpload | Lateness::Unreadable) {
                student.days_late = member.lateness.days();
                student.seconds_late = if let Lateness::Seconds(seconds) = member.lateness {
                    Some(seconds)
                } else {
                    None
                };
            }
            cells.clone_from(&member.cells);
        }
        work.describe(&mut student);
        Entry {
            name: old.map_or(String::new(), |old| old.submission.clone()),
            student,
            cells,
            member: member.cloned(),
            work,
            statement: Statement::NoRoster,
            doubt_if_changed: None,
            has_sent_copy: false,
            replaces: Vec::new(),
        }
    }

    pub(super) fn set_work(&mut self, work: Work) {
        work.describe(&mut self.student);
        self.work = work;
    }

    pub(super) fn subject(&self) -> Subject {
        Subject { name: self.name.clone(), deadline: String::new() }
    }

    /// The lateness in the roster.
    pub(super) fn lateness(&self) -> Lateness {
        self.member.as_ref().map_or(Lateness::NotStated, |member| member.lateness)
    }

    /// Whether the instructor has written the days late into the roster.
    pub(super) fn has_typed_days(&self) -> bool {
        self.cells.iter().any(|cell| letters(&cell.column) == "dayslate" && !cell.value.is_empty())
    }

    /// Whether the command grades an upload of this student. `alone` is the file that the command
    /// names, if it names only one.
    pub(super) fn is_sender(&self, alone: Option<&Path>) -> bool {
        alone.map_or(self.sent().is_some(), |path| self.has_sent(path))
    }

    /// Whether the file at `path` is among those that the student has sent.
    pub(super) fn has_sent(&self, path: &Path) -> bool {
        matches!(&self.work, Work::Sent(sent) if sent.items.iter().any(|item| item.path == path))
    }

    /// The upload, if it is in the download.
    pub(crate) fn sent(&self) -> Option<&Upload> {
        if let Work::Sent(sent) = &self.work { Some(&sent.upload) } else { None }
    }

    /// A key that the members of a group share, because they have the same upload.
    pub(crate) fn group(&self) -> String {
        self.student.upload.as_ref().map_or(self.name.clone(), upload_key)
    }
}

/// A key that identifies `upload`. It is the same for all members of a group, and for nobody else.
pub(super) fn upload_key(upload: &Upload) -> String {
    format!("{} {}", upload.key(), upload.path)
}
