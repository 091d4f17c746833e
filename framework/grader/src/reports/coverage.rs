//! The coverage points that the randomized tests of a stress run have reached: how often, and at
//! what cost.

use std::fmt::Write;

use super::thousands;
use crate::lab::points::part_of;
use crate::results::{Reach, Reaches};
use crate::support::print;

/// One line for each test, and a note if further seeds reach nothing new. Empty without randomized
/// tests.
pub(crate) fn summary(reaches: &Reaches) -> String {
    if reaches.is_empty() {
        return String::new();
    }
    let head = ["randomized test", "trials", "CPU s", "coverage points", "runs since a new one"];
    let mut rows = vec![head.map(str::to_owned).to_vec()];
    rows.extend(reaches.iter().map(|(test, reach)| {
        vec![
            test.clone(),
            thousands(reach.coverage.trial_count),
            format!("{:.1}", reach.cpu.as_secs_f64()),
            thousands(reach.coverage.reached.len() as u64),
            thousands(reach.quiet_count),
        ]
    }));
    let mut text = print::table(&rows, 1) + "\n";
    let exhausted = reaches.iter().filter(|(_, reach)| reach.is_exhausted());
    let exhausted: Vec<&str> = exhausted.map(|(test, _)| test.as_str()).collect();
    if !exhausted.is_empty() {
        let _ = writeln!(
            text,
            "note    further seeds have stopped reaching new coverage points in {}\n        \
             they still try other schedules, so they may still find a race\n",
            exhausted.join(", ")
        );
    }
    text
}

/// Lists for each part the coverage points of two facts that no trial reached, and then the reached
/// coverage points, rarest first.
pub(crate) fn list(reaches: &Reaches) -> String {
    let tests: Vec<(&String, &Reach)> = reaches.iter().collect();
    let mut text = String::new();
    for tests in tests.chunk_by(|one, next| part_of(one.0) == part_of(next.0)) {
        let mut all = Reach::default();
        tests.iter().for_each(|(_, reach)| all.add(&reach.coverage, reach.cpu));
        text.push_str(&part_text(part_of(tests[0].0), &all));
    }
    text
}

fn part_text(part: &str, Reach { coverage, cpu, .. }: &Reach) -> String {
    let mut reached: Vec<_> = coverage.reached.iter().map(|(it, count)| (*count, *it)).collect();
    reached.sort_by_key(|(count, situation)| (*count, situation.size(), *situation));
    let missed = coverage.missed_pairs();
    let cpu_s = cpu.as_secs_f64();
    let pair_count = reached.iter().filter(|(_, situation)| situation.size() == 2).count();
    let [pairs, triples, missed_count] =
        [pair_count, reached.len() - pair_count, missed.len()].map(|it| thousands(it as u64));
    let mut text = format!(
        "part {part}: {} trials in {cpu_s:.1} CPU s reached {pairs} pairs and {triples} triples, \
         and missed {missed_count} pairs\n  trials  CPU s each  coverage point\n",
        thousands(coverage.trial_count)
    );
    for situation in missed {
        let _ = writeln!(text, "{:>8} {:>11}  {situation}", 0, "-");
    }
    for (count, situation) in reached {
        let _ =
            writeln!(text, "{:>8} {:>11.3}  {situation}", thousands(count), cpu_s / count as f64);
    }
    text + "\n"
}
