//! Benchmarks the commands that students and instructors run, in a hand-out of the baseline and in
//! one of the working tree. Both hand-outs get the baseline's solution of labs 2 and 3, and run the
//! baseline's tests.

use std::path::PathBuf;

use anyhow::Result;
use xshell::{Shell, cmd};

use super::driver::{Bench, Cost, Pair, Target, alternate_costs, cost};
use crate::cargo::{self, JSON};
use crate::shell::{self, edit};

fn hand_outs(bench: &Bench<'_>) -> Result<Pair<Shell>> {
    let trees = bench.trees()?;
    cmd!(trees[0], "tar cf ../ann.tar raft/src kvraft/src").run()?;
    let labs = ["old", "new"].map(|name| shell::at(bench.sh, bench.folder.join(name)));
    for (tree, lab) in trees.iter().zip(&labs) {
        let folder = lab.current_dir();
        let update = folder.exists().then_some("--update");
        cmd!(tree, "./grade.sh handout {folder} {update...}").run()?;
        cmd!(lab, "cargo fetch --quiet").run()?;
        restore_solution(lab)?;
    }
    Ok(labs)
}

fn restore_solution(lab: &Shell) -> Result<()> {
    lab.remove_path("raft/src")?;
    lab.remove_path("kvraft/src")?;
    Ok(cmd!(lab, "tar -x --touch -f ../ann.tar").quiet().run()?)
}

fn compare(
    bench: &mut Bench<'_>,
    what: &str,
    rounds: usize,
    measure: impl Fn(&Shell) -> Result<Cost>,
) -> Result<()> {
    let costs = alternate_costs(&hand_outs(bench)?, rounds, measure)?;
    bench.report_cost(what, costs, Target::NO_WORSE);
    Ok(())
}

pub(super) fn first_test(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, "a hand-out's first `cargo test 2A`", 1, |lab| {
        lab.remove_path("target")?;
        cost(lab, "cargo test 2A")
    })
}

pub(super) fn next_test(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, "`cargo test 2A` after a change in `raft/src`", 5, |lab| {
        cost(lab, "cargo test 2A")?;
        let source = lab.read_file("raft/src/lib.rs")?;
        let change = format!("pub const CHANGE_{}: u8 = 0;\n", source.len());
        lab.write_file("raft/src/lib.rs", source + &change)?;
        cost(lab, "cargo test 2A")
    })
}

/// Measures three failing runs: a short one of Raft, and a short and a long one of the service.
pub(super) fn failure(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, "three failing runs, with trails and pictures", 5, |lab| {
        plant_two_bugs(lab)?;
        cost(lab, "cargo test --no-run")?;
        cost(
            lab,
            "cargo test --test battery -- --seed 1 --exact 2X::figure8_steps 3A::unreliable \
             3A::persist_partition_unreliable_linearizable | grep '0 passed; 3 failed'",
        )
    })
}

pub(super) fn failing_stress(bench: &mut Bench<'_>) -> Result<()> {
    let command = "./grade.sh stress 2X::figure8_steps 3A::unreliable --runs 50";
    compare(bench, &format!("`{command}` with two bugs"), 1, |lab| {
        plant_two_bugs(lab)?;
        lab.remove_path("../results")?;
        cost(lab, "./grade.sh replay 2A::initial_election --seed 1")?; // builds both programs
        cost(lab, &format!("{command} --out ../results || [ $? = 1 ]"))
    })
}

/// Plants the bug of Figure 8 in Raft, and lets the service append each value twice.
fn plant_two_bugs(lab: &Shell) -> Result<()> {
    restore_solution(lab)?;
    let term_check = "term_at(majority_index) != self.current_term";
    edit(lab, "raft/src/commit.rs", term_check, "term_at(majority_index) == 0")?;
    edit(lab, "kvraft/src/store.rs", "push_str(&value)", "push_str(&value.repeat(2))")
}

fn grade(lab: &Shell, arguments: &str) -> Result<Cost> {
    lab.remove_path("../results")?;
    let flags = "--grading ../tree/tests/grading.toml --out ../results";
    cost(lab, &format!("./grade.sh ../ann.tar {arguments} {flags}"))
}

pub(super) fn self_check(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, "a student's first self-check, after `./grade.sh`", 5, |lab| {
        lab.remove_path("target/grading")?;
        cost(lab, "./grade.sh 2A --clock virtual")?;
        grade(lab, "2A 2B --clock virtual")
    })
}

/// Measures a grading without the build of the optimised framework, which an instructor does only
/// once for all submissions.
fn grade_as_instructor(lab: &Shell, arguments: &str) -> Result<Cost> {
    grade(lab, "2A::initial_election --clock virtual --runs 1 --profile release")?;
    grade(lab, arguments)
}

pub(super) fn grade_2a(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, "grade one submission, 2A", 5, |lab| grade_as_instructor(lab, "2A"))
}

pub(super) fn grade_all(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, "grade one submission, 2A to 3R", 1, |lab| {
        grade_as_instructor(lab, "2A 2B 2C 2D 2X 2R 3A 3B 3X 3R --clock virtual")
    })
}

pub(super) fn stress(bench: &mut Bench<'_>) -> Result<()> {
    compare(bench, "`./grade.sh stress 2A 2B 2C 2D --runs 20`", 3, |lab| {
        let stress = |runs: u32| {
            lab.remove_path("../results")?;
            let flags = format!("--runs {runs} --out ../results");
            cost(lab, &format!("./grade.sh stress 2A 2B 2C 2D {flags}"))
        };
        stress(1)?; // warm-up, which builds the grader and the battery
        stress(20)
    })
}

pub(super) fn run_2(bench: &mut Bench<'_>) -> Result<()> {
    run_parts(bench, "2A 2B 2C 2D", 10)
}

pub(super) fn run_3(bench: &mut Bench<'_>) -> Result<()> {
    run_parts(bench, "3A 3B", 3)
}

fn run_parts(bench: &mut Bench<'_>, parts: &str, seeds: u32) -> Result<()> {
    // Not through `compare`, which would restore the solution again, and so repeat a slow build.
    let labs = hand_outs(bench)?;
    let [old, _] = &labs;
    let list = old.cmd(release_battery(old)?).args(["--list", "--format", "terse"]);
    let tests = list.args(parts.split(' ')).read()?.replace(": test", "").replace('\n', " ");
    let costs = alternate_costs(&labs, 3, |lab| {
        let _battery = lab.push_env("BATTERY", release_battery(lab)?);
        let run = format!("\"$BATTERY\" --in-process --seed $seed --exact {tests}");
        cost(lab, &format!("for seed in $(seq {seeds}); do {run}; done"))
    })?;
    let what = format!("{seeds} seeds of {parts}, in a release build");
    bench.report_cost(&what, costs, Target::NO_WORSE);
    Ok(())
}

fn release_battery(lab: &Shell) -> Result<PathBuf> {
    let build =
        cmd!(lab, "cargo test --quiet --release --no-run -p lab-tests --test battery {JSON}");
    cargo::executable(build.env_remove("CARGO_INCREMENTAL"))
}
