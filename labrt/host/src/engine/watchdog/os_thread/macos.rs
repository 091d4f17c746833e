//! Asks macOS about another thread of the process.

use std::time::Duration;

pub(super) struct OsThread(libc::mach_port_t);

impl OsThread {
    pub(super) fn current() -> Option<Self> {
        // SAFETY: the thread is the caller.
        Some(Self(unsafe { libc::pthread_mach_thread_np(libc::pthread_self()) }))
    }

    /// The CPU time that the thread has used. `None` if the thread has ended.
    pub(super) fn cpu_time(&self) -> Option<Duration> {
        let duration = |time: libc::time_value_t| {
            Duration::from_secs(time.seconds as u64)
                + Duration::from_micros(time.microseconds as u64)
        };
        self.info().map(|info| duration(info.user_time) + duration(info.system_time))
    }

    /// Whether it waits for an event, and not only for a processor.
    pub(super) fn is_asleep(&self) -> bool {
        self.info().is_some_and(|info| info.run_state == libc::TH_STATE_WAITING)
    }

    fn info(&self) -> Option<libc::thread_basic_info> {
        let flavor = libc::THREAD_BASIC_INFO as _;
        let mut count = libc::THREAD_BASIC_INFO_COUNT;
        // SAFETY: the struct has only integers, and `count` is its size. The port of a thread that has
        // ended gives an error.
        unsafe {
            let mut info: libc::thread_basic_info = std::mem::zeroed();
            let result = libc::thread_info(self.0, flavor, (&raw mut info).cast(), &mut count);
            (result == libc::KERN_SUCCESS).then_some(info)
        }
    }
}
