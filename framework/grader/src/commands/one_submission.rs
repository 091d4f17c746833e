//! Builds a single submission as a grading does, for `replay` and `stress`.

use std::path::PathBuf;

use crate::build;
use crate::build::arguments::Optimisation;
use crate::build::base::Base;
use crate::build::submission::BuildTask;
use crate::build::workspace::NotBuilt;
use crate::commands::cli::Code;
use crate::error::{GradeError, Indented};
use crate::lab::points::Grading;
use crate::run::runner::Runner;
use crate::run::verdict::clean;
use crate::students::intake::Sources;
use crate::support::print::remark;

/// A submission that is ready to run.
pub(crate) struct BuiltSubmission {
    pub(crate) runner: Runner,
    pub(crate) battery: PathBuf,
    /// A battery with the same tests and none of the submission's code. It may run outside the sandbox.
    pub(crate) trusted_battery: PathBuf,
}

/// Builds and checks the submission for these `tests`.
pub(crate) fn build_in_sandbox(
    code: &Code<'_>,
    grading: &Grading,
    sources: &Sources,
    tests: &[String],
    base: Base,
) -> Result<BuiltSubmission, GradeError> {
    code.battery.refuse_extended()?;
    if code.battery.battery.is_some() {
        let why = "a submission needs a battery of its own";
        return Err(GradeError::usage(why, "the same command without --battery"));
    }
    let sandbox = code.sandbox()?;
    let runner = Runner::open(grading.file.limits, sandbox)?;
    let workspace = &code.battery.place.workspace;
    let is_needed = |krate: &str| tests.iter().any(|test| grading.needs(test, krate));
    let framework = build::for_submissions(workspace, grading, tests, base, &runner)?;
    let not_built = |why: &str| {
        GradeError::Compile(format!(
            "error[build]: the submission cannot run: {why}\nmeans   no test was run; exit code 5"
        ))
    };
    if let Some(krate) = sources.missing_crates().find(|krate| is_needed(krate)) {
        return Err(not_built(&format!("it has no crate `{krate}`")));
    }
    remark!("build   the submission");
    let home = &runner.scratch().join("battery");
    let task = BuildTask { home, runner: &runner, optimisation: Optimisation::Full };
    match framework.build_what_compiles(sources, task) {
        Ok(built) => match built.left_out.iter().find(|(name, _)| is_needed(name)) {
            Some((_, why)) => Err(not_built(&why.short)),
            None => Ok(BuiltSubmission {
                runner,
                battery: built.battery,
                trusted_battery: framework.battery,
            }),
        },
        Err(NotBuilt::DoesNotCompile(why)) => Err(not_built(&why.short)),
        Err(NotBuilt::Refused(why)) => Err(not_built(&clean(&why))),
        Err(NotBuilt::Crashed(why) | NotBuilt::ByMachine(why)) => {
            Err(GradeError::CargoFailed { output: Indented(why) })
        }
        Err(NotBuilt::Interrupted) => Err(not_built("interrupted")),
    }
}
