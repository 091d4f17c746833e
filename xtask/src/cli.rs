//! The command line.

use anyhow::Result;
use clap::Parser;

use crate::checks::pictures;
use crate::figures::Figures;
use crate::{bench, book, ci, dist, python, release, setup, shell, validate};

const WHEN_TO_RUN: &str = "\
What to run after a change of:
  anything                           check, then ci; CONTRIBUTING.md has the slow jobs of each folder
  a checker or a targeted test       validate RULE; if a checker is stricter, validate labN
  a fault generator                  validate labN, soak PART --runs 100, bench search
  the text or the causes of reports  validate reports, reports tuning, reports several
  a skeleton or the hand-out         ci solutions
  a page or a link in the docs       book
  a command or a sample in the docs  ci manual
  the grader                         ci grader; for the sandbox or the intake, release grader::corpus
  lab 5                              validate lab5
  framework/serve/                   ci serve, release serve, bench serve
  the runtime                        release platforms";

/// Checks, measures and releases the lab
#[derive(Parser)]
#[command(bin_name = "cargo xtask", after_help = WHEN_TO_RUN)]
#[allow(private_interfaces, reason = "callers only parse and run a task")]
pub enum Task {
    /// Install the programs for `check` and `ci`, or for other commands. Nothing else installs any
    Setup {
        /// The commands to prepare
        #[arg(default_value = "ci")]
        toolsets: Vec<setup::Toolset>,
    },
    /// Check the format, run the lints, and run `cargo test`
    Check,
    /// Run the checks of CI: the fast tier, which every change must pass, or others
    Ci(ci::Args),
    /// Check the battery's verdicts: mutants must fail, and variants and other Rafts must pass
    Validate(validate::Args),
    /// Run every long check, and write the published figures. It resumes after an interruption
    Release(release::Args),
    /// Compare the speed with that of a release, or of etcd
    Bench(bench::Args),
    /// Grade the correct solutions with many seeds, and fail for any failure or warning
    Soak {
        /// Arguments for ./grade.sh, such as `2R 3R --runs 100`
        #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
    /// Measure how well reports lead to bugs (docs/mutants.md). It resumes from target/reports
    Reports {
        /// Several mutants at once, mutants with harmless habits, or bugs in other code.
        /// Use `held-out` only for a published figure
        #[arg(value_parser = ["several", "habits", "tuning", "held-out"])]
        set: String,
        /// Draws the bugs
        #[arg(long, default_value_t = 1)]
        seed: u64,
    },
    /// Build the manual as a searchable site in target/book/html, and check its links
    Book,
    /// Test pictures of failures in a browser
    Pictures(pictures::Args),
    /// Build the release archive for this machine, and print its path
    Archive,
    /// Build cargo's packages of the last commit, and print their paths. `raftlab` carries the lab
    Package,
}

impl Task {
    /// Runs the task in the project's root.
    ///
    /// # Errors
    /// If a check fails, or cannot run.
    pub fn run(self) -> Result<()> {
        let sh = &shell::new()?;
        let unpublished = &mut Figures::default();
        match self {
            Task::Setup { toolsets } => toolsets.iter().try_for_each(|it| it.install(sh)),
            Task::Check => ci::check(sh),
            Task::Ci(args) => args.run(sh),
            Task::Validate(args) => args.run(sh, unpublished),
            Task::Release(args) => args.run(sh),
            Task::Bench(args) => args.run(sh, unpublished),
            Task::Soak { arguments } => python::run(sh, "soak", arguments, unpublished),
            Task::Reports { set, seed } => python::reports(sh, &set, seed, unpublished),
            Task::Book => book::build(sh),
            Task::Pictures(args) => args.run(sh),
            Task::Archive => dist::archive::build(sh).map(|it| println!("{}", it.display())),
            Task::Package => {
                dist::packages::build(sh)?.iter().for_each(|it| println!("{}", it.display()));
                Ok(())
            }
        }
    }
}
