//! The code that `replay` and `stress` test: the working tree, or a submission that an argument names.

use std::path::{Path, PathBuf};

use clap::Args;

use super::BatteryArgs;
use crate::commands::grade::recall;
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::results::ledger::{DEADLINES, SETTINGS, Settings};
use crate::results::{FILE, Report, SOURCES, report};
use crate::run::selection::select;
use crate::sandbox::{Level, Required, Sandbox};
use crate::students::intake::{self, Sources};
use crate::support::files::names_in;

/// The flags for the sandbox of a submission.
#[derive(Debug, Args)]
pub(crate) struct IsolationArgs {
    /// How a submission is isolated [default: contained]
    #[arg(long, value_enum, value_name = "LEVEL")]
    sandbox: Option<Level>,

    /// The weakest sandbox to accept for a submission [default: that of --sandbox]
    #[arg(long, value_enum, value_name = "LEVEL")]
    require_sandbox: Option<Required>,
}

/// The code under test, and the arguments that select its tests.
pub(crate) struct Code<'a> {
    /// The submission or the folder of results whose code runs. `None` for the working tree.
    pub(crate) submission: Option<&'a Path>,
    /// The arguments that name tests: all except the path of the submission.
    pub(crate) words: Vec<String>,
    pub(crate) battery: &'a BatteryArgs,
    isolation: &'a IsolationArgs,
}

impl<'a> Code<'a> {
    /// Finds the submission among the arguments `words`. Names of tests have neither dots nor slashes.
    pub(super) fn new(
        words: &'a [String],
        battery: &'a BatteryArgs,
        isolation: &'a IsolationArgs,
    ) -> Self {
        let is_path = |word: &String| word.contains(['/', '.']);
        // `stress 2A 2B` may run next to a folder `2A` with results.
        let is_part = |word: &String| matches!(word.as_bytes(), [b'0'..=b'9', b'A'..=b'Z']);
        let exists = |word: &String| words.len() > 1 && !is_part(word) && Path::new(word).exists();
        let path_at = words.iter().position(is_path).or_else(|| words.iter().position(exists));
        let submission = path_at.map(|at| Path::new(&words[at]));
        let others = words.iter().enumerate().filter(|(at, _)| Some(*at) != path_at);
        Self {
            submission,
            words: others.map(|(_, word)| word.clone()).collect(),
            battery,
            isolation,
        }
    }

    /// The submission, if it is a student's folder of results.
    pub(crate) fn results(&self) -> Option<&'a Path> {
        self.submission.filter(|path| path.join(FILE).exists())
    }

    /// Reads the submission's sources. `None` for the working tree.
    pub(crate) fn sources(&self) -> Result<Option<Sources>, GradeError> {
        let Some(path) = self.submission else { return Ok(None) };
        let kept: Option<PathBuf> = self.results().map(|results| results.join(SOURCES));
        let not_read = |why: String| GradeError::NotRead { path: path.to_owned(), why };
        let sources = intake::take(kept.as_deref().unwrap_or(path));
        sources.map(Some).map_err(|why| not_read(why.to_string()))
    }

    /// The selected tests. A submission has no scenarios of its own.
    pub(crate) fn tests(&self, grading: &Grading) -> Result<Vec<String>, GradeError> {
        match self.submission {
            Some(_) => select(&self.words, grading),
            None => self.battery.select(&self.words, grading),
        }
    }

    pub(crate) fn sandbox(&self) -> Result<Sandbox, GradeError> {
        Sandbox::for_submissions(self.isolation.sandbox, self.required_sandbox()?)
    }

    /// Reads the points file and the hidden tests. For a student's results, the defaults are those
    /// that the enclosing results folder remembers.
    pub(crate) fn grading(&self) -> Result<Grading, GradeError> {
        let Some(results) = self.submission else { return self.battery.grading(&self.words) };
        let folder = results.join("..");
        let name = results.file_name().unwrap_or_default();
        if !results.join(FILE).exists()
            && results.join("report.md").exists()
            && folder.join(DEADLINES).is_dir()
        {
            let why = format!("`{}` is a report of a term, and has no runs", results.display());
            let deadlines = results.with_file_name(DEADLINES);
            let names = names_in(&deadlines).into_iter().map(|it| deadlines.join(it).join(name));
            let own = names.into_iter().find(|own| own.exists());
            let own = own.unwrap_or_else(|| deadlines.join("PARTS").join("NAME"));
            return Err(GradeError::usage(why, &format!("./grade.sh replay {}", own.display())));
        }
        if !results.join(FILE).exists() {
            return self.battery.grading(&self.words);
        }
        let settings = Settings::read(&folder.join(SETTINGS))?;
        let mut words = self.words.clone();
        words.extend(settings.iter().flat_map(|it| it.parts.clone()));
        // A student's copy of the results has no settings file, so also take the tests from its
        // runs.
        words.extend(report(results).iter().flat_map(Report::runs).map(|run| run.test.clone()));
        Ok(recall::grading(self.battery, settings.as_ref(), &words, &mut Vec::new())?.0)
    }

    /// The value of `--require-sandbox`, or else a stricter one than the default that the enclosing
    /// results folder remembers. That folder may come from a student, so it cannot allow less.
    fn required_sandbox(&self) -> Result<Option<Required>, GradeError> {
        let results = self.results();
        let settings =
            results.map(|it| Settings::read(&it.join("..").join(SETTINGS))).transpose()?;
        let remembered = settings.flatten().and_then(|it| it.flags.require_sandbox);
        if self.isolation.sandbox.is_none() && remembered == Some(Required::Namespaces) {
            return Ok(self.isolation.require_sandbox.or(remembered));
        }
        Ok(self.isolation.require_sandbox)
    }
}
