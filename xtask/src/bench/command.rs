//! The table of benchmarks, and the command that runs them.

use anyhow::{Result, ensure};
use xshell::Shell;

use super::driver::Bench;
use super::{
    checkout, class, commands, grading, handout, large_store, search, serve, state, stress,
};
use crate::figures::Figures;
use crate::steps;

/// The commit that benchmarks compare with by default: the last release.
const BASELINE: &str = "f6c7a54c";

type Step = steps::Step<fn(&mut Bench<'_>) -> Result<()>>;

const STEPS: &[Step] = &[
    Step::new("handout::first-test", "a student's first `cargo test 2A`", handout::first_test),
    Step::new("handout::next-test", "the same after an edit", handout::next_test),
    Step::new("handout::self-check", "a student's first self-check", handout::self_check),
    Step::new("handout::grade-2a", "grade one submission, 2A", handout::grade_2a),
    Step::new("handout::grade-all", "grade one submission, 2A to 3R", handout::grade_all),
    Step::new("handout::failure", "failing runs, with trails and pictures", handout::failure),
    Step::new("handout::stress", "a stress run of 2A to 2D", handout::stress),
    Step::new("handout::bug-hunt", "a stress run in which tests fail", handout::failing_stress),
    Step::new("handout::run-2", "2A to 2D in a release build", handout::run_2),
    Step::new("handout::run-3", "3A and 3B in a release build", handout::run_3),
    Step::new("stress::short", "a stress run that is too short to optimise", stress::short),
    Step::new("stress::default", "1,000 seeds of 2A to 2D", stress::default),
    Step::new("stress::release", "labs 2 and 3 with `--profile release`", stress::release),
    Step::new("commands::handout", "write and update a hand-out", commands::handout),
    Step::new("commands::replay", "replay a run, and draw it", commands::replay),
    Step::new("commands::grade", "grade the working tree", commands::working_tree),
    Step::new("commands::merge", "merge the shards of a stress run", commands::merge),
    Step::new("commands::watch", "`watch`, against the baseline's `cargo test`", commands::watch),
    Step::new("commands::go", "test a solution in Go", commands::go),
    Step::new("grading::cost", "a default grading of correct code", grading::cost),
    Step::new("grading::luck", "the points of flaky code under ten secrets", grading::luck),
    Step::new("class::usual", "grade, decide, undo and merge for 100 students", class::usual),
    Step::new("class::large", "the same for 1,000 students", class::large),
    Step::new("search::cost", "the randomized tests of a grading", search::cost),
    Step::new("search::catch", "the time until they catch a rare mutant", search::catch),
    Step::new("state", "the time and space of real state in reports", state::measure),
    Step::new("lab5", "a grading of lab 5, against one of lab 2", checkout::lab5),
    Step::new("checker", "the linearizability checker", checkout::checker),
    Step::new("serve::etcd", "three real servers, against etcd", serve::measure),
    Step::new("serve::large", "small writes with 10 MiB stored", large_store::measure),
    Step::new("serve::memory", "a server with 1 MiB and with 20 MiB", large_store::memory),
    Step::new("clone::test", "`cargo test` in a fresh clone", checkout::cold_test),
    Step::new("clone::ci", "`.ci/run` in a fresh clone", checkout::cold_ci),
];

#[derive(clap::Args)]
#[command(after_help = steps::help(STEPS))]
pub(crate) struct Args {
    /// Groups (`handout`) or single steps. The command fails if one misses its target
    #[arg(required = true)]
    steps: Vec<String>,
    /// The commit to compare with. Its builds stay in target/bench
    #[arg(long, value_name = "COMMIT", default_value = BASELINE)]
    baseline: String,
}

impl Args {
    pub(crate) fn for_group(group: &str) -> Self {
        Args { steps: vec![group.to_owned()], baseline: BASELINE.to_owned() }
    }

    pub(crate) fn run(&self, sh: &Shell, figures: &mut Figures) -> Result<()> {
        let missed = self.measure(sh, figures)?;
        ensure!(missed.is_empty(), "missed targets:\n  {}", missed.join("\n  "));
        Ok(())
    }

    /// Runs the selected benchmarks, and returns the comparisons that miss their targets.
    fn measure(&self, sh: &Shell, figures: &mut Figures) -> Result<Vec<String>> {
        let selected = steps::select(STEPS, &self.steps)?;
        let mut bench = Bench::new(sh, &self.baseline, figures)?;
        steps::run_all("bench", &selected, |step| (step.run)(&mut bench))?;
        Ok(bench.missed)
    }
}

/// Runs a group of benchmarks for a release. A missed target is printed, but does not fail the
/// release.
pub(crate) fn publish(sh: &Shell, group: &str, figures: &mut Figures) -> Result<()> {
    Args::for_group(group).measure(sh, figures).map(drop)
}

/// Like [`publish`], for a group whose figures only compare the lab with its last release.
pub(crate) fn print(sh: &Shell, group: &str) -> Result<()> {
    publish(sh, group, &mut Figures::default())
}
