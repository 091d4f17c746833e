//! The matrix: which tests caught which mutant, how reliably, and with which messages.
//! `docs/formats.md` explains the fields of the JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use colored::Colorize;
use lab_mutants::HARMLESS_FILE;
use lab_report::{Failure, Letter, counted, shared_caps};
use serde::{Deserialize, Serialize};

use super::candidate::Candidate;
use crate::commands::cli::{MutantsArgs, Until};
use crate::exit_code;
use crate::run::report::RunReport;
use crate::run::verdict::Verdict;
use crate::support::print::say;

/// The target for the percentage of mutants that are caught with at least half of the seeds.
const AT_ONCE_PERCENT: u32 = 80;
/// The target for the percentage of mutants whose own rule is named by the failure's headline, or
/// by its first guess.
const OWN_PERCENT: u32 = 95;
/// The report about a mutant should have at most this many causes, on average.
const CAUSES_MAX: f64 = 1.5;

#[derive(Debug, Serialize)]
pub(crate) struct Matrix {
    format: u32,
    clock: &'static str,
    variants: bool,
    generated: bool,
    seeds: u32,
    gradings: Option<u32>,
    first_seed: u64,
    #[serde(skip)]
    min_loss: Option<u32>,
    interrupted: bool,
    #[serde(skip)]
    runs_all_tests: bool,
    rows: Vec<Row>,
}

/// The results for one mutant, or for one variant.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Row {
    name: String,
    #[serde(rename = "break")]
    break_id: Option<String>,
    what: String,
    /// The rules that a message may name.
    rules: Vec<String>,
    panics: bool,
    /// The lab of the rule that a mutant breaks.
    lab: Option<u32>,
    /// The reason why a generated mutant may pass.
    harmless: Option<String>,
    seeds: u32,
    /// The number of seeds with a catch. Failures that a variant is allowed to have do not count.
    caught: u32,
    /// The number of seeds with a panic and without a catch.
    panicked: u32,
    undecided: u32,
    catches: u32,
    /// The catches whose headline names a rule that the mutant does not break.
    accused: u32,
    /// The catches that name one of `rules` first: in the headline, or else as the first guess.
    named: u32,
    /// The catches whose headline, or the first guess, names the mutant's own rule: the first
    /// of `rules`.
    own: u32,
    /// The number of causes that a report of its failures has. Only `--until over` gives all of them.
    causes: usize,
    /// Whether the headline or the first guess of the first cause names the mutant's own rule.
    own_cause: bool,
    tests: BTreeMap<String, Count>,
    /// The message of the compiler, if it refused the sources.
    does_not_compile: Option<String>,
    /// The headlines, the most frequent first, each with an example of the whole text.
    messages: Vec<Message>,
    build_s: f64,
    /// With `--min-loss`: the points that the mutant loses even if all remaining runs pass.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) points_lost: Option<f64>,
}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
struct Count {
    caught: u32,
    runs: u32,
}

#[derive(Debug, Serialize, Deserialize)]
struct Message {
    headline: String,
    count: u32,
    seed: u64,
    text: String,
}

impl Row {
    pub(crate) fn new(candidate: &Candidate<'_>, took: Duration, seen: &[RunReport]) -> Self {
        let seeds: BTreeSet<u64> = seen.iter().map(|one| one.seed).collect();
        let mut row = Row {
            name: candidate.name.to_owned(),
            break_id: candidate.break_id.map(str::to_owned),
            what: candidate.what.to_owned(),
            rules: candidate.rules.iter().map(|rule| (*rule).to_owned()).collect(),
            panics: candidate.panics,
            lab: Letter::of(candidate.name).map(|letter| letter.lab),
            harmless: candidate.harmless.map(str::to_owned),
            seeds: seeds.len() as u32,
            build_s: took.as_secs_f64(),
            ..Row::default()
        };
        let mut caught = BTreeSet::new();
        let mut panicked = BTreeSet::new();
        let minor: Vec<_> = seen.iter().filter_map(RunReport::minor).collect();
        let is_minor_allowed = candidate.may_have_minor_failures && shared_caps(&minor).len() <= 1;
        for run in seen {
            row.tests.entry(run.test.clone()).or_default().runs += 1;
            if run.verdict != Verdict::Pass {
                row.count_headline(run);
            }
            if !run.verdict.is_failure() {
                row.undecided += u32::from(run.verdict != Verdict::Pass);
                continue;
            }
            if run.has_panicked {
                panicked.insert(run.seed);
                continue;
            }
            row.tests.entry(run.test.clone()).or_default().caught += 1;
            if candidate.exempt.contains(&run.test.as_str())
                || is_minor_allowed && run.minor().is_some()
            {
                continue;
            }
            caught.insert(run.seed);
            row.catches += 1;
            let rule = run.rule.as_deref();
            let is_right = |rule: &str| candidate.rules.contains(&rule);
            let failure = run.failure();
            let guess = failure.first_guess();
            row.own += u32::from([rule, guess].contains(&candidate.rules.first().copied()));
            row.named += u32::from(rule.or(guess).is_some_and(is_right));
            row.accused += u32::from(rule.is_some_and(|rule| !is_right(rule)));
        }
        row.find_causes(seen);
        row.caught = caught.len() as u32;
        row.panicked = panicked.difference(&caught).count() as u32;
        row.messages.sort_by_key(|message| std::cmp::Reverse(message.count));
        row
    }

    /// The row for a mutant that the compiler refused.
    pub(crate) fn does_not_compile(candidate: &Candidate<'_>, output: String) -> Self {
        Row { does_not_compile: Some(output), ..Row::new(candidate, Duration::ZERO, &[]) }
    }

    /// Whether the mutant compiled and no run was undecided, so that another measurement would give
    /// the same row.
    pub(super) fn is_decided(&self) -> bool {
        self.undecided == 0 && self.does_not_compile.is_none()
    }

    pub(super) fn catching_tests(&self) -> impl Iterator<Item = String> {
        self.tests.iter().filter(|(_, count)| count.caught > 0).map(|(test, _)| test.clone())
    }

    fn find_causes(&mut self, seen: &[RunReport]) {
        let failed = seen.iter().filter(|run| run.verdict.is_failure());
        let failures: Vec<_> = failed.map(RunReport::failure).collect();
        let failures: Vec<&Failure> = failures.iter().map(AsRef::as_ref).collect();
        let causes = lab_report::causes(&failures, |_| ());
        self.causes = causes.len();
        if let (Some(first), Some(own)) = (causes.first(), self.rules.first()) {
            let example = failures[first.example];
            self.own_cause = [example.rule(), example.first_guess()].contains(&Some(own));
        }
    }

    fn count_headline(&mut self, run: &RunReport) {
        let headline = run.failure().headline();
        match self.messages.iter_mut().find(|message| message.headline == headline) {
            Some(message) => message.count += 1,
            None => self.messages.push(Message {
                headline,
                count: 1,
                seed: run.seed,
                text: run.text.clone(),
            }),
        }
    }

    fn line(&self) -> String {
        let mut tests: Vec<_> = self.tests.iter().filter(|(_, tally)| tally.caught > 0).collect();
        tests.sort_by_key(|(_, tally)| std::cmp::Reverse(tally.caught));
        let by = tests.iter().take(3);
        let by = by.map(|(test, tally)| format!("{test} {}/{}", tally.caught, tally.runs));
        format!(
            "{:22} {:>4}/{:<4} {:>4}  {:>3}/{:<3}  {}",
            self.name,
            self.caught,
            self.seeds,
            self.panicked,
            self.named,
            self.catches,
            by.collect::<Vec<_>>().join(", ")
        )
    }
}

impl Matrix {
    pub(crate) fn new(options: &MutantsArgs) -> Self {
        say!("{}", "mutant                   caught panic  rule     by".bold());
        Matrix {
            format: 2,
            clock: options.clock.name(),
            variants: options.variants,
            generated: options.generated.is_some(),
            seeds: options.seeds.get(),
            gradings: options.gradings.map(u32::from),
            first_seed: options.first_seed,
            min_loss: options.min_loss.map(u32::from),
            interrupted: false,
            runs_all_tests: options.until == Until::Over,
            rows: Vec::new(),
        }
    }

    pub(crate) fn add(&mut self, row: Row) {
        if let Some(output) = &row.does_not_compile {
            // `cargo mutants` does not know the types, so many of its changes do not compile.
            if !self.generated {
                say!("{}\n{output}", format!("{} does not compile", row.name).red());
            }
            self.rows.push(row);
            return;
        }
        let line = if self.is_good(&row) { row.line().normal() } else { row.line().red() };
        say!("{line}");
        if self.generated {
            say!("    {}", row.what);
        }
        if let Some(message) = row.messages.first() {
            say!("    {}", message.headline.dimmed());
        }
        if self.variants && row.caught > 0 {
            let texts = row.messages.iter().map(|message| message.text.as_str());
            texts.for_each(|text| say!("{}\n", text.trim_end()));
        }
        self.rows.push(row);
    }

    /// Sorts the rows, and prints how many meet each target.
    pub(crate) fn finish(&mut self, interrupted: bool) {
        self.interrupted = interrupted;
        // `E2a` comes before `E10a`.
        self.rows.sort_by_key(|row| {
            let rule = lab_mutants::rule_of(&row.name);
            let number = rule.get(1..).and_then(|number| number.parse::<u32>().ok());
            (row.name.chars().next(), number, row.name.clone())
        });
        say!("");
        if self.variants {
            self.print_bar("no test failed", &|row| row.caught + row.panicked == 0);
            return;
        }
        if self.generated {
            return self.print_counts();
        }
        let at_once = format!("caught in half of the seeds ({AT_ONCE_PERCENT} % should be)");
        self.print_bar("caught at least once", &|row| row.caught > 0);
        if let Some(gradings) = self.gradings {
            self.print_bar(&format!("caught in {gradings} of {gradings} gradings"), &|row| {
                gradings <= row.caught
            });
        }
        if let Some(least) = self.min_loss {
            let what = format!("lose at least {}", counted(least, "point", "points"));
            self.print_bar(&what, &|row| Some(f64::from(least)) <= row.points_lost);
        }
        self.print_bar("no first line names a rule that the mutant keeps", &|row| row.accused == 0);
        self.print_bar(&at_once, &|row| row.seeds <= 2 * row.caught);
        self.print_bar("a right rule named in three quarters of the catches", &|row| {
            row.catches > 0 && 3 * row.catches <= 4 * row.named
        });
        let own = format!("own rule first or second in most catches ({OWN_PERCENT} % should be)");
        self.print_bar(&own, &|row| row.catches < 2 * row.own);
        if self.runs_all_tests {
            self.print_bar("own rule first or second in the first cause", &|row| row.own_cause);
            let counts = self.rows.iter().map(|row| row.causes).filter(|count| *count > 0);
            let mean = counts.clone().sum::<usize>() as f64 / counts.count().max(1) as f64;
            say!("causes for one bug: {mean:.2} on average (at most {CAUSES_MAX} should be)");
        }
    }

    /// Prints how many generated mutants compiled, were caught, and survived.
    fn print_counts(&self) {
        let built: Vec<_> = self.rows.iter().filter(|row| row.does_not_compile.is_none()).collect();
        let (caught, survivors): (Vec<&Row>, Vec<&Row>) =
            built.iter().partition(|row| row.caught + row.panicked > 0);
        let by_panic = caught.iter().filter(|row| row.caught == 0).count();
        let unexplained: Vec<_> = survivors.iter().filter(|row| row.harmless.is_none()).collect();
        say!("compiled: {} of {}", built.len(), self.rows.len());
        say!("caught: {}, {by_panic} of them by a panic", caught.len());
        say!("passed, and harmless: {}", survivors.len() - unexplained.len());
        say!("passed, and not in {HARMLESS_FILE}: {}", unexplained.len());
        unexplained.iter().for_each(|row| say!("    {:22} {}", row.name, row.what));
    }

    /// Prints how many rows meet a target, and names those that do not.
    fn print_bar(&self, what: &str, reaches: &dyn Fn(&Row) -> bool) {
        // Skip the mutants whose bug is a panic, because no check has to detect them.
        let rows: Vec<&Row> = self.rows.iter().filter(|row| !row.panics).collect();
        if rows.is_empty() {
            return;
        }
        let not = rows.iter().filter(|row| !reaches(row));
        let not: Vec<&str> = not.map(|row| row.name.as_str()).collect();
        say!("{what}: {} of {}", rows.len() - not.len(), rows.len());
        if !not.is_empty() {
            say!("    not {}", not.join(" "));
        }
    }

    pub(crate) fn exit_code(&self) -> u8 {
        if self.interrupted {
            return exit_code::INTERRUPTED;
        }
        if !self.generated && self.rows.iter().any(|row| row.does_not_compile.is_some()) {
            return exit_code::DOES_NOT_COMPILE;
        }
        if self.rows.iter().all(|row| self.is_good(row)) {
            exit_code::ALL_PASSED
        } else {
            exit_code::FAILED
        }
    }

    fn is_good(&self, row: &Row) -> bool {
        if self.variants {
            row.caught + row.panicked == 0
        } else if row.harmless.is_some() || row.does_not_compile.is_some() {
            true
        } else {
            self.gradings.unwrap_or(1) <= row.caught + if row.panics { row.panicked } else { 0 }
        }
    }
}
