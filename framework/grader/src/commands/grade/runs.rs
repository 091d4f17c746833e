//! Runs the tests of all submissions, and then repeats the first failure of each test to draw its
//! picture.
//!
//! A few runs are also done as *controls*, which every honest submission fails. A pass shows that
//! the submission has tampered with the harness.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use lab_record::ClockKind;
use parking_lot::Mutex;
use rand::seq::IndexedRandom;

use super::submission::{Speed, Submission};
use crate::error::GradeError;
use crate::reports::number;
use crate::reports::progress::Progress;
use crate::run::estimate::Estimate;
use crate::run::plan::{Plan, Run};
use crate::run::pool::{in_parallel, run_all};
use crate::run::report::RunReport;
use crate::run::runner::{Purpose, Runner};
use crate::run::verdict::Verdict;
use crate::support::interrupt::interrupted;
use crate::support::print::remark;

struct Task {
    submission: usize,
    run: Run,
    purpose: Purpose,
}

/// Does all pending runs, scores the results, and writes them.
pub(crate) fn make_runs(
    submissions: &mut [Submission],
    plan: &Plan,
    runner: &Runner,
) -> Result<(), GradeError> {
    make_runs_with(submissions, plan, runner, "the end", |_| Ok(()))
}

/// Like [`make_runs`], but the batteries may be built with little optimisation. `optimise` must
/// give a faster battery to each submission that is marked `Speed::TooSlow`. `goal` says what
/// follows these runs.
pub(super) fn make_runs_with(
    submissions: &mut [Submission],
    plan: &Plan,
    runner: &Runner,
    goal: &'static str,
    mut optimise: impl FnMut(&mut [Submission]) -> Result<(), GradeError>,
) -> Result<(), GradeError> {
    let mut batteries: Vec<_> =
        submissions.iter_mut().map(|submission| submission.battery.take()).collect();
    let open_count = submissions.iter().map(|submission| submission.open.len() as u64).sum();
    let mut progress = Progress::start(Some(open_count));
    progress.goal = goal;
    let ended: Result<(), GradeError> =
        [ClockKind::Virtual, ClockKind::Real].into_iter().try_for_each(|clock| {
            // A round leaves runs open if a test has mixed results, or if a battery is too slow.
            while !interrupted()
                && submissions.iter().flat_map(|it| &it.open).any(|it| it.clock == clock)
            {
                run_under(clock, submissions, &batteries, plan, runner, &mut progress)?;
                if !interrupted() && submissions.iter().any(|it| it.speed == Speed::TooSlow) {
                    optimise(submissions)?;
                    for (battery, submission) in batteries.iter_mut().zip(submissions.iter_mut()) {
                        *battery = submission.battery.take().or(battery.take());
                    }
                }
            }
            Ok(())
        });
    progress.end();
    submissions.iter_mut().for_each(|submission| submission.report.finish(interrupted()));
    ended?;
    draw_pictures(submissions, &batteries, plan.parallel_runs.under(ClockKind::Virtual), runner)?;
    if !interrupted() {
        submissions.iter().for_each(Submission::pictures_drawn);
    }
    submissions.iter_mut().for_each(Submission::write);
    Ok(())
}

fn run_under(
    clock: ClockKind,
    submissions: &mut [Submission],
    batteries: &[Option<PathBuf>],
    plan: &Plan,
    runner: &Runner,
    progress: &mut Progress,
) -> Result<(), GradeError> {
    let open = || submissions.iter().flat_map(|submission| &submission.open);
    let began = Instant::now();
    let virtual_runs = open().filter(|run| run.clock == ClockKind::Virtual);
    let mut estimate = Estimate::new(virtual_runs.map(|run| run.test.as_str()));
    let mut real_time: Duration = open().map(|run| plan.real_time(run)).sum();
    let left_out = Mutex::new(BTreeSet::new());
    let mut undecided: BTreeSet<(usize, Run)> = BTreeSet::new();
    let is_needed = |task: &Task| {
        task.purpose == Purpose::Control
            || !left_out.lock().contains(&(task.submission, task.run.clone()))
    };
    let running = progress.running();
    run_all(
        plan.parallel_runs.under(clock),
        tasks(submissions, clock),
        is_needed,
        |task| {
            let battery = batteries[task.submission].as_deref()?;
            running.during(&task.run.test, || runner.make(battery, &task.run, task.purpose))
        },
        |task, finished, attempts| {
            let mut result = finished.report;
            result.attempts = attempts;
            estimate.measure(&task.run.test, result.wall_s);
            let is_decided = result.verdict.counts();
            let submission = &mut submissions[task.submission];
            let name = submission.report.submission.clone();
            let needless = match task.purpose {
                // The harness never marks a control's failure as minor, so that shows tampering
                // too.
                Purpose::Control if result.verdict == Verdict::Pass || result.minor().is_some() => {
                    let open = submission.open.clone();
                    submission.refuse_for_tampering(&result);
                    progress.line(&format!("{name:30} {}", submission.report.message));
                    open
                }
                Purpose::Control | Purpose::Harm => return is_decided,
                // The run was cancelled after it had started, so ignore its result.
                Purpose::Verdict | Purpose::Timing if !is_needed(task) => return true,
                Purpose::Verdict | Purpose::Timing
                    if finished.may_be_too_slow && submission.speed == Speed::Reduced =>
                {
                    submission.wait_for_faster_battery();
                    let waiting = submission.open.iter().map(|run| (task.submission, run.clone()));
                    left_out.lock().extend(waiting);
                    return true;
                }
                Purpose::Verdict | Purpose::Timing => {
                    progress.add(if submission.is_controlled { &name } else { "" }, &result);
                    let planned_count = submission.planned.len();
                    let needless = submission.add(result, plan);
                    progress.add_planned((submission.planned.len() - planned_count) as u64);
                    if submission.shows_verdicts
                        && let Some(count) = submission.passed_count(&task.run.test, clock)
                    {
                        progress.add_pass(&task.run.test, clock, count);
                    }
                    if !is_decided {
                        undecided.insert((task.submission, task.run.clone()));
                    }
                    let is_futile = |(index, run): &&(usize, Run)| {
                        (*index, &run.test) == (task.submission, &task.run.test)
                            && submission.has_lost(run)
                    };
                    left_out.lock().extend(undecided.iter().filter(is_futile).cloned());
                    needless
                }
            };
            let is_planned = task.purpose != Purpose::Control && attempts == 1;
            for run in needless.iter().chain(is_planned.then_some(&task.run)) {
                if run.clock == ClockKind::Virtual {
                    estimate.close(&run.test);
                }
                real_time = real_time.saturating_sub(plan.real_time(run));
            }
            progress.expect(estimate.left(began.elapsed()).map(|left| left + real_time));
            for run in needless {
                progress.drop_planned();
                left_out.lock().insert((task.submission, run));
            }
            let so_far = match submission.open.first() {
                None if submission.shows_verdicts => return is_decided, // the table follows
                None => "",
                Some(next) if next.clock != clock => " under the virtual clock",
                _ => return is_decided,
            };
            submission.write();
            let score = submission.report.score;
            let points = number(score.points);
            progress.line(&format!(
                "{name:30} {points} of {} points{so_far}",
                number(score.points_max)
            ));
            is_decided
        },
    )
}

/// The pending runs under `clock`, one submission after another. This order keeps the CPU-heavy
/// tests of all submissions from running at the same time.
fn tasks(submissions: &[Submission], clock: ClockKind) -> Vec<Task> {
    let mut tasks = Vec::new();
    let mut begun = BTreeSet::new();
    for (index, submission) in submissions.iter().enumerate() {
        let mut runs: Vec<&Run> = submission.open.iter().filter(|run| run.clock == clock).collect();
        if clock == ClockKind::Virtual {
            // The estimate of the remaining time needs a sample of each test, so start with one run
            // of each.
            let (first, later): (Vec<_>, Vec<_>) =
                runs.into_iter().partition(|run| begun.insert(&run.test));
            runs = [first, later].concat();
        }
        let task = |run: &Run, purpose| Task { submission: index, run: run.clone(), purpose };
        // Controls come first. If the grading stops early, the log then has no pass that was not
        // checked.
        if submission.is_controlled {
            let count = if clock == ClockKind::Real { 1 } else { 2 };
            // Choose the controls at random, so that a submission cannot predict them.
            let controls = runs.sample(&mut rand::rng(), count);
            tasks.extend(controls.map(|run| task(run, Purpose::Control)));
        }
        tasks.extend(runs.iter().map(|run| task(run, purpose_of(run, submission))));
    }
    tasks
}

/// Waives the limits on counts and sizes for a real-clock run if its test has passed under the
/// virtual clock. The OS scheduler can make a correct server send a few more messages.
fn purpose_of(run: &Run, submission: &Submission) -> Purpose {
    if run.clock == ClockKind::Real && submission.report.has_passed_virtual_runs(&run.test) {
        Purpose::Timing
    } else {
        Purpose::Verdict
    }
}

/// Repeats each failed run, `width` at the same time, and gives the pictures to their submissions.
/// A submission without a battery was graded earlier, and keeps its pictures.
fn draw_pictures(
    submissions: &mut [Submission],
    batteries: &[Option<PathBuf>],
    width: usize,
    runner: &Runner,
) -> Result<(), GradeError> {
    let mut tasks: Vec<(usize, (RunReport, String))> = Vec::new();
    let shown = submissions.iter().enumerate().filter(|(_, it)| it.pictures.is_some());
    for (index, submission) in shown {
        tasks.extend(submission.report.runs_to_draw().into_iter().map(|run| (index, run)));
    }
    let count = tasks.iter().filter(|(index, _)| batteries[*index].is_some()).count();
    if submissions.len() > 1 && count > 0 && !interrupted() {
        remark!("draw    the pictures of {count} failures, about 20 a second");
    }
    let draw = |(index, (run, file)): (usize, (RunReport, String))| {
        let picture = batteries[index].as_ref().map(|battery| runner.picture(battery, &run));
        Some((index, run.run(), file, picture))
    };
    in_parallel(width, tasks.into_iter(), draw, |(index, run, file, picture)| {
        submissions[index].keep_picture(&run, &file, picture);
        true
    })
}
