//! The flags of a grading.

use std::num::{NonZeroU32, NonZeroU64, NonZeroUsize};
use std::path::PathBuf;

use clap::Args;
use clap::builder::TypedValueParser;

use super::{BatteryArgs, Profile, ScaleArgs};
use crate::lab::points::{Grading, PerClock, run_count};
use crate::run::plan::{ClockChoice, Plan, default_parallel_runs};
use crate::run::seeds::Seeds;
use crate::run::shard::Shard;
use crate::sandbox::{Level, Required};

#[derive(Debug, Args)]
pub(crate) struct GradeArgs {
    /// The tests to grade: parts (`2A`), tests (`2A::initial_election`) or tests without their part
    /// (`initial_election`). Without arguments, all tests of the points file
    #[arg(value_name = "PART|TEST")]
    pub(crate) selection: Vec<String>,

    /// Run only the tests that failed when they last ran, with the same seeds. This gives no points
    #[arg(long, conflicts_with_all = ["clock", "seed", "runs", "json", "out", "autolab"])]
    pub(crate) failed: bool,

    /// Stop at the first failure. There are points only if every run passes
    #[arg(long, conflicts_with_all = ["json", "out", "autolab"])]
    pub(crate) fail_fast: bool,

    /// The clock to grade under [default: both]
    #[arg(long, value_enum)]
    pub(crate) clock: Option<ClockChoice>,

    /// Use public seeds: N for the first run of a test, and the next numbers for further runs
    /// [default: 1; with --out, secret seeds]
    #[arg(long, value_name = "N", conflicts_with = "secret")]
    pub(crate) seed: Option<u64>,

    /// How many runs each test has under the chosen clock; with both clocks, under the virtual one.
    /// At most 10000 [default: from tests/grading.toml, with more for mixed results]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).try_map(run_count))]
    pub(crate) runs: Option<NonZeroU32>,

    /// Forget the --runs that the folder of results remembers
    #[arg(long, requires = "out", conflicts_with = "runs")]
    pub(crate) default_runs: bool,

    /// How many runs under the virtual clock happen at once [default: one per core]
    #[arg(long, value_name = "N")]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// How many runs under the real clock happen at once; they sleep most of the time [default:
    /// sixteen per core; with `--clock real`, six]
    #[arg(long, value_name = "N")]
    pub(crate) real_jobs: Option<NonZeroUsize>,

    /// Also write the results to FILE, as docs/formats.md describes
    #[arg(long, value_name = "FILE")]
    pub(crate) json: Option<PathBuf>,

    /// Grade submissions. The first argument is a submission, a folder with several, or the
    /// download of a learning platform. A submission is a folder, .tar.gz, .tgz, .tar or .zip.
    /// DIR gets the results, and remembers the parts and each flag that affects a grade or the sandbox
    #[arg(long, value_name = "DIR", conflicts_with_all = ["json", "battery"])]
    pub(crate) out: Option<PathBuf>,

    /// Derive the seeds from the secret in FILE and the graded code [default: a secret that the folder
    /// of results makes]
    #[arg(long, value_name = "FILE", requires = "out")]
    pub(crate) secret: Option<PathBuf>,

    /// Name the secret seeds in Gradescope's results.json too
    #[arg(long, requires = "out")]
    pub(crate) show_seeds: bool,

    /// The list of the students: the gradebook that your learning platform exports, or a table whose first
    /// column names the submissions [default: roster.csv among the submissions, or the last one]
    #[arg(long, value_name = "FILE", requires = "out")]
    pub(crate) roster: Option<PathBuf>,

    /// The column of the export that gets the points [default: one with a title like `Lab 2A`]
    #[arg(long, value_name = "TITLE", requires = "out")]
    pub(crate) column: Option<String>,

    #[command(flatten)]
    pub(crate) scaling: ScaleArgs,

    /// For the graded students, take back the grades that were entered on the learning platform. Excused students stay excused
    #[arg(long, requires = "out")]
    pub(crate) overwrite: bool,

    /// Treat each file as a different student's, even if its name looks like one of a learning platform
    #[arg(long, requires = "out")]
    pub(crate) no_platform: bool,

    /// Grade one share of the submissions: `3/8` is the third of eight. `./grade.sh merge` combines
    /// the results [default: read from the variables of job arrays and CI]
    #[arg(long, value_name = "I/N", requires = "out", conflicts_with = "shards")]
    pub(crate) shard: Option<Shard>,

    /// The number of shares, if a variable only gives the index
    #[arg(long, value_name = "N", requires = "out")]
    pub(crate) shards: Option<NonZeroU64>,

    /// End stdout with the line of JSON that Autolab reads; with --out, only for a single
    /// submission
    #[arg(long)]
    pub(crate) autolab: bool,

    /// How runs are isolated [default: `contained` for submissions, and `only-watched` for the
    /// working tree]
    #[arg(long, value_enum, value_name = "LEVEL")]
    pub(crate) sandbox: Option<Level>,

    /// The weakest sandbox to accept [default: for submissions, that of --sandbox]
    #[arg(long, value_enum, value_name = "LEVEL")]
    pub(crate) require_sandbox: Option<Required>,

    /// The build of the framework. `release` also optimises all student code. The results are the same
    /// [default: the one that is done first]
    #[arg(long, value_enum, conflicts_with = "battery")]
    pub(crate) profile: Option<Profile>,

    #[command(flatten)]
    pub(crate) battery: BatteryArgs,
}

impl GradeArgs {
    /// The plan for each submission.
    pub(crate) fn plan(
        &self,
        grading: Grading,
        tests: Vec<String>,
        seeds: Seeds,
        clocks: ClockChoice,
        runs: Option<NonZeroU32>,
    ) -> Plan {
        let framework_hash = self.battery.framework_hash();
        let mut parallel_runs = default_parallel_runs();
        if clocks == ClockChoice::Both {
            // The CPU-heavy tests run only under the virtual clock, so more real-clock runs fit on
            // a core.
            parallel_runs.real_clock = 16 * parallel_runs.virtual_clock;
        }
        let parallel_runs = PerClock {
            virtual_clock: self.jobs.map_or(parallel_runs.virtual_clock, usize::from),
            real_clock: self.real_jobs.map_or(parallel_runs.real_clock, usize::from),
        };
        Plan {
            grading,
            tests,
            clocks,
            runs,
            seeds,
            parallel_runs,
            shows_seeds: self.show_seeds,
            framework_hash,
        }
    }

    /// The strongest sandbox for the working tree.
    pub(crate) fn sandbox_at_most(&self) -> Level {
        let is_asked = self.require_sandbox.is_some();
        self.sandbox.unwrap_or(if is_asked { Level::Contained } else { Level::OnlyWatched })
    }
}
