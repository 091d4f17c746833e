//! Selects steps by tier, job or name, and runs them.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use super::table::{BEFORE_COMMIT, STEPS, Step, Tier};
use crate::setup::Toolset;
use crate::steps;

/// The grader builds the optimised framework here.
const OPTIMISED_FRAMEWORK: &str = "target/grading/shared";

#[derive(clap::Args)]
#[command(after_help = help())]
pub(crate) struct Args {
    /// Tiers (`fast`, `slow`, or `full` for both), jobs (`go`) or steps (`go::lints`). A job has its steps
    /// of both tiers
    #[arg(default_value = "fast")]
    names: Vec<String>,
}

impl Args {
    pub(crate) fn full() -> Self {
        Args { names: vec!["full".to_owned()] }
    }

    pub(crate) fn run(&self, sh: &Shell) -> Result<()> {
        let steps = select(&self.names)?;
        let needs_only_linters = steps.iter().all(|step| BEFORE_COMMIT.contains(&step.name));
        if needs_only_linters { Toolset::Check } else { Toolset::Ci }.require(sh)?;
        // Some tests run cargo offline, on packages that their own job does not build.
        cmd!(sh, "cargo fetch --locked --quiet").run()?;
        steps::run_all("ci", &steps, |step| run_step(sh, step))
    }
}

pub(crate) fn check(sh: &Shell) -> Result<()> {
    Toolset::Check.require(sh)?;
    steps::run_all("ci", &steps::select(STEPS, &BEFORE_COMMIT)?, |step| (step.run.check)(sh))
}

fn run_step(sh: &Shell, step: &Step) -> Result<()> {
    // With `CI=true`, a test fails instead of skipping if the machine lacks a sandbox or a tool.
    let _strict = (step.group() != "lint").then(|| sh.push_env("CI", "true"));
    let may_have_optimised = step.run.tier == Tier::Slow || sh.path_exists(OPTIMISED_FRAMEWORK);
    (step.run.check)(sh)?;
    ensure!(
        may_have_optimised || !sh.path_exists(OPTIMISED_FRAMEWORK),
        "it has built the optimised framework; give the grader `--profile dev`, or make the step slow"
    );
    Ok(())
}

fn names_in<'a>(tiers: &[Tier]) -> impl Iterator<Item = &'a str> {
    STEPS.iter().filter(|step| tiers.contains(&step.run.tier)).map(|step| step.name)
}

/// The steps of the named tiers, jobs and steps. The fast ones come first, so that most failures
/// show early.
fn select(names: &[String]) -> Result<Vec<&'static Step>> {
    let mut expanded = Vec::new();
    for name in names {
        match name.as_str() {
            "fast" => expanded.extend(names_in(&[Tier::Fast])),
            "slow" => expanded.extend(names_in(&[Tier::Slow])),
            "full" => expanded.extend(names_in(&[Tier::Fast, Tier::Slow])),
            other => expanded.push(other),
        }
    }
    let mut steps = steps::select(STEPS, &expanded)?;
    steps.sort_by_key(|step| step.run.tier);
    Ok(steps)
}

fn help() -> String {
    let list = |tier| steps::list(STEPS.iter().filter(|step| step.run.tier == tier));
    format!("The fast tier:{}\n\nThe slow tier:{}", list(Tier::Fast), list(Tier::Slow))
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::ci::table::Action;
    use crate::{Task, shell};

    fn selected(names: &[&str]) -> Vec<&'static str> {
        let Task::Ci(args) = Task::parse_from(["xtask", "ci"].iter().chain(names)) else {
            panic!("it is the task `ci`");
        };
        select(&args.names).expect("known names").iter().map(|step| step.name).collect()
    }

    #[test]
    fn the_full_tier_is_the_default_one_and_then_all_other_steps() {
        assert!(selected(&[]).contains(&"test::cargo"), "the README's command is in each run");
        assert!(!selected(&[]).contains(&"go::runner"), "it needs an optimised wasmtime");
        assert_eq!(selected(&["full"]), [selected(&[]), selected(&["slow"])].concat());
        assert_eq!(selected(&["full"]).len(), STEPS.len());
    }

    #[test]
    fn a_job_has_the_steps_of_both_tiers() {
        assert_eq!(selected(&["manual"]), ["manual::book", "manual::commands"]);
        let mut expected = selected(&[]);
        expected.push("manual::commands");
        assert_eq!(selected(&["manual", "fast"]), expected);
    }

    #[test]
    fn a_fast_step_may_not_build_the_optimised_framework() -> Result<()> {
        let run = |tier, is_built: bool| {
            let folder = tempfile::tempdir()?;
            let sh = shell::at(&Shell::new()?, &folder);
            if is_built {
                sh.create_dir(OPTIMISED_FRAMEWORK)?;
            }
            let check = |sh: &Shell| Ok(sh.create_dir(OPTIMISED_FRAMEWORK).map(drop)?);
            run_step(&sh, &Step::new("step", "", Action { tier, check }))
        };
        run(Tier::Slow, false)?;
        run(Tier::Fast, true)?;
        let error = run(Tier::Fast, false).expect_err("the step builds it");
        assert!(error.to_string().contains("has built the optimised framework"), "{error}");
        Ok(())
    }
}
