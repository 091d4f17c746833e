//! Failures and tables for a terminal. The colours only repeat what the text says.

use std::fmt::Write;

use colored::Colorize;
use lab_report::Note;

use super::{counted, number, penalty, tally};
use crate::results::{Cause, Cost, PartReport, Passes, Report, Score, TestReport};
use crate::run::report::{PictureLink, wall_s};
use crate::run::verdict::Verdict;
use crate::support::print;

pub(crate) fn text(report: &Report) -> String {
    let mut text = String::new();
    let causes = report.causes();
    for (number, cause) in (1..).zip(&causes) {
        let heading = format!("cause {number} of {}: {}", causes.len(), cause.title());
        let _ = writeln!(text, "{}\n{}", heading.red().bold(), cause_text(cause));
    }
    let undecided = report.tests().filter_map(TestReport::first_not_passed);
    for run in undecided.filter(|run| !run.verdict.counts()) {
        let _ = writeln!(text, "{}\n", paint(run.verdict, run.text.trim_end()));
    }
    for part in &report.parts {
        let _ = writeln!(text, "{}", format!("{}  {}", part.part, part.title).bold());
        let _ = writeln!(text, "{}", table(part));
    }
    notes(report, &mut text);
    if let Some(next) = report.runs().find_map(|run| run.failure().next_step()) {
        let _ = writeln!(text, "{next}");
    }
    if !report.framework_hash.is_empty() {
        let _ = writeln!(text, "version framework {}", report.framework());
    }
    let _ = writeln!(text, "{}", total(report).bold());
    text
}

/// The tests and points that a cause costs, and its clearest failure.
fn cause_text(cause: &Cause<'_>) -> String {
    let mut text = format!("costs   {}\n{}", penalty(&cause.costs), costs_text(&cause.costs));
    for consequence in cause.consequences() {
        let _ = writeln!(text, "also    {consequence}; it may follow from this cause");
    }
    let example = cause.example;
    let _ = writeln!(text, "\n{}", paint(example.verdict, example.text.trim_end()));
    let _ = match &example.picture {
        Some(PictureLink::Page { path, .. }) => writeln!(text, "picture {path}"),
        Some(PictureLink::Missing(why)) => writeln!(text, "picture none: {why}"),
        None => Ok(()),
    };
    text
}

fn costs_text(costs: &[Cost<'_>]) -> String {
    let mut text = String::new();
    for Cost { test, first, run_count, points } in costs {
        let points = counted(number(*points), "point");
        let runs = counted(test.runs.len(), "run");
        let _ = writeln!(text, "        {}: {points}, {run_count} of {runs}", first.test);
    }
    text
}

/// A text whose first line has the colour of the verdict.
pub(crate) fn paint(verdict: Verdict, text: &str) -> String {
    let (headline, rest) = text.split_at(text.find('\n').unwrap_or(text.len()));
    let headline = match verdict {
        Verdict::Pass => headline.green(),
        Verdict::Fail | Verdict::Aborted => headline.red(),
        _ => headline.yellow(),
    };
    format!("{}{rest}", headline.bold())
}

fn table(part: &PartReport) -> String {
    let mut rows = vec![["test", "points", "virtual", "real", "time"].map(str::to_owned).to_vec()];
    let mut part_s = 0.0;
    for test in &part.tests {
        let test_s = wall_s(&test.runs);
        part_s += test_s;
        rows.push(vec![
            test.test.clone(),
            points(test.score),
            tally(test.virtual_clock),
            tally(test.real_clock),
            time(test_s),
        ]);
    }
    let under =
        |passes: fn(&TestReport) -> Passes| tally(Passes::sum(part.tests.iter().map(passes)));
    rows.push(vec![
        format!("part {}", part.part),
        points(part.score),
        under(|test| test.virtual_clock),
        under(|test| test.real_clock),
        time(part_s),
    ]);
    print::table(&rows, 1)
}

pub(crate) fn points(score: Score) -> String {
    let known = score.points_undecided < score.points_max || score.points_max == 0.0;
    let got = if known { number(score.points) } else { "?".to_owned() };
    format!("{got} / {}", number(score.points_max))
}

fn time(seconds: f64) -> String {
    format!("{seconds:.2} s")
}

/// Notes for the instructor.
fn notes(report: &Report, text: &mut String) {
    let undecided = report.runs().filter(|run| !run.verdict.counts());
    for run in undecided {
        let test = &run.test;
        let clock = run.clock;
        let seed = run.seed;
        let verdict = run.verdict.name();
        let tries = match run.attempts {
            1 => String::new(),
            count => format!(" in each of {count} tries"),
        };
        let _ = writeln!(
            text,
            "note    {test}, {clock} clock, seed {seed}: {verdict}{tries}; left out"
        );
    }
    if let Some(why) = report.why_points_are_waived() {
        let _ = writeln!(text, "note    {why}");
    }
    if let Some(why) = report.why_no_real_runs() {
        let _ = writeln!(text, "note    {why}");
    }
    // Each note appears once, even if many runs have it.
    let mut seen: Vec<(String, &str, usize)> = Vec::new();
    for run in report.runs() {
        for what in run.notes().iter().map(Note::gist) {
            match seen.iter_mut().find(|(known, ..)| *known == what) {
                Some((.., count)) => *count += 1,
                None => seen.push((what, &run.test, 1)),
            }
        }
    }
    for (note, test, count) in seen {
        let note = crate::run::verdict::clean(&note).replace('\n', "\n        ");
        let _ = match count {
            1 => writeln!(text, "note    {test}: {note}"),
            _ => writeln!(text, "note    {note}\n        in {count} runs, first of {test}"),
        };
    }
    let run_count = report.runs().count();
    if report.interrupted {
        let planned = report.runs_planned;
        // Tests with mixed results get more runs than were planned.
        let out_of = if run_count <= planned { format!(" of {planned}") } else { String::new() };
        let _ = writeln!(text, "note    interrupted after {run_count}{out_of} runs");
    }
}

fn total(report: &Report) -> String {
    let counts: Vec<String> = Verdict::ALL
        .into_iter()
        .map(|verdict| (verdict, report.runs().filter(|run| run.verdict == verdict).count()))
        .filter(|(verdict, count)| *count > 0 || *verdict == Verdict::Pass)
        .map(|(verdict, count)| format!("{count} {}", verdict.name()))
        .collect();
    let run_count = report.runs().count();
    let runs = if run_count == 1 { "run" } else { "runs" };
    let score = report.score;
    let undecided = match score.points_undecided {
        0.0 => String::new(),
        points => format!(", {} undecided", number(points)),
    };
    format!(
        "total {} of {} points{undecided}; {run_count} {runs}: {}; {}",
        number(score.points),
        number(score.points_max),
        counts.join(", "),
        time(report.wall_s)
    )
}
