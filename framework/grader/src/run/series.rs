//! A *series* does many virtual-clock runs one after another in one sandbox, because a new sandbox
//! takes longer to set up than most runs take. Each run still has its own process, which
//! `lab_record` starts, unless the series is one of the [workers](super::workers).

use std::fs;
use std::io::{self, Write};
use std::path::PathBuf;

use lab_record::Order;
use tempfile::TempDir;

use crate::run::resources::Usage;
use crate::run::supervise::{EndedRun, Output, Process, RunEnd};
use crate::sandbox::Job;

/// A battery process that waits for orders.
pub(super) struct Series {
    pub(super) battery: PathBuf,
    pub(super) process: Process,
    pub(super) job: Job,
    /// Its working folder, in which each run may write if there is no sandbox.
    pub(super) home: TempDir,
    /// The number of runs that it has begun.
    pub(super) run_count: u64,
}

/// The reason why a series did not finish a run. The series cannot be used again.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unfinished {
    AtLimit,
    /// The run left no record or did not exit after it, or the user interrupted it. The runner
    /// repeats the run in its own sandbox to find out which.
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
            // An earlier run has left files behind, but each run must start in an empty folder.
            return Err(Unfinished::Other);
        }
        self.run_count += 1;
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
        let mut output = Output::default();
        output.byte_count = self.process.now().printed - since.printed;
        Ok(EndedRun { record, output, wall: since.at.elapsed(), used, ..EndedRun::default() })
    }
}
