//! The checks that every change must pass. Each group of steps is a job of the GitHub workflow.

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::checks::{bans, course, go, hand_out, lint, pictures, releases};
use crate::setup::Toolset;
use crate::{api, book, implementations, shell, steps};

type Step = steps::Step<fn(&Shell) -> Result<()>>;

pub(crate) const STEPS: &[Step] = &[
    Step::new("lint::format", "rustfmt", lint::format),
    Step::new("lint::scripts", "linters and type checkers of the other languages", lint::scripts),
    Step::new("lint::clippy", "clippy, on all targets", lint::clippy),
    Step::new("lint::bans", "clippy reports each entry of clippy.toml", bans::check),
    Step::new("lint::docs", "rustdoc has no warning", lint::docs),
    Step::new("lint::workflows", "actionlint", lint::workflows),
    Step::new("lint::api", "the stable items have their released signatures", api::check),
    Step::new("test::cargo", "`cargo test`: unit tests and the battery", |sh| test(sh, "")),
    Step::new("test::tools", "unit tests of xtask, Python and JavaScript", |sh| {
        test(sh, "-p xtask")?;
        cmd!(sh, "python3 -B -m unittest discover -s xtask/python").run()?;
        let tests = crate::workspace::files(sh, &["harness/*.test.js"])?;
        Ok(cmd!(sh, "node --test {tests...}").run()?)
    }),
    Step::new("test::real-clock", "part 2A under the real clock", |sh| {
        test(sh, "--test battery -- 2A --clock real")
    }),
    Step::new("serve", "real servers, on loopback", |sh| test(sh, "-p lab-serve")),
    Step::new("grader::end-to-end", "the grader's commands, and stored data of releases", |sh| {
        test(sh, "-p grader --test it")
    }),
    Step::new("grader::corpus", "some hostile submissions next to an honest one", |sh| {
        Ok(cmd!(sh, "cargo run --quiet -p grader --example corpus -- --quick").run()?)
    }),
    Step::new("grader::class", "the class for the long checks can be written", |sh| {
        course::write_class(sh, &shell::empty_folder(sh, "target/class")?, 50).map(drop)
    }),
    Step::new("grader::browser", "the class page and pictures, in Chromium", |sh| {
        test(sh, "-p grader --test browser")?;
        pictures::samples(sh)
    }),
    Step::new("selftest", "the tests of the battery itself", |sh| test(sh, "-p lab-selftest")),
    Step::new("solutions::handout", "unfinished solutions pass their deadlines", |sh| {
        // The check shares this build, if there is one.
        test(sh, "--quiet --no-run --test battery")?;
        Ok(cmd!(sh, "./grade.sh handout --check").run()?)
    }),
    Step::new("solutions::cargo", "the usual cargo commands in a hand-out", hand_out::cargo),
    Step::new("solutions::released", "each release's reference passes", |sh| {
        releases::references(sh, &[])
    }),
    Step::new("solutions::released-tests", "each release's tests still work", releases::tests),
    Step::new("solutions::other-rafts", "other Rafts pass one seed", implementations::one_seed),
    Step::new("go::packages", "gofmt, go vet, and the tests of the Go packages", go::packages),
    Step::new("go::command", "`./grade.sh go` with two releases of Go", go::command),
    Step::new("go::runner", "its lints, and its verdicts on editions, habits and bugs", go::runner),
    Step::new("manual::book", "mdBook builds the docs, and no link is dead", book::check),
    Step::new("manual::commands", "the commands and samples of the docs", |sh| {
        test(sh, "-p lab-selftest --test manual")
    }),
];

/// The steps of `cargo xtask check`.
const QUICK: [&str; 6] =
    ["lint::format", "lint::scripts", "lint::clippy", "lint::docs", "test::cargo", "test::tools"];

fn test(sh: &Shell, arguments: &str) -> Result<()> {
    Ok(cmd!(sh, "cargo test").args(arguments.split_whitespace()).run()?)
}

pub(crate) fn check(sh: &Shell) -> Result<()> {
    Toolset::Check.require(sh)?;
    steps::run_all("ci", &steps::select(STEPS, &QUICK)?, |step| (step.run)(sh))
}

pub(crate) fn run(sh: &Shell, names: &[String]) -> Result<()> {
    let steps = steps::select(STEPS, names)?;
    let is_quick = steps.iter().all(|step| QUICK.contains(&step.name));
    if is_quick { Toolset::Check } else { Toolset::Ci }.require(sh)?;
    // Some tests run cargo offline, on packages that their own job does not build.
    cmd!(sh, "cargo fetch --locked --quiet").run()?;
    steps::run_all("ci", &steps, |step| {
        // With this variable, a test fails if the machine has no sandbox, or lacks a tool.
        let _strict = (step.group() != "lint").then(|| sh.push_env("CI", "true"));
        (step.run)(sh)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_workflow_runs_every_job() {
        let mut jobs = Vec::from_iter(STEPS.iter().map(Step::group));
        jobs.dedup();
        let matrix = format!("job: [{}]", jobs.join(", "));
        let workflow = include_str!("../../.github/workflows/ci.yml");
        assert!(workflow.contains(&matrix), "ci.yml must have `{matrix}`");
    }
}
