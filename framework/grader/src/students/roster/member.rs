//! The students in a table: their IDs, their names, and how late they are.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::table::{DAYS_LATE, LineError, Table};
use crate::students::intake::{folder_name, shown};
use crate::students::lms::{Enrolment, Lateness, LatestUpload, Layout, Lms};
use crate::support::text::{decimal, folded, letters, printable};

/// People write these into the column `team` for a student who has none.
const NO_TEAM: [&str; 5] = ["", "none", "na", "no", "solo"];
/// The first cells of the summary rows that people add below a table.
const SUMMARIES: [&str; 4] = ["total", "sum", "average", "mean"];

/// One cell, with the heading of its column.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Cell {
    pub(crate) column: String,
    pub(crate) value: String,
}

/// A row of the roster that describes a student.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    pub(super) row: usize,
    /// The first of `ids` that no other member has.
    pub(crate) id: Option<String>,
    /// The name of the student's results, if it does not come from a file.
    pub(crate) label: String,
    pub(crate) cells: Vec<Cell>,
    pub(crate) lateness: Lateness,
    pub(crate) is_draft: bool,
    pub(crate) latest: Option<LatestUpload>,
    /// The submission, if the roster names it.
    pub(crate) file: String,
    /// The ID that the learning platform writes into the names of files.
    pub(crate) sender: String,
    /// The values of all columns with IDs.
    pub(crate) ids: Vec<String>,
    pub(crate) name: String,
    /// The name in each usual order.
    pub(crate) names: Vec<String>,
    /// The members of a team share an upload. Empty if the student has none.
    pub(crate) team: String,
    /// The texts that may be the name of the student's group.
    pub(crate) groups: Vec<String>,
}

fn member(table: &Table, lms: Lms, layout: &Layout, at: usize) -> Result<Member, String> {
    let row = &table.rows[at];
    let first = row.cell(layout.first_name);
    let last = row.cell(layout.last_name);
    let mut name = row.cell(layout.full_name).to_owned();
    if name.is_empty() {
        name = format!("{first} {last}").trim().to_owned();
    }
    let name = printable(&name);
    let Enrolment { sender, label, lateness, is_draft, latest } =
        lms.platform().read_row(layout, row, &name)?;
    let lateness = match row.cell(table.column(&[DAYS_LATE])) {
        "" => lateness,
        days => decimal(days)
            .and_then(Lateness::from_days)
            .ok_or_else(|| format!("`{}` is not a number of days", shown(days)))?,
    };
    let ids: Vec<String> = layout.ids.iter().map(|at| plain_id(row.cell(Some(*at)))).collect();
    let label = [&label].into_iter().chain(&ids).find(|text| !text.is_empty());
    let cell = |at: &usize| Cell {
        column: printable(table.heading(*at)),
        value: printable(row.cell(Some(*at))),
    };
    let group = |at: &usize| {
        let text = row.cell(Some(*at));
        (!NO_TEAM.contains(&&*letters(text))).then(|| text.to_owned())
    };
    Ok(Member {
        row: at,
        id: None,
        label: folder_name(label.map_or("", String::as_str)),
        cells: layout.shown.iter().map(cell).collect(),
        lateness,
        is_draft,
        latest,
        file: row.cell(layout.file).to_owned(),
        sender,
        ids,
        names: vec![name.clone(), format!("{last} {first}")],
        name,
        team: layout.team.as_ref().and_then(group).unwrap_or_default(),
        groups: layout.team.iter().chain(&layout.groups).filter_map(group).collect(),
    })
}

/// Normalises an ID. Brightspace puts `#` in front of it, and a spreadsheet may remove leading
/// zeros or add `.0`.
pub(crate) fn plain_id(text: &str) -> String {
    let id = folded(text.trim_start_matches(['#', '\'']).trim_end_matches(".0"));
    id.parse::<u128>().map_or(id, |number| number.to_string())
}

pub(super) fn members(table: &Table, lms: Lms, layout: &Layout) -> Result<Vec<Member>, LineError> {
    let mut members = Vec::new();
    for (at, row) in table.rows.iter().enumerate() {
        // Canvas has a row with the possible points, and no ID in it.
        let mut keys = layout.ids.iter().copied().chain(layout.file);
        let has_key = keys.any(|column| !letters(row.cell(Some(column))).is_empty());
        if !has_key || SUMMARIES.contains(&&*letters(row.cell(Some(0)))) {
            continue;
        }
        if lms == Lms::None && table.head.cells.len() < row.cells.len() {
            let mut beyond = row.cells[table.head.cells.len()..].iter();
            if table.has(DAYS_LATE) && beyond.any(|cell| !cell.trim().is_empty()) {
                let why = "it has more cells than there are headings; put quotes around a cell with \
                           a comma";
                return Err(LineError(row.line, why.to_owned()));
            }
        }
        members.push(member(table, lms, layout, at).map_err(|why| LineError(row.line, why))?);
    }
    choose_ids(&mut members);
    check_distinct(table, &members, layout)?;
    Ok(members)
}

/// Gives each member the first of its IDs that no other member has.
fn choose_ids(members: &mut [Member]) {
    let mut counts = BTreeMap::<(usize, String), usize>::new();
    for id in members.iter().flat_map(|member| member.ids.iter().cloned().enumerate()) {
        *counts.entry(id).or_default() += 1;
    }
    for member in members {
        let mut ids = member.ids.iter().cloned().enumerate();
        member.id = ids.find(|id| !id.1.is_empty() && counts[id] == 1).map(|(_, id)| id);
    }
}

/// Refuses a student who is listed twice. Rows with the same file but different IDs are a group.
fn check_distinct(table: &Table, members: &[Member], layout: &Layout) -> Result<(), LineError> {
    let mut seen = BTreeMap::<(&str, Option<&String>), usize>::new();
    for member in members {
        let line = table.rows[member.row].line;
        let file = &member.file;
        let first_id = member.ids.iter().find(|id| !id.is_empty());
        let id = if layout.may_share_first_id { member.id.as_ref() } else { first_id };
        if let Some(earlier) = seen.insert((file, id), line) {
            let name = shown(if file.is_empty() { &member.label } else { file });
            let why = format!(
                "`{name}` is in it twice, first in line {earlier}; the members of a group need \
                 different IDs"
            );
            return Err(LineError(line, why));
        }
    }
    Ok(())
}
