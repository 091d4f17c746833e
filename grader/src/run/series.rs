//! Runs under the virtual clock, one after another in one sandbox. Each has a process of its own,
//! which `lab_record` starts: a new sandbox takes longer than most runs.

use std::fs;
use std::io::{self, Write};
use std::path::PathBuf;

use lab_record::Order;
use tempfile::TempDir;

use crate::run::resources::Usage;
use crate::run::supervise::{EndedRun, Process, RunEnd};
use crate::sandbox::Job;

/// A battery that waits for orders.
pub(super) struct Series {
    pub(super) battery: PathBuf,
    pub(super) process: Process,
    pub(super) job: Job,
    /// Its working folder, in which each run may write if there is no sandbox.
    pub(super) home: TempDir,
}

/// The reason why a series has not finished a run. It is over then.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unfinished {
    AtLimit,
    /// The run left no record or did not end after it, or the user has interrupted. A run in a sandbox of
    /// its own shows which of these it was.
    Other,
}

impl From<io::Error> for Unfinished {
    fn from(_: io::Error) -> Self {
        Self::Other
    }
}

impl Series {
    /// Does one run.
    pub(super) fn run(&mut self, order: &Order) -> Result<EndedRun, Unfinished> {
        if fs::read_dir(self.home.path())?.next().is_some() {
            // An earlier run has left files, and each run finds an empty folder.
            return Err(Unfinished::Other);
        }
        let since = self.process.now();
        let mut record = Vec::new();
        let input = self.process.input.as_mut().ok_or(Unfinished::Other)?;
        input.write_all(order.to_lines().as_bytes())?;
        let stopped = self.process.follow(&self.job, &since, &mut record)?;
        if let Some(RunEnd::AtLimit(_)) = stopped {
            return Err(Unfinished::AtLimit);
        }
        if stopped.is_some() || record.is_empty() || self.process.child.has_ended()? {
            return Err(Unfinished::Other);
        }
        let memory_bytes = self.process.memory_bytes();
        let used = Usage {
            cpu: self.process.cpu().saturating_sub(since.cpu),
            memory_bytes,
            memory_bytes_max: memory_bytes,
            ..Usage::default()
        };
        Ok(EndedRun { record, wall: since.at.elapsed(), used, ..EndedRun::default() })
    }
}
