//! Ends a process that is stuck in the `Debug` of a value from `show_state`. It uses a special exit
//! code, because the run is not to blame.

use crate::inspection::{STUCK_IN_DEBUG, is_describing};

/// Exits with `STUCK_IN_DEBUG` if a state is being described, and otherwise returns. A signal
/// handler may call this.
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
