//! The settings with which a results folder was graded. Later commands reuse them.

use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::path::Path;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

use super::stored;
use crate::error::GradeError;
use crate::results::{Doubt, Report};
use crate::run::plan::ClockChoice;
use crate::run::seeds::SeedSource;
use crate::sandbox::{Level, Required};

/// The stored settings of a results folder. All paths in them are absolute.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Settings {
    /// The version and the hash of the lab.
    pub(crate) framework: String,
    /// The parts and tests as the command line named them. Empty for all.
    pub(crate) selection: Vec<String>,
    pub(crate) parts: Vec<String>,
    #[serde(flatten)]
    pub(crate) flags: Flags,
    pub(crate) points: PointsFile,
    /// The value of `--hidden`.
    pub(crate) hidden: Option<String>,
    /// A hash of the hidden tests, also if the points file names them.
    pub(crate) hidden_hash: Option<String>,
    pub(crate) secret: Option<Secret>,
    /// The value of `--seed`. Without it and without a secret, the seeds begin with 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) seed: Option<u64>,

    /// The hash of a roster that lies among the submissions and is ignored, because the instructor
    /// named another one with `--roster`.
    pub(crate) overruled_roster: Option<String>,
    /// The students whose results are out of date, until they are graded again.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) outdated: BTreeMap<String, Doubt>,
}

/// The flags that name no file.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Flags {
    pub(crate) clock: ClockChoice,
    pub(crate) runs: Option<NonZeroU32>,
    /// The opposite of `--no-platform`.
    pub(crate) reads_names: bool,
    pub(crate) sandbox: Option<Level>,
    pub(crate) require_sandbox: Option<Required>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct PointsFile {
    pub(crate) path: String,
    pub(crate) text: String,
    /// A hash of the text, together with that of the hidden tests' points file.
    pub(crate) hash: String,
    pub(crate) late_policy: Option<Vec<u32>>,
}

/// Identifies the file with the secret for the seeds.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Secret {
    /// The value of `--secret`. `None` for the folder's own [`SECRET`](super::SECRET).
    pub(crate) path: Option<String>,
    pub(crate) fingerprint: String,
    #[serde(default)]
    pub(crate) source: SeedSource,
}

impl Settings {
    /// `None` for a new folder, and for one of a release before 0.4.0.
    pub(crate) fn read(path: &Path) -> Result<Option<Self>, GradeError> {
        stored::read(path)
    }

    pub(crate) fn bytes(&self) -> Vec<u8> {
        stored::bytes(self)
    }

    /// Marks the `reports` that the settings at `path` know to be out of date.
    pub(crate) fn mark_outdated(path: &Path, reports: &mut [Report]) -> Result<(), GradeError> {
        let mut outdated = Settings::read(path)?.map(|it| it.outdated).unwrap_or_default();
        for report in reports.iter_mut().filter(|report| report.doubt.is_none()) {
            report.doubt = outdated.remove(&report.submission);
        }
        Ok(())
    }

    pub(crate) fn has_own_secret(&self) -> bool {
        self.secret.as_ref().is_some_and(|secret| secret.path.is_none())
    }

    /// The name of each setting that affects grades, and its value as text.
    pub(crate) fn described(&self) -> [(&'static str, String); 11] {
        let or_none = |text: Option<String>| text.unwrap_or_else(|| "none".to_owned());
        let short = |hash: &str| hash.chars().take(8).collect::<String>();
        let selection = if self.selection.is_empty() { &self.parts } else { &self.selection };
        let policy = self.points.late_policy.as_ref();
        let Flags { clock, runs, sandbox, require_sandbox, .. } = self.flags;
        [
            ("the framework", self.framework.clone()),
            ("the parts", selection.join(" ")),
            ("the points file", short(&self.points.hash)),
            ("the late policy", or_none(policy.map(|percents| format!("{percents:?} % off")))),
            ("the hidden tests", or_none(self.hidden_hash.clone())),
            ("the secret", or_none(self.secret.as_ref().map(|it| short(&it.fingerprint)))),
            ("--seed", or_none(self.seed.map(|seed| seed.to_string()))),
            ("the clock", word(clock)),
            ("--sandbox", word(sandbox.unwrap_or(Level::Contained))),
            ("--require-sandbox", or_none(require_sandbox.map(word))),
            ("the runs", runs.map_or("those of the points file".to_owned(), |it| it.to_string())),
        ]
    }
}

impl Flags {
    /// The flags that differ from their defaults, written as on a command line.
    pub(crate) fn describe(self) -> Vec<String> {
        let phrases = [
            (self.clock != ClockChoice::Both).then(|| format!("--clock {}", word(self.clock))),
            self.runs.map(|runs| format!("--runs {runs}")),
            (!self.reads_names).then(|| "--no-platform".to_owned()),
            self.sandbox.map(|level| format!("--sandbox {}", word(level))),
            self.require_sandbox.map(|level| format!("--require-sandbox {}", word(level))),
        ];
        phrases.into_iter().flatten().collect()
    }
}

fn word(value: impl ValueEnum) -> String {
    value.to_possible_value().map(|it| it.get_name().to_owned()).unwrap_or_default()
}
