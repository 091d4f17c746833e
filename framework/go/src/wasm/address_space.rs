//! The limit on a process's address space, which shared machines often set with `ulimit -v`.

use rustix::process::{Resource, getrlimit};

/// The address space that the pool of instances needs, with room for the rest of a worker.
const AMPLE_BYTES: u64 = 400 << 30;

/// The limit in bytes, if it is too low for the pool. A worker inherits it from the command.
pub(crate) fn tight_limit() -> Option<u64> {
    getrlimit(Resource::As).current.filter(|bytes| *bytes < AMPLE_BYTES)
}
