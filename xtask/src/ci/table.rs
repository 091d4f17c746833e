//! The steps of CI. Each group of steps is a job of the GitHub workflow, so the workflow runs both
//! tiers.

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::checks::{bans, course, go, hand_out, last_release, lint, mutants, pictures};
use crate::{book, implementations, shell, steps};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tier {
    /// Takes half an hour on two cores, with nothing built. A fast step must build neither the
    /// optimised framework nor an optimised wasmtime.
    Fast,
    Slow,
}

pub(super) struct Action {
    pub(super) tier: Tier,
    pub(super) check: fn(&Shell) -> Result<()>,
}

pub(super) type Step = steps::Step<Action>;

const fn fast(name: &'static str, about: &'static str, check: fn(&Shell) -> Result<()>) -> Step {
    Step::new(name, about, Action { tier: Tier::Fast, check })
}

const fn slow(name: &'static str, about: &'static str, check: fn(&Shell) -> Result<()>) -> Step {
    Step::new(name, about, Action { tier: Tier::Slow, check })
}

pub(super) const STEPS: &[Step] = &[
    fast("lint::format", "rustfmt", lint::format),
    fast("lint::scripts", "linters and type checkers of the other languages", lint::scripts),
    fast("lint::clippy", "clippy, on all targets", lint::clippy),
    fast("lint::bans", "clippy reports each entry of clippy.toml", bans::check),
    fast("lint::docs", "rustdoc has no warning", lint::docs),
    fast("lint::workflows", "actionlint", lint::workflows),
    fast("test::cargo", "`cargo test`: unit tests and the battery", |sh| test(sh, "")),
    fast("test::tools", "unit tests of xtask, Python and JavaScript", |sh| {
        test(sh, "-p xtask")?;
        cmd!(sh, "python3 -B -m unittest discover -s xtask/python").run()?;
        let tests = crate::workspace::files(sh, &["framework/harness/*.test.js"])?;
        Ok(cmd!(sh, "node --test {tests...}").run()?)
    }),
    fast("test::real-clock", "part 2A under the real clock", |sh| {
        test(sh, "--test battery -- 2A --clock real")
    }),
    fast("serve", "real servers on loopback, and stored data of releases", |sh| {
        test(sh, "-p lab-serve")
    }),
    fast("grader::end-to-end", "the grader's commands, and stored data of releases", |sh| {
        test(sh, "-p raftlab --test it")
    }),
    slow("grader::corpus", "some hostile submissions next to an honest one", |sh| {
        Ok(cmd!(sh, "cargo run --quiet -p raftlab --example corpus -- --quick").run()?)
    }),
    slow("grader::class", "the class for the long checks can be written", |sh| {
        course::write_class(sh, &shell::empty_folder(sh, "target/class")?, 50).map(drop)
    }),
    slow("grader::browser", "the class page and pictures, in Chromium", |sh| {
        test(sh, "-p raftlab --test browser")?;
        pictures::samples(sh)
    }),
    fast("selftest::mutants", "the battery catches a mutant each of labs 1 to 4", mutants::sample),
    fast("selftest::rules", "the house rules, and the walls between crates", |sh| {
        test(sh, "-p lab-selftest --test it -- tidy:: walls::")
    }),
    slow("selftest::battery", "the tests of the battery itself", |sh| {
        test(sh, "-p lab-selftest --test it --test as_battery")
    }),
    slow("selftest::builds", "reports about mutants and submissions", |sh| {
        test(sh, "-p lab-selftest --test builds")
    }),
    slow("solutions::cargo", "the usual cargo commands in a staged hand-out", hand_out::fresh),
    slow("solutions::handout", "unfinished solutions pass their deadlines", hand_out::deadlines),
    fast("solutions::last-release", "programs written for it still work", last_release::check),
    slow("solutions::other-raft", "one other Raft passes one seed", implementations::first_raft),
    slow("solutions::other-rafts", "the remaining ones do", implementations::remaining_rafts),
    fast("go::packages", "gofmt, go vet, and the tests of the Go packages", go::packages),
    fast("go::lints", "rustfmt and clippy, on the runner", go::lints),
    slow("go::command", "`./grade.sh go` with two releases of Go", go::command),
    slow("go::runner", "its verdicts on editions, habits and bugs", go::runner),
    fast("manual::book", "mdBook builds the docs, and no link is dead", book::check),
    slow("manual::commands", "the commands and samples of the docs", |sh| {
        test(sh, "-p lab-selftest --test manual")
    }),
];

/// The steps of `cargo xtask check`.
pub(super) const BEFORE_COMMIT: [&str; 6] =
    ["lint::format", "lint::scripts", "lint::clippy", "lint::docs", "test::cargo", "test::tools"];

fn test(sh: &Shell, arguments: &str) -> Result<()> {
    Ok(cmd!(sh, "cargo test").args(arguments.split_whitespace()).run()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_workflow_runs_every_job() {
        let mut jobs: Vec<_> = STEPS.iter().map(Step::group).collect();
        jobs.dedup();
        let matrix = format!("job: [{}]", jobs.join(", "));
        let workflow = include_str!("../../../.github/workflows/ci.yml");
        assert!(workflow.contains(&matrix), "ci.yml must have `{matrix}`");
    }

    #[test]
    fn the_contributors_guide_names_the_folders_of_each_slow_job() {
        let guide = include_str!("../../../CONTRIBUTING.md");
        for step in STEPS.iter().filter(|step| step.run.tier == Tier::Slow) {
            let row = format!("\n| `{}` | ", step.group());
            assert!(guide.contains(&row), "CONTRIBUTING.md has no row for {}", step.name);
        }
    }

    #[test]
    fn each_test_binary_of_the_selftest_has_a_step() -> Result<()> {
        let table = include_str!("table.rs");
        for folder in shell::new()?.read_dir("selftest/tests")? {
            let flag = format!("--test {}", folder.file_stem().unwrap_or_default().display());
            let has_flag = |line: &str| line.contains("-p lab-selftest") && line.contains(&flag);
            assert!(table.lines().any(has_flag), "no step has `{flag}`");
        }
        Ok(())
    }
}
