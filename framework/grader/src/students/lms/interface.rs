//! The trait that each learning platform implements, and its types. No method has a default, so a
//! new platform must define every behaviour.
//!
//! A *download* has the uploads of a class, and an *export* is the platform's table of students and
//! grades.

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDateTime;
use regex_lite::Regex;

use super::{Arithmetic, Lms};
use crate::students::identity::Key;
use crate::students::intake::{Upload, shown};
use crate::students::roster::{Member, Row, Table};

pub(crate) trait LearningPlatform {
    fn name(&self) -> &'static str;

    /// Parses the name of a file or folder. `None` if this platform's downloads have no such names.
    fn read_name(&self, name: &str, is_folder: bool, class: &Class) -> Option<Label>;

    /// The name of an upload's results, if no roster has a better one.
    fn results_name(&self, upload: &Upload) -> String;

    /// Whether a sender ID stands for the same student in every assignment.
    fn has_lasting_senders(&self) -> bool;

    /// Advice for the instructor if this upload does not say who sent it.
    fn advice_for_nameless(&self, upload: &Upload) -> Option<&'static str>;

    /// The meaning of the columns. `None` if the table is not an export of this platform.
    fn layout(&self, table: &Table) -> Option<Layout>;

    /// Reads the row of the student `name`. An error says what is wrong with a cell.
    fn read_row(&self, layout: &Layout, row: &Row, name: &str) -> Result<Enrolment, String>;

    fn read_grade(&self, cell: &str) -> Entered;

    fn arithmetic(&self) -> Arithmetic;

    /// The platform's name for the action that uploads an archive of all reports. `None` if it has
    /// none.
    fn feedback_action(&self) -> Option<&'static str>;

    /// The file in that archive that the platform delivers to this student. `None` if no file name
    /// is sure to reach the right student.
    fn feedback_file(&self, recipient: &Recipient<'_>) -> Option<FeedbackFile>;

    /// The keys that match a row of the export to an upload with the same `keys_of_upload`.
    fn keys_of_member(&self, member: &Member) -> Vec<Key>;
    fn keys_of_upload(&self, upload: &Upload, class: &Class) -> Vec<Key>;
}

/// The facts that a learning platform encodes in the name of a downloaded file or folder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Label {
    pub(crate) lms: Lms,
    /// The ID of the sender. Gradescope has only that of the submission.
    pub(crate) sender: String,
    /// The name of the student or of the group.
    pub(crate) person: String,
    /// The files of one attempt have the same text here.
    pub(crate) attempt: String,
    /// A later attempt has a larger number.
    pub(crate) order: Option<u64>,
    /// The local time of the upload.
    pub(crate) time: Option<NaiveDateTime>,
    /// The name that the student gave the file.
    pub(crate) own_name: String,
    pub(crate) is_late: bool,
    /// Whether it is a receipt or a text that the student typed into a form.
    pub(crate) is_form: bool,
}

impl Label {
    pub(crate) fn parse(name: &str, is_folder: bool, class: &Class) -> Option<Self> {
        Lms::ALL.iter().find_map(|lms| lms.platform().read_name(name, is_folder, class))
    }
}

/// The facts from a roster that help to parse an ambiguous file name. All names in it are reduced
/// to their letters.
#[derive(Debug, Default)]
pub(crate) struct Class {
    /// For each sender, the names of the student and of the group.
    pub(crate) senders: BTreeMap<String, Vec<String>>,
    pub(crate) names: BTreeSet<String>,
    pub(crate) has_groups: bool,
    /// The titles of the assignments.
    pub(crate) titles: BTreeSet<String>,
}

/// The indices of a roster's columns, by their meaning.
#[derive(Clone, Debug)]
pub(crate) struct Layout {
    /// The name of the student's upload.
    pub(crate) file: Option<usize>,
    /// The sender ID, which also appears in the names of downloaded files.
    pub(crate) sender: Option<usize>,
    /// The columns with student IDs, the most stable ID first.
    pub(crate) ids: Vec<usize>,
    /// Whether two students can have the same value in the first of `ids`.
    pub(crate) may_share_first_id: bool,
    pub(crate) full_name: Option<usize>,
    pub(crate) first_name: Option<usize>,
    pub(crate) last_name: Option<usize>,
    /// The group whose members share an upload.
    pub(crate) team: Option<usize>,
    /// Further columns that may name a group, in a language that the grader does not know.
    pub(crate) groups: Vec<usize>,
    /// A text about a late upload.
    pub(crate) lateness: Option<usize>,
    /// The time of the upload, or a dash if there is none.
    pub(crate) submitted: Option<usize>,
    /// The columns that the tables of the class show.
    pub(crate) shown: Vec<usize>,
    pub(crate) grades: Vec<GradeColumn>,
    /// Whether each assignment of the course has a column. Otherwise the table has one assignment.
    pub(crate) is_of_course: bool,
    /// `None` if there is nothing to import into.
    pub(crate) import: Option<ImportForm>,
}

/// A column of an export that takes points.
#[derive(Clone, Debug)]
pub(crate) struct GradeColumn {
    pub(crate) at: usize,
    pub(crate) heading: String,
    /// The heading as the instructor has typed it.
    pub(crate) title: String,
    /// Identifies the column across exports. It survives a change of the maximum and, if the
    /// platform allows, of the title.
    pub(crate) key: String,
    pub(crate) points_max: Option<f64>,
    /// Whether its cells are points, and not percentages or letters.
    pub(crate) shows_score: bool,
}

impl GradeColumn {
    /// Its heading for a message, or its title if the heading is long.
    pub(crate) fn shown(&self) -> String {
        const HEADING_BYTES_MAX: usize = 60;
        shown(if self.heading.len() <= HEADING_BYTES_MAX { &self.heading } else { &self.title })
    }
}

/// The form of a file that the learning platform imports.
#[derive(Clone, Debug)]
pub(crate) struct ImportForm {
    /// The columns of the export that come before the points, and after them.
    pub(crate) before: Vec<usize>,
    pub(crate) after: Vec<usize>,
    /// The first cell of a row with the maxima, below the headings.
    pub(crate) maxima_row: Option<&'static str>,
    /// The heading of a last column, and the text in each of its cells.
    pub(crate) line_end: Option<(&'static str, &'static str)>,
    pub(crate) style: Style,
    /// The cell that excuses a student, if an import can do that.
    pub(crate) excuse: Option<&'static str>,
    /// Advice for the instructor who imports a correction.
    pub(crate) advice: Option<&'static str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Style {
    Csv,
    /// With quotes around each cell.
    QuotedCsv,
    /// Quoted cells separated by tabs, in UTF-16.
    Xls,
}

pub(crate) struct Recipient<'a> {
    pub(crate) upload: &'a Upload,
    /// The roster's rows for the student, and for the number in the name of the upload.
    pub(crate) student: Option<&'a Member>,
    pub(crate) sender: Option<&'a Member>,
}

pub(crate) struct FeedbackFile {
    /// Its name without an ending.
    pub(crate) stem: String,
    /// Whether students see it under the name of their upload.
    pub(crate) takes_name_of_upload: bool,
    /// Whether all members of a group may get it.
    pub(crate) is_shared: bool,
}

/// The facts in a row that each learning platform writes in its own way.
pub(crate) struct Enrolment {
    pub(crate) sender: String,
    /// The name of the student's results. If it is empty, an ID takes its place.
    pub(crate) label: String,
    pub(crate) lateness: Lateness,
    /// Whether the student has uploaded files, and has not handed them in.
    pub(crate) is_draft: bool,
    pub(crate) latest: Option<LatestUpload>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lateness {
    Days(u32),
    /// The learning platform has measured it, so a grace period applies.
    Seconds(u64),
    NotStated,
    /// The student had sent nothing at the time of the export.
    NoUpload,
    /// The export has a time in a language that the grader does not know.
    Unreadable,
}

impl Lateness {
    /// A part of a day counts as a whole day.
    pub(crate) fn from_days(days: f64) -> Option<Self> {
        days.is_finite().then(|| Lateness::Days(days.max(0.0).ceil() as u32))
    }

    pub(super) fn from_seconds(seconds: f64) -> Self {
        if seconds > 0.0 { Lateness::Seconds(seconds.round() as u64) } else { Lateness::Days(0) }
    }

    /// The days without a grace period.
    pub(crate) fn days(self) -> Option<u32> {
        match self {
            Lateness::Days(days) => Some(days),
            Lateness::Seconds(seconds) => seconds.div_ceil(86_400).try_into().ok(),
            Lateness::NotStated | Lateness::NoUpload | Lateness::Unreadable => None,
        }
    }
}

/// The value in an export that identifies a student's latest upload.
#[derive(Clone, Debug)]
pub(crate) enum LatestUpload {
    /// The upload's number, which is also in its file name.
    Order(u64),
    /// The time of the upload, which is not in the download.
    Time(String),
}

/// The content of a cell for points.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Entered {
    Nothing,
    Excused,
    /// The learning platform currently shows no grade for the student, and accepts none.
    NotAssigned,
    Grade(String),
}

impl Entered {
    /// Parses a cell. `nothing` and `excused` have the platform's texts for these cases, in lower
    /// case.
    pub(super) fn read(cell: &str, nothing: &[&str], excused: &[&str]) -> Self {
        match cell.to_lowercase().as_str() {
            word if word.is_empty() || nothing.contains(&word) => Entered::Nothing,
            word if excused.contains(&word) => Entered::Excused,
            _ => Entered::Grade(cell.to_owned()),
        }
    }
}

pub(super) fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("a valid pattern")
}
