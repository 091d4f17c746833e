//! The flags of `mutants`.

use std::num::{NonZeroU32, NonZeroUsize};
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use lab_record::ClockKind;

use super::{PlaceArgs, Profile};

/// Mutation testing: builds each mutant of the catalogue, runs the battery on it, and prints
/// which tests caught it
#[derive(Debug, Args)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct MutantsArgs {
    /// The mutants to build: rules (`E5`), ways to break them (`E5b`), or mutants (`E5b2`); with
    /// --variants, names of variants. Without arguments, everything
    #[arg(value_name = "RULE|MUTANT")]
    pub(crate) selection: Vec<String>,

    /// Build the correct variants instead of the mutants. No test may fail one
    #[arg(long)]
    pub(crate) variants: bool,

    /// Build the mutants in FILE, which `cargo mutants --list --json` has written. A word selects
    /// those whose names begin with it. Only those in selftest/harmless.toml may pass
    #[arg(long, value_name = "FILE", conflicts_with = "variants")]
    pub(crate) generated: Option<PathBuf>,

    /// Build each folder in DIR as a mutant: its crates replace those of the reference. The code
    /// runs without a sandbox, so this is not for students' submissions
    #[arg(long, value_name = "DIR", conflicts_with_all = ["variants", "generated", "witnesses"])]
    pub(crate) sources: Option<PathBuf>,

    /// Count only harm as a catch, and no minor failure
    #[arg(long, conflicts_with_all = ["picture", "resume"])]
    pub(crate) only_harm: bool,

    /// Repeat the runs in selftest/witnesses.toml, which show that latent violations can cause harm. If
    /// one no longer does, try the next seeds, up to --seeds in all
    #[arg(long, conflicts_with_all = [
        "variants", "generated", "only_harm", "gradings", "first_seed", "until", "tests", "clock",
        "json", "resume", "picture",
    ])]
    pub(crate) witnesses: bool,

    /// How many seeds to use
    #[arg(long, value_name = "N", default_value = "1")]
    pub(crate) seeds: NonZeroU32,

    /// Simulate N gradings, each with --seeds seeds of its own and until its first catch. Each grading
    /// must catch the mutant
    #[arg(long, value_name = "N", conflicts_with_all = ["variants", "until"])]
    pub(crate) gradings: Option<NonZeroU32>,

    /// With --gradings: go on after the first catch, until the mutant has lost this many points
    #[arg(long, value_name = "POINTS", requires = "gradings")]
    pub(crate) min_loss: Option<NonZeroU32>,

    /// At most this many trials in each run of a randomized test
    #[arg(long, value_name = "N", conflicts_with_all = ["picture", "audit", "witnesses"])]
    pub(crate) trials: Option<NonZeroU32>,

    /// The first seed
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(crate) first_seed: u64,

    /// When to go on to the next seed
    #[arg(long, value_enum, default_value = "caught")]
    pub(crate) until: Until,

    /// Only tests whose names contain one of these, comma-separated
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    pub(crate) tests: Vec<String>,

    /// The clock to run under
    #[arg(long, value_name = "CLOCK", default_value = "virtual")]
    pub(crate) clock: ClockKind,

    /// How many mutants run at once [default: one per core]
    #[arg(long, value_name = "N")]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// The build of the framework. `dev` is done first for a few mutants
    #[arg(long, value_enum, default_value = "release")]
    pub(crate) profile: Profile,

    /// Also write the matrix to FILE, as docs/formats.md describes
    #[arg(long, value_name = "FILE")]
    pub(crate) json: Option<PathBuf>,

    /// Also write the causes and failures that a report would have, as DIR/MUTANT.json
    #[arg(long, value_name = "DIR", conflicts_with = "witnesses")]
    pub(crate) reports: Option<PathBuf>,

    /// Let each mutant show its real state, and add that to each failure in --reports
    #[arg(long, requires = "reports", conflicts_with_all = ["clock", "only_harm"])]
    pub(crate) audit: bool,

    /// Keep each finished row in DIR, and measure only the rows that are missing there or outdated.
    /// A mutant then begins with the test that caught it last
    #[arg(long, value_name = "DIR", conflicts_with = "picture")]
    pub(crate) resume: Option<PathBuf>,

    /// Also write a page with the effect of the bug: the first failure, as
    /// target/failures/MUTANT.html
    #[arg(long)]
    pub(crate) picture: bool,

    /// List the selected mutants, and build nothing
    #[arg(long)]
    pub(crate) list: bool,

    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

/// When to stop testing a mutant with one seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Until {
    /// When a test has failed
    Caught,
    /// When a classic test has failed, and also one of the X parts
    Columns,
    /// When all tests have run
    Over,
}

const AFTER_HELP: &str = "\
Exit codes:
  0          every mutant was caught, no variant failed
  1          a mutant was never caught, or a variant failed a test whose limits it respects
  3          usage: an unknown rule or mutant; a change that does not fit the reference any more
  4          nothing was selected
  5          a mutant does not compile
  120..124   infrastructure, as for a grading
  130        interrupted; the matrix so far was printed";
