//! Benchmarks the manual's commands that have no benchmark of their own, each with a small and a large
//! input. All run in a checkout, on the reference, and without the time for a first build.

use anyhow::Result;
use xshell::Shell;

use super::driver::{Bench, Pair, Target, alternate_costs, cost};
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

/// `watch` never ends, so this stops it when all tests have passed once. The baseline has no such
/// command, so its student runs `cargo test`.
pub(super) fn watch(bench: &mut Bench<'_>) -> Result<()> {
    let trees = bench.trees()?;
    for part in ["2A", "3A"] {
        let watch = format!(
            "mkfifo $OUT/lines; ./grade.sh watch {part} >$OUT/lines & exec <$OUT/lines; \
             grep -q '^passes '; kill -INT $!; wait $! || [ $? = 130 ]"
        );
        let test = format!("cargo test --test battery {part}");
        let costs = alternate_costs(&trees, 3, |tree| {
            let _out =
                tree.push_env("OUT", shell::empty_folder(tree, bench.folder.join("commands"))?);
            if tree.current_dir() == trees[0].current_dir() {
                cost(tree, "cargo test --no-run --test battery")?;
                cost(tree, &test)
            } else {
                cost(tree, BUILD)?;
                cost(tree, &watch)
            }
        })?;
        let what = format!("`./grade.sh watch {part}` until its tests have passed");
        bench.report_cost(&what, costs, Target::NO_WORSE);
    }
    Ok(())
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
