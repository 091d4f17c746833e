//! Builds and runs the submissions of a class a few at a time. A battery has some tens of
//! megabytes, so the temporary folder must not hold one for each student.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use super::builds::Builder;
use super::runs::make_runs_with;
use super::setting::Setting;
use super::submission::Submission;
use crate::error::GradeError;
use crate::reports::progress::until;
use crate::results::Report;
use crate::run::plan::Plan;
use crate::run::runner::Runner;
use crate::support::files::remove_folder;
use crate::support::interrupt::interrupted;
use crate::support::print::remark;

/// The submissions in a batch for each job. Their runs under the real clock mostly sleep, so fewer
/// would leave the machine idle.
const SUBMISSIONS_PER_JOB: usize = 4;

/// Grades `submissions`, and returns them in the same order, with the number of builds. Sources that
/// are identical to others, or to those of the `earlier` results, reuse their runs.
pub(super) fn grade(
    submissions: Vec<Submission>,
    earlier: &[Report],
    setting: &Setting<'_>,
    builder: &mut Builder<'_>,
    runner: &Runner,
) -> Result<(Vec<Submission>, usize), GradeError> {
    let Setting { plan, ledger, .. } = *setting;
    let mut logs = BTreeMap::new();
    for report in earlier {
        logs.insert(report.sources.clone(), ledger.folder().join(&report.submission));
    }
    let mut seen = BTreeSet::new();
    let (firsts, copies): (Vec<_>, Vec<_>) = submissions
        .into_iter()
        .enumerate()
        .partition(|(_, it)| seen.insert(it.report.sources.clone()));
    let mut graded = BTreeMap::new();
    let mut built_count = 0;
    for round in [firsts, copies] {
        let (places, mut round): (Vec<usize>, Vec<Submission>) = round.into_iter().unzip();
        for submission in &mut round {
            if let Some(log) = logs.get(&submission.report.sources) {
                submission.take_runs_from(log, plan);
            }
        }
        built_count += grade_in_batches(&mut round, plan, builder, runner)?;
        for Submission { report, .. } in &round {
            logs.insert(report.sources.clone(), ledger.staged(&report.submission));
        }
        graded.extend(places.into_iter().zip(round));
    }
    Ok((graded.into_values().collect(), built_count))
}

fn grade_in_batches(
    submissions: &mut [Submission],
    plan: &Plan,
    builder: &mut Builder<'_>,
    runner: &Runner,
) -> Result<usize, GradeError> {
    let size = batch_size(plan, builder, runner);
    let count = submissions.iter().filter(|it| it.needs_battery()).count();
    let began = Instant::now();
    let mut built_count = 0;
    let mut rest = submissions;
    while !rest.is_empty() {
        let mut due = rest.iter().enumerate().filter(|(_, it)| it.needs_battery());
        let end = due.nth(size).map_or(rest.len(), |(at, _)| at);
        let (batch, later) = rest.split_at_mut(end);
        rest = later;
        if built_count > 0 && !interrupted() {
            let left = began.elapsed() * (count - built_count) as u32 / built_count as u32;
            remark!("graded  {built_count} of {count} submissions{}", until("the end", left));
        }
        built_count += builder.build(batch)?;
        let goal = if rest.is_empty() { "the end" } else { "the next builds" };
        make_runs_with(batch, plan, runner, goal, |batch| builder.optimise(batch))?;
        batch.iter_mut().try_for_each(|it| it.first_error.take().map_or(Ok(()), Err))?;
        runner.end_idle_processes();
        remove_folder(&builder.folder())?;
    }
    Ok(built_count)
}

/// The number of batteries at a time. A submission may need a second one that is optimised.
fn batch_size(plan: &Plan, builder: &Builder<'_>, runner: &Runner) -> usize {
    let wanted = SUBMISSIONS_PER_JOB * plan.parallel_runs.virtual_clock;
    let (Ok(disk), Ok(battery)) =
        (rustix::fs::statvfs(runner.scratch()), builder.framework.battery.metadata())
    else {
        return wanted;
    };
    let fitting = disk.f_bavail.saturating_mul(disk.f_frsize) / (2 * battery.len().max(1));
    wanted.min(fitting as usize).max(1)
}
