//! Prints the summary: a table of the parts, the causes of the failures, and the warnings.

use std::collections::BTreeMap;

use console::style;
use lab_report::{FactKind, Failure, Parameter, counted};
use lab_tests::Test;

use super::lab_only::lab_only;
use super::severity::Severity;
use super::tally::{Cause, FailedRun, Tally, Warning};
use super::terminal::{say, say_styled};
use crate::cli::Cli;
use crate::edition::Edition;

const NAMES_MAX: usize = 4;
const FACTS_MAX: usize = 2;

pub(crate) fn print_table(tally: &Tally, edition: Edition) {
    if tally.run_count() > 0 {
        say("\nRuns by outcome; one bug can fail many runs");
        say("part  yours    runs  passed    bugs   risks  lab only  no verdict");
        edition.parts().filter_map(|tests| row(tally, tests, edition)).for_each(say);
    }
}

fn row(tally: &Tally, tests: &[Test], edition: Edition) -> Option<String> {
    let part = tests.first()?.part;
    let counts = || tests.iter().filter_map(|test| tally.tests.get(test.name));
    let runs: u64 = counts().map(|it| it.runs).sum();
    let passed: u64 = counts().map(|it| it.passed).sum();
    let count = |severity| {
        let failures =
            tally.failures.iter().filter(|(way, run)| way.0 == severity && run.test.part == part);
        failures.map(|(_, run)| run.count).sum::<u64>()
    };
    let bugs = count(Severity::Bug);
    let risks = count(Severity::Risk);
    let lab_only = count(Severity::LabOnly) + count(Severity::Challenge);
    let rest = runs - passed - bugs - risks - lab_only;
    let own = edition.name_of(part).unwrap_or("-".to_owned());
    (runs > 0).then(|| {
        format!("{part:6}{own:5}{runs:8}{passed:8}{bugs:8}{risks:8}{lab_only:10}{rest:12}")
    })
}

/// Prints the causes, grouped by severity. `present` prepares a failure for the user.
pub(crate) fn print_causes(
    tally: &Tally,
    causes: &[Cause<'_>],
    edition: Edition,
    present: impl Fn(&FailedRun) -> Failure,
) {
    for group in causes.chunk_by(|a, b| a.severity == b.severity) {
        say_styled(format!("\n{}", style(group[0].severity.heading()).bold()));
        for (number, cause) in (1..).zip(group) {
            say(format!(
                "{number:2}. {}",
                in_brief(tally, cause, edition, &present).join("\n    ")
            ));
        }
    }
}

/// Prints the warnings. `reword` replaces the Rust names in a text with Go names.
pub(crate) fn print_warnings(tally: &Tally, cli: &Cli, reword: impl Fn(&Test, &str) -> String) {
    let warnings = tally.warnings();
    if !warnings.is_empty() {
        say_styled(format!(
            "\n{}",
            style("Warnings: violations that did not fail these tests").bold()
        ));
    }
    for (number, Warning { note, test, seed, count }) in (1..).zip(warnings) {
        let text = note.as_warning().unwrap_or_else(|| note.gist());
        say(format!("{number:2}. {}", reword(test, &text)));
        say(format!("    seen    in {}", counted(count, "run", "runs")));
        say(format!("    replay  {}", cli.replay_command(test.name, *seed)));
    }
}

pub(crate) fn title(failure: &Failure) -> String {
    let rule = failure.rule().map(|rule| format!(" (rule {rule})")).unwrap_or_default();
    format!("{}{rule}", failure.symptom)
}

fn in_brief(
    tally: &Tally,
    cause: &Cause<'_>,
    edition: Edition,
    present: impl Fn(&FailedRun) -> Failure,
) -> Vec<String> {
    let failure = present(cause.example);
    let mut lines = vec![title(&failure)];
    match lab_only(cause.example.test, &cause.example.failure) {
        Some(requirement) => lines.push(requirement.reason().to_owned()),
        None => {
            let facts = failure.facts.iter().filter(|it| {
                it.kind != FactKind::Setting && !it.words.starts_with(&failure.symptom)
            });
            lines.extend(facts.take(FACTS_MAX).map(|it| it.words.trim().to_owned()));
        }
    }
    lines.extend(needed_parameters(&failure));
    lines.extend(failure.origin.iter().map(|origin| format!("earlier {origin}")));
    if let Some(excerpt) = failure.code.first() {
        let function =
            excerpt.function.as_ref().map(|it| format!(", in `{it}`")).unwrap_or_default();
        lines.push(format!("code    {}{function}", excerpt.place));
    }
    for run in &cause.other_symptoms {
        lines.push(format!(
            "also    {} [{}, seed {}]",
            title(&present(run)),
            edition.label(run.test),
            run.seed
        ));
    }
    lines.push(format!("tests   {}", failed_tests(tally, cause, edition)));
    lines.push(format!("replay  {}", failure.replay));
    lines
}

/// A line for each parameter without which the same run passes. These are often the best clue.
fn needed_parameters(failure: &Failure) -> impl Iterator<Item = String> {
    failure.parameters.iter().filter(|it| it.is_needed).map(|Parameter { name, value, .. }| {
        if name != "servers" {
            format!("needs   an unusual value of the parameter \"{name}\"")
        } else if value % 2 == 0 {
            format!("needs   {value} servers, an even number")
        } else {
            format!("needs   {}", counted(value, "server", "servers"))
        }
    })
}

fn failed_tests(tally: &Tally, cause: &Cause<'_>, edition: Edition) -> String {
    let mut counts = BTreeMap::<&str, (String, u64)>::new();
    for run in &cause.members {
        counts.entry(run.test.name).or_insert_with(|| (edition.label(run.test), 0)).1 += run.count;
    }
    let mut names: Vec<_> = counts
        .iter()
        .take(NAMES_MAX)
        .map(|(test, (label, count))| match tally.tests[test].runs {
            1 => label.clone(),
            runs => format!("{label} ({count} of {runs} runs)"),
        })
        .collect();
    if counts.len() > NAMES_MAX {
        names.push(format!("and {} more", counts.len() - NAMES_MAX));
    }
    names.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(value: u64, is_needed: bool) -> Vec<String> {
        let parameters = vec![Parameter { name: "servers".to_owned(), value, is_needed }];
        needed_parameters(&Failure { parameters, ..Failure::default() }).collect()
    }

    #[test]
    fn a_size_is_named_only_if_the_failure_needs_it() {
        assert_eq!(lines(4, true), ["needs   4 servers, an even number"]);
        assert_eq!(lines(7, true), ["needs   7 servers"]);
        assert_eq!(lines(4, false), [""; 0]);
    }
}
