//! Benchmarks the manual's commands that have no benchmark of their own, each with a small and a large
//! input. All run in a checkout, on the reference, and without the time for a first build.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::time::Instant;

use anyhow::{Context, Result};
use xshell::{Shell, cmd};

use super::driver::{Bench, Pair, Target, alternate_costs, cost, median};
use crate::checks::go::{SOLUTION, with_go};
use crate::setup::NEWEST_GO;
use crate::shell::{self, root};

/// A short command that builds the grader and the battery.
const BUILD: &str = "./grade.sh replay 2A::initial_election --seed 1";

/// Measures `./grade.sh` with `arguments`, each time after the shell command `prepare`. Both may use the
/// empty folder `$OUT`.
fn compare(
    bench: &mut Bench<'_>,
    sides: &Pair<Shell>,
    prepare: &str,
    arguments: &str,
) -> Result<()> {
    let costs = alternate_costs(sides, 3, |tree| {
        let _out = tree.push_env("OUT", shell::empty_folder(tree, bench.folder.join("commands"))?);
        cost(tree, prepare)?;
        cost(tree, &format!("./grade.sh {arguments}"))
    })?;
    bench.report_cost(&format!("`./grade.sh {arguments}`"), costs, Target::NO_WORSE);
    Ok(())
}

/// Like [`compare`], for commands that need only the grader and the battery.
fn compare_all(bench: &mut Bench<'_>, commands: &[&str]) -> Result<()> {
    let trees = bench.trees()?;
    commands.iter().try_for_each(|arguments| compare(bench, &trees, BUILD, arguments))
}

pub(super) fn handout(bench: &mut Bench<'_>) -> Result<()> {
    compare_all(bench, &["handout $OUT/lab 2A", "handout $OUT/lab"])?;
    compare(
        bench,
        &bench.trees()?,
        "./grade.sh handout $OUT/lab 2A",
        "handout $OUT/lab 2B --update",
    )
}

pub(super) fn replay(bench: &mut Bench<'_>) -> Result<()> {
    compare_all(
        bench,
        &[
            "replay 2B::rejoin --seed 7",
            "replay 2B::rejoin --seed 7 --picture $OUT/run.html",
            "replay 3B::snapshot_recover_many_clients --seed 7",
            "replay 3B::snapshot_recover_many_clients --seed 7 --picture $OUT/run.html",
        ],
    )
}

pub(super) fn working_tree(bench: &mut Bench<'_>) -> Result<()> {
    let flags = "--clock virtual --runs 2 --seed 1";
    compare_all(bench, &[&format!("2A {flags}"), &format!("2A 2B 2C 2D 3A 3B {flags}")])
}

pub(super) fn merge(bench: &mut Bench<'_>) -> Result<()> {
    for count in [2, 16] {
        let shard = format!("stress 2A --runs 320 --profile dev --shard $shard/{count}");
        let prepare = format!(
            "for shard in $(seq {count}); do ./grade.sh {shard} --out $OUT/{count}-$shard; done"
        );
        compare(bench, &bench.trees()?, &prepare, &format!("merge $OUT/{count}-*"))?;
    }
    Ok(())
}

/// `watch` never ends, so this measures the wall time until all tests have passed once. The baseline has
/// no such command.
pub(super) fn watch(bench: &mut Bench<'_>) -> Result<()> {
    cost(bench.sh, BUILD)?;
    for part in ["2A", "3A"] {
        let samples = (0..3).map(|_| seconds_until_passed(bench.sh, part));
        let seconds = median(samples.collect::<Result<_>>()?);
        let what = format!("`./grade.sh watch {part}`, until its tests have passed");
        bench.figures.fact(what, format!("{seconds:.1} s"));
    }
    Ok(())
}

fn seconds_until_passed(tree: &Shell, part: &str) -> Result<f64> {
    let began = Instant::now();
    let mut watch = Command::from(cmd!(tree, "./grade.sh watch {part}"));
    let mut watch = watch.stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let mut lines = BufReader::new(watch.stdout.take().context("it is piped")?).lines();
    let passed = lines.find(|line| line.as_ref().is_ok_and(|it| it.starts_with("passes ")));
    let seconds = began.elapsed().as_secs_f64();
    let id = watch.id().to_string();
    cmd!(tree, "kill -INT {id}").quiet().run()?;
    watch.wait()?;
    passed.map(|_| seconds).context("`watch` has ended before its tests passed")
}

pub(super) fn go(bench: &mut Bench<'_>) -> Result<()> {
    let [old, new] = bench.trees()?.map(|tree| with_go(&tree, NEWEST_GO));
    let sides = [old?, new?];
    // The runner is built in the user's cache, where the two sides would replace each other.
    sides[0].set_var("XDG_CACHE_HOME", bench.folder.join("cache"));
    sides.iter().for_each(|side| side.set_var("SOLUTION", root().join(SOLUTION)));
    for parts in ["2A", "2A 2B 2C 2D"] {
        let arguments = format!("go $SOLUTION {parts} --seed 1");
        compare(bench, &sides, "./grade.sh go $SOLUTION 2A --seed 1", &arguments)?;
    }
    Ok(())
}
