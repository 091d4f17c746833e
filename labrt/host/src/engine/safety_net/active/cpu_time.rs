//! Reads the CPU time of another OS thread.

use std::time::Duration;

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
