//! Builds the batteries of all submissions of a grading.

use std::sync::Arc;
use std::time::Instant;

use super::submission::Submission;
use crate::build::workspace::{Framework, NotBuilt};
use crate::error::{GradeError, Indented};
use crate::reports::progress::until;
use crate::run::plan::Plan;
use crate::run::pool::in_parallel;
use crate::run::runner::Runner;
use crate::run::verdict::clean;
use crate::students::intake::Sources;
use crate::support::interrupt::interrupted;
use crate::support::print::remark;

/// Builds all submissions that need a battery, and returns their number.
pub(super) fn build(
    submissions: &mut [Submission],
    framework: &Framework,
    plan: &Plan,
    runner: &Runner,
) -> Result<usize, GradeError> {
    let tasks: Vec<_> = submissions
        .iter_mut()
        .enumerate()
        .filter(|(_, submission)| submission.needs_battery())
        .filter_map(|(index, submission)| Some((index, submission.sources.clone()?)))
        .collect();
    if tasks.is_empty() {
        return Ok(0); // the logs already have all runs
    }
    let count = tasks.len();
    for sentence in framework.broken_bans()? {
        remark!("warning {sentence}");
    }
    // A single submission may be a student's self-check.
    if let [(_, sources)] = tasks.as_slice() {
        let files = sources.files.iter().map(|(name, text)| (name.as_str(), text.as_str()));
        lab_bans::warnings_of_files(files).iter().for_each(|it| remark!("warning {}", clean(it)));
    }
    remark!("build   {count} of the submissions, about ten seconds each");
    // If a submission cannot be built, the reference shows whether the submission is the cause.
    let (mut is_builder_checked, mut trouble) = (false, None);
    let (began, mut built_count) = (Instant::now(), 0);
    let build = |(index, sources): (usize, Arc<Sources>)| {
        let home = runner.scratch().join(format!("battery-{index}"));
        (!interrupted()).then(|| (index, framework.build_what_compiles(&sources, &home, runner)))
    };
    let width = plan.widths.of_virtual;
    in_parallel(width, tasks.into_iter(), build, |(index, result)| {
        let has_errors = !result.as_ref().is_ok_and(|built| built.left_out.is_empty());
        if has_errors && !is_builder_checked {
            is_builder_checked = true;
            trouble = check_builder(framework, runner, submissions[index].sources.as_deref()).err();
        }
        if trouble.is_some() {
            return false;
        }
        let submission = &mut submissions[index];
        submission.built(result, &plan.grading);
        let name = &submission.report.submission;
        let result = match submission.report.status {
            status if status.is_of_runs() && submission.battery.is_none() => return true, // interrupted
            status if status.is_of_runs() => "built",
            status => status.name(),
        };
        built_count += 1;
        let left = began.elapsed() * (count - built_count) as u32 / built_count as u32;
        let left = until("the tests begin", left);
        remark!("{name:30} {result:17} {built_count} of {count}{left}");
        true
    })?;
    trouble.map_or(Ok(count), Err)
}

/// Builds the reference in the same way. If that fails, a failed build says nothing about a
/// submission.
fn check_builder(
    framework: &Framework,
    runner: &Runner,
    failed: Option<&Sources>,
) -> Result<(), GradeError> {
    let home = runner.scratch().join("reference");
    let wrong = |what, said: String| GradeError::Framework { what, said: Indented(said) };
    let reference = framework.reference()?;
    // In a self-check, the reference is the student's own code.
    let is_reference = failed.is_some_and(|sources| {
        sources.files.iter().all(|(name, text)| reference.files.get(name) == Some(text))
    });
    match framework.build_checked(&reference, &home, runner) {
        Ok(()) | Err(NotBuilt::Interrupted) => Ok(()),
        Err(NotBuilt::Refused(_)) if is_reference => Ok(()),
        Err(NotBuilt::DoesNotCompile(why)) => {
            let what = "its own reference does not compile in the sandbox";
            Err(wrong(what, format!("{}\n{}", why.short, why.full)))
        }
        Err(NotBuilt::Refused(why)) => Err(wrong("its own reference is refused", why)),
        Err(NotBuilt::ByMachine(why)) => Err(wrong("its own reference cannot be built", why)),
    }
}
