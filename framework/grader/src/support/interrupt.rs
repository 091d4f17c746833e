//! Catches Ctrl-C, so that the grader can stop its child processes and print the results so far.

use std::sync::atomic::{AtomicBool, Ordering};

static INTERRUPTED: AtomicBool = AtomicBool::new(false);
static CANCELLED: AtomicBool = AtomicBool::new(false);

/// Whether the present runs must end: because of a signal, or because they are [cancelled](cancel).
pub(crate) fn interrupted() -> bool {
    must_exit() || CANCELLED.load(Ordering::Relaxed)
}

/// Whether the user has asked the command to end.
pub(crate) fn must_exit() -> bool {
    INTERRUPTED.load(Ordering::Relaxed)
}

/// Has the effect of Ctrl-C.
pub(crate) fn exit() {
    INTERRUPTED.store(true, Ordering::Relaxed);
}

/// Ends the present runs, and starts no others until [`resume`].
pub(crate) fn cancel() {
    CANCELLED.store(true, Ordering::Relaxed);
}

pub(crate) fn resume() {
    CANCELLED.store(false, Ordering::Relaxed);
}

/// From now on SIGINT, SIGTERM and SIGHUP only set [`interrupted`]. Children start with the default
/// action again. Under `nohup`, SIGHUP stays ignored.
pub(crate) fn watch() {
    for signal in [libc::SIGINT, libc::SIGTERM, libc::SIGHUP] {
        if signal != libc::SIGHUP || !is_ignored(signal) {
            signal_hook::flag::register(signal, &INTERRUPTED).expect("any process may catch it");
        }
    }
}

fn is_ignored(signal: libc::c_int) -> bool {
    // SAFETY: zeros are a valid `sigaction`, and without a new action the call only fills it.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        libc::sigaction(signal, std::ptr::null(), &mut action);
        action.sa_sigaction == libc::SIG_IGN
    }
}
