//! Sorts the failures of several tests by their causes, so that one mistake reads as one mistake.

use std::cmp::Reverse;

use colored::Colorize;
use lab_record::first_guess;

use super::process::TestResult;
use crate::test::{Battery, Test};

/// The failures with the same proven rule, or else with the same symptom. A failure that proves no
/// rule joins those that prove its first guess.
struct Cause<'a> {
    title: &'a str,
    failures: Vec<(&'a Test, &'a str)>,
}

/// The first line of a failure, and the command that repeats it. `output` may begin with prints of the
/// submission.
pub(super) fn in_short(test: &Test, output: &str) -> String {
    let replay = output.lines().rfind(|line| line.starts_with("replay  "));
    [headline(test, output), replay].into_iter().flatten().collect::<Vec<_>>().join("\n")
}

fn headline<'a>(test: &Test, output: &'a str) -> Option<&'a str> {
    output.lines().rfind(|line| line.strip_prefix(test.name).is_some_and(|it| it.starts_with(' ')))
}

fn title<'a>(test: &Test, output: &'a str) -> &'a str {
    let symptom = headline(test, output).and_then(|line| line.split_once("  "));
    let Some((_, symptom)) = symptom else { return "see the output above" };
    let rule = symptom.rfind("(rule ").and_then(|at| symptom[at + 1..].strip_suffix(')'));
    rule.unwrap_or(symptom)
}

/// For each cause: the tests and points that it costs, and its shortest failure.
pub(super) fn summary(results: &[(&Test, &TestResult)], battery: Battery<'_>) -> String {
    let all: Vec<(&Test, &str)> = results
        .iter()
        .filter_map(|(test, it)| Some((*test, it.as_ref().err()?.as_str())))
        .collect();
    let titles: Vec<&str> = all.iter().map(|(test, output)| title(test, output)).collect();
    let mut causes: Vec<Cause<'_>> = Vec::new();
    for (failure, &own) in all.into_iter().zip(&titles) {
        let guess = if own.starts_with("rule ") { None } else { first_guess(failure.1) };
        let guessed =
            guess.and_then(|rule| titles.iter().find(|it| **it == format!("rule {rule}")));
        let title = guessed.copied().unwrap_or(own);
        match causes.iter_mut().find(|cause| cause.title == title) {
            Some(cause) => cause.failures.push(failure),
            None => causes.push(Cause { title, failures: vec![failure] }),
        }
    }
    causes.sort_by_key(|cause| Reverse(cause.failures.len()));

    let mut text = String::new();
    for (number, Cause { title, failures }) in (1..).zip(&causes) {
        let heading = format!("cause {number} of {}: {title}", causes.len());
        let names: Vec<&str> = failures.iter().map(|(test, _)| test.name).collect();
        let points: Option<f64> = names.iter().map(|name| (battery.points)(name)).sum();
        let points = points.map_or(String::new(), |points| format!("up to {points} points, in "));
        let own = failures.iter().filter(|(test, output)| self::title(test, output) == *title);
        let shortest = own.map(|(_, output)| *output).min_by_key(|output| output.len());
        text += &format!(
            "\n{}\ncosts   {points}{}\n\n{}\n",
            heading.red().bold(),
            names.join(", "),
            shortest.unwrap_or_default()
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_with_one_rule_are_one_cause() {
        colored::control::set_override(false);
        let tests =
            ["2C::a", "2C::b", "2X::c", "2X::d"].map(|name| Test::new(name, "", &[], |_| {}));
        let outputs = [
            Err("printed\n2C::a FAIL  one thing (rule C1)\n  a long fact".to_owned()),
            Err("2C::b FAIL  no leader\nlook at E9".to_owned()),
            Err("2X::c FAIL  another (rule C1)".to_owned()),
            Err("2X::d FAIL  x\nlook at C1".to_owned()),
        ];
        let results: Vec<_> = tests.iter().zip(&outputs).collect();
        assert_eq!(
            summary(&results, Battery { tests: &tests, points: |_| Some(1.5) }),
            "\ncause 1 of 2: rule C1\ncosts   up to 4.5 points, in 2C::a, 2X::c, 2X::d\n\n2X::c FAIL  another (rule C1)\n\
             \ncause 2 of 2: no leader\ncosts   up to 1.5 points, in 2C::b\n\n2C::b FAIL  no leader\nlook at E9\n"
        );
    }
}
