//! Chooses the tests of a battery binary: the released tests of the table, and any further ones.
//!
//! A course may release the lab in stages. A test is *out* if the hand-out's points file names it,
//! and *withheld* otherwise.

use std::process::ExitCode;

use lab_harness::{StudentCrate, Submission, Test};
use lab_runner::Battery;
use toml::Table;

use crate::{TESTS, points};

/// The tests of lab 5, if they are built.
#[cfg(feature = "extensions")]
const OPTIONAL_TESTS: &[Test] = lab_extensions::TESTS;
#[cfg(not(feature = "extensions"))]
const OPTIONAL_TESTS: &[Test] = &[];
const OPTIONAL_PARTS: [&str; 4] = ["5A", "5B", "5C", "5R"];

/// The exit code of the battery for a usage error.
const USAGE: u8 = 2;

/// The tests of a battery binary. `tests/tests/battery.rs` makes one.
pub struct Lineup {
    submission: Submission,
    /// The text of the points file, if the binary runs only the tests that it names.
    points: Option<&'static str>,
    further: Vec<Test>,
}

impl Lineup {
    /// All tests of the table, for `submission`.
    pub fn new(submission: Submission) -> Self {
        Self { submission, points: None, further: Vec::new() }
    }

    /// Keeps only the tests of the table that `points`, the text of a points file, names. `None`
    /// keeps all.
    pub fn limited_to(self, points: Option<&'static str>) -> Self {
        Self { points, ..self }
    }

    /// Adds `tests` after those of the table.
    pub fn with(mut self, tests: &[Test]) -> Self {
        self.further.extend(tests);
        self
    }

    /// Adds a student's `scenarios`, except those that need a crate which the submission lacks. A
    /// staged hand-out binds only the crates of the released parts.
    pub fn with_scenarios(mut self, scenarios: &[Test]) -> Self {
        let submission = self.submission;
        let can_run = |it: &&Test| crates_of(it).iter().all(|&krate| submission.has(krate));
        self.further.extend(scenarios.iter().filter(can_run));
        self
    }

    /// The main function of the binary. Tests the submission with the arguments of the process.
    pub fn main(self) -> ExitCode {
        let (mut tests, withheld) = match self.points.map(points::parse) {
            None => ([TESTS, OPTIONAL_TESTS].concat(), Vec::new()),
            Some(Ok(file)) => out_and_withheld(&file),
            Some(Err(error)) => {
                eprintln!(
                    "error[config]: `tests/grading.toml` is not a valid points file\n{error}"
                );
                return ExitCode::from(USAGE);
            }
        };
        tests.extend(self.further);
        print_withheld_notes(&tests, &withheld);
        lab_runner::main(Battery { tests: &tests, points: points::for_test }, self.submission)
    }
}

/// Splits the tests into those that a hand-out with this points file has, and those that it
/// withholds.
fn out_and_withheld(file: &Table) -> (Vec<Test>, Vec<Test>) {
    let has_points = |test: &&Test| points::line(file, test.name).is_some();
    let (mut out, withheld): (Vec<Test>, _) = TESTS.iter().partition(has_points);
    // If the file names no optional test, the feature on the command line asked for them: run all.
    let are_chosen = OPTIONAL_TESTS.iter().any(|test| has_points(&test));
    out.extend(OPTIONAL_TESTS.iter().filter(|test| !are_chosen || has_points(test)));
    (out, withheld)
}

/// The crates that `scenario` declares, or else those of the lab that its first rule belongs to.
fn crates_of(scenario: &Test) -> &'static [StudentCrate] {
    let letter = |test: &Test| test.rules.first()?.chars().next();
    let in_same_lab =
        TESTS.iter().chain(OPTIONAL_TESTS).find(|test| letter(test) == letter(scenario));
    match in_same_lab {
        Some(test) if scenario.crates.is_empty() => test.crates,
        _ => scenario.crates,
    }
}

/// Prints a note for each argument that asks for a withheld test, or for a part that does not
/// exist. The line "ok. 0 passed" alone would mislead.
fn print_withheld_notes(tests: &[Test], withheld: &[Test]) {
    for word in std::env::args_os().skip(1).filter_map(|word| word.into_string().ok()) {
        let is_word = |name: &str| name.eq_ignore_ascii_case(&word);
        let is_named = |test: &Test| is_word(test.name) || test.name.split("::").any(is_word);
        if tests.iter().any(is_named) {
            continue;
        }
        let part = &*word.split("::").next().unwrap_or_default().to_ascii_uppercase();
        let is_absent = tests.iter().all(|it| !it.name.to_ascii_uppercase().contains(part));
        let is_optional = OPTIONAL_PARTS.contains(&part) && is_absent;
        if is_optional && points::optional_file(part).exists() {
            eprintln!(
                "note    part {part} is optional: `./grade.sh {part}` runs it, and so does cargo with `--features lab-tests/extensions`"
            );
        } else if is_optional || withheld.iter().any(is_named) {
            eprintln!(
                "note    `{word}` is not in this hand-out; an update from your course may add it"
            );
        } else if is_absent && matches!(part.as_bytes(), [b'0'..=b'9', b'A'..=b'Z']) {
            let mut parts: Vec<_> = tests.iter().map(|it| it.part).collect();
            parts.dedup();
            eprintln!("note    there is no part {part} here; there are {}", parts.join(", "));
        }
    }
}
