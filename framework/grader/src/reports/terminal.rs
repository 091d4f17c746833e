//! Failures and tables for a terminal. The colours only repeat what the text says.

use std::fmt::Write;
use std::path::Path;

use colored::Colorize;
use lab_report::{CauseSummary, Note, list_causes};

use super::{counted, number, tally};
use crate::exit_code;
use crate::results::{Cause, Cost, PartReport, Passes, Report, Score, TestReport};
use crate::run::report::{PictureLink, RunReport, wall_s};
use crate::run::verdict::Verdict;
use crate::support::print;

/// The parts of a working tree's text that its report does not have.
#[derive(Default)]
pub(crate) struct Ending {
    /// Whether the runs are those of a whole grading. Otherwise their points would mislead.
    pub(crate) has_points: bool,
    pub(crate) warnings: String,
    /// The example of the first cause, with its trail and its picture.
    pub(crate) example: Option<RunReport>,
}

/// The tables come first, so that the screen ends with what to fix.
pub(crate) fn text(report: &Report, ending: &Ending) -> String {
    let mut text = String::new();
    for part in report.parts.iter().filter(|_| ending.has_points) {
        let _ = writeln!(text, "{}", format!("{}  {}", part.part, part.title).bold());
        let _ = writeln!(text, "{}", table(part));
    }
    let undecided = report.tests().filter_map(TestReport::first_not_passed);
    for run in undecided.filter(|run| !run.verdict.counts()) {
        let _ = writeln!(text, "{}\n", paint(run.verdict, run.text.trim_end()));
    }
    notes(report, ending.has_points, &mut text);
    text.push_str(&ending.warnings);
    if !report.framework_hash.is_empty() {
        let _ = writeln!(text, "version framework {}", report.framework());
    }
    text.push_str(&missing_code(report));
    let causes = causes(report);
    if let Some(first) = causes.first() {
        let summaries = Vec::from_iter(causes.iter().map(|it| summary(it, ending.has_points)));
        let example = failure_text(ending.example.as_ref().unwrap_or(first.example));
        let _ = writeln!(text, "\n{}", list_causes(&summaries, &example));
    }
    let _ = writeln!(text, "{}", total(report, ending.has_points).bold());
    text
}

/// Says why a single submission has lost points, and where its report in `folder` is. Empty if it has
/// lost none.
pub(crate) fn lost_points(report: &Report, folder: &Path) -> String {
    if !report.status.has_points() || report.exit_code == exit_code::ALL_PASSED {
        return String::new();
    }
    let mut text = String::new();
    if report.status.is_of_runs() {
        text = missing_code(report);
        let causes = causes(report);
        for (number, cause) in (1..).zip(&causes) {
            let _ = writeln!(text, "{}", summary(cause, true).heading(number, causes.len()));
        }
    }
    format!("{text}report  {}\n", folder.join("report.md").display())
}

/// The causes that the text lists. Missing code is none, unless the report has only one test.
pub(crate) fn causes(report: &Report) -> Vec<Cause<'_>> {
    let mut causes = report.causes();
    causes.retain(|cause| !cause.example.failure().is_unwritten() || report.tests().count() == 1);
    causes
}

fn missing_code(report: &Report) -> String {
    let failures = report.tests().filter_map(TestReport::first_not_passed).map(RunReport::failure);
    let failures: Vec<_> = failures.collect();
    lab_report::missing_code(&Vec::from_iter(failures.iter().map(AsRef::as_ref)))
}

fn summary(cause: &Cause<'_>, has_points: bool) -> CauseSummary {
    CauseSummary {
        title: cause.title(),
        tests: cause.costs.iter().map(|cost| cost.first.test.clone()).collect(),
        points: has_points.then(|| counted(number(Cost::sum(&cause.costs)), "point")),
        consequences: cause.consequences().collect(),
        replay: cause.example.replay.clone(),
    }
}

/// A whole failure, and where to read on.
pub(crate) fn failure_text(run: &RunReport) -> String {
    let text = paint(run.verdict, run.text.trim_end());
    format!("{text}\n{}{}", picture_line(run.picture.as_ref()), run.failure().rule_line())
}

pub(crate) fn picture_line(picture: Option<&PictureLink>) -> String {
    match picture {
        Some(PictureLink::Page { path, .. }) => format!("picture {path}\n"),
        Some(PictureLink::Missing(why)) => format!("picture none: {why}\n"),
        None => String::new(),
    }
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

/// The notes other than warnings.
fn notes(report: &Report, has_points: bool, text: &mut String) {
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
    if has_points {
        text.extend(report.why_points_are_waived().map(|why| format!("note    {why}\n")));
        text.extend(report.why_no_real_runs().map(|why| format!("note    {why}\n")));
    }
    // Each note appears once, even if many runs have it.
    let mut seen: Vec<(String, &str, usize)> = Vec::new();
    for run in report.runs() {
        for what in run.notes().iter().filter(|note| !note.is_warning()).map(Note::gist) {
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

fn total(report: &Report, has_points: bool) -> String {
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
    let points = if has_points {
        format!("{} of {} points{undecided}", number(score.points), number(score.points_max))
    } else {
        "not graded, because only some runs were done".to_owned()
    };
    format!("total {points}; {run_count} {runs}: {}; {}", counts.join(", "), time(report.wall_s))
}
