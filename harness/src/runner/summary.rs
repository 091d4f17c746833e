//! The end of the output of `cargo test`: the causes of the failures, and what each costs.

use colored::Colorize;
use lab_record::{Cause, Consequence, Failure, causes, counted};

use super::process::TestResult;
use crate::test::{Battery, Test};

/// For each cause: the tests and points that it costs, and the output of its example.
pub(super) fn summary(results: &[(&Test, &TestResult)], battery: Battery<'_>) -> String {
    let (failures, printed): (Vec<&Failure>, Vec<&str>) = results
        .iter()
        .filter_map(|(_, it)| Some((it.finding.failure.as_ref()?, it.printed.trim_end())))
        .unzip();
    let causes = causes(&failures, |_| ());

    let mut text = String::new();
    for (number, Cause { title, members, own_tests, example, consequences }) in (1..).zip(&causes) {
        let heading = format!("cause {number} of {}: {title}", causes.len());
        let names = members.iter().map(|place| &*failures[*place].test);
        let (own, shared): (Vec<&str>, Vec<&str>) = names.partition(|it| own_tests.contains(*it));
        let mut costs = format!("costs   {}\n", price(&own, battery));
        if !shared.is_empty() {
            costs += &format!(
                "shared  {}; they may also fail for another cause\n",
                price(&shared, battery)
            );
        }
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

fn price(tests: &[&str], battery: Battery<'_>) -> String {
    let points: Option<f64> = tests.iter().map(|name| (battery.points)(name)).sum();
    let points = points.map(|points| format!("up to {}, in ", counted(points, "point", "points")));
    points.unwrap_or_default() + &tests.join(", ")
}
