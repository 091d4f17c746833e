//! The command line of the battery binary: the flags of Rust's own test harness, and the clock and
//! seed of the runs.

use std::ffi::OsString;
use std::io::IsTerminal;
use std::num::NonZeroUsize;

use lab_record::Clock;
use lexopt::{Arg, Error, Parser, ValueExt};

/// The text of `--help`. It explains each field of [`Args`].
pub(crate) const HELP: &str = include_str!("help.txt");

/// Environment variables, each with the flag that it replaces.
const VARIABLES: [(&str, &str); 3] =
    [("LAB_CLOCK", "--clock"), ("LAB_SEED", "--seed"), ("RUST_TEST_THREADS", "--test-threads")];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Format {
    #[default]
    Pretty,
    Terse,
    Json,
}

#[derive(Debug, Default)]
pub(crate) struct Args {
    filters: Vec<String>,
    skipped: Vec<String>,
    is_exact: bool,
    /// Whether only ignored tests or benchmarks are wanted. The battery has neither.
    selects_nothing: bool,
    pub(crate) clock: Clock,
    pub(crate) seed: Option<u64>,
    pub(crate) in_process: bool,
    pub(crate) list: bool,
    pub(crate) help: bool,
    pub(crate) no_capture: bool,
    pub(crate) show_output: bool,
    pub(crate) threads: Option<NonZeroUsize>,
    pub(crate) format: Format,
    pub(crate) is_colored: bool,
}

impl Args {
    /// The arguments of this process. A flag wins over its variable.
    pub(crate) fn of_process() -> Result<Self, Error> {
        let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
        let mut words = Vec::new();
        for (name, flag) in VARIABLES {
            let has_flag = std::env::args_os().any(|it| it.to_string_lossy().starts_with(flag));
            if let Some(value) = variable(name).filter(|_| !has_flag) {
                let word = OsString::from(format!("{flag}={value}"));
                Self::parse(vec![word.clone()]).map_err(|error| format!("{name}: {error}"))?;
                words.push(word);
            }
        }
        if variable("RUST_TEST_NOCAPTURE").is_some_and(|value| value != "0") {
            words.push("--no-capture".into());
        }
        if variable("NO_COLOR").is_some() {
            words.push("--color=never".into());
        }
        words.extend(std::env::args_os().skip(1));
        Self::parse(words)
    }

    fn parse(words: Vec<OsString>) -> Result<Self, Error> {
        let is_terminal = std::io::stdout().is_terminal();
        let mut args = Self { is_colored: is_terminal, ..Self::default() };
        let mut words = Parser::from_args(words);
        while let Some(word) = words.next()? {
            match word {
                Arg::Value(filter) => args.filters.push(filter.string()?),
                Arg::Long("clock") => args.clock = words.value()?.string()?.parse()?,
                Arg::Long("seed") => args.seed = Some(words.value()?.parse()?),
                Arg::Long("in-process") => args.in_process = true,
                Arg::Long("exact") => args.is_exact = true,
                Arg::Long("skip") => args.skipped.push(words.value()?.string()?),
                Arg::Long("list") => args.list = true,
                Arg::Long("no-capture" | "nocapture") => args.no_capture = true,
                Arg::Long("show-output") => args.show_output = true,
                Arg::Long("test-threads") => {
                    let threads = words.value()?.parse();
                    args.threads = Some(threads.or(Err("the number of threads is 1 or more"))?);
                }
                Arg::Long("format") => {
                    args.format = match words.value()?.to_str() {
                        Some("pretty") => Format::Pretty,
                        Some("terse") => Format::Terse,
                        Some("json") => Format::Json,
                        _ => return Err("the format is `pretty`, `terse` or `json`".into()),
                    }
                }
                Arg::Short('q') | Arg::Long("quiet") => args.format = Format::Terse,
                Arg::Long("color") => {
                    args.is_colored = match words.value()?.to_str() {
                        Some("auto") => is_terminal,
                        Some("always") => true,
                        Some("never") => false,
                        _ => return Err("--color takes `auto`, `always` or `never`".into()),
                    }
                }
                Arg::Short('h') | Arg::Long("help") => args.help = true,
                // Cargo and editors pass the remaining flags to every test binary.
                Arg::Long("ignored" | "bench") => args.selects_nothing = true,
                Arg::Long("include-ignored" | "test") => {}
                Arg::Short('Z') => drop(words.value()?),
                _ => return Err(word.unexpected()),
            }
        }
        Ok(args)
    }

    /// Whether the test with this name is selected.
    pub(crate) fn selects(&self, name: &str) -> bool {
        let matches = |filter: &String| match self.is_exact {
            true => name == filter,
            false => name.contains(filter.as_str()),
        };
        (self.filters.is_empty() || self.filters.iter().any(matches))
            && !self.skipped.iter().any(matches)
            && !self.selects_nothing
    }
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
        Args::parse(args.iter().map(OsString::from).collect()).expect("known flags")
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
            let error = Args::parse(vec![flag.into()]).err();
            assert!(!matches!(error, Some(Error::UnexpectedOption(_))), "{flag} is unknown");
        }
    }

    #[test]
    fn the_flags_of_editors_are_known() {
        let args = parse(&["--format=json", "-Z", "unstable-options", "--include-ignored"]);
        assert_eq!((args.format, args.filters.len()), (Format::Json, 0));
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
    fn there_are_no_ignored_tests_and_no_benchmarks() {
        assert!(selected(&["--ignored"]).is_empty(), "no test is ignored");
        assert!(selected(&["--bench"]).is_empty(), "no test is a benchmark");
        assert_eq!(selected(&["--include-ignored"]).len(), TESTS.len(), "nothing to add");
    }

    #[test]
    fn both_spellings_of_no_capture_are_known() {
        for spelling in ["--no-capture", "--nocapture"] {
            assert!(parse(&[spelling]).no_capture, "{spelling} shows what tests print");
        }
    }
}
