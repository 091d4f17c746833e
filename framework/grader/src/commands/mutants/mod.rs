//! Measures the battery: builds Rafts with deliberate bugs, and correct ones of another design,
//! and runs the battery for each.
//!
//! The grader builds a mutant like a submission, but without the reference's own assertions
//! (`lab_mutants::without_assertions`), because the battery itself must find the bug. If the mutant
//! panics, the matrix counts that in a column of its own, and not as a catch.

mod bench;
mod candidate;
mod folders;
mod hunt;
mod matrix;
mod report;
mod resume;
mod witnesses;

use lab_mutants::{BaseSolution, Catalogue, Generated, Witness};

use crate::build;
use crate::build::base::Base;
use crate::build::reused::ReusedCopies;
use crate::build::workspace::Framework;
use crate::commands::cli::{MutantsArgs, Profile};
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::points::Grading;
use crate::lab::{optional, own_scenarios};
use crate::reports::files;
use crate::run::plan::default_parallel_runs;
use crate::run::pool::in_parallel;
use crate::run::runner::Runner;
use crate::run::selection::with_named_parts;
use crate::sandbox::Sandbox;
use crate::support::interrupt::interrupted;
use crate::support::print::say;
use bench::Bench;
use candidate::Candidate;
use matrix::Matrix;

pub(crate) fn run(options: &MutantsArgs) -> Result<u8, GradeError> {
    let workspace = &options.place.workspace;
    let catalogue = Catalogue::read(workspace)?;
    let generated = options.generated.as_ref().map(|list| Generated::read_all(list, workspace));
    let generated = generated.transpose()?;
    let witnesses = if options.witnesses { Witness::read_all(workspace)? } else { Vec::new() };
    let folders = options.sources.as_deref().map_or(Ok(Vec::new()), folders::read_all)?;
    let candidates = options.select(&catalogue, generated.as_deref(), &witnesses, &folders)?;
    for candidate in &candidates {
        candidate.changed_files(workspace)?;
    }
    let mut grading =
        with_named_parts(Grading::read_in_project(workspace)?, workspace, &options.tests)?;
    if candidates.iter().any(|it| it.base != BaseSolution::Plain) {
        grading = grading.with_optional(workspace, &optional::parts(|_| true))?;
    }
    let is_unknown = |part: &&String| !grading.test_names().any(|test| test.contains(*part));
    if let Some(part) = options.tests.iter().find(is_unknown) {
        let why = format!("there is no test whose name contains `{part}`");
        return Err(GradeError::usage(why, "cargo test --test battery -- --list"));
    }
    if options.list {
        candidates.iter().for_each(|it| say!("{:24} {}", it.name, it.what));
        return Ok(exit_code::ALL_PASSED);
    }

    let base = match options.profile {
        Profile::Dev => Base::WorkingTree,
        Profile::Release => Base::Optimised,
    };
    let framework = Framework::prepare(workspace, &grading, base)?;
    let mut tests = build::tests(&framework.battery)?;
    // A mutant is built like a submission, so it lacks the user's own scenarios.
    tests.retain(|test| !own_scenarios::has(test));
    let mut runner = Runner::open(grading.file.limits, Sandbox::PLAIN)?;
    runner.trials_max = options.trials;
    let copies = &ReusedCopies::new(&framework, bench::optimisation(options));
    let bench = Bench {
        options,
        grading: &grading,
        tests: &tests,
        framework: &framework,
        copies,
        runner: &runner,
    };
    let width = options.jobs.map_or(default_parallel_runs().virtual_clock, usize::from);
    if options.witnesses {
        return witnesses::check(&bench, &candidates, width);
    }
    let mut matrix = Matrix::new(options);
    let measure = |candidate: &Candidate<'_>| {
        let row = bench.sources(candidate).and_then(|sources| match &options.resume {
            Some(folder) => resume::kept_or_measured(&bench, candidate, &sources, folder),
            None => bench.measure(candidate, &sources, candidate.first),
        });
        // Ctrl-C also makes a build fail. Ignore that error, so that the matrix so far is printed.
        (row.is_ok() || !interrupted()).then_some(row)
    };
    let mut first_error = None;
    in_parallel(width, candidates.iter(), measure, |row| {
        match row {
            Ok(row) => matrix.add(row),
            Err(error) => first_error = Some(error),
        }
        first_error.is_none()
    })?;
    first_error.map_or(Ok(()), Err)?;
    matrix.finish(interrupted());
    if let Some(path) = &options.json {
        files::write_json(&matrix, path)?;
    }
    Ok(matrix.exit_code())
}
