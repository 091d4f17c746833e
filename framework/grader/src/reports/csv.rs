//! The CSV table: a line for each submission, with its points for each part.

use csv::{Terminator, WriterBuilder};

use super::{mixed, number, part_names, roster_columns, similarity};
use crate::results::Report;
use crate::support::text::without_formula;

/// The grader's own columns, apart from those of the parts.
const OWN: &[&str] = &[
    "submission",
    "status",
    "total",
    "of",
    "undecided",
    "message",
    "percent_off",
    "final",
    "unchecked_rules",
    "grader_note",
    "grader_lateness",
    "grader_decision",
    "grader_sandbox",
    "grader_similarity",
];

pub(crate) fn table(reports: &[Report]) -> String {
    let parts = part_names(reports);
    let from_roster = roster_columns(reports);
    let has_final = reports.iter().any(Report::has_final_column);
    let unchecked =
        |report: &Report| Vec::from_iter(report.findings().unchecked_rules.clone()).join(" ");
    let mut optional_columns = vec![
        ("unchecked_rules", reports.iter().map(unchecked).collect()),
        ("grader_note", mixed::notes(reports)),
        ("grader_lateness", reports.iter().map(Report::lateness).collect()),
        ("grader_decision", reports.iter().map(Report::explained_decisions).collect()),
        ("grader_sandbox", reports.iter().map(Report::missing_sandbox).collect()),
        ("grader_similarity", reports.iter().map(similarity).collect()),
    ];
    optional_columns.retain(|(_, cells)| cells.iter().any(|cell| !cell.is_empty()));

    let mut head = vec!["submission", "status"];
    head.extend(&parts);
    head.extend(["total", "of", "undecided", "message"]);
    // These columns come last, so that a script that counts columns still reads the right ones.
    let headings = roster_headings(reports);
    head.extend(headings.iter().map(String::as_str));
    if has_final {
        head.extend(["percent_off", "final"]);
    }
    head.extend(optional_columns.iter().map(|(heading, _)| heading));
    let mut rows = vec![head.into_iter().map(str::to_owned).collect()];
    for (at, report) in reports.iter().enumerate() {
        let score = report.score;
        let mut cells = vec![report.submission.clone(), report.status.name().to_owned()];
        let known = |points| if report.status.is_open() { String::new() } else { number(points) };
        let points = |name| report.part(name).map(|part| known(part.score.points));
        cells.extend(parts.iter().map(|name| points(name).unwrap_or_default()));
        cells.extend([
            known(score.points),
            number(score.points_max),
            number(score.points_undecided),
            message(report),
        ]);
        cells.extend(from_roster.iter().map(|column| report.enrolled(column).to_owned()));
        if has_final {
            let percent_off = report.late.map(|late| late.percent_off.to_string());
            cells.extend([
                percent_off.unwrap_or_default(),
                report.final_cell().map(number).unwrap_or_default(),
            ]);
        }
        cells.extend(optional_columns.iter().map(|(_, column)| column[at].clone()));
        rows.push(cells);
    }
    text(&rows)
}

fn message(report: &Report) -> String {
    match report.open_doubt() {
        Some(doubt) => format!("no grade yet: {doubt}"),
        None => report.message.lines().next().unwrap_or_default().to_owned(),
    }
}

/// The headings for the roster's columns. One that clashes with a column of the grader gets the
/// prefix `roster_`, or else a script might read the roster's `total` as the points.
fn roster_headings(reports: &[Report]) -> Vec<String> {
    let parts = part_names(reports);
    let heading = |column: &str| {
        let is_taken = OWN.contains(&column) || parts.contains(column);
        if is_taken { format!("roster_{column}") } else { column.to_owned() }
    };
    roster_columns(reports).into_iter().map(heading).collect()
}

/// A sentence for each column of the roster that has another heading in the table.
pub(super) fn renamed_columns(reports: &[Report]) -> Vec<String> {
    let pairs = roster_columns(reports).into_iter().zip(roster_headings(reports));
    let sentence = |(column, heading)| {
        format!(
            "scores.csv has its own column `{column}`, so that of the roster is `{heading}` there"
        )
    };
    pairs.filter(|(column, heading)| column != heading).map(sentence).collect()
}

/// The rows in the format of RFC 4180.
fn text(rows: &[Vec<String>]) -> String {
    let mut writer = WriterBuilder::new().terminator(Terminator::CRLF).from_writer(Vec::new());
    for row in rows {
        let cells = row.iter().map(|cell| without_formula(cell));
        writer.write_record(cells).expect("all rows have the columns of the head");
    }
    let bytes = writer.into_inner().expect("a vector takes all bytes");
    String::from_utf8_lossy(&bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_makes_a_second_cell_or_a_formula() {
        let cells = ["a", "b,c", "say \"no\"", "=1+1", "-2.5"].map(str::to_owned).to_vec();
        assert_eq!(text(&[cells]), "a,\"b,c\",\"say \"\"no\"\"\",'=1+1,-2.5\r\n");
    }
}
