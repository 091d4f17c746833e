//! The end of the output of `cargo test`: the causes of the failures, and what each costs.

use colored::Colorize;
use lab_report::{Cause, Consequence, DEFAULT_MINOR_CAP, Failure, causes, counted, shared_caps};

use crate::process::TestResult;
use crate::test::{Battery, Test};

/// Formats each cause except missing code: the tests and points that it costs, and the output of
/// one example.
pub(crate) fn summary(results: &[(&Test, &TestResult)], battery: Battery<'_>) -> String {
    let (failures, printed): (Vec<&Failure>, Vec<&str>) = results
        .iter()
        .filter_map(|(_, it)| Some((it.summary.failure.as_ref()?, it.printed.trim_end())))
        .filter(|(failure, _)| !failure.is_unwritten())
        .unzip();
    let causes = causes(&failures, |_| ());

    let mut text = String::new();
    for (number, Cause { title, members, example, consequences }) in (1..).zip(&causes) {
        let heading = format!("cause {number} of {}: {title}", causes.len());
        let members: Vec<_> = members.iter().map(|place| failures[*place]).collect();
        let costs = format!("costs   {}\n", penalty(&members, battery));
        let also = |it: &Consequence| {
            format!(
                "also    {} ({}); it may follow from this cause\n",
                it.title, failures[it.example].test
            )
        };
        let also: String = consequences.iter().map(also).collect();
        text += &format!("\n{}\n{costs}{also}\n{}\n", heading.red().bold(), printed[*example]);
    }
    text
}

/// Formats the last lines if tests have reached code that is not written yet. They name the first
/// such place.
pub(crate) fn missing_code(results: &[(&Test, &TestResult)]) -> String {
    let failures = results.iter().filter_map(|(_, it)| it.summary.failure.as_ref());
    let unwritten: Vec<_> = failures.filter(|it| it.is_unwritten()).collect();
    let mut text = String::new();
    // A single test has already printed its whole failure, so it needs no count.
    if !unwritten.is_empty() && results.len() > 1 {
        let count = counted(unwritten.len(), "test reaches", "tests reach");
        text += &format!("missing {count} code that is not written yet\n");
    }
    text + &unwritten
        .iter()
        .find_map(|failure| failure.next_step())
        .map_or(String::new(), |step| step + "\n")
}

fn penalty(failures: &[&Failure], battery: Battery<'_>) -> String {
    let tests = failures.iter().map(|it| &*it.test).collect::<Vec<_>>().join(", ");
    if failures.iter().all(|it| (battery.points)(&it.test).is_none()) {
        return tests;
    }
    // A student's own scenario has no points.
    let sum = |is_minor: bool| -> f64 {
        let failures = failures.iter().filter(|it| it.minor.is_some() == is_minor);
        failures.filter_map(|it| (battery.points)(&it.test)).sum()
    };
    let minor: Vec<_> = failures.iter().filter_map(|it| it.minor.as_ref()).collect();
    let cap = shared_caps(&minor).len() as f64 * f64::from(DEFAULT_MINOR_CAP);
    let why = if cap < sum(true) { " with the default cap" } else { "" };
    let points = counted(sum(false) + sum(true).min(cap), "point", "points");
    format!("up to {points}{why}, in {tests}")
}

#[cfg(test)]
mod tests {
    use lab_report::Verdict;

    use super::*;

    fn penalty_of(tests: &[&str]) -> String {
        let failures: Vec<_> =
            tests.iter().map(|it| Failure::new(*it, Verdict::Fail, "")).collect();
        let points = |test: &str| test.starts_with("2A").then_some(5.0);
        penalty(&Vec::from_iter(&failures), Battery { tests: &[], points })
    }

    #[test]
    fn a_test_without_points_does_not_hide_those_of_the_others() {
        assert_eq!(penalty_of(&["2A::a", "my::b"]), "up to 5 points, in 2A::a, my::b");
        assert_eq!(penalty_of(&["my::b"]), "my::b");
    }
}
