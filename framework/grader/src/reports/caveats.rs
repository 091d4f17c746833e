//! Explains the cells of a gradebook that differ from the points in the tables and the reports.

use super::target::Target;
use super::{class_maximum, number, part_names};
use crate::results::Report;
use crate::results::ledger::Books;
use crate::students::roster::parts_in;

/// The notes for one column. Each continues a sentence that begins with the column's heading.
pub(super) fn caveats(target: Target<'_>, reports: &[Report]) -> Vec<String> {
    let column = target.column;
    let mut caveats = Vec::new();
    let ours = class_maximum(reports);
    if let Some(theirs) = target.scale.filter(|theirs| *theirs != ours) {
        caveats.push(format!("gets the points scaled from {} to {theirs}", number(ours)));
    }
    for report in reports.iter().filter(|it| it.has_excused_deadline() && it.decision.is_empty()) {
        let name = &report.submission;
        let points = number(report.final_points());
        let points_max = report.score.points_max;
        let scaled = number(target.points(report));
        caveats.push(match target.scale {
            Some(_) => format!(
                "gets {scaled} for {name}, who has {points} of {points_max} after an excuse"
            ),
            None => {
                format!("gets {points} for {name}, out of only {points_max} because of an excuse")
            }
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
        let parts = parts.into_iter().collect::<Vec<_>>().join(" ");
        caveats.push(format!("names another part than {parts}; --column names another column"));
    }
    caveats
}

/// Tells each student whose cell can differ from the report why it does.
pub(crate) fn explain_to_students(target: Target<'_>, books: &Books, reports: &mut [Report]) {
    for report in reports {
        let (Some(id), Some(cell)) = (report.id(), target.grade(report)) else { continue };
        let mut sentences = Vec::new();
        if books.withheld.contains(&(target.column.key.clone(), id.clone())) {
            sentences
                .push("The gradebook has another grade, which your instructor checks.".to_owned());
        } else if report.grade().as_ref() != Some(&cell) {
            let maximum = target.scale.or(target.column.points_max).map(number).unwrap_or_default();
            sentences.push(format!("The gradebook shows this as {cell} of {maximum}."));
        }
        if target.arithmetic().deducts_for_lateness && report.upload().is_some_and(|it| it.is_late)
        {
            let platform = target.lms.platform().name();
            sentences.push(format!("This omits any late deduction that {platform} makes itself."));
        }
        report.gradebook_remark = sentences.join(" ");
    }
}
