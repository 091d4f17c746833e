//! How the grader protects the machine from a run.

use std::fmt;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

use super::cgroup::Cgroups;
use super::walls::Walls;

/// How the grader protects the machine from a run. The aliases are the levels in the results of
/// release 0.1.0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Level {
    /// The grader ends a run that exceeds its time, memory or output
    #[default]
    #[serde(alias = "groups", alias = "descendants")]
    OnlyWatched,
    /// On Linux: a run cannot use files, other processes or the network, it leaves no files or
    /// processes behind, and the system limits it too
    #[serde(alias = "landlock", alias = "namespaces")]
    Contained,
}

/// The weakest sandbox that the user accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Required {
    /// Any machine will do
    OnlyWatched,
    /// Runs must be contained
    Contained,
    /// Runs must be contained, and have namespaces of their own
    Namespaces,
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Level::OnlyWatched => "only watched",
            Level::Contained => "contained",
        })
    }
}

/// The sandbox for the runs of a command.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sandbox {
    pub(crate) level: Level,
    pub(super) walls: Walls,
    /// The place for cgroups, which limit the memory and the tasks of a run.
    pub(super) cgroups: Option<&'static Cgroups>,
}

impl Sandbox {
    /// No isolation. This is the default for the working tree, because users need no protection
    /// from their own code.
    pub(crate) const PLAIN: Sandbox =
        Sandbox { level: Level::OnlyWatched, walls: Walls::NONE, cgroups: None };

    /// Whether cgroups limit the memory and the tasks of runs: `used` or `none`.
    pub(crate) fn cgroups(&self) -> &'static str {
        if self.cgroups.is_some() { "used" } else { "none" }
    }
}
