//! The watchdog reads this from its own OS thread: whether a run makes progress, and which OS
//! thread runs it.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use rustix::thread::{Pid, gettid};

use super::mailbox::Mailbox;
use crate::config::RunConfig;

/// The part of a run that other OS threads and signal handlers may read.
pub(crate) struct Heartbeat {
    /// Changes at each beat.
    pulse: AtomicU64,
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
    pub(crate) fn new(config: &RunConfig) -> Self {
        Self {
            pulse: AtomicU64::new(0),
            seed: config.seed,
            stuck: config.limits.stuck,
            stack_bytes: config.limits.stack_bytes,
            thread: Mutex::new(None),
            mailbox: Mailbox::default(),
        }
    }

    /// Shows that the run makes progress: it takes a step, or one of its threads is being unwound.
    #[inline(always)]
    pub(crate) fn beat(&self) {
        self.pulse.store(self.pulse() + 1, Ordering::Relaxed);
    }

    #[inline(always)]
    pub(super) fn pulse(&self) -> u64 {
        self.pulse.load(Ordering::Relaxed)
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

/// The CPU time that this thread has used. A signal handler may call it.
///
/// # Safety
/// The thread must not end during the call.
pub(super) unsafe fn cpu_time_of(thread: libc::pthread_t) -> Option<Duration> {
    let mut clock = 0;
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: the thread lives, and both calls only fill their arguments.
    let known = unsafe {
        libc::pthread_getcpuclockid(thread, &mut clock) == 0
            && libc::clock_gettime(clock, &mut time) == 0
    };
    known.then(|| Duration::new(time.tv_sec as u64, time.tv_nsec as u32))
}
