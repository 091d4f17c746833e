//! Measures the battery: builds Rafts with deliberate mistakes, and correct ones of another design,
//! and runs the battery for each.
//!
//! The grader builds a mutant like a submission, but without the reference's own assertions
//! (`lab_mutants::without_assertions`): the battery should find the mistake, and not the program
//! that has it. If the mutant itself panics, the matrix counts that in a column of its own, and not
//! as a catch.

mod candidate;
mod hunt;
mod matrix;

use std::time::Instant;

use lab_mutants::{Catalogue, Generated, apply, without_assertions};

use crate::build;
use crate::build::arguments::Optimisation;
use crate::build::base::Base;
use crate::build::workspace::{Framework, NotBuilt};
use crate::commands::cli::MutantsArgs;
use crate::error::{GradeError, Indented};
use crate::exit_code;
use crate::lab::own_scenarios;
use crate::lab::points::Grading;
use crate::lab::{student_crates, test_crates};
use crate::reports::files;
use crate::results::{self, Head};
use crate::run::picture::NoPicture;
use crate::run::plan::default_widths;
use crate::run::pool::in_parallel;
use crate::run::runner::Runner;
use crate::sandbox::Sandbox;
use crate::support::interrupt::interrupted;
use crate::support::print::say;
use candidate::Candidate;
use matrix::{Matrix, Row};

pub(crate) fn run(options: &MutantsArgs) -> Result<u8, GradeError> {
    let workspace = &options.place.workspace;
    let grading = Grading::of_project(workspace)?;
    let catalogue = Catalogue::read(workspace)?;
    let generated = options.generated.as_ref().map(|list| Generated::read_all(list, workspace));
    let generated = generated.transpose()?;
    let candidates = options.select(&catalogue, generated.as_deref())?;
    for candidate in &candidates {
        apply(candidate.changes, workspace).map_err(|source| candidate.does_not_fit(source))?;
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

    let framework = Framework::prepare(workspace, grading.file.build, Base::Optimised)?;
    let mut tests = build::tests(&framework.battery)?;
    // A mutant is built like a submission, so it lacks the user's own scenarios.
    tests.retain(|test| !own_scenarios::has(test));
    let runner = Runner::open(grading.file.limits, Sandbox::PLAIN)?;
    let mut matrix = Matrix::new(options);
    let measure = |candidate: &Candidate<'_>| {
        // Ctrl-C also stops a build. The matrix so far is printed all the same.
        let row = measure(candidate, options, &tests, &framework, &runner);
        (row.is_ok() || !interrupted()).then_some(row)
    };
    let mut trouble = None;
    let width = options.jobs.map_or(default_widths().of_virtual, usize::from);
    in_parallel(width, candidates.iter(), measure, |row| {
        match row {
            Ok(row) => matrix.add(row),
            Err(error) => trouble = Some(error),
        }
        trouble.is_none()
    })?;
    trouble.map_or(Ok(()), Err)?;
    matrix.finish(interrupted());
    if let Some(path) = &options.json {
        files::write_json(&matrix, path)?;
    }
    Ok(matrix.exit_code())
}

fn measure(
    candidate: &Candidate<'_>,
    options: &MutantsArgs,
    tests: &[String],
    framework: &Framework,
    runner: &Runner,
) -> Result<Row, GradeError> {
    let began = Instant::now();
    let changed = apply(candidate.changes, &options.place.workspace);
    let mut sources = framework.reference()?;
    sources.files.extend(changed.map_err(|source| candidate.does_not_fit(source))?);
    // A build takes longer than most hunts, so it leaves out the crates that no test runs.
    let tests = hunt::wanted(candidate, options, tests);
    let mut sources =
        sources.only(|krate| tests.iter().any(|test| test_crates::can_run(test, krate)));
    for krate in student_crates::names() {
        if let Some(root) = sources.files.get_mut(&format!("{krate}/src/lib.rs")) {
            *root = without_assertions(root);
        }
    }
    let not_built = |why: String| GradeError::Framework {
        what: "a mutant cannot be built",
        said: Indented(why),
    };
    let folder = framework.copy(&sources).map_err(|error| not_built(error.to_string()))?;
    // A few short runs take less time than optimising the code for them.
    let has_many_runs = options.variants || 30 < options.seeds.get();
    let optimisation = if has_many_runs { Optimisation::Little } else { Optimisation::None };
    match framework.build(&sources, folder.path(), runner, optimisation, framework.limits()) {
        Ok(battery) => {
            let took = began.elapsed();
            let mut results = hunt::hunt(candidate, options, &tests, &battery.path, runner);
            results.iter_mut().for_each(|run| run.quote(|file| sources.files.get(file).cloned()));
            let head = Head { clock: Some(options.clock), ..Head::new(sources.digest()) };
            let folder = results::latest(&options.place.workspace, "mutants").join(candidate.name);
            results::write(&folder, head, &results);
            if options.picture {
                let failed = results.iter().find(|run| candidate.is_caught_by(run));
                let drawn = failed.ok_or(NoPicture::Passed);
                let drawn = drawn.and_then(|run| runner.picture(&battery.path, run));
                let file = format!("target/failures/{}.html", candidate.name);
                let file = options.place.workspace.join(file);
                match drawn {
                    Ok(mut picture) => {
                        picture.add_sources(|file| sources.files.get(file).cloned());
                        files::write_page(&picture, &file)?;
                        say!("picture {}", file.display());
                    }
                    Err(why) => say!("picture none of {}: {why}", candidate.name),
                }
            }
            Ok(Row::new(candidate, took, &results))
        }
        Err(NotBuilt::DoesNotCompile(why)) => Ok(Row::does_not_compile(candidate, why.full)),
        Err(NotBuilt::ByMachine(why) | NotBuilt::Refused(why)) => Err(not_built(why)),
        Err(NotBuilt::Interrupted) => Err(not_built("it was interrupted".to_owned())),
    }
}
