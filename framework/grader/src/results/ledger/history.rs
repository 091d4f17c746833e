//! The record of each command that has changed a folder of results.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};

use super::{PREVIOUS, stored};
use crate::error::GradeError;
use crate::lab::installed;
use crate::support::files::names_in;
use crate::support::text::quoted;

const FOLDER: &str = ".history";

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Revision {
    pub(crate) number: u32,
    pub(crate) time: String,
    /// The time in microseconds. It tells apart two folders that began with the same command.
    #[serde(default)]
    time_us: i64,
    pub(crate) command: String,
    /// A sentence for each setting and each grade that the command changed.
    pub(crate) changes: Vec<String>,
    /// The files and folders that the command moved to [`previous`].
    pub(crate) replaced: Vec<String>,
    /// The files and folders that the command created.
    pub(crate) added: Vec<String>,
}

impl Revision {
    /// The record of the command that this process runs.
    pub(super) fn for_this_command(number: u32, changes: Vec<String>) -> Self {
        let words = std::env::args_os().skip(1).map(|word| quoted(&word.to_string_lossy()));
        let now = DateTime::<Utc>::from(SystemTime::now());
        Revision {
            number,
            time_us: now.timestamp_micros(),
            time: now.format("%F %R UTC").to_string(),
            command: format!("{} {}", installed::command(), words.collect::<Vec<_>>().join(" ")),
            changes,
            ..Revision::default()
        }
    }

    pub(crate) fn is_merge(&self) -> bool {
        self.command.split(' ').nth(1) == Some("merge")
    }

    pub(crate) fn title(&self) -> String {
        format!("{}  {}", self.time, self.command).trim().to_owned()
    }
}

/// The path of a command's record, relative to the results folder.
pub(super) fn file(number: u32) -> String {
    format!("{FOLDER}/{number}.json")
}

/// The folder with the files that a command has replaced.
pub(crate) fn previous(folder: &Path, number: u32) -> PathBuf {
    folder.join(PREVIOUS).join(number.to_string())
}

pub(super) fn numbers(folder: &Path) -> BTreeSet<u32> {
    let recorded = names_in(&folder.join(FOLDER)).into_iter();
    let recorded = recorded.filter_map(|name| name.strip_suffix(".json")?.parse().ok());
    let kept = names_in(&folder.join(PREVIOUS)).into_iter().filter_map(|name| name.parse().ok());
    recorded.chain(kept.filter(|number| !names_in(&previous(folder, *number)).is_empty())).collect()
}

/// Reads the record of command `number`. Releases before 0.4.0 wrote no record and kept only the
/// replaced results, so for their commands this makes a record from those.
pub(super) fn record(folder: &Path, number: u32) -> Result<Revision, GradeError> {
    Ok(stored::read(&folder.join(file(number)))?.unwrap_or_else(|| {
        let replaced = names_in(&previous(folder, number));
        let command =
            format!("a grading by an earlier release, which replaced {}", replaced.join(", "));
        Revision { number, command, replaced, ..Revision::default() }
    }))
}

/// All records, the oldest first.
pub(crate) fn records(folder: &Path) -> Result<Vec<Revision>, GradeError> {
    numbers(folder).into_iter().map(|number| record(folder, number)).collect()
}
