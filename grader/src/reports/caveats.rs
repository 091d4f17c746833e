//! Warns when the points do not fit their gradebook column, or the learning platform may not import
//! them.

use super::target::Target;
use super::{number, part_names};
use crate::results::Report;
use crate::students::roster::parts_in;

/// The warnings for one column. Each continues a sentence that begins with the column's heading.
pub(super) fn caveats(target: Target<'_>, reports: &[Report]) -> Vec<String> {
    let column = target.column;
    let mut caveats: Vec<String> = column.caveat.iter().map(|it| (*it).to_owned()).collect();
    let mut maxima = reports
        .iter()
        .filter(|it| it.is_final() && !it.has_excused_deadline())
        .map(|it| it.score.points_max);
    if let Some(theirs) = column.points_max
        && let Some(ours) = maxima.find(|ours| *ours != theirs)
    {
        caveats.push(match target.scale {
            Some(_) => format!("gets the points scaled from {ours} to {theirs}"),
            None => format!(
                "is out of {theirs}, and the grading out of {ours} points; --scale fits them"
            ),
        });
    }
    for report in reports.iter().filter(|it| it.has_excused_deadline() && it.decision.is_empty()) {
        let name = &report.submission;
        let points = number(report.final_points());
        let points_max = report.score.points_max;
        let scaled = number(target.points(report));
        caveats.push(match target.scale {
            Some(_) => format!("gets {scaled} for {name}, who has {points} of {points_max} after an excuse"),
            None => format!(
                "gets {points} for {name}, out of only {points_max} because of an excuse; --scale fits them"
            ),
        });
    }
    for report in reports.iter().filter(|it| it.grade().is_some() && target.is_too_high(it)) {
        let name = &report.submission;
        let points = number(target.points(report));
        let instead = target.cap(report).map_or("nothing".to_owned(), number);
        let platform = target.lms.platform().name();
        caveats.push(format!(
            "gets {instead} for {name}, and not {points}: {platform} skips a grade above the maximum"
        ));
    }
    let parts = part_names(reports);
    let named = parts_in(column);
    if !named.is_empty() && !named.iter().any(|part| parts.contains(part.as_str())) {
        let parts = Vec::from_iter(parts).join(" ");
        caveats.push(format!("names another part than {parts}; --column names another column"));
    }
    caveats
}
