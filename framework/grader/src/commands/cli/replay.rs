//! The flags of `./grade.sh replay`.

use std::path::{Path, PathBuf};

use clap::Args;
use lab_record::ClockKind;

use super::BatteryArgs;
use crate::commands::grade::recall;
use crate::error::GradeError;
use crate::lab::points::Grading;
use crate::results::ledger::{DEADLINES, SETTINGS, Settings};
use crate::results::{FILE, Report, SOURCES, report};
use crate::sandbox::{Level, Required};
use crate::support::files::names_in;

/// Repeats one run, prints its trace, and says whether the result is the same.
///
/// If the run fails, the trace has a column for each server, and ends with the failure. Each term
/// has its own colour.
///
/// Exit codes: 0 the run passed; 1 it did not pass, even if that was expected; 2 it is
/// inconclusive; 6 it did not reproduce the earlier run.
#[derive(Debug, Args)]
pub(crate) struct ReplayArgs {
    /// The test, with or without its part. Before or after it, a submission or its folder of results,
    /// whose code then runs in the sandbox. With results, the default is their shortest failure
    #[arg(value_name = "TEST|SUBMISSION", required = true, num_args = 1..=2)]
    words: Vec<String>,

    /// The seed of the run
    #[arg(long, value_name = "N")]
    pub(crate) seed: Option<u64>,

    /// The clock of the run. Under the real clock, the result can differ
    #[arg(long, value_name = "CLOCK", default_value = "virtual")]
    pub(crate) clock: ClockKind,

    /// Fail for the warning with this name, and explain it
    #[arg(long, value_name = "NAME", conflicts_with = "results")]
    pub(crate) fail_on: Option<String>,

    /// The expected event hash: 16 hexadecimal digits
    #[arg(long, value_name = "HASH", value_parser = event_hash)]
    pub(crate) expect: Option<u64>,

    /// Take the expected result from the log in DIR: of a stress run, a merge, or one submission.
    /// If DIR has the sources of a submission, these run
    #[arg(long, value_name = "DIR", conflicts_with = "expect")]
    pub(crate) results: Option<PathBuf>,

    /// Write the trace with every message to FILE, as plain text; only under the virtual clock
    #[arg(long, value_name = "FILE")]
    pub(crate) trace: Option<PathBuf>,

    /// Print the whole trace, even if it does not fit on the screen
    #[arg(long)]
    pub(crate) all: bool,

    /// Also show messages that changed nothing
    #[arg(long)]
    pub(crate) every_message: bool,

    /// Show only events of this server
    #[arg(long, value_name = "N")]
    pub(crate) server: Option<usize>,

    /// Show only events of servers in this term
    #[arg(long, value_name = "N")]
    pub(crate) term: Option<u64>,

    /// Show only events about this index of the log
    #[arg(long, value_name = "N")]
    pub(crate) index: Option<u64>,

    /// Also write the trace to FILE: as a page if its name ends with .html, otherwise as JSON
    #[arg(long, value_name = "FILE")]
    pub(crate) picture: Option<PathBuf>,

    /// How a submission is isolated [default: contained]
    #[arg(long, value_enum, value_name = "LEVEL")]
    pub(crate) sandbox: Option<Level>,

    /// The weakest sandbox to accept for a submission [default: that of --sandbox]
    #[arg(long, value_enum, value_name = "LEVEL")]
    pub(crate) require_sandbox: Option<Required>,

    #[command(flatten)]
    pub(crate) battery: BatteryArgs,
}

impl ReplayArgs {
    /// The index of the argument that names a submission. Names of tests have neither dots nor
    /// slashes.
    fn path_at(&self) -> Option<usize> {
        let is_path = |word: &String| word.contains(['/', '.']);
        let exists = |word: &String| self.words.len() > 1 && Path::new(word).exists();
        self.words.iter().position(is_path).or_else(|| self.words.iter().position(exists))
    }

    /// The submission or the folder of results whose code runs. `None` for the working tree.
    pub(crate) fn submission(&self) -> Option<&Path> {
        let has_sources = |results: &&Path| results.join(SOURCES).is_dir();
        match self.path_at() {
            Some(at) => Some(Path::new(&self.words[at])),
            None if self.battery.battery.is_some() => None,
            None => self.results.as_deref().filter(has_sources),
        }
    }

    /// Reads the points file and the hidden tests. For a student's results, the defaults are those
    /// that the enclosing results folder remembers.
    pub(crate) fn grading(&self) -> Result<Grading, GradeError> {
        let Some(results) = self.submission() else { return self.battery.grading(&self.tests()) };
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
            return self.battery.grading(&self.tests());
        }
        let settings = Settings::read(&folder.join(SETTINGS))?;
        let mut words = self.tests();
        words.extend(settings.iter().flat_map(|it| it.parts.clone()));
        // A student's copy of the results has no settings file, so also take the tests from its
        // runs.
        words.extend(report(results).iter().flat_map(Report::runs).map(|run| run.test.clone()));
        Ok(recall::grading(&self.battery, settings.as_ref(), &words, &mut Vec::new())?.0)
    }

    /// The value of `--require-sandbox`, or else a stricter one than the default that the enclosing
    /// results folder remembers. That folder may come from a student, so it cannot allow less.
    pub(crate) fn required_sandbox(&self) -> Result<Option<Required>, GradeError> {
        let results = self.submission().filter(|it| it.join(FILE).exists());
        let settings =
            results.map(|it| Settings::read(&it.join("..").join(SETTINGS))).transpose()?;
        let remembered = settings.flatten().and_then(|it| it.flags.require_sandbox);
        if self.sandbox.is_none() && remembered == Some(Required::Namespaces) {
            return Ok(self.require_sandbox.or(remembered));
        }
        Ok(self.require_sandbox)
    }

    /// The arguments that name tests: all except the path of the submission.
    pub(crate) fn tests(&self) -> Vec<String> {
        let words = self.words.iter().enumerate();
        words.filter(|(at, _)| Some(*at) != self.path_at()).map(|(_, word)| word.clone()).collect()
    }
}

fn event_hash(text: &str) -> Result<u64, String> {
    let is_hash = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    match u64::from_str_radix(text, 16) {
        Ok(hash) if is_hash => Ok(hash),
        _ => Err("an event hash is 16 hexadecimal digits, as reports print it".to_owned()),
    }
}
