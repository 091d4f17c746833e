//! Raises the limit on open files, to make room for the pipes of many runs. By default, macOS
//! allows a process only 256.

use std::sync::Once;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::support::print::remark;

/// macOS may refuse a limit above this, even if it reports no hard limit.
const LIMIT_OF_MACOS: u64 = 10_240;
/// The descriptors that are reserved for logs, reports and folders.
const RESERVED: u64 = 32;
/// The descriptors that a job needs while it starts: both ends of each pipe and socket.
const PER_JOB: u64 = 12;

/// Raises the limit as far as it can, and returns how many of `jobs` can run at once.
pub(super) fn make_room_for(jobs: usize) -> usize {
    let needed = RESERVED + PER_JOB.saturating_mul(jobs as u64).min(u32::MAX.into());
    let limit = raise_to(LIMIT_OF_MACOS).max(raise_to(needed));
    if needed <= limit {
        return jobs;
    }
    let possible = (limit.saturating_sub(RESERVED) / PER_JOB).max(1) as usize;
    static TOLD: Once = Once::new();
    TOLD.call_once(|| {
        remark!(
            "note    this system allows {limit} open files (`ulimit -Hn`), so the grader runs \
             {possible} jobs at once, and not {jobs}"
        );
    });
    possible.min(jobs)
}

/// Tries to raise the soft limit to `wanted`, and never lowers it. Returns the resulting limit.
fn raise_to(wanted: u64) -> u64 {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let current = current.unwrap_or(u64::MAX);
    let wanted = wanted.min(maximum.unwrap_or(u64::MAX));
    let raise = || setrlimit(Resource::Nofile, Rlimit { current: Some(wanted), maximum }).is_ok();
    if current < wanted && raise() { wanted } else { current }
}
