//! The command line of the battery binary: the flags of `libtest-mimic`, several filters, and the
//! clock and seed of the runs.

use std::ffi::OsString;
use std::num::NonZeroU32;

use clap::{Parser, ValueEnum};
use lab_record::ClockKind;
use lab_rules::Breach;
use libtest_mimic::{Arguments, ColorSetting, FormatSetting};

/// The text of `--help`.
const HELP: &str = include_str!("help.txt");

#[derive(Debug, Parser)]
#[command(name = "battery", override_help = HELP, args_override_self = true)]
pub(crate) struct Args {
    #[command(flatten)]
    pub(crate) libtest: Arguments,
    /// The filters after the first one.
    more_filters: Vec<String>,
    #[arg(long)]
    clock: Option<ClockKind>,
    #[arg(long)]
    pub(crate) seed: Option<u64>,
    #[arg(long)]
    pub(crate) trials: Option<NonZeroU32>,
    #[arg(long)]
    pub(crate) in_process: bool,
    #[arg(long, conflicts_with_all = ["clock", "seed"])]
    pub(crate) failed: bool,
    #[arg(long)]
    pub(crate) fail_fast: bool,
    #[arg(long, value_parser = violation)]
    pub(crate) fail_on: Option<Breach>,
    #[arg(long, value_parser = rule_id)]
    pub(crate) rule: Option<&'static str>,
    /// The battery gives this to its child processes. They then also print their results as data.
    #[arg(long, value_enum)]
    pub(crate) as_child: Option<Detail>,
    /// The battery gives this to a child process if a `Debug` has ended the first one.
    #[arg(long)]
    pub(crate) without_state: bool,
    /// Rust's own harness knows this spelling of `--nocapture`, too.
    #[arg(long)]
    no_capture: bool,
}

/// How much a child process finds out about a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Detail {
    Verdict,
    Trail,
    Picture,
}

/// Why no test is run.
pub(crate) enum NotRun {
    Help,
    UsageError(String),
}

impl Args {
    /// Parses the arguments of this process. A flag overrides its environment variable.
    pub(crate) fn from_process() -> Result<Self, NotRun> {
        let mut args = Self::from_words(std::env::args_os().skip(1))?;
        let libtest = &mut args.libtest;
        args.clock = or_variable(args.clock, "LAB_CLOCK", "")?;
        args.seed = or_variable(args.seed, "LAB_SEED", "")?;
        libtest.test_threads = or_variable(libtest.test_threads, "RUST_TEST_THREADS", THREADS)?;
        if libtest.test_threads == Some(0) {
            return Err(NotRun::UsageError(THREADS.to_owned()));
        }
        libtest.nocapture |= variable("RUST_TEST_NOCAPTURE").is_some_and(|value| value != "0");
        if variable("NO_COLOR").is_some() {
            libtest.color.get_or_insert(ColorSetting::Never);
        }
        Ok(args)
    }

    fn from_words(words: impl Iterator<Item = OsString>) -> Result<Self, NotRun> {
        match Self::try_parse_from(std::iter::once("battery".into()).chain(words)) {
            Ok(mut args) => {
                args.libtest.nocapture |= args.no_capture;
                Ok(args)
            }
            Err(error) if error.kind() == clap::error::ErrorKind::DisplayHelp => Err(NotRun::Help),
            Err(error) => {
                let text = error.to_string();
                let first_line = text.lines().next().unwrap_or_default();
                Err(NotRun::UsageError(first_line.trim_start_matches("error: ").to_owned()))
            }
        }
    }

    pub(crate) fn help() -> &'static str {
        HELP
    }

    pub(crate) fn clock(&self) -> ClockKind {
        self.clock.unwrap_or_default()
    }

    /// Whether the output is for people, with a line for each test.
    pub(crate) fn is_pretty(&self) -> bool {
        !self.libtest.quiet && self.libtest.format.is_none_or(|it| it == FormatSetting::Pretty)
    }

    /// Whether the output is for an editor or another program.
    pub(crate) fn is_json(&self) -> bool {
        !self.libtest.quiet && self.libtest.format == Some(FormatSetting::Json)
    }

    /// Whether to list or run a selected test: `--ignored` keeps only the ignored ones. A test is
    /// ignored if the submission lacks its lab.
    pub(crate) fn wants(&self, is_ignored: bool) -> bool {
        is_ignored || !self.libtest.ignored
    }

    /// Whether the test with this name is selected. The battery has no benchmarks.
    pub(crate) fn selects(&self, name: &str) -> bool {
        let Arguments { filter, skip, exact, bench, .. } = &self.libtest;
        let is_match = |filter: &str| if *exact { name == filter } else { name.contains(filter) };
        let matches = |filter: &String| is_match(filter) || is_match(&with_capital_part(filter));
        let is_wanted = filter.is_none() || filter.iter().chain(&self.more_filters).any(matches);
        is_wanted && !skip.iter().any(matches) && !bench
    }
}

/// Turns `2a` into `2A`, and `2b::rejoin` into `2B::rejoin`. A part begins with a digit.
fn with_capital_part(filter: &str) -> String {
    let (part, rest) = filter.split_at(filter.find(':').unwrap_or(filter.len()));
    let is_part = part.starts_with(|first: char| first.is_ascii_digit());
    if is_part { part.to_ascii_uppercase() + rest } else { filter.to_owned() }
}

fn violation(name: &str) -> Result<Breach, &'static str> {
    Breach::from_name(name).ok_or("no warning has this name; copy it from a `replay` line")
}

fn rule_id(id: &str) -> Result<&'static str, &'static str> {
    lab_rules::rule(&id.to_ascii_uppercase()).map(|rule| rule.id).ok_or("there is no such rule")
}

const THREADS: &str = "the number of threads is 1 or more";

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// The value of `flag`, or else of the environment variable `name`. A non-empty `hint` replaces the
/// parser's error message.
fn or_variable<T>(flag: Option<T>, name: &str, hint: &str) -> Result<Option<T>, NotRun>
where
    T: std::str::FromStr<Err: ToString>,
{
    let (None, Some(text)) = (&flag, variable(name)) else { return Ok(flag) };
    text.parse().map(Some).map_err(|error: T::Err| {
        let why = if hint.is_empty() { error.to_string() } else { hint.to_owned() };
        NotRun::UsageError(format!("{name}: {why}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const TESTS: [&str; 8] = [
        "2A::initial_election",
        "2A::re_election",
        "2A::many_elections",
        "2C::persist1",
        "2C::persist2",
        "2C::persist3",
        "2C::figure8",
        "2C::figure8_unreliable",
    ];

    fn parse(args: &[&str]) -> Args {
        Args::from_words(args.iter().map(OsString::from))
            .unwrap_or_else(|_| panic!("{args:?} are known"))
    }

    #[track_caller]
    fn selected(args: &[&str]) -> Vec<&'static str> {
        let args = parse(args);
        TESTS.into_iter().filter(|name| args.selects(name)).collect()
    }

    #[test]
    fn every_flag_of_the_help_is_known() {
        let flags = HELP.split_whitespace().filter(|word| word.starts_with("--"));
        let flags: Vec<&str> = flags.collect();
        assert!(flags.contains(&"--seed"), "the test finds the flags: {flags:?}");
        for flag in flags {
            let error = Args::try_parse_from(["battery", flag]).err().map(|error| error.kind());
            assert_ne!(error, Some(clap::error::ErrorKind::UnknownArgument), "{flag} is unknown");
        }
    }

    #[test]
    fn the_flags_of_editors_are_known() {
        let args = parse(&["--format=json", "-Z", "unstable-options", "--include-ignored"]);
        assert_eq!((args.libtest.format, args.libtest.filter), (Some(FormatSetting::Json), None));
    }

    #[test]
    fn without_filter_everything_is_selected() {
        assert_eq!(selected(&[]).len(), TESTS.len(), "all tests");
    }

    #[test]
    fn a_test_is_selected_by_any_of_several_filters() {
        assert_eq!(
            selected(&["2C::persist", "initial_election"]),
            ["2A::initial_election", "2C::persist1", "2C::persist2", "2C::persist3"],
            "in the order of the table"
        );
    }

    #[test]
    fn a_part_is_selected_by_its_name() {
        assert_eq!(selected(&["2A"]).len(), 3, "2A has three tests");
    }

    #[test]
    fn only_a_part_may_have_the_other_case() {
        assert_eq!(selected(&["2a"]), selected(&["2A"]));
        assert_eq!(selected(&["--exact", "2c::figure8"]), ["2C::figure8"]);
        assert_eq!(selected(&["--skip", "2c"]), selected(&["2A"]));
        assert_eq!(selected(&["c::"]), [""; 0], "it does not begin with a part");
    }

    #[test]
    fn skip_wins_over_filter() {
        assert_eq!(
            selected(&["2A", "--skip", "re_el", "--skip", "many"]),
            ["2A::initial_election"],
            "all tests that no filter skips"
        );
    }

    #[test]
    fn exact_asks_for_the_whole_name() {
        assert_eq!(
            selected(&["--exact", "2C::figure8"]),
            ["2C::figure8"],
            "not the unreliable one"
        );
        assert!(selected(&["--exact", "figure8"]).is_empty(), "a part of a name is not enough");
    }

    #[test]
    fn there_are_no_benchmarks() {
        assert!(selected(&["--bench"]).is_empty(), "no test is a benchmark");
        assert_eq!(selected(&["--include-ignored"]).len(), TESTS.len(), "nothing to add");
    }

    #[test]
    fn both_spellings_of_no_capture_are_known() {
        for spelling in ["--no-capture", "--nocapture"] {
            assert!(parse(&[spelling]).libtest.nocapture, "{spelling} shows what tests print");
        }
    }
}
