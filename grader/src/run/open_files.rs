//! Makes room for the pipes of many runs. macOS allows a process only 256 open files unless it asks for
//! more.

use std::sync::Once;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::support::print::remark;

/// macOS may refuse a higher limit, even if it reports none.
const LIMIT_OF_MACOS: u64 = 10_240;
/// For logs, reports and folders.
const RESERVED: u64 = 32;
/// Both ends of each pipe and socket, while a process starts.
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

/// Returns the new limit, which may be lower or higher.
fn raise_to(wanted: u64) -> u64 {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let current = current.unwrap_or(u64::MAX);
    let wanted = wanted.min(maximum.unwrap_or(u64::MAX));
    let raise = || setrlimit(Resource::Nofile, Rlimit { current: Some(wanted), maximum }).is_ok();
    if current < wanted && raise() { wanted } else { current }
}
