//! Prints the last lines of the output: the findings, and the tests and checks that were skipped.

use std::collections::BTreeMap;

use lab_report::counted;
use lab_tests::Test;

use super::severity::Severity;
use super::tally::{Cause, Tally};
use super::terminal::say;
use crate::build::Package;
use crate::edition::Edition;
use crate::error::{FAILED, PASSED};
use crate::run::package_of;

const LINE_CHARS_MAX: usize = 120;
/// If more tests than this are skipped, and they are nearly all that a package has in a part, they are
/// counted instead of named.
const NAMES_MAX: usize = 4;

pub(crate) fn print_result(tally: &Tally, causes: &[Cause<'_>], edition: Edition) {
    say("");
    print_skipped(tally, edition);
    let mut clauses = Vec::new();
    if !tally.demanded.is_empty() {
        clauses.push("failed, because the selected tests need code that is not written".to_owned());
    } else if tally.has_unwritten() {
        clauses.push("incomplete, because some code is not written yet".to_owned());
    }
    clauses.push(findings(tally, causes, edition));
    let is_undecided =
        |it: &Cause<'_>| matches!(it.severity, Severity::Inconclusive | Severity::FrameworkError);
    if tally.exit_code() == FAILED && causes.iter().any(is_undecided) {
        clauses.push("some runs have no verdict".to_owned());
    }
    if tally.is_interrupted {
        clauses.push("the command was interrupted".to_owned());
    }
    clauses.extend(skipped_in_brief(tally, edition));
    if tally.has_checks_off {
        clauses.push("some message checks were off".to_owned());
    }
    let has_passed = tally.exit_code() == PASSED && !tally.is_interrupted;
    if has_passed && clauses.len() == 1 {
        clauses.push("--runs N tries more seeds".to_owned());
    }
    say(format!("result  {}", clauses.join("; ")));

    let selected = || edition.tests().iter().filter(|test| tally.tests.contains_key(test.name));
    if has_passed && selected().all(|test| !test.part.ends_with(['X', 'R'])) {
        let mut tested = selected().filter(|test| tally.tests[test.name].runs > 0);
        let lab = tested.next_back().map_or("2", |test| &test.part[..1]);
        say(format!(
            "next    these were only MIT's tests; parts {lab}X and {lab}R look for bugs that they miss"
        ));
    }
}

fn findings(tally: &Tally, causes: &[Cause<'_>], edition: Edition) -> String {
    let count = |severity| causes.iter().filter(|it| it.severity == severity).count();
    let bugs = counted(count(Severity::Bug), "bug", "bugs");
    let risks = counted(count(Severity::Risk), "risk", "risks");
    let runs = format!(
        "{} of {}",
        counted(tally.run_count(), "run", "runs"),
        tested_packages(tally, edition)
    );
    let has_failures = count(Severity::Bug) + count(Severity::Risk) > 0;
    if tally.run_count() == 0 {
        "no test was run".to_owned()
    } else if !has_failures && tally.demanded.is_empty() && tally.exit_code() != PASSED {
        "some runs have no verdict".to_owned()
    } else if !tally.warnings().is_empty() {
        let warnings = counted(tally.warnings().len(), "warning", "warnings");
        format!("{bugs}, {risks} and {warnings} found in {runs}")
    } else if has_failures || tally.has_unwritten() {
        format!("{bugs} and {risks} found in {runs}")
    } else {
        format!("no bug and no risk found in {runs}")
    }
}

/// Names the packages that have had a run, so that the result says nothing about the others.
fn tested_packages(tally: &Tally, edition: Edition) -> String {
    let has_run = |test: &&Test| tally.tests.get(test.name).is_some_and(|it| it.runs > 0);
    let tested: Vec<_> = edition.tests().iter().filter(has_run).map(package_of).collect();
    let packages = Package::ALL.into_iter().filter(|package| tested.contains(package));
    listed(&packages.map(Package::name).collect::<Vec<_>>())
}

/// Joins `names`, as in `a, b and c`.
fn listed(names: &[&str]) -> String {
    match names {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => names.concat(),
    }
}

/// The label and the reason of a test that has not run.
fn reason<'a>(tally: &'a Tally, test: &Test) -> Option<(&'static str, &'a str)> {
    let skip = tally.tests.get(test.name)?.skip.as_ref()?;
    let label = if tally.demanded.contains(&test.name) { "failed " } else { "skipped" };
    Some((label, &skip.reason))
}

fn print_skipped(tally: &Tally, edition: Edition) {
    let mut skipped = BTreeMap::<_, Vec<String>>::new();
    for tests in edition.parts() {
        for test in tests {
            let Some(why) = reason(tally, test) else { continue };
            let is_skipped = |other: &Test| reason(tally, other) == Some(why);
            let same_package =
                || tests.iter().filter(|other| package_of(other) == package_of(test));
            let count = same_package().filter(|other| is_skipped(other)).count();
            let name = if tests.iter().all(is_skipped) {
                test.part.to_owned()
            } else if count > NAMES_MAX && same_package().count() < count + NAMES_MAX {
                format!("{count} tests of {}", test.part)
            } else {
                edition.label(test)
            };
            skipped.entry(why).or_default().push(name);
        }
    }
    for ((label, why), mut names) in skipped {
        names.dedup();
        let mut line = label.to_owned();
        for piece in names.iter().map(|name| format!(" {name},")).chain([format!(" because {why}")])
        {
            if line.len() + piece.len() > LINE_CHARS_MAX {
                say(std::mem::replace(&mut line, " ".repeat(label.len())));
            }
            line += &piece;
        }
        say(line);
    }
}

/// Summarises the skipped tests, as in `skipped all of 2C and 2D, 8 of the 45 tests of 2X`.
fn skipped_in_brief(tally: &Tally, edition: Edition) -> Option<String> {
    let mut whole_parts = Vec::new();
    let mut pieces = Vec::new();
    for tests in edition.parts() {
        let part = tests[0].part;
        let is_skipped =
            |test: &&Test| reason(tally, test).is_some() && !tally.demanded.contains(&test.name);
        let count = tests.iter().filter(is_skipped).count();
        if count == tests.len() {
            whole_parts.push(part);
        } else if count > 0 {
            pieces.push(format!("{count} of the {} tests of {part}", tests.len()));
        }
    }
    if !whole_parts.is_empty() {
        pieces.insert(0, format!("all of {}", listed(&whole_parts)));
    }
    (!pieces.is_empty()).then(|| format!("skipped {}", pieces.join(", ")))
}
