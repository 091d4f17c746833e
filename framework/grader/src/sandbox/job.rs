//! A job for a sandbox: a program, the files that it can use, and its limits.

use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::Duration;

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Job {
    /// `None` starts no program, and only tests the sandbox.
    pub(crate) program: Option<PathBuf>,
    pub(crate) args: Vec<String>,
    /// The whole environment; the job inherits no variables.
    pub(crate) env: Vec<(String, String)>,
    pub(crate) folder: PathBuf,
    /// The text for its stdin. It must be shorter than the buffer of a pipe.
    pub(crate) input: String,
    /// Whether more input follows while the job runs.
    pub(crate) takes_more: bool,
    pub(crate) reach: AllowedPaths,
    pub(crate) limits: Limits,
    /// Whether this is a run of the battery, and not a build. A run is over after the first line on
    /// its private pipe. If possible, a run gets its own user, so that it cannot read the files of
    /// the grader's user. A build keeps that user, because it needs the toolchain in that user's
    /// home.
    pub(crate) is_run: bool,
    /// Whether the job has a lower CPU priority than other jobs.
    pub(crate) gives_way: bool,
}

/// The files that landlock allows to a job. Paths that do not exist are ignored.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct AllowedPaths {
    pub(crate) read: Vec<PathBuf>,
    pub(crate) execute: Vec<PathBuf>,
    pub(crate) write: Vec<PathBuf>,
}

/// The limits for all processes of a job together.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Limits {
    pub(crate) wall: Duration,
    pub(crate) cpu: Duration,
    pub(crate) memory_bytes: u64,
    pub(crate) output_bytes: u64,
    /// Processes and threads. This limit works only with a cgroup, with a user namespace, or for a
    /// user other than root.
    pub(crate) tasks: u64,
    pub(crate) file_bytes: u64,
    pub(crate) open_files: u64,
}

impl Job {
    /// The command that starts the program, with a pipe for the input.
    pub(super) fn command(&self) -> Option<Command> {
        let mut command = Command::new(self.program.as_ref()?);
        command.args(&self.args).current_dir(&self.folder).stdin(Stdio::piped()).env_clear();
        command.envs(self.env.iter().map(|(name, value)| (name, value)));
        Some(command)
    }
}
