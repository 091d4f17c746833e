//! Ends a process that is stuck in the `Debug` of a state, in a way that does not blame the run.

use crate::inspection::{STUCK_IN_DEBUG, is_describing};

/// Returns if no state is being described. A signal handler may call this.
pub(crate) fn exit_if_describing() {
    if !is_describing() {
        return;
    }
    // The stuck thread may hold a lock that the clean-up of a normal exit needs.
    #[cfg(unix)]
    // SAFETY: `_exit` has no precondition.
    unsafe {
        libc::_exit(STUCK_IN_DEBUG)
    };
    #[cfg(not(unix))]
    std::process::exit(STUCK_IN_DEBUG);
}
