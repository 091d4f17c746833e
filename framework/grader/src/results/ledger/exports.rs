//! Remembers the grades seen in exports, the tables that the instructor downloads from the learning
//! platform. So an edit on the platform is adopted only once, and an old export cannot undo it.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::SystemTime;

use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};

use super::stored;
use crate::error::GradeError;
use crate::results::EXCUSED;
use crate::students::lms::{Entered, Lms};
use crate::students::roster::Roster;
use crate::support::text::plain_number;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Exports {
    /// For each export's fingerprint, when a command first named it, in microseconds since 1970.
    files: BTreeMap<String, i64>,
    /// The fingerprint of the folder's roster.
    current: Option<String>,
    /// The latest cell that was not empty, by the key of the column and by the student's ID.
    cells: BTreeMap<String, BTreeMap<String, ExportedCell>>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct ExportedCell {
    pub(crate) text: String,
    /// The grade in `text`, normalised to the form in which the grader writes grades.
    pub(crate) grade: String,
    /// If the column is scaled: the unscaled points of the decision that was adopted from this
    /// cell.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) points: Option<f64>,
    time: i64,
}

impl ExportedCell {
    /// Whether the cell says "not assigned". Only release 0.7.0 stored such cells, as excuses.
    pub(crate) fn is_not_assigned(&self, lms: Lms) -> bool {
        lms.platform().read_grade(&self.text) == Entered::NotAssigned
    }
}

impl Exports {
    pub(crate) fn read(path: &Path) -> Result<Self, GradeError> {
        Ok(stored::read(path)?.unwrap_or_default())
    }

    pub(crate) fn bytes(&self) -> Vec<u8> {
        stored::bytes(self)
    }

    /// Records that a command has named this export. Returns whether the export is new.
    pub(crate) fn record_export(&mut self, fingerprint: &str) -> bool {
        self.current = Some(fingerprint.to_owned());
        if self.files.contains_key(fingerprint) {
            return false;
        }
        let now = DateTime::<Utc>::from(SystemTime::now()).timestamp_micros();
        // A new export must sort last, even if a machine with a faster clock recorded an earlier
        // one.
        let time = self.files.values().map(|time| time + 1).fold(now, i64::max);
        self.files.insert(fingerprint.to_owned(), time);
        true
    }

    pub(crate) fn current(&self) -> Option<String> {
        self.current.clone()
    }

    /// When a command first named the export that is the folder's current roster.
    pub(crate) fn time(&self) -> Option<i64> {
        self.files.get(self.current.as_ref()?).copied()
    }

    pub(crate) fn has_later_one(&self) -> bool {
        self.time() < self.files.values().max().copied()
    }

    /// Whether a command has named this export, and a later command another one.
    pub(crate) fn is_superseded(&self, fingerprint: &str) -> bool {
        self.files
            .get(fingerprint)
            .is_some_and(|time| self.files.values().any(|other| time < other))
    }

    /// Whether a cell is older than all exports of this folder.
    pub(crate) fn began_after(&self, cell: &ExportedCell) -> bool {
        self.files.values().min().is_some_and(|first| cell.time < *first)
    }

    pub(crate) fn cell(&self, column: &str, id: &str) -> Option<&ExportedCell> {
        self.cells.get(column)?.get(id)
    }

    /// Records the cells of `column` in `export`, except where a later export has supplied the
    /// cell.
    pub(crate) fn see(&mut self, export: &Roster, fingerprint: Option<&str>, column: &str) {
        let time = fingerprint.and_then(|it| self.files.get(it)).copied().unwrap_or(0);
        for member in &export.members {
            let Some(id) = &member.id else { continue };
            let grade = match export.entered(member, column) {
                Entered::Nothing if export.cell(member, column).is_some() => {
                    self.end_not_assigned(export.lms, column, id, time);
                    continue;
                }
                Entered::Nothing | Entered::NotAssigned => continue,
                Entered::Excused => EXCUSED.to_owned(),
                Entered::Grade(grade) => plain_number(&grade),
            };
            if let Some(text) = export.cell(member, column) {
                self.insert(
                    column,
                    id,
                    ExportedCell { text: text.to_owned(), grade, points: None, time },
                );
            }
        }
    }

    fn end_not_assigned(&mut self, lms: Lms, column: &str, id: &str, time: i64) {
        if let Some(cells) = self.cells.get_mut(column)
            && cells.get(id).is_some_and(|cell| cell.time <= time && cell.is_not_assigned(lms))
        {
            cells.remove(id);
        }
    }

    /// Forgets a column, so that its grades count again if it comes back.
    pub(crate) fn forget(&mut self, column: &str) {
        self.cells.remove(column);
    }

    /// Adds the exports and cells that another folder has recorded.
    pub(crate) fn join(&mut self, other: &Exports) {
        for (fingerprint, time) in &other.files {
            let first = self.files.entry(fingerprint.clone()).or_insert(*time);
            *first = (*first).min(*time);
        }
        for (column, cells) in &other.cells {
            cells.iter().for_each(|(id, cell)| self.insert(column, id, cell.clone()));
        }
    }

    pub(crate) fn set_points(&mut self, column: &str, id: &str, points: Option<f64>) {
        if let Some(cell) = self.cells.get_mut(column).and_then(|cells| cells.get_mut(id)) {
            cell.points = points;
        }
    }

    fn insert(&mut self, column: &str, id: &str, mut cell: ExportedCell) {
        let same = self.cell(column, id).filter(|known| known.grade == cell.grade);
        cell.points = same.and_then(|known| known.points).or(cell.points);
        if self.cell(column, id).is_none_or(|known| known.time <= cell.time) {
            self.cells.entry(column.to_owned()).or_default().insert(id.to_owned(), cell);
        }
    }
}
