//! Builds the batteries of submissions.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use super::effort;
use super::submission::{Speed, Submission};
use crate::build;
use crate::build::arguments::Optimisation;
use crate::build::base::Base;
use crate::build::submission::BuildTask;
use crate::build::workspace::{Framework, NotBuilt};
use crate::commands::cli::GradeArgs;
use crate::error::{GradeError, Indented};
use crate::lab::points::part_of;
use crate::reports::counted;
use crate::reports::progress::until;
use crate::run::plan::Plan;
use crate::run::pool::in_parallel;
use crate::run::runner::Runner;
use crate::run::verdict::clean;
use crate::students::intake::Sources;
use crate::support::files::set_mode;
use crate::support::interrupt::interrupted;
use crate::support::print::remark;

/// The index of a submission, and its sources.
type Task = (usize, Arc<Sources>);

pub(super) struct Builder<'a> {
    pub(super) framework: Framework,
    optimisation: Optimisation,
    plan: &'a Plan,
    runner: &'a Runner,
    /// Whether the reference was built after a failed build, to show that builds work at all.
    is_checked: AtomicBool,
}

impl<'a> Builder<'a> {
    /// Prepares the framework for `count` submissions.
    pub(super) fn prepare(
        args: &GradeArgs,
        plan: &'a Plan,
        count: usize,
        runner: &'a Runner,
    ) -> Result<Self, GradeError> {
        let workspace = &args.battery.place.workspace;
        let runs = plan.runs_of(&plan.seed_keys("", None));
        let base = effort::base(args.profile, workspace, count, &runs);
        let framework =
            build::for_submissions(workspace, &plan.grading, &plan.tests, base, runner)?;
        Ok(Builder {
            framework,
            optimisation: effort::optimisation(args.profile, &runs),
            plan,
            runner,
            is_checked: AtomicBool::new(false),
        })
    }

    /// Fails if there are hidden tests, but the plan has none of them. Unless `--hidden` asks for
    /// them, they may belong to other parts.
    pub(super) fn check_hidden_tests(&self, is_asked: bool) -> Result<(), GradeError> {
        let Plan { grading, tests, .. } = self.plan;
        let hidden = &self.framework.hidden_tests;
        let Some(folder) = &grading.hidden else { return Ok(()) };
        let are_for_others =
            !hidden.is_empty() && hidden.iter().all(|it| grading.companion_of(it).is_some());
        if tests.iter().any(|test| hidden.contains(test)) || (are_for_others && !is_asked) {
            return Ok(());
        }
        let folder = folder.display();
        let why = format!("none of the hidden tests in `{folder}` is selected");
        let with_points = hidden.iter().filter(|test| grading.test(test).is_some());
        let parts: Vec<_> =
            with_points.map(|test| part_of(test)).collect::<BTreeSet<_>>().into_iter().collect();
        let instead = if parts.is_empty() {
            format!("the same command, after you have given them points in {folder}/grading.toml")
        } else {
            format!(
                "the same command with {} among its parts\n        \
                 or write `with = \"PART\"` under each hidden part, to grade it whenever PART is named",
                parts.join(" ")
            )
        };
        Err(GradeError::usage(why, &instead))
    }

    /// The folder of the batteries.
    pub(super) fn folder(&self) -> PathBuf {
        self.runner.scratch().join("batteries")
    }

    /// Prints the warnings that apply to the builds of `submissions`.
    pub(super) fn warn(&self, submissions: &[Submission]) -> Result<(), GradeError> {
        let tasks = tasks(submissions, Submission::needs_battery);
        if tasks.is_empty() {
            return Ok(());
        }
        for sentence in self.framework.broken_bans()? {
            remark!("warning {sentence}");
        }
        // A single submission may be a student's self-check.
        if let [(_, sources)] = tasks.as_slice() {
            let files = sources.files.iter().map(|(name, text)| (name.as_str(), text.as_str()));
            lab_bans::warnings_of_files(files)
                .iter()
                .for_each(|it| remark!("warning {}", clean(it)));
        }
        Ok(())
    }

    /// Builds the submissions that need a battery, and returns their number.
    pub(super) fn build(&self, submissions: &mut [Submission]) -> Result<usize, GradeError> {
        let tasks = tasks(submissions, Submission::needs_battery);
        let count = tasks.len();
        if count == 0 || interrupted() {
            return Ok(0);
        }
        remark!("build   {count} of the submissions");
        let folder = self.folder();
        let made = fs::create_dir_all(&folder).and_then(|()| set_mode(&folder, 0o711));
        made.map_err(GradeError::not_written(folder))?;
        self.build_each(tasks, submissions)?;
        Ok(count)
    }

    /// Rebuilds, with full optimisation, each submission whose battery was too slow.
    pub(super) fn optimise(&mut self, submissions: &mut [Submission]) -> Result<(), GradeError> {
        let tasks = tasks(submissions, |submission| submission.speed == Speed::TooSlow);
        let which = counted(tasks.len(), "submission");
        remark!(
            "build   {which} again, optimised, because a run may have been too slow without that"
        );
        let usual = std::mem::replace(&mut self.optimisation, Optimisation::Full);
        if self.framework.base() != Base::Optimised {
            let root = &self.framework.root;
            let Plan { grading, tests, .. } = self.plan;
            self.framework =
                build::for_submissions(root, grading, tests, Base::Optimised, self.runner)?;
        }
        let built = self.build_each(tasks, submissions);
        self.optimisation = usual;
        built
    }

    fn speed(&self) -> Speed {
        match (self.framework.base(), self.optimisation) {
            (Base::Optimised, Optimisation::Full) => Speed::Full,
            _ => Speed::Reduced,
        }
    }

    fn build_each(
        &self,
        tasks: Vec<Task>,
        submissions: &mut [Submission],
    ) -> Result<(), GradeError> {
        let Builder { ref framework, optimisation, plan, runner, .. } = *self;
        let count = tasks.len();
        let speed = self.speed();
        let mut first_error = None;
        let began = Instant::now();
        let mut built_count = 0;
        let build = |(index, sources): Task| {
            // Each speed gets its own folder, because a process of the slower battery may still be
            // running.
            let home = &self.folder().join(format!("{index}-{speed:?}"));
            let began = Instant::now();
            let task = BuildTask { home, runner, optimisation };
            let result = (!interrupted()).then(|| framework.build_what_compiles(&sources, task))?;
            Some((index, result, began.elapsed()))
        };
        in_parallel(
            plan.parallel_runs.virtual_clock,
            tasks.into_iter(),
            build,
            |(index, result, took)| {
                let has_errors = !result.as_ref().is_ok_and(|built| built.left_out.is_empty());
                if has_errors && !self.is_checked.swap(true, Ordering::Relaxed) {
                    let home = &self.folder().join("reference");
                    let task = BuildTask { home, runner, optimisation };
                    first_error =
                        check_builder(framework, task, submissions[index].sources.as_deref()).err();
                }
                if first_error.is_some() {
                    return false;
                }
                let submission = &mut submissions[index];
                submission.speed = speed;
                submission.built(result, &plan.grading);
                let name = &submission.report.submission;
                let result = match submission.report.status {
                    status if status.is_of_runs() && submission.battery.is_none() => return true, // interrupted
                    status if status.is_of_runs() => {
                        format!("built in {:.1} s", took.as_secs_f64())
                    }
                    status => status.name().to_owned(),
                };
                built_count += 1;
                let left = began.elapsed() * (count - built_count) as u32 / built_count as u32;
                let left = until("the tests begin", left);
                remark!("{name:30} {result:17} {built_count} of {count}{left}");
                true
            },
        )?;
        first_error.map_or(Ok(()), Err)
    }
}

fn tasks(submissions: &[Submission], is_due: impl Fn(&Submission) -> bool) -> Vec<Task> {
    let due = submissions.iter().enumerate().filter(|(_, submission)| is_due(submission));
    due.filter_map(|(index, submission)| Some((index, submission.sources.clone()?))).collect()
}

/// Builds the reference like a submission, and fails if that does not work. In that case, the
/// failed build of a submission says nothing about its code.
fn check_builder(
    framework: &Framework,
    task: BuildTask<'_>,
    failed: Option<&Sources>,
) -> Result<(), GradeError> {
    let wrong = |what, output: String| GradeError::Framework { what, output: Indented(output) };
    let reference = framework.reference()?;
    // In a self-check, the reference is the student's own code, so it may be refused for the same
    // reason.
    let is_reference = failed.is_some_and(|sources| {
        sources.files.iter().all(|(name, text)| reference.files.get(name) == Some(text))
    });
    match framework.build_checked(&reference, task) {
        Ok(()) | Err(NotBuilt::Interrupted) => Ok(()),
        Err(NotBuilt::Refused(_)) if is_reference => Ok(()),
        Err(NotBuilt::DoesNotCompile(why)) => {
            let what = "its own reference does not compile in the sandbox";
            Err(wrong(what, format!("{}\n{}", why.short, why.full)))
        }
        Err(NotBuilt::Refused(why)) => Err(wrong("its own reference is refused", why)),
        Err(NotBuilt::Crashed(why) | NotBuilt::ByMachine(why)) => {
            Err(wrong("its own reference cannot be built", why))
        }
    }
}
