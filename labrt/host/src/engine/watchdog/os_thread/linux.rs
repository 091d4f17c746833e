//! Asks Linux about another thread of the process.

use std::time::Duration;

use rustix::thread::{Pid, gettid};

pub(super) struct OsThread {
    clock: libc::clockid_t,
    id: Pid,
}

impl OsThread {
    pub(super) fn current() -> Option<Self> {
        let mut clock = 0;
        // SAFETY: the thread is the caller, and the call only fills `clock`.
        let error = unsafe { libc::pthread_getcpuclockid(libc::pthread_self(), &mut clock) };
        (error == 0).then(|| Self { clock, id: gettid() })
    }

    /// The CPU time that the thread has used. `None` if the thread has ended.
    pub(super) fn cpu_time(&self) -> Option<Duration> {
        // SAFETY: zeroes are a valid time, and the call only fills it.
        let (error, time) = unsafe {
            let mut time: libc::timespec = std::mem::zeroed();
            (libc::clock_gettime(self.clock, &mut time), time)
        };
        (error == 0).then(|| Duration::new(time.tv_sec as u64, time.tv_nsec as u32))
    }

    /// Whether it waits for an event. This is `false` if it only waits for a processor, or if a
    /// debugger has stopped it.
    pub(super) fn is_asleep(&self) -> bool {
        let path = format!("/proc/self/task/{}/stat", self.id.as_raw_nonzero());
        // The thread's name is in parentheses, and may contain any character.
        let stat = std::fs::read_to_string(path).unwrap_or_default();
        stat.rsplit_once(") ").is_some_and(|(_, rest)| rest.starts_with('S'))
    }
}
