//! Runs under the virtual clock, one after another in one sandbox. Each has a process of its own,
//! which `lab_record` starts: a new sandbox takes longer than most runs.

use std::fs;
use std::io::Write;
use std::path::PathBuf;

use lab_record::Order;
use tempfile::TempDir;

use crate::run::resources::Usage;
use crate::run::supervise::{EndedRun, Process};
use crate::sandbox::Job;

/// A battery that waits for orders.
pub(super) struct Series {
    pub(super) battery: PathBuf,
    pub(super) process: Process,
    pub(super) job: Job,
    /// Its working folder, in which each run may write if there is no sandbox.
    pub(super) home: TempDir,
}

impl Series {
    /// Does one run. `None` if it left no record, if it reached a limit or did not end after its
    /// record, or if the user interrupts. A run in a sandbox of its own then shows which of these it
    /// was. The series is over.
    pub(super) fn run(&mut self, order: &Order) -> Option<EndedRun> {
        if fs::read_dir(self.home.path()).ok()?.next().is_some() {
            return None; // an earlier run has left files, and each run finds an empty folder
        }
        let (since, mut record) = (self.process.now(), Vec::new());
        self.process.input.as_mut()?.write_all(order.to_lines().as_bytes()).ok()?;
        let stopped = self.process.follow(&self.job, &since, &mut record).ok()?;
        if stopped.is_some() || record.is_empty() || self.process.child.has_ended().ok()? {
            return None;
        }
        let memory_bytes = self.process.memory_bytes();
        let used = Usage {
            cpu: self.process.cpu().saturating_sub(since.cpu),
            memory_bytes,
            memory_bytes_max: memory_bytes,
            ..Usage::default()
        };
        Some(EndedRun { record, wall: since.at.elapsed(), used, ..EndedRun::default() })
    }
}
