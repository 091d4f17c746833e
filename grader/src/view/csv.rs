//! The CSV table: a line for each submission, with its points for each part.

use csv::{Terminator, WriterBuilder};

use super::{number, part_names, roster_columns};
use crate::log::Report;

pub(crate) fn table(reports: &[Report]) -> String {
    let parts = part_names(reports);
    let of_roster = roster_columns(reports);
    let has_late_policy = reports.iter().any(|report| report.late.is_some());

    let mut head = vec!["submission", "status"];
    head.extend(&parts);
    head.extend(["total", "of", "undecided", "message"]);
    // These columns come last, so that a script that counts columns still reads the right ones.
    head.extend(&of_roster);
    if has_late_policy {
        head.extend(["percent_off", "final"]);
    }
    let has_unchecked = reports.iter().any(|report| !report.unchecked_rules().is_empty());
    if has_unchecked {
        head.push("unchecked_rules");
    }
    let mut rows = vec![head.into_iter().map(str::to_owned).collect()];
    for report in reports {
        let score = report.score;
        let mut cells = vec![report.submission.clone(), report.status.name().to_owned()];
        let points = |name| report.part(name).map(|part| number(part.score.points));
        cells.extend(parts.iter().map(|name| points(name).unwrap_or_default()));
        cells.extend([
            number(score.points),
            score.points_max.to_string(),
            number(score.points_undecided),
            report.message.lines().next().unwrap_or_default().to_owned(),
        ]);
        cells.extend(of_roster.iter().map(|column| report.enrolled(column).to_owned()));
        if has_late_policy {
            let percent_off = report.late.map(|late| late.percent_off.to_string());
            let points = number(report.after_late_penalty(score.points));
            cells.extend([percent_off.unwrap_or_default(), points]);
        }
        if has_unchecked {
            cells.push(Vec::from_iter(report.unchecked_rules()).join(" "));
        }
        rows.push(cells);
    }
    text(&rows)
}

/// The rows in the format of RFC 4180.
fn text(rows: &[Vec<String>]) -> String {
    let mut writer = WriterBuilder::new().terminator(Terminator::CRLF).from_writer(Vec::new());
    for row in rows {
        let cells = row.iter().map(|cell| as_text(cell));
        writer.write_record(cells).expect("all rows have the columns of the head");
    }
    let bytes = writer.into_inner().expect("a vector takes all bytes");
    String::from_utf8_lossy(&bytes).into_owned()
}

/// If a spreadsheet would read the cell as a formula, it begins with a quote.
fn as_text(cell: &str) -> String {
    let is_formula = cell.starts_with(['=', '+', '-', '@', '\t']) && cell.parse::<f64>().is_err();
    if is_formula { format!("'{cell}") } else { cell.to_owned() }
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
