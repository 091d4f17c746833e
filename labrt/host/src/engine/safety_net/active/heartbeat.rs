//! The watchdog reads this from its own OS thread: whether a run makes progress, and which OS
//! thread runs it.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rustix::thread::{Pid, gettid};

use super::cpu_time::cpu_time_of;
use super::mailbox::Mailbox;
use crate::config::RunConfig;
use crate::engine::pulse::Pulse;

/// The part of a run that other OS threads and signal handlers may read.
pub(super) struct Heartbeat {
    pub(super) pulse: Arc<Pulse>,
    pub(super) seed: u64,
    pub(super) stuck: Duration,
    pub(super) stack_bytes: usize,
    /// The OS thread that simulates the run. It cannot end while this is locked.
    thread: Mutex<Option<Thread>>,
    pub(super) mailbox: Mailbox,
}

#[derive(Clone, Copy)]
struct Thread {
    handle: libc::pthread_t,
    id: Pid,
}

impl Heartbeat {
    pub(super) fn new(pulse: Arc<Pulse>, config: &RunConfig) -> Self {
        Self {
            pulse,
            seed: config.seed,
            stuck: config.limits.stuck,
            stack_bytes: config.limits.stack_bytes,
            thread: Mutex::new(None),
            mailbox: Mailbox::default(),
        }
    }

    pub(super) fn watch_this_thread(&self) {
        // SAFETY: it only returns the caller's own identity.
        let this = Thread { handle: unsafe { libc::pthread_self() }, id: gettid() };
        *self.thread.lock() = Some(this);
    }

    pub(super) fn watch_nobody(&self) {
        *self.thread.lock() = None;
    }

    /// The CPU time that the watched thread has used.
    pub(super) fn cpu_time(&self) -> Option<Duration> {
        let watched = self.thread.lock();
        // SAFETY: the thread cannot end while it is locked.
        unsafe { cpu_time_of((*watched)?.handle) }
    }

    /// Whether the watched thread waits in the system for an event. This is `false` if it only
    /// waits for a processor, or if a debugger has stopped it.
    pub(super) fn is_asleep(&self) -> bool {
        let Some(thread) = *self.thread.lock() else { return false };
        let stat =
            std::fs::read_to_string(format!("/proc/self/task/{}/stat", thread.id.as_raw_nonzero()));
        // The thread's name is in parentheses, and may contain any character.
        let stat = stat.unwrap_or_default();
        stat.rsplit_once(") ").is_some_and(|(_, rest)| rest.starts_with('S'))
    }

    /// Sends this signal to the watched thread. Returns whether there was such a thread.
    pub(super) fn signal(&self, signal: libc::c_int) -> bool {
        let watched = self.thread.lock();
        let Some(thread) = *watched else { return false };
        // SAFETY: the thread cannot end while it is locked.
        unsafe { libc::pthread_kill(thread.handle, signal) == 0 }
    }
}
