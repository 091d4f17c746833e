//! The table of a stress run: how often each test failed, the upper bound of that rate, and the
//! kinds of failures.

use std::fmt::Write;
use std::time::Duration;

use super::statistics::upper_bound;
use super::thousands;
use crate::lab::points::part_of;
use crate::results::{Counts, Group, Head, Tally, Times};
use crate::run::verdict::Verdict;
use crate::support::print;

const GROUPS_MAX: usize = 20;

/// The runs that a command has done itself. A log does not have their times.
pub(crate) struct OwnRuns<'a> {
    pub(crate) count: u64,
    pub(crate) wall: Duration,
    pub(crate) times: &'a Times,
}

/// The whole report: rates, groups of failures, notes, and the number of runs. If the user named a `battery`, the replay commands name it too.
pub(crate) fn text(
    tally: &Tally,
    tests: &[String],
    head: &Head,
    battery: Option<&str>,
    own: Option<&OwnRuns<'_>>,
) -> String {
    let mut text = rates(tally, tests, own.map(|it| it.times));
    text.push('\n');
    let groups = tally.groups();
    for (number, (verdict, signature, group)) in groups.iter().take(GROUPS_MAX).enumerate() {
        let runs = if group.count == 1 { "run" } else { "runs" };
        let count = thousands(group.count);
        let verdict = verdict.name();
        let _ = writeln!(text, "{}  {count} {runs} {verdict}", number + 1);
        text.push_str(&group_text(signature, group, battery));
    }
    if groups.len() > GROUPS_MAX {
        let _ = writeln!(text, "and {} other kinds\n", groups.len() - GROUPS_MAX);
    }
    let is_shown = |verdict: &Verdict| *verdict == Verdict::Pass || tally.count(*verdict) > 0;
    let counts = Verdict::ALL.into_iter().filter(is_shown);
    let counts: Vec<String> = counts
        .map(|verdict| format!("{} {}", thousands(tally.count(verdict)), verdict.name()))
        .collect();
    let speed = own.map_or(String::new(), |own| {
        let seconds = own.wall.as_secs_f64().max(1e-3);
        let rate = own.count as f64 / seconds;
        let seeds = own.count as f64 / tests.len() as f64;
        let a_minute = seeds * 60.0 / seconds;
        format!(
            "; {rate:.0} runs a second, {a_minute:.0} seeds of all tests a minute; {seconds:.2} s"
        )
    });
    let runs = thousands(tally.run_count());
    let _ = writeln!(
        text,
        "total {runs} runs: {}{speed}\nversion {}",
        counts.join(", "),
        head.version()
    );
    text
}

fn rates(tally: &Tally, tests: &[String], times: Option<&Times>) -> String {
    let head = ["test", "runs", "failed", "rate", "at most (95 %)", "undecided"];
    let head = head.into_iter().chain(times.map(|_| "time of a seed"));
    let mut rows = vec![head.map(str::to_owned).collect()];
    let mut row = |name: &str, names: &[&str]| {
        let Counts { counted, failed, undecided } = tally.together(names);
        let rate =
            if counted == 0 { "?".to_owned() } else { percent(failed as f64 / counted as f64) };
        let bound = percent(upper_bound(failed, counted));
        let counted = thousands(counted);
        let failed = thousands(failed);
        let mut cells = vec![name.to_owned(), counted, failed, rate, bound, thousands(undecided)];
        cells.extend(times.map(|times| {
            let seconds: Option<f64> = names.iter().map(|name| times.mean_s(name)).sum();
            seconds.map_or("-".to_owned(), |seconds| format!("{seconds:.3} s"))
        }));
        rows.push(cells);
    };
    let tests: Vec<&str> = tests.iter().map(String::as_str).collect();
    tests.iter().for_each(|test| row(test, &[test]));
    let parts: Vec<&[&str]> = tests.chunk_by(|one, next| part_of(one) == part_of(next)).collect();
    for part in parts.iter().filter(|part| part.len() > 1) {
        row(&format!("any of {}", part_of(part[0])), part);
    }
    if parts.len() > 1 {
        row("any of all", &tests);
    }
    print::table(&rows, 1)
}

fn group_text(signature: &str, group: &Group, battery: Option<&str>) -> String {
    let mut text = String::new();
    for line in signature.lines() {
        let _ = writeln!(text, "   {line}");
    }
    let tests: Vec<String> =
        group.tests.iter().map(|(test, count)| format!("{test} {}", thousands(*count))).collect();
    let _ = writeln!(text, "in      {}", tests.join(", "));
    let battery = battery.map_or(String::new(), |battery| format!(" --battery {battery}"));
    for example in &group.examples {
        let _ = writeln!(text, "replay  {}{battery}", example.run.replay);
        if let Some(kept) = &example.kept {
            let _ = writeln!(text, "kept    {kept}");
        }
    }
    text + "\n"
}

/// Formats a share as a percentage with two significant digits: `0.030 %`.
pub(crate) fn percent(share: f64) -> String {
    let percent = 100.0 * share;
    if percent <= 0.0 {
        return "0 %".to_owned();
    }
    let decimals = (1.0 - percent.log10().floor()).clamp(0.0, 12.0);
    format!("{percent:.*} %", decimals as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_grouped_and_rates_keep_two_digits() {
        assert_eq!([7, 1000, 10_000_000].map(thousands), ["7", "1,000", "10,000,000"]);
        assert_eq!(
            [0.0, 1.0, 0.5, 0.0003, 0.000_029_957].map(percent),
            ["0 %", "100 %", "50 %", "0.030 %", "0.0030 %"]
        );
    }
}
