//! Runs one after another, each in a process of its own.
//!
//! The first process of a series never runs code of a submission. So each run begins with the same
//! memory, and finds nothing that an earlier one has left. A new sandbox for each run would be just
//! as safe, but takes longer than most runs.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsRawFd;
use std::ptr::null_mut;

use crate::system::retry;

/// Waits for orders, and starts a process for each of them. Returns only in these processes. The
/// first one ends with the last order.
///
/// After the end of each run, it writes an empty line to `way_back`. If no record came before that
/// line, the run has died.
pub(crate) fn start_process_for_each_order(way_in: &File, mut way_back: &File) -> io::Result<()> {
    // If a run leaves processes behind, they become children of this one.
    #[cfg(target_os = "linux")]
    // SAFETY: the call only sets a flag.
    retry(|| unsafe { libc::prctl(libc::PR_SET_CHILD_SUBREAPER, 1 as libc::c_ulong) })?;
    while has_order(way_in)? {
        // SAFETY: this process has only one thread, so all locks are free in the new process.
        match retry(|| unsafe { libc::fork() })? {
            0 => return Ok(()),
            run => wait_for(run)?,
        }
        way_back.write_all(b"\n")?;
    }
    std::process::exit(0)
}

fn has_order(way_in: &File) -> io::Result<bool> {
    let mut pipe = libc::pollfd { fd: way_in.as_raw_fd(), events: libc::POLLIN, revents: 0 };
    // SAFETY: the call only fills `pipe`.
    retry(|| unsafe { libc::poll(&mut pipe, 1, -1) })?;
    Ok(pipe.revents & libc::POLLIN != 0)
}

/// Waits until the process `run` has ended. If it has left other processes, this process ends too:
/// the next run must not meet them, and the grader then ends everything.
fn wait_for(run: libc::pid_t) -> io::Result<()> {
    // SAFETY: without a place for the status, the call writes nothing.
    let wait = |process, flags| retry(|| unsafe { libc::waitpid(process, null_mut(), flags) });
    wait(run, 0)?;
    match wait(-1, libc::WNOHANG) {
        Err(error) if error.raw_os_error() == Some(libc::ECHILD) => Ok(()),
        _ => Err(io::Error::other("the run has left processes behind")),
    }
}
