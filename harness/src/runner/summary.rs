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
    for (number, Cause { title, members, example, consequences }) in (1..).zip(&causes) {
        let heading = format!("cause {number} of {}: {title}", causes.len());
        let names: Vec<&str> = members.iter().map(|place| &*failures[*place].test).collect();
        let points: Option<f64> = names.iter().map(|name| (battery.points)(name)).sum();
        let points = points.map_or(String::new(), |points| {
            format!("up to {}, in ", counted(points, "point", "points"))
        });
        let also = |it: &Consequence| {
            format!(
                "also    {} ({}); it may follow from this cause\n",
                it.title, failures[it.example].test
            )
        };
        let also: String = consequences.iter().map(also).collect();
        text += &format!(
            "\n{}\ncosts   {points}{}\n{also}\n{}\n",
            heading.red().bold(),
            names.join(", "),
            printed[*example]
        );
    }
    text
}
