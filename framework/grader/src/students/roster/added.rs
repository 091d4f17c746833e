//! Keeps the columns that the instructor has added to an export. The next export does not have them.

use std::collections::BTreeSet;

use super::file::Roster;
use super::import::encode;
use super::member::Member;
use super::table::{ADDED, DAYS_LATE, Row};
use crate::error::GradeError;
use crate::students::identity::{Identity, Key, Proof, identify};
use crate::students::intake::shown;
use crate::students::lms::{Lms, Style};
use crate::support::text::folded;

impl Roster {
    pub(crate) fn has_days_late(&self) -> bool {
        self.table.has(DAYS_LATE)
    }

    /// The student, the heading and the text of each filled cell in the instructor's columns.
    pub(crate) fn added_cells(&self) -> Vec<&str> {
        let mut cells = BTreeSet::new();
        for heading in ADDED {
            let column = self.table.column(&[heading]);
            cells.extend(
                self.members
                    .iter()
                    .map(|it| [&it.label, heading, self.table.rows[it.row].cell(column)]),
            );
        }
        cells.into_iter().filter(|[.., text]| !text.is_empty()).flatten().collect()
    }

    /// The students whose cells in the added columns differ from `other`, each with a description
    /// of both cells.
    pub(crate) fn added_cells_unlike(&self, other: &Roster) -> Vec<(String, [String; 2])> {
        let mut found = Vec::new();
        for (member, same) in
            self.members.iter().zip(identify(&identities(self), &identities(other)))
        {
            let Some(same) = same.sure().map(|at| &other.members[at]) else { continue };
            for heading in ADDED.iter().filter(|it| self.lms != Lms::None || **it == DAYS_LATE) {
                let cells = [(self, member), (other, same)].map(|(it, member)| {
                    it.table.rows[member.row].cell(it.table.column(&[heading]))
                });
                if cells[0] != cells[1] {
                    let heading = heading.replace(DAYS_LATE, "days_late");
                    found.push((
                        member.label.clone(),
                        cells.map(|cell| format!("`{}` in `{heading}`", shown(cell))),
                    ));
                }
            }
        }
        found
    }

    /// Adds the instructor's columns that `earlier` has, and this roster lacks. Also returns their
    /// headings.
    pub(crate) fn with_columns_of(
        self,
        earlier: &Roster,
    ) -> Result<(Self, Vec<String>), GradeError> {
        let are_exports = self.lms == earlier.lms && self.lms != Lms::None;
        let lacking =
            ADDED.iter().filter(|it| !self.table.has(it) && (are_exports || **it == DAYS_LATE));
        let columns = earlier.table.columns(&lacking.copied().collect::<Vec<_>>());

        let mut earlier_rows: Vec<Option<&Row>> = vec![None; self.table.rows.len()];
        for (member, found) in
            self.members.iter().zip(identify(&identities(&self), &identities(earlier)))
        {
            earlier_rows[member.row] =
                found.sure().map(|at| &earlier.table.rows[earlier.members[at].row]);
        }
        let is_used =
            |at: &usize| earlier_rows.iter().flatten().any(|row| !row.cell(Some(*at)).is_empty());
        let columns: Vec<usize> = columns.into_iter().filter(is_used).collect();
        if columns.is_empty() {
            return Ok((self, Vec::new()));
        }

        let line = |own: &Row, old: Option<&Row>| -> Vec<String> {
            let own = self.table.places().map(|at| own.cell(Some(at)));
            let added = columns.iter().map(|at| old.map_or("", |old| old.cell(Some(*at))));
            own.chain(added).map(str::to_owned).collect()
        };
        let mut lines = vec![line(&self.table.head, Some(&earlier.table.head))];
        lines.extend(self.table.rows.iter().zip(earlier_rows).map(|(own, old)| line(own, old)));
        let style = if self.table.has_tabs { Style::Xls } else { Style::Csv };
        let bytes = encode(&lines, style, self.table.has_byte_order_mark);
        let headings = columns.iter().map(|at| earlier.table.heading(*at).to_owned()).collect();
        Ok((Roster::parse(&self.path, bytes)?, headings))
    }
}

fn identities(roster: &Roster) -> Vec<Identity> {
    roster.members.iter().map(identity).collect()
}

fn identity(member: &Member) -> Identity {
    let id = member.id.iter().map(|id| Key::new(Proof::Id, id));
    let others = member.ids.iter().map(|id| Key::new(Proof::OtherId, id));
    id.chain(others).chain([Key::new(Proof::Results, folded(&member.file))]).collect()
}
