//! The steps of a release. Each can run alone.

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::checks::{course, install, killed, lab5, mutants, nightly, pictures, platforms, serve};
use crate::figures::Figures;
use crate::results::StressLog;
use crate::shell::{self, ExitCodes};
use crate::{bench, ci, implementations as rafts, python, steps, validate};

pub(super) enum Action {
    Check(fn(&Shell) -> Result<()>),
    /// A check that also has figures to publish.
    Measure(fn(&Shell, &mut Figures) -> Result<()>),
}

pub(super) type Step = steps::Step<Action>;

const fn check(name: &'static str, about: &'static str, run: fn(&Shell) -> Result<()>) -> Step {
    Step::new(name, about, Action::Check(run))
}

const fn measure(
    name: &'static str,
    about: &'static str,
    run: fn(&Shell, &mut Figures) -> Result<()>,
) -> Step {
    Step::new(name, about, Action::Measure(run))
}

pub(super) const STEPS: &[Step] = &[
    check("ci", "both tiers of `cargo xtask ci`", |sh| ci::Args::full().run(sh)),
    measure("validate", "the whole validation", |sh, it| validate::Args::default().run(sh, it)),
    check("term", "the manual's term, with every command at every deadline", |sh| {
        let test = cmd!(sh, "cargo test -p lab-selftest --test manual a_term");
        Ok(test.env("LAB_FULL_TERM", "1").run()?)
    }),
    check("install::program", "cargo install --git, then a grading", install::program),
    check("install::archive", "the same with the archive, and Go without Rust", install::archive),
    check("install::adapter", "the battery as a git dependency", install::adapter),
    check("install::package", "the program and the battery from packages", install::package),
    check("platforms::macos", "type check, link, and the bans on Mach-O", platforms::macos),
    check("platforms::msvc", "type check for Windows", platforms::msvc),
    check("platforms::aarch64", "the same event hashes under qemu", platforms::aarch64),
    check("platforms::windows", "the same event hashes under Wine", platforms::windows),
    check("nightly", "the bans work with the nightly toolchain", nightly::check),
    check("grader::corpus", "all hostile submissions", |sh| {
        Ok(cmd!(sh, "cargo run -p raftlab --example corpus").run()?)
    }),
    check("grader::course", "a class has the same scores in two shards", course::check),
    check("grader::killed", "a grading survives 20 kills", killed::check),
    check("grader::overload", "overload may leave runs inconclusive, but fails none", |sh| {
        stress(sh, "2A --clock real --runs 300 --jobs 300", &[0, 2]).map(drop)
    }),
    check("pictures", "every mutant's picture, in Chromium", pictures::every_mutant),
    measure("correct::lab1", "the reference, with 1,000 seeds", reference_in_lab1),
    measure("correct::soak", "correct solutions, with 80 seeds of the R parts", |sh, figures| {
        python::run(sh, "soak", ["2R", "3R", "4R", "--runs", "80"], figures)
    }),
    check("correct::variants", "the variants, with more seeds", mutants::variants),
    measure("other-rafts::seeds", "other Rafts, with more seeds", rafts::many_seeds),
    check("other-rafts::real-clock", "other Rafts, under the real clock", rafts::real_clock),
    measure("other-rafts::bugs", "the battery finds known bugs of libraries", rafts::known_bugs),
    measure("mutants::lab1", "ten gradings all catch lab 1's mutants", mutants::lab1),
    measure("mutants::lab4", "the same for lab 4", mutants::lab4),
    measure("mutants::rare", "the same for mutants that rarely fail", mutants::rare),
    check("generated::raft", "cargo-mutants in labs 2 and 3", mutants::generated_in_labs_2_and_3),
    check("generated::others", "the same in labs 1 and 4", mutants::generated_in_labs_1_and_4),
    measure("lab5::correct", "correct solutions, with 300 seeds", lab5::correct),
    measure("lab5::mutants", "ten gradings all catch lab 5's mutants", lab5::mutants),
    measure("lab5::libraries", "both libraries get all points", rafts::grade_lab5),
    check("serve::page", "the live page, in Chromium", serve::page),
    measure("serve::correct", "real clusters survive 200 kills", serve::correct),
    measure("serve::buggy", "the cluster's check finds lost and repeated writes", serve::buggy),
    measure("reports::several", "reports about several bugs at once", |sh, figures| {
        python::reports(sh, "several", 1, figures)
    }),
    measure("reports::held-out", "reports about bugs in other code", |sh, figures| {
        python::reports(sh, "held-out", 1, figures)
    }),
    measure("bench::handout", "builds and gradings", |sh, it| bench::publish(sh, "handout", it)),
    check("bench::search", "the randomized tests", |sh| bench::print(sh, "search")),
    check("bench::stress", "stress runs", |sh| bench::print(sh, "stress")),
    check("bench::class", "corrections in a class", |sh| bench::print(sh, "class")),
    check("bench::commands", "the manual's other commands", |sh| bench::print(sh, "commands")),
    measure("bench::lab5", "grading lab 5 costs no more than lab 2", |sh, figures| {
        bench::Args::for_group("lab5").run(sh, figures)
    }),
    measure("bench::checker", "linearizability", |sh, it| bench::publish(sh, "checker", it)),
    measure("bench::serve", "real servers", |sh, it| bench::publish(sh, "serve", it)),
];

fn stress(sh: &Shell, arguments: &str, exit_codes: &[i32]) -> Result<StressLog> {
    let results = shell::empty_folder(sh, "target/stress")?;
    let arguments = arguments.split(' ');
    let stress = cmd!(sh, "./grade.sh stress {arguments...} --out {results}/log");
    stress.run_expecting(exit_codes)?;
    StressLog::read(sh, results.join("log"))
}

fn reference_in_lab1(sh: &Shell, figures: &mut Figures) -> Result<()> {
    for (clock, seeds) in [("virtual", 1000), ("real", 3)] {
        let log = stress(sh, &format!("1A 1B 1X 1R --clock {clock} --runs {seeds}"), &[0])?;
        figures.fact(
            format!("the reference in lab 1, under the {clock} clock"),
            format!("no failure in {} runs", log.run_count()),
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figures::Published;

    #[test]
    fn a_workflow_runs_every_check() {
        // The scheduled workflow need not run these groups. Figures need a quiet machine, and
        // GitHub has real machines for the other platforms.
        let elsewhere = ["ci", "validate", "platforms", "reports", "bench"];
        let workflow = include_str!("../../../.github/workflows/scheduled.yml");
        for group in STEPS.iter().map(Step::group).filter(|it| !elsewhere.contains(it)) {
            assert!(workflow.contains(&format!("steps: {group},")), "add {group} to scheduled.yml");
        }
    }

    #[test]
    fn each_published_figure_has_a_step_that_measures_it_again() -> Result<()> {
        for name in Published::read(&shell::new()?)?.steps.keys() {
            let action = STEPS.iter().find(|step| step.name == name).map(|step| &step.run);
            assert!(matches!(action, Some(Action::Measure(_))), "no step measures {name}");
        }
        Ok(())
    }
}
