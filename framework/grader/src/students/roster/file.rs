//! Finds and reads a roster.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use super::member::{self, Member};
use super::table::{LineError, Table};
use crate::error::{GradeError, Indented};
use crate::students::intake::{Item, shown};
use crate::students::lms::{Layout, Lms};
use crate::support::digest::short_digest;
use crate::support::text::folded;

/// The name of a roster among the submissions.
const NAME: &str = "roster.csv";

#[derive(Clone, Debug)]
pub(crate) struct Roster {
    pub(crate) path: PathBuf,
    /// `Lms::None` if it is the instructor's own table.
    pub(crate) lms: Lms,
    pub(crate) layout: Layout,
    pub(crate) members: Vec<Member>,
    pub(super) table: Table,
    pub(crate) bytes: Vec<u8>,
}

impl Roster {
    pub(crate) fn read(path: &Path) -> Result<Self, GradeError> {
        let not_read = |why: String| GradeError::NotRead { path: path.to_owned(), why };
        Roster::parse(path, Table::load(path).map_err(|error| not_read(error.to_string()))?)
    }

    /// `None` if there is no such file.
    pub(crate) fn kept_at(path: &Path) -> Result<Option<Self>, GradeError> {
        path.exists().then(|| Roster::read(path)).transpose()
    }

    pub(super) fn parse(path: &Path, bytes: Vec<u8>) -> Result<Self, GradeError> {
        let wrong = |LineError(line, fact)| GradeError::Config {
            what: format!("`{}` is not a roster", path.display()),
            facts: Indented(format!("{}:{line}  {fact}", path.display())),
            remedy: format!("fix line {line}"),
        };
        let table = Table::read(&bytes).map_err(wrong)?;
        let is_own = table.column(&["file", "filename", "submission"]) == Some(0);
        let platforms: &[Lms] = if is_own { &[] } else { &Lms::ALL };
        let mut choices = platforms.iter().copied().chain([Lms::None]);
        let (lms, layout) = choices
            .find_map(|lms| Some((lms, lms.platform().layout(&table)?)))
            .expect("every table can be the instructor's own");
        if lms == Lms::None && !is_own && table.has("sisloginid") {
            let why = "it is an export of Canvas, but lacks the column `Student` or `ID`";
            return Err(wrong(LineError(table.head.line, why.to_owned())));
        }
        let members = member::members(&table, lms, &layout).map_err(wrong)?;
        Ok(Roster { path: path.to_owned(), lms, layout, members, table, bytes })
    }

    /// Whether `item` is a roster by its name.
    pub(crate) fn is_named(item: &Item) -> bool {
        item.name.eq_ignore_ascii_case(NAME)
    }

    /// The `roster.csv` among these files, or else the only export of a learning platform.
    pub(crate) fn among(items: &[Item]) -> Result<Option<Self>, GradeError> {
        let files = || items.iter().filter(|item| item.path.is_file());
        if let Some(item) = files().find(|item| Roster::is_named(item)) {
            return Roster::read(&item.path).map(Some);
        }
        let tables = files().filter(|it| it.name.ends_with(".csv") || it.name.ends_with(".xls"));
        // Students can send tables too.
        let tables = tables.filter(|item| !item.is_of_lms());
        let mut exports: Vec<Roster> =
            tables.filter_map(|it| Roster::read(&it.path).ok()).collect();
        exports.retain(|roster| roster.lms != Lms::None);
        Ok(if exports.len() == 1 { exports.pop() } else { None })
    }

    /// Identifies this export by its grades and its modification time, so that the grader notices
    /// when a command names the same file again.
    pub(crate) fn fingerprint(&self) -> String {
        let modified = fs::metadata(&self.path).and_then(|about| about.modified()).ok();
        let time =
            modified.and_then(|time| time.duration_since(UNIX_EPOCH).ok()).unwrap_or_default();
        let time = time.as_nanos().to_string();
        let cells = self.layout.grades.iter().flat_map(|column| self.table.cells(column.at));
        short_digest(cells.chain([time.as_str()]))
    }

    /// Whether a row names this file or folder.
    pub(crate) fn names(&self, file: &str) -> bool {
        let file = folded(file);
        self.members.iter().any(|member| folded(&member.file) == file)
    }

    /// The labels of the members who have no unique ID, because others share each ID in their rows.
    pub(crate) fn with_shared_id(&self) -> Vec<&str> {
        let shares = |it: &&Member| it.id.is_none() && it.ids.iter().any(|id| !id.is_empty());
        self.members.iter().filter(shares).map(|member| member.label.as_str()).collect()
    }

    /// Describes what kind of table the grader has recognised, for a message.
    pub(crate) fn kind(&self) -> String {
        match (self.lms, self.layout.file) {
            (Lms::None, file) => format!(
                "your own table, whose column `{}` names the submissions",
                shown(self.table.head.cell(file))
            ),
            (lms, _) => format!("an export of {}", lms.platform().name()),
        }
    }

    /// Refuses a table without headings, whose first row names one of the submitted `files`.
    pub(crate) fn check_headings<'a>(
        &self,
        mut files: impl Iterator<Item = &'a String>,
    ) -> Result<(), GradeError> {
        if self.lms != Lms::None || !files.any(|file| file == self.table.heading(0)) {
            return Ok(());
        }
        let path = self.path.display();
        let line = self.table.head.line;
        Err(GradeError::Config {
            what: format!("`{path}` has no headings"),
            facts: Indented(format!("{path}:{line}  its first row names a submission")),
            remedy: "add a first row like `file,student_id,days_late`".to_owned(),
        })
    }
}
