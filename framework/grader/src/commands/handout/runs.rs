//! Builds the battery of a hand-out, and runs its tests.

use std::num::NonZeroU32;
use std::path::Path;

use crate::build::compile::{CargoProfile, build};
use crate::commands::grade::effort::is_light;
use crate::commands::grade::runs::make_runs;
use crate::commands::grade::submission::Submission;
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::lab::{student_crates, test_crates, version};
use crate::results::{self, Report};
use crate::run::plan::{ClockChoice, Plan, default_parallel_runs};
use crate::run::report::RunReport;
use crate::run::runner::Runner;
use crate::run::seeds::Seeds;
use crate::run::verdict::Verdict;
use crate::sandbox::Sandbox;
use crate::support::print::say;

/// Prints the number of runs, and each wrong one. Returns the number of wrong ones.
pub(super) fn report_wrong_runs(report: &Report, is_wrong: impl Fn(&&RunReport) -> bool) -> usize {
    let wrong: Vec<&RunReport> = report.runs().filter(is_wrong).collect();
    for result in &wrong {
        let test = &result.test;
        let verdict = result.verdict.name();
        say!("\n{test} under the {} clock: {verdict}\n{}", result.clock, result.text);
        if result.verdict == Verdict::Pass {
            result.notes().iter().for_each(|note| say!("note    {note}"));
        }
    }
    say!("        {} runs, {} of them wrong", report.runs().count(), wrong.len());
    wrong.len()
}

/// The runs of one check, each with one seed.
pub(super) struct Runs {
    /// The tests to run. `None` means all.
    pub(super) tests: Option<Vec<String>>,
    pub(super) clocks: ClockChoice,
}

impl Runs {
    pub(super) fn all(clocks: ClockChoice) -> Self {
        Self { tests: None, clocks }
    }
}

/// Builds the battery in `folder` into `target`, and runs each test with seed 1.
///
/// Never build it in the project's own target folder. Cargo would confuse the crates of the two,
/// and the project would then have a battery with the skeletons.
pub(super) fn run_tests(
    name: &str,
    folder: &Path,
    target: &Path,
    Runs { tests, clocks }: Runs,
) -> Result<Report, GradeError> {
    let flags = tests.as_deref().map(without_needless_optimisation).unwrap_or_default();
    let flags: Vec<_> = flags.iter().map(String::as_str).collect();
    let battery = build(folder, &flags, CargoProfile::Dev, Some(target))?;
    let mut grading = Grading::read_in_project(folder)?;
    // The skeletons fail under the virtual clock, and must be checked under the real one too.
    grading.file.real_only_if_virtual_passes = false;
    let plan = Plan {
        tests: tests.unwrap_or_else(|| grading.test_names().collect()),
        grading,
        clocks,
        runs: Some(NonZeroU32::MIN),
        seeds: Seeds::Counted(1),
        parallel_runs: default_parallel_runs(),
        shows_seeds: false,
        framework_hash: version::framework_hash(folder),
    };
    let runner = Runner::open(plan.grading.file.limits, Sandbox::PLAIN)?;
    let mut submissions = [Submission::new(name, Some(battery), &plan, Sandbox::PLAIN)];
    submissions[0].keep_in(results::latest(folder, "grade").join(name));
    make_runs(&mut submissions, &plan, &runner)?;
    let [submission] = submissions;
    Ok(submission.report)
}

/// Cargo flags that switch off optimisation for the students' crates that no CPU-heavy test in
/// `tests` runs.
fn without_needless_optimisation(tests: &[String]) -> Vec<String> {
    let is_busy =
        |krate| tests.iter().any(|test| !is_light(test) && test_crates::can_run(test, krate));
    let idle = student_crates::names().filter(|krate| !is_busy(krate));
    idle.map(|krate| format!("--config=profile.dev.package.{krate}.opt-level=0")).collect()
}
