//! Caps the points that minor failures cost. `docs/points.md` has the rule.
//!
//! The failures of earlier releases are never minor, so their results keep their points.

use lab_report::shared_caps;

use super::test_report::TestReport;

/// Limits the cost of the minor failures of each rule to `cap` points, and gives back the rest. The
/// earliest tests bear the whole cost, so that it is not split into fractions of points.
pub(super) fn apply(tests: &mut [&mut TestReport], cap: u32) {
    let mut failures = Vec::new();
    let mut places = Vec::new();
    for (test_place, test) in tests.iter().enumerate() {
        for (run_place, run) in test.runs.iter().enumerate() {
            if let Some(minor) = run.minor() {
                failures.push(minor);
                places.push((test_place, run_place));
            }
        }
    }
    for group in shared_caps(&failures) {
        let mut left = f64::from(cap);
        let group: Vec<_> = group.into_iter().map(|place| places[place]).collect();
        for runs in group.chunk_by(|one, next| one.0 == next.0) {
            let test = &mut *tests[runs[0].0];
            let minor_count = test.runs.iter().filter(|run| run.minor().is_some()).count();
            let lost = test.minor_loss * (runs.len() as f64 / minor_count as f64);
            let paid = lost.min(left);
            left -= paid;
            test.points_waived += lost - paid;
            for (_, run_place) in runs {
                test.runs[*run_place].minor_cost = paid / runs.len() as f64;
            }
        }
    }
    for test in tests.iter_mut().filter(|test| test.points_waived > 0.0) {
        let points = test.score.points + test.points_waived;
        test.score.points = points.min(test.score.points_max);
    }
}
