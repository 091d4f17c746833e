//! Tests the working tree after each save. A *round* is everything between two saves: one build, and
//! the runs that `schedule` chooses. `status` has what the student sees, and `screen` shows it.

mod saves;
mod schedule;
mod screen;
mod status;

use std::collections::BTreeSet;
use std::path::Path;
use std::thread;
use std::time::Duration;

use lab_record::ClockKind;
use lab_report::{Cause, Failure, Note, causes, missing_code};

use crate::build::compile::CargoProfile;
use crate::commands::cli::WatchArgs;
use crate::commands::follow_up::{FollowUp, warnings};
use crate::error::GradeError;
use crate::exit_code;
use crate::lab::points::part_of;
use crate::run::plan::{Run, default_parallel_runs};
use crate::run::pool::in_parallel;
use crate::run::report::RunReport;
use crate::run::runner::{Purpose, Runner};
use crate::run::verdict::Verdict;
use crate::support::interrupt::{self, interrupted};
use schedule::Schedule;
use screen::Screen;
use status::{Activity, Problem, Status};

const IDLE_PAUSE: Duration = Duration::from_millis(10);

/// Runs until the user presses Ctrl-C.
pub(crate) fn watch(args: &WatchArgs) -> Result<u8, GradeError> {
    saves::cancel_on_save(&args.battery.place.workspace).map_err(GradeError::NoProcess)?;
    let screen = Screen::open().map_err(GradeError::NoProcess)?;
    let mut shown = None;
    while !interrupt::must_exit() {
        interrupt::resume();
        screen.begin_round();
        let tested = test(args, &screen, &mut shown);
        if let Err(error) = tested
            && !interrupted()
        {
            screen.show(Problem::from_error(error)?);
        }
        if !interrupted() {
            screen.change(|status| status.activity = Activity::Waiting);
            screen.log_parts();
            screen.log("wait    for the next save");
        }
        while !interrupted() {
            thread::sleep(IDLE_PAUSE);
        }
    }
    Ok(exit_code::INTERRUPTED)
}

/// Does one round. `shown` is the run whose failure the screen shows, or has shown last.
fn test(args: &WatchArgs, screen: &Screen, shown: &mut Option<Run>) -> Result<(), GradeError> {
    let workspace = &args.battery.place.workspace;
    let grading = args.battery.grading(&args.selection)?;
    let mut tests = args.battery.select(&args.selection, &grading)?;
    // The failures of randomized tests are the hardest to read, so they come last in their lab.
    tests.sort_by_key(|test| (test.chars().next(), part_of(test).ends_with('R')));
    let battery = args.battery.open(&grading, &tests, CargoProfile::Dev)?;
    let mut runner = Runner::for_own_code(grading.file.limits)?;
    runner.is_extended = args.battery.is_extended(&tests);
    runner.is_brief = true;
    let follow_up = FollowUp::new(&runner, &battery, workspace, args.battery.sources(&tests));

    let mut failed = follow_up.last_failed(&tests);
    failed.sort_by_key(|run| Some(run) != shown.as_ref());
    let graded_seeds = |test: &str| grading.runs_of(test).under(ClockKind::Virtual).get().into();
    let schedule = Schedule::new(&tests, !args.selection.is_empty(), &failed, graded_seeds);
    screen.change(|status| {
        status.schedule = schedule;
        status.activity = Activity::Running;
    });
    let width = args.jobs.map_or(default_parallel_runs().virtual_clock, usize::from);
    let mut round = Round {
        runner: &runner,
        battery: &battery,
        follow_up,
        screen,
        failed,
        warned: BTreeSet::new(),
        shown_failures: Vec::new(),
        explained: None,
    };
    let mut is_first_batch = true;
    while !interrupted()
        && let Some(batch) = screen.change(|status| status.schedule.next_batch(width))
    {
        let with_warnings = round.run(width, batch)?;
        if std::mem::take(&mut is_first_batch) {
            // The build has printed these, but the screen has covered them. The first verdicts are
            // more urgent than this scan.
            let lines =
                lab_bans::warnings(workspace).iter().map(|it| format!("warning {it}\n")).collect();
            screen.change(|status| status.source_warnings = lines);
        }
        round.show_first_cause();
        *shown = round.explained.as_ref().map(RunReport::run).or(shown.take());
        round.show_warnings(&with_warnings);
        screen.log_seeds();
    }
    Ok(())
}

struct Round<'a> {
    runner: &'a Runner,
    battery: &'a Path,
    follow_up: FollowUp<'a>,
    screen: &'a Screen,
    /// The runs that failed before this round.
    failed: Vec<Run>,
    /// The subjects of the warnings that the screen has.
    warned: BTreeSet<String>,
    /// The failures whose causes the screen shows.
    shown_failures: Vec<Run>,
    /// The example on the screen, with its trail.
    explained: Option<RunReport>,
}

impl Round<'_> {
    /// Does the runs of a batch, and returns those that passed with a warning.
    fn run(&self, width: usize, batch: Vec<Run>) -> Result<Vec<RunReport>, GradeError> {
        let screen = self.screen;
        let runs = batch.into_iter().filter(|run| screen.change(|it| it.schedule.needs(run)));
        let make = |run: Run| {
            screen.change(|status| status.running.push(run.clone()));
            let finished = self.runner.make(self.battery, &run, Purpose::Verdict);
            screen.change(|status| status.running.retain(|other| *other != run));
            finished
        };
        let mut with_warnings = Vec::new();
        in_parallel(width, runs, make, |finished| {
            let mut run = finished.report;
            run.quote(|file| self.follow_up.read(file));
            let is_new_failure = screen.change(|status| status.schedule.add(&run));
            if is_new_failure || run.verdict == Verdict::Pass {
                self.follow_up.remember(&run);
            }
            if is_new_failure {
                screen.log(&format!("{}  (seed {})", run.failure().headline(), run.seed));
            } else if run.verdict == Verdict::Pass && self.failed.contains(&run.run()) {
                screen.log(&format!("{} passed  (seed {})", run.test, run.seed));
            }
            if run.verdict == Verdict::Pass && run.notes().iter().any(Note::is_warning) {
                with_warnings.push(run);
            }
            true
        })?;
        Ok(with_warnings)
    }

    /// Explains the first cause of the first failing part, unless the screen already has it.
    fn show_first_cause(&mut self) {
        let failures =
            |status: &mut Status| Some(status.schedule.first_failing()?.failures.clone());
        let Some(mut runs) = self.screen.change(failures) else { return };
        let failing: Vec<Run> = runs.iter().map(RunReport::run).collect();
        if interrupted() || failing == self.shown_failures {
            return;
        }
        self.shown_failures = failing;
        let missing = missing_code(&Vec::from_iter(&failures_of(&runs)));
        runs.retain(|run| !run.failure().is_unwritten());
        if runs.is_empty() {
            return self.screen.show(Problem::Text(missing));
        }

        self.screen.change(|status| status.activity = Activity::Explaining);
        let examples = Vec::from_iter(causes_of(&runs).iter().map(|cause| &runs[cause.example]));
        for traced in self.follow_up.trace(&examples) {
            runs.iter_mut()
                .filter(|run| run.test == traced.test)
                .for_each(|run| *run = traced.clone());
        }
        let found = causes_of(&runs);
        let example = &runs[found[0].example];
        let known = self.explained.take().filter(|known| known.run() == example.run());
        let example = known.unwrap_or_else(|| self.follow_up.explain(example));
        self.screen.change(|status| status.activity = Activity::Running);
        if !interrupted() {
            let failures = failures_of(&runs);
            let causes = found.iter().map(|it| it.summary(&Vec::from_iter(&failures))).collect();
            self.screen.show(Problem::Causes { causes, example: Box::new(example.clone()) });
        }
        self.explained = Some(example);
    }

    /// Explains the warnings of these runs that the screen does not have yet. A failure needs the room.
    fn show_warnings(&mut self, runs: &[RunReport]) {
        if self.screen.change(|status| status.schedule.first_failing().is_some()) {
            return;
        }
        for (run, note) in warnings(runs.iter()) {
            if self.warned.insert(note.subject()) {
                let lines = self.follow_up.warning(run, &note);
                self.screen.log(lines.trim_end());
                self.screen.change(|status| status.warnings.push_str(&lines));
            }
        }
    }
}

fn failures_of(runs: &[RunReport]) -> Vec<Failure> {
    runs.iter().map(|run| run.failure().into_owned()).collect()
}

/// The causes of these failed runs. A run that can have a picture is preferred as an example.
fn causes_of(runs: &[RunReport]) -> Vec<Cause> {
    let rank = |place: usize| (runs[place].clock, runs[place].event_hash.is_none());
    causes(&Vec::from_iter(&failures_of(runs)), rank)
}
