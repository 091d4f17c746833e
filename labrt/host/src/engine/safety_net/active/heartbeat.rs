//! The data that the watchdog reads from its own OS thread: whether a run makes progress, and which
//! OS thread runs it.

use std::sync::Arc;

use parking_lot::Mutex;

use super::mailbox::Mailbox;
use crate::config::RunConfig;
use crate::engine::pulse::Pulse;

/// The part of a run that other OS threads and signal handlers may read.
pub(super) struct Heartbeat {
    pub(super) pulse: Arc<Pulse>,
    pub(super) seed: u64,
    pub(super) stack_bytes: usize,
    /// The OS thread that simulates the run. It cannot end while this is locked.
    thread: Mutex<Option<libc::pthread_t>>,
    pub(super) mailbox: Mailbox,
}

impl Heartbeat {
    pub(super) fn new(pulse: Arc<Pulse>, config: &RunConfig) -> Self {
        Self {
            pulse,
            seed: config.seed,
            stack_bytes: config.limits.stack_bytes,
            thread: Mutex::new(None),
            mailbox: Mailbox::default(),
        }
    }

    pub(super) fn watch_this_thread(&self) {
        // SAFETY: it only returns the caller's own identity.
        let this = unsafe { libc::pthread_self() };
        *self.thread.lock() = Some(this);
    }

    pub(super) fn watch_nobody(&self) {
        *self.thread.lock() = None;
    }

    /// Whether the run is still going on.
    pub(super) fn has_thread(&self) -> bool {
        self.thread.lock().is_some()
    }

    /// Sends this signal to the watched thread. Returns whether there was such a thread.
    pub(super) fn signal(&self, signal: libc::c_int) -> bool {
        let watched = self.thread.lock();
        let Some(thread) = *watched else { return false };
        // SAFETY: the thread cannot end while it is locked.
        unsafe { libc::pthread_kill(thread, signal) == 0 }
    }
}
