//! Follows up the brief runs of a working tree. It repeats only those that a terminal shows: the example
//! of the first cause, and one run for each warning.

use std::path::Path;

use lab_picture::Picture;
use lab_record::{ClockKind, LastFailure, LastFailures};
use lab_report::{Failure, Note, distinct_warnings, worth_tracing};

use crate::reports::files;
use crate::run::picture::NoPicture;
use crate::run::plan::Run;
use crate::run::report::{PictureLink, RunReport};
use crate::run::runner::{Purpose, Runner};
use crate::run::verdict::{Verdict, clean};
use crate::students::intake::Sources;

pub(crate) struct FollowUp<'a> {
    runner: &'a Runner,
    battery: &'a Path,
    /// `None` if the user names the battery.
    sources: Option<Sources>,
    last: LastFailures,
}

impl<'a> FollowUp<'a> {
    pub(crate) fn new(
        runner: &'a Runner,
        battery: &'a Path,
        workspace: &Path,
        sources: Option<Sources>,
    ) -> Self {
        let last = LastFailures::new(battery, &workspace.join("target"));
        Self { runner, battery, sources, last }
    }

    pub(crate) fn read(&self, file: &str) -> Option<String> {
        self.sources.as_ref()?.files.get(file).cloned()
    }

    /// Records the verdict of `run` for `--failed`.
    pub(crate) fn remember(&self, run: &RunReport) {
        self.last.add(&run.test, run.clock, run.seed, run.verdict);
    }

    /// The runs in which these `tests` failed when they last ran.
    pub(crate) fn last_failed(&self, tests: &[String]) -> Vec<Run> {
        let run = |test: &String| {
            let LastFailure { clock, seed } = self.last.get(test)?;
            Some(Run { test: test.clone(), clock, seed })
        };
        tests.iter().filter_map(run).collect()
    }

    /// Replays some `examples` of causes, and returns them with their wrong writes. With them in
    /// place of the old runs, two causes may turn out to be one.
    pub(crate) fn trace(&self, examples: &[&RunReport]) -> Vec<RunReport> {
        let failures = Vec::from_iter(examples.iter().map(|run| run.failure()));
        let examples = examples.iter().copied().zip(failures.iter().map(AsRef::as_ref));
        let with_line = |run: &RunReport| {
            let traced = self.runner.make_alone(self.battery, &run.run(), Purpose::Verdict)?.report;
            let wrong_write = traced.failure().wrong_write.clone();
            let mut run = run.clone();
            run.replace_failure(Failure { wrong_write, ..run.failure().into_owned() });
            Some(run)
        };
        worth_tracing(examples.collect()).into_iter().filter_map(with_line).collect()
    }

    /// The failed run with its trail and its picture.
    pub(crate) fn explain(&self, run: &RunReport) -> RunReport {
        let mut run = run.clone();
        run.picture = match self.runner.explain(self.battery, &mut run, |file| self.read(file)) {
            Ok(picture) => Some(self.write_picture(&run.test, picture)),
            // The failure already says that the process died.
            Err(NoPicture::Died) => None,
            Err(why) => Some(PictureLink::Missing(why.to_string())),
        };
        run
    }

    pub(crate) fn write_picture(&self, test: &str, mut picture: Picture) -> PictureLink {
        let path = self.last.picture(test);
        picture.add_sources(|file| self.read(file));
        match files::write_page(&picture, &path) {
            Ok(()) => PictureLink::Page { path: path.display().to_string(), trace: String::new() },
            Err(_) => PictureLink::Missing(format!("{} cannot be written", path.display())),
        }
    }

    /// The lines for a warning of `run`, with its place in the sources.
    pub(crate) fn warning(&self, run: &RunReport, note: &Note) -> String {
        let mut failed = match note.violation() {
            Some(name) if run.clock == ClockKind::Virtual => {
                self.runner.fail_on(self.battery, &run.run(), name)
            }
            _ => None,
        };
        failed.take_if(|it| !it.verdict.is_failure());
        failed.iter_mut().for_each(|it| it.quote(|file| self.read(file)));
        clean(&note.warning_lines(failed.as_ref().map(RunReport::failure).as_deref(), &run.replay))
    }
}

/// Each kind of warning in the `runs` that passed, with the quickest run that has it.
pub(crate) fn warnings<'a>(
    runs: impl Iterator<Item = &'a RunReport>,
) -> Vec<(&'a RunReport, Note)> {
    let (mut passed, others): (Vec<_>, Vec<_>) = runs.partition(|it| it.verdict == Verdict::Pass);
    passed.sort_by_key(|run| (run.clock, run.rpc_count(), run.seed));
    let failures: Vec<_> = others.into_iter().map(RunReport::failure).collect();
    let failures: Vec<&Failure> = failures.iter().map(AsRef::as_ref).collect();
    let notes = passed.into_iter().flat_map(|run| run.notes().into_iter().map(move |it| (run, it)));
    distinct_warnings(notes, &failures)
}
