//! Handles a series of orders, and forks a new process for each run.
//!
//! The first process of a series never runs code of a submission. So each run begins with the same
//! memory, and finds nothing that an earlier one has left. A new sandbox for each run would be just
//! as safe, but takes longer than most runs.

use std::fs::File;
use std::io::{self, Write};

use rustix::event::{PollFd, PollFlags, poll};
use rustix::io::{Errno, retry_on_intr};
use rustix::process::{Pid, WaitOptions, wait, waitpid};

/// Waits for orders, and forks a process for each one. Returns only in the child processes. The
/// parent exits after the last order.
///
/// After the end of each run, it writes an empty line to `way_back`. If no record came before that
/// line, the run has died.
pub(crate) fn start_process_for_each_order(way_in: &File, mut way_back: &File) -> io::Result<()> {
    // If a run leaves processes behind, they become children of this one.
    #[cfg(target_os = "linux")]
    rustix::process::set_child_subreaper(Some(rustix::process::getpid()))?;
    while has_order(way_in)? {
        match fork()? {
            None => return Ok(()),
            Some(run) => wait_for(run)?,
        }
        way_back.write_all(b"\n")?;
    }
    std::process::exit(0)
}

/// Returns the child's ID in the parent, and `None` in the child. This calls libc because rustix
/// has no stable `fork`.
fn fork() -> io::Result<Option<Pid>> {
    // SAFETY: this process has only one thread, so all locks are free in the new process.
    match unsafe { libc::fork() } {
        -1 => Err(io::Error::last_os_error()),
        number => Ok(Pid::from_raw(number)),
    }
}

fn has_order(way_in: &File) -> io::Result<bool> {
    let mut pipes = [PollFd::new(way_in, PollFlags::IN)];
    retry_on_intr(|| poll(&mut pipes, None))?;
    Ok(pipes[0].revents().contains(PollFlags::IN))
}

/// Waits until the process `run` has ended. Fails if it has left other processes behind, because
/// the next run must not meet them. This process then exits, and the grader ends the rest.
fn wait_for(run: Pid) -> io::Result<()> {
    retry_on_intr(|| waitpid(Some(run), WaitOptions::empty()))?;
    match wait(WaitOptions::NOHANG) {
        Err(Errno::CHILD) => Ok(()),
        _ => Err(io::Error::other("the run has left processes behind")),
    }
}
