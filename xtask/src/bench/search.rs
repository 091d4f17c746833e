//! The cost of the randomized tests, and how soon they catch rare mutants.
//!
//! The time to a catch is the number of seeds per catch, multiplied by the time for one seed of the
//! mutant's R part. If no search catches a mutant, that time is a lower bound. The generator was tuned
//! with these mutants in view.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use super::driver::{Bench, Pair, alternate, cpu_seconds};
use crate::validate::matrix::{self, Row};

/// The mutants that the randomized tests of release 0.6.0 caught most rarely.
const RARE: [(&str, &str); 3] = [
    ("2R", "B3a C6c E3f E12a E12a2 L3f L5a N2a N2c N5b2 N5b3 N7c P1g2 P1g3"),
    ("3R", "K8e"),
    ("4R", "M5a2 M8b2 M8e M9b M9c"),
];
const GRADING_SEEDS: u32 = 10;

/// The CPU seconds to run each test of `part` with one seed. This is computed from the difference
/// between a long and a short grading, so that the start-up cost cancels out.
fn seed_cost(bench: &mut Bench<'_>, part: &'static str) -> Result<Pair<f64>> {
    if let Some(cost) = bench.seed_costs.get(part) {
        return Ok(*cost);
    }
    let grade = |tree: &Shell, runs: u32| {
        cpu_seconds(
            tree,
            &format!("./grade.sh {part} --clock virtual --profile release --runs {runs}"),
        )
    };
    let trees = bench.trees()?;
    alternate(&trees, 1, |tree| grade(tree, 1))?; // warm-up, which builds the battery
    let cost = alternate(&trees, 3, |tree| {
        Ok((grade(tree, 1 + GRADING_SEEDS)? - grade(tree, 1)?) / f64::from(GRADING_SEEDS))
    })?;
    println!("one seed of {part}: {:.2} CPU s in the baseline, {:.2} now", cost[0], cost[1]);
    bench.seed_costs.insert(part, cost);
    Ok(cost)
}

pub(super) fn cost(bench: &mut Bench<'_>) -> Result<()> {
    let mut total = [0.0; 2];
    for part in ["1R", "2R", "3R", "4R"] {
        for (total, cost) in total.iter_mut().zip(seed_cost(bench, part)?) {
            *total += cost * f64::from(GRADING_SEEDS);
        }
    }
    bench.report("the R parts in a grading", total, 1.0);
    Ok(())
}

pub(super) fn catch(bench: &mut Bench<'_>) -> Result<()> {
    let mut ratios = Vec::new();
    for (part, names) in RARE {
        let [old_cost, new_cost] = seed_cost(bench, part)?;
        let [old, new] = bench.trees()?.map(|tree| search(&tree, part, names));
        for (old, new) in old?.iter().zip(new?) {
            ensure!(old.name == new.name, "the trees differ in the mutants of {part}");
            let ratio = new_cost * seeds_per_catch(&new) / (old_cost * seeds_per_catch(old));
            let old_count = old.failed_seeds();
            let new_count = new.failed_seeds();
            println!(
                "{:8} {ratio:.2}, with {old_count} catches in the baseline and {new_count} now",
                new.name
            );
            ratios.push(ratio);
        }
    }
    ratios.sort_by(f64::total_cmp);
    let mean = (ratios.iter().map(|it| it.ln()).sum::<f64>() / ratios.len() as f64).exp();
    println!(
        "CPU time to the first catch: {mean:.2} times that of {} (geometric mean)",
        bench.baseline
    );
    println!("the best and the worst mutant: {:.2} and {:.2}", ratios[0], ratios[ratios.len() - 1]);
    Ok(())
}

/// Grades each mutant three times, with different seeds each time.
fn search(tree: &Shell, part: &str, names: &str) -> Result<Vec<Row>> {
    let mutants = cmd!(tree, "./grade.sh mutants --tests {part}:: --gradings 3 --seeds 8");
    let mut rows = matrix::measure(tree, mutants.args(names.split(' ')), &[0, 1])?;
    // `N2a` also selects `N2a2`.
    rows.retain(|row| names.split(' ').any(|name| name == row.name));
    Ok(rows)
}

/// The mean number of seeds needed to catch the mutant. If no seed caught it, this is only a lower
/// bound.
fn seeds_per_catch(row: &Row) -> f64 {
    row.seeds as f64 / row.failed_seeds().max(1) as f64
}
