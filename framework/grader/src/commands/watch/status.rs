//! The status that `watch` shows, and its text for a screen of a given size.

use colored::Colorize;
use console::{measure_text_width, truncate_str};
use lab_report::{CauseSummary, Excerpt, Failure, list_causes};

use super::schedule::{Part, Schedule};
use crate::error::GradeError;
use crate::reports::rates::percent;
use crate::reports::statistics::upper_bound;
use crate::reports::terminal::{failure_text, paint, picture_line};
use crate::reports::{counted, thousands};
use crate::results::Counts;
use crate::run::plan::Run;
use crate::run::report::RunReport;

const HEADINGS_MAX: usize = 3;
const WIDTH_MAX: usize = 120;
const AFTER_PASS: &str = "next    ./grade.sh                            shows your points\n        \
                          ./grade.sh stress PART --below 1/300  ends when that rate is excluded\n";

#[derive(Default)]
pub(super) struct Status {
    pub(super) activity: Activity,
    pub(super) schedule: Schedule,
    pub(super) running: Vec<Run>,
    pub(super) problem: Option<Problem>,
    /// The warnings of runs. They are shown only while all parts pass.
    pub(super) warnings: String,
    /// The warnings about the sources. Some of these cost all points, so they are always shown.
    pub(super) source_warnings: String,
}

#[derive(Default)]
pub(super) enum Activity {
    #[default]
    Building,
    Running,
    Explaining,
    Waiting,
}

/// The thing to fix next.
pub(super) enum Problem {
    /// The compiler's first error, or the code to write.
    Text(String),
    /// The causes of the first failing part, and the example of the first cause.
    Causes { causes: Vec<CauseSummary>, example: Box<RunReport> },
}

impl Problem {
    /// Returns the error itself if no edit of a file can fix it.
    pub(super) fn from_error(error: GradeError) -> Result<Self, GradeError> {
        match error {
            GradeError::WorkingTree { first_error, .. } => {
                let heading = "the code does not compile; this is the first error".red().bold();
                Ok(Self::Text(format!("{heading}\n{}\n", first_error.trim_end())))
            }
            GradeError::CargoFailed { .. }
            | GradeError::Config { .. }
            | GradeError::Framework { .. }
            | GradeError::NoListing { .. } => Ok(Self::Text(format!("{error}\n"))),
            _ => Err(error),
        }
    }

    /// The text without a limit on its length.
    pub(super) fn whole_text(&self) -> String {
        match self {
            Self::Text(text) => text.clone(),
            Self::Causes { causes, example } => list_causes(causes, &failure_text(example)),
        }
    }

    fn text(&self, room: Room) -> String {
        let Self::Causes { causes, example } = self else { return room.cut(&self.whole_text()) };
        let heading = |(number, cause): (usize, &CauseSummary)| {
            room.one_row(&cause.heading(number, causes.len()).red().to_string())
        };
        // The headings are worth their rows only on a large screen. A single one repeats the failure.
        let count = if causes.len() > 1 { (room.rows / 12).clamp(1, HEADINGS_MAX) } else { 0 };
        let head: String = (1..).zip(causes).take(count).map(heading).collect();
        let mut failure = example.failure().into_owned();
        let foot = format!(
            "{}{}replay  {}\n",
            picture_line(example.picture.as_ref()),
            failure.rule_line(),
            // The hash would wrap, and protects against nothing here: the code has just run.
            example.replay.replace(
                &format!(" --expect {}", example.event_hash.as_deref().unwrap_or_default()),
                ""
            )
        );
        let room = room.after(&head).after(&foot);
        let width = room.columns.min(WIDTH_MAX);
        let body = |failure: &Failure| {
            let text =
                format!("{failure:width$}").replace(&format!("\nreplay  {}", failure.replay), "");
            // Only quoted code is still too long. Its ends are not worth further rows.
            let rows: String = text.lines().map(|line| room.one_row(line)).collect();
            paint(example.verdict, &rows)
        };
        if room.fits(&body(&failure)) {
            return format!("{head}{}{foot}", body(&failure));
        }
        let note =
            room.one_row("cut     to fit this screen; `replay` and the picture have the rest");
        let room = room.after(&note);
        while !room.fits(&body(&failure)) && leave_something_out(&mut failure) {}
        format!("{head}{}{note}{foot}", room.cut(&body(&failure)))
    }
}

/// Removes the least useful part of `failure`. Returns whether there was one.
fn leave_something_out(failure: &mut Failure) -> bool {
    fn shorten<T>(list: &mut Vec<T>, kept_count: usize) -> bool {
        list.len() > kept_count && list.pop().is_some()
    }
    // A trail ends at its decisive step, unless it begins at the write that went wrong.
    let shorten_trail = |failure: &mut Failure, kept_count| {
        let is_longer = failure.trail.len() > kept_count;
        if is_longer {
            failure.trail.remove(if failure.wrong_write.is_some() {
                failure.trail.len() - 1
            } else {
                0
            });
        }
        is_longer
    };
    // Otherwise the quoted code is only a guess, and the steps name their lines too.
    let is_code_sure = failure.wrong_write.is_some() || failure.panicked_at.is_some();
    failure.steps_left_out = 0;
    failure.trail.iter_mut().for_each(|step| step.changes_left_out = 0);
    failure.minor.take().is_some()
        || shorten(&mut failure.remarks, 0)
        || shorten(&mut failure.state_gaps, 0)
        || shorten(&mut failure.steps, 0)
        || shorten(&mut failure.locks, 0)
        || shorten(&mut failure.servers, 0)
        || shorten(&mut failure.guesses, usize::from(failure.hint.is_none()))
        || shorten(&mut failure.earlier, 1)
        || shorten(&mut failure.code, 2)
        || failure.code.iter_mut().any(Excerpt::leave_out_a_line)
        || failure.earlier.iter_mut().any(|it| shorten(&mut it.facts, 0))
        || shorten(&mut failure.facts, 4)
        || shorten(&mut failure.shard, 0)
        || shorten(&mut failure.voters, 0)
        || failure.trail.iter_mut().any(|it| shorten(&mut it.changes, 2))
        || shorten(&mut failure.code, 1)
        || shorten_trail(failure, 2)
        || !is_code_sure && !failure.trail.is_empty() && shorten(&mut failure.code, 0)
        || shorten_trail(failure, 1)
        || failure.broken.take().is_some()
        || shorten(&mut failure.facts, 2)
        || !failure.trail.is_empty() && shorten(&mut failure.code, 0)
        || shorten_trail(failure, 0)
}

/// The free part of a screen.
#[derive(Clone, Copy)]
pub(super) struct Room {
    pub(super) columns: usize,
    pub(super) rows: usize,
}

impl Room {
    fn rows_of(self, text: &str) -> usize {
        text.lines().map(|line| measure_text_width(line).div_ceil(self.columns).max(1)).sum()
    }

    fn fits(self, text: &str) -> bool {
        self.rows_of(text) <= self.rows
    }

    fn after(self, text: &str) -> Self {
        Self { rows: self.rows.saturating_sub(self.rows_of(text)), ..self }
    }

    fn one_row(self, line: &str) -> String {
        format!("{}\n", truncate_str(line, self.columns, "..."))
    }

    /// The first lines of `text` that fit.
    fn cut(self, text: &str) -> String {
        let mut kept = String::new();
        for line in text.split_inclusive('\n') {
            if !self.after(&kept).fits(line) {
                break;
            }
            kept.push_str(line);
        }
        kept
    }
}

impl Status {
    /// The whole screen.
    pub(super) fn text(&self, room: Room) -> String {
        let mut text = room.one_row(&self.activity_line().bold().to_string());
        text.extend(self.part_lines().iter().map(|line| room.one_row(line)));
        let warnings = textwrap::fill(&self.source_warnings, room.columns);
        text += &Room { rows: room.rows / 6, ..room }.cut(&warnings);
        text.push('\n');
        match (&self.problem, self.schedule.first_failing()) {
            (Some(problem), _) => text += &problem.text(room.after(&text)),
            (None, Some(part)) => {
                let headline = |run: &RunReport| room.one_row(&run.failure().headline());
                text.extend(part.failures.iter().map(headline));
            }
            (None, None) if self.all_pass() => text += &(self.warnings.clone() + AFTER_PASS),
            (None, None) => {}
        }
        room.cut(&text)
    }

    fn activity_line(&self) -> String {
        let now = match (&self.activity, self.running.first()) {
            (Activity::Building, _) => "building".to_owned(),
            (Activity::Running, Some(Run { test, seed, .. })) => {
                format!("running {test}, seed {seed}")
            }
            (Activity::Running, None) => "running".to_owned(),
            (Activity::Explaining, _) => "explaining the failure".to_owned(),
            (Activity::Waiting, _) => "waiting for your next save".to_owned(),
        };
        format!("watch (Ctrl-C ends it): {now}")
    }

    /// A line for each part. While one fails, all that pass share a line, to leave room for the cause.
    pub(super) fn part_lines(&self) -> Vec<String> {
        let parts = &self.schedule.parts;
        let is_failing = |part: &&Part| !part.failures.is_empty();
        let is_passing = |part: &&Part| !is_failing(part) && part.counts().counted > 0;
        let names =
            |parts: Vec<&Part>| Vec::from_iter(parts.iter().map(|it| it.name.as_str())).join(" ");
        let passing: Vec<&Part> = parts.iter().filter(is_passing).collect();
        let mut lines = Vec::new();
        if self.schedule.first_failing().is_none() {
            lines.extend(passing.iter().map(|part| passing_line(part)));
        } else if let Some(seeds) = passing.iter().map(|part| part.counts().counted).min() {
            let each = if passing.len() > 1 { " or more" } else { "" };
            lines.push(format!(
                "{}  {}: {}{each}",
                "passes".green(),
                names(passing),
                counted(seeds, "seed")
            ));
        }
        for part in parts.iter().filter(is_failing) {
            let tests = counted(part.tests.len(), "test");
            lines.push(format!(
                "{}   {}: {} of {tests}",
                "FAILS".red().bold(),
                part.name,
                part.failures.len()
            ));
        }
        let open = parts.iter().filter(|part| !is_failing(part) && !is_passing(part));
        let (begun, later): (Vec<_>, Vec<_>) = open.partition(|part| part.has_begun());
        if !begun.is_empty() {
            lines.push(format!("open    {}: no seed is decided yet", names(begun)));
        }
        if !later.is_empty() {
            lines.push(format!("later   {}", names(later)));
        }
        lines
    }

    pub(super) fn all_pass(&self) -> bool {
        let passes = |part: &Part| part.failures.is_empty() && part.counts().counted > 0;
        !self.schedule.parts.is_empty() && self.schedule.parts.iter().all(passes)
    }
}

fn passing_line(part: &Part) -> String {
    let Counts { counted: passed, undecided, .. } = part.counts();
    let seeds = counted(thousands(passed), "seed");
    let bound = percent(upper_bound(0, passed));
    let undecided = if undecided > 0 { format!("; {undecided} undecided") } else { String::new() };
    format!(
        "{}  {}: {seeds}; failure rate at most {bound} (95 % confidence){undecided}",
        "passes".green(),
        part.name
    )
}
