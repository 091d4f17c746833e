//! std's clocks and `sleep` inside a virtual run: they use virtual time, and cause a warning.

use std::ffi::c_int;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use super::calls;
use super::system;
use crate::Place;
use crate::engine::state::{Engine, STEP_COST_NANOS};

/// The time that std's clocks show when a run begins: a day in November 2023, 1000 seconds after
/// booting.
const DAY_SECONDS: i64 = 1_700_000_000;
const UPTIME_SECONDS: i64 = 1_000;

const INSTANT: (&str, &str) = ("std::time::Instant::now", "labrt::time::Instant::now");
const SYSTEM_TIME: (&str, &str) = ("std::time::SystemTime::now", "labrt::time::Instant::now");
const SLEEP: (&str, &str) = ("std::thread::sleep", "labrt::thread::sleep");

/// The time that a clock shows when a run begins; `None` for clocks that measure something else.
fn origin_seconds(clock: libc::clockid_t) -> Option<i64> {
    match clock {
        libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE => Some(DAY_SECONDS),
        libc::CLOCK_MONOTONIC
        | libc::CLOCK_MONOTONIC_COARSE
        | libc::CLOCK_MONOTONIC_RAW
        | libc::CLOCK_BOOTTIME => Some(UPTIME_SECONDS),
        _ => None, // CPU time
    }
}

/// # Safety
/// The same as for libc's function.
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn clock_gettime(
    clock: libc::clockid_t,
    time: *mut libc::timespec,
) -> c_int {
    if let (Some(engine), Some(origin_seconds)) = (calls::watched_engine(), origin_seconds(clock)) {
        let now = Duration::from_nanos(look_at_the_clock(engine, clock));
        // SAFETY: the caller promises the same as for libc's function.
        unsafe {
            (*time).tv_sec = origin_seconds + now.as_secs() as i64;
            (*time).tv_nsec = i64::from(now.subsec_nanos());
        }
        return 0;
    }
    // SAFETY: libc's function gets the caller's arguments unchanged.
    unsafe { system::clock_gettime()(clock, time) }
}

/// Returns the virtual time in nanoseconds. If lab code reads the clock, this records a warning.
fn look_at_the_clock(engine: &Engine, clock: libc::clockid_t) -> u64 {
    if engine.current_uid() != 0 {
        let (call, instead) = match origin_seconds(clock) {
            Some(DAY_SECONDS) => SYSTEM_TIME,
            _ => INSTANT,
        };
        // This is not a step, but time passes: a loop that reads the clock until a deadline must
        // end.
        if calls::record(engine, call, instead) {
            engine.with(|s| s.now += STEP_COST_NANOS);
        }
    }
    engine.now_nanos()
}

/// # Safety
/// The same as for libc's function.
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn nanosleep(
    time: *const libc::timespec,
    left: *mut libc::timespec,
) -> c_int {
    if let Some(engine) = calls::watched_lab_thread() {
        // SAFETY: the caller promises the same as for libc's function.
        sleep(engine, duration_of(unsafe { *time }));
        return 0;
    }
    // SAFETY: libc's function gets the caller's arguments unchanged.
    unsafe { system::nanosleep()(time, left) }
}

/// # Safety
/// The same as for libc's function.
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn clock_nanosleep(
    clock: libc::clockid_t,
    flags: c_int,
    time: *const libc::timespec,
    left: *mut libc::timespec,
) -> c_int {
    if let (Some(engine), Some(origin_seconds)) =
        (calls::watched_lab_thread(), origin_seconds(clock))
    {
        // SAFETY: the caller promises the same as for libc's function.
        let mut duration = duration_of(unsafe { *time });
        if flags & libc::TIMER_ABSTIME != 0 {
            let begin = Duration::from_secs(origin_seconds as u64);
            let now = begin + Duration::from_nanos(engine.now_nanos());
            duration = duration.saturating_sub(now);
        }
        sleep(engine, duration);
        return 0;
    }
    // SAFETY: libc's function gets the caller's arguments unchanged.
    unsafe { system::clock_nanosleep()(clock, flags, time, left) }
}

fn duration_of(time: libc::timespec) -> Duration {
    let nanos = time.tv_nsec.clamp(0, 999_999_999) as u32;
    Duration::new(u64::try_from(time.tv_sec).unwrap_or(0), nanos)
}

/// Sleeps in virtual time. If the thread is killed meanwhile, it is frozen, because a panic must
/// not unwind through C code. Reports name this file as the place of the sleep, because std does
/// not pass on its caller; the warning names the lab code.
fn sleep(engine: &Engine, duration: Duration) {
    calls::record(engine, SLEEP.0, SLEEP.1);
    if catch_unwind(AssertUnwindSafe(|| engine.sleep(duration, Place::caller()))).is_err() {
        engine.freeze();
    }
}
