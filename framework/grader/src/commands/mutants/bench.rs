//! Builds one mutant or variant, runs its tests, and makes its row of the matrix.

use std::path::Path;
use std::time::{Duration, Instant};

use lab_mutants::{with_probes, without_assertions};

use super::candidate::Candidate;
use super::hunt::Hunt;
use super::matrix::Row;
use super::report;
use crate::build::arguments::Optimisation;
use crate::build::reused::{DetachedBattery, ReusedCopies};
use crate::build::workspace::{Framework, NotBuilt};
use crate::commands::cli::MutantsArgs;
use crate::error::{GradeError, Indented};
use crate::lab::points::Grading;
use crate::lab::{student_crates, test_crates};
use crate::reports::files;
use crate::results::{self, Head};
use crate::run::picture::NoPicture;
use crate::run::report::RunReport;
use crate::run::runner::Runner;
use crate::students::intake::Sources;
use crate::support::interrupt::interrupted;
use crate::support::print::say;

/// With more seeds than this, optimising a mutant's code saves more time than it takes.
const FEW_SEEDS_MAX: u32 = 30;

/// Everything that the mutants of one command share.
pub(super) struct Bench<'a> {
    pub(super) options: &'a MutantsArgs,
    pub(super) grading: &'a Grading,
    /// All tests of the battery.
    pub(super) tests: &'a [String],
    pub(super) framework: &'a Framework,
    pub(super) copies: &'a ReusedCopies<'a>,
    pub(super) runner: &'a Runner,
}

impl Bench<'_> {
    /// The reference with the changes of `candidate`, and without its assertions.
    pub(super) fn sources(&self, candidate: &Candidate<'_>) -> Result<Sources, GradeError> {
        let mut sources = self.framework.reference()?;
        if let Some(own) = candidate.sources {
            sources = sources.only(|krate| !own.has_crate(krate));
            sources.files.extend(own.files.clone());
        }
        sources.files.extend(candidate.changed_files(&self.options.place.workspace)?);
        if self.options.audit {
            let probed = with_probes(sources.files, &self.options.place.workspace);
            sources.files = probed.map_err(|source| candidate.does_not_fit(source))?;
        }
        for krate in student_crates::names() {
            if let Some(root) = sources.files.get_mut(&format!("{krate}/src/lib.rs")) {
                *root = without_assertions(root);
            }
        }
        Ok(sources)
    }

    /// Tests `candidate`, whose code is `sources`. The build usually takes longer than the runs up
    /// to a catch. So the tests that are `likely` to catch it run first, on a battery with only the
    /// crates that they need.
    pub(super) fn measure(
        &self,
        candidate: &Candidate<'_>,
        sources: &Sources,
        likely: &[String],
    ) -> Result<Row, GradeError> {
        let Bench { options, grading, runner, .. } = *self;
        let mut hunt = Hunt::new(candidate, options, grading);
        let mut build_time = Duration::ZERO;
        let mut has_picture = false;
        for tests in hunt.split(self.tests, likely) {
            if tests.is_empty() || hunt.is_over() || interrupted() {
                continue;
            }
            let began = Instant::now();
            let battery = match self.build(sources, &tests)? {
                Ok(battery) => battery,
                Err(output) => return Ok(Row::does_not_compile(candidate, output)),
            };
            build_time += began.elapsed();
            let earlier_count = hunt.results.len();
            hunt.run(&tests, &battery.path, runner);
            let new_runs = &mut hunt.results[earlier_count..];
            new_runs.iter_mut().for_each(|run| run.quote(|file| sources.files.get(file).cloned()));
            if options.audit {
                for run in new_runs.iter_mut().filter(|run| run.verdict.is_failure()) {
                    run.variables = runner.variables_of(&battery.path, run);
                }
            }
            if options.picture
                && !has_picture
                && let Some(failed) = new_runs.iter().find(|run| candidate.is_caught_by(run))
            {
                self.draw(candidate.name, sources, &battery.path, failed)?;
                has_picture = true;
            }
        }
        if options.picture && !has_picture {
            say!("picture none of {}: {}", candidate.name, NoPicture::Passed);
        }
        let head = Head { clock: Some(options.clock), ..Head::new(sources.digest()) };
        let folder = results::latest(&options.place.workspace, "mutants").join(candidate.name);
        results::write(&folder, head, &hunt.results);
        if let Some(folder) = &options.reports {
            report::write(candidate.name, &hunt.results, grading, folder)?;
        }
        let mut row = Row::new(candidate, build_time, &hunt.results);
        row.points_lost = options.min_loss.and_then(|_| hunt.smallest_loss());
        Ok(row)
    }

    /// Builds a battery with only the crates that `tests` run. The inner error is the compiler's
    /// output.
    pub(super) fn build(
        &self,
        sources: &Sources,
        tests: &[&str],
    ) -> Result<Result<DetachedBattery, String>, GradeError> {
        let needed = sources.only(|it| tests.iter().any(|test| test_crates::can_run(test, it)));
        match self.copies.build(&needed, self.runner) {
            Ok(battery) => Ok(Ok(battery)),
            Err(NotBuilt::DoesNotCompile(why)) => Ok(Err(why.full)),
            Err(NotBuilt::Crashed(why) | NotBuilt::ByMachine(why) | NotBuilt::Refused(why)) => {
                Err(not_built(why))
            }
            Err(NotBuilt::Interrupted) => Err(not_built("it was interrupted".to_owned())),
        }
    }

    fn draw(
        &self,
        name: &str,
        sources: &Sources,
        battery: &Path,
        failed: &RunReport,
    ) -> Result<(), GradeError> {
        let file = self.options.place.workspace.join(format!("target/failures/{name}.html"));
        match self.runner.picture(battery, failed) {
            Ok(mut picture) => {
                picture.add_sources(|file| sources.files.get(file).cloned());
                files::write_page(&picture, &file)?;
                say!("picture {}", file.display());
            }
            Err(why) => say!("picture none of {name}: {why}"),
        }
        Ok(())
    }
}

/// Chooses the optimisation level for the mutants. Optimising only pays off with many runs.
pub(super) fn optimisation(options: &MutantsArgs) -> Optimisation {
    let has_many_runs =
        options.variants || (!options.witnesses && options.seeds.get() > FEW_SEEDS_MAX);
    if has_many_runs { Optimisation::Little } else { Optimisation::None }
}

fn not_built(why: String) -> GradeError {
    GradeError::Framework { what: "a mutant cannot be built", output: Indented(why) }
}
