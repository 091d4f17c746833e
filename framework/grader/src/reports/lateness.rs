//! Finds late uploads that cost nothing because the results have no late policy.

use crate::results::Report;
use crate::support::print::some_of;

/// A warning that names the students with such uploads among the reports of one deadline.
pub(crate) fn without_policy(reports: &[Report]) -> Option<String> {
    let is_free = |report: &&Report| {
        report.is_late()
            && report.late.is_none()
            && report.late_policy.is_none()
            && !report.decision.settles_lateness()
    };
    let names: Vec<_> = reports.iter().filter(is_free).map(|it| &it.submission).collect();
    (!names.is_empty()).then(|| {
        format!(
            "{} handed in late, but these results have no late policy; to deduct points, grade with \
             --grading FILE and a `[late]` section in it",
            some_of(&names)
        )
    })
}
