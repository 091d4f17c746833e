//! Passes the backtrace of a run's thread to the watchdog: when the watchdog asks for it, or when
//! the thread's stack overflows.
//!
//! The signal handler writes return addresses here, and then waits, so the thread stands still. The
//! watchdog reads them, and lets the thread go on or ends the process. The handler allocates
//! nothing and takes no lock.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use rustix::event::{Timespec, poll};

use super::cpu_time::cpu_time_of;

const IDLE: u32 = 0;
const ASKED: u32 = 1;
/// The thread has answered the watchdog.
pub(super) const STANDS_STILL: u32 = 2;
/// The thread has used up its stack.
pub(super) const OVERFLOWED: u32 = 3;

/// How many return addresses are kept, innermost first: enough to see a recursion.
const ADDRESSES_MAX: usize = 192;
/// How long the watchdog waits for the handler, which may get no processor.
const ANSWER_MAX: Duration = Duration::from_millis(200);
/// If the watchdog uses no CPU time for this many milliseconds, it probably waits for a lock that
/// the thread holds, usually malloc's. While it computes, it may take as long as it needs.
const IDLE_MS_MAX: u32 = 2_000;

/// The watchdog's thread, which never ends.
pub(super) static WATCHDOG: OnceLock<libc::pthread_t> = OnceLock::new();

pub(super) struct Mailbox {
    state: AtomicU32,
    addresses: [AtomicUsize; ADDRESSES_MAX],
    count: AtomicUsize,
}

impl Default for Mailbox {
    fn default() -> Self {
        Self {
            state: AtomicU32::new(IDLE),
            addresses: [const { AtomicUsize::new(0) }; ADDRESSES_MAX],
            count: AtomicUsize::new(0),
        }
    }
}

/// The watchdog's side.
impl Mailbox {
    /// Asks the thread that simulates the run where it is. If it answers, it stands still until
    /// [`Mailbox::go_on`]. `signal` interrupts it, and returns whether there was such a thread.
    pub(super) fn ask(&self, signal: impl FnOnce() -> bool) -> Option<Vec<usize>> {
        self.state.compare_exchange(IDLE, ASKED, Ordering::AcqRel, Ordering::Acquire).ok()?;
        let asked_at = Instant::now();
        if signal() {
            while self.state.load(Ordering::Acquire) == ASKED && asked_at.elapsed() < ANSWER_MAX {
                std::thread::sleep(Duration::from_micros(50));
            }
        }
        match self.state.compare_exchange(ASKED, IDLE, Ordering::AcqRel, Ordering::Acquire) {
            Err(STANDS_STILL) => Some(self.addresses()),
            _ => None,
        }
    }

    /// Lets the stopped thread go on. The signal handler also calls this, to decline a question.
    pub(super) fn go_on(&self) {
        self.state.store(IDLE, Ordering::Release);
    }

    pub(super) fn has_overflowed(&self) -> bool {
        self.state.load(Ordering::Acquire) == OVERFLOWED
    }

    pub(super) fn addresses(&self) -> Vec<usize> {
        let count = self.count.load(Ordering::Relaxed);
        self.addresses[..count].iter().map(|address| address.load(Ordering::Relaxed)).collect()
    }
}

/// The signal handlers' side.
impl Mailbox {
    pub(super) fn is_asked(&self) -> bool {
        self.state.load(Ordering::Acquire) == ASKED
    }

    /// Writes the return addresses of the thread, which the signal interrupted at `struck_at`. Then
    /// waits for the watchdog, with `state` as the reason. Returns `true` when it may go on, and
    /// `false` if the watchdog is blocked.
    pub(super) fn pause(&self, state: u32, struck_at: usize) -> bool {
        self.leave_addresses(struck_at);
        // If the watchdog has given up its question meanwhile, it would never let the thread go on.
        let answer = |now| (now == ASKED || state == OVERFLOWED).then_some(state);
        if self.state.try_update(Ordering::AcqRel, Ordering::Acquire, answer).is_err() {
            return true;
        }
        // SAFETY: the watchdog never ends.
        let cpu_time = || unsafe { cpu_time_of(*WATCHDOG.get()?) };
        let may_go_on = || self.state.load(Ordering::Acquire) != state;
        wait(may_go_on, cpu_time, IDLE_MS_MAX)
    }

    fn leave_addresses(&self, struck_at: usize) {
        let mut count = 0;
        let note = |frame: &backtrace::Frame| {
            let mut address = frame.ip() as usize;
            if count == 0 {
                if address != struck_at {
                    return true; // a frame of the handler itself
                }
                // The other addresses are return addresses, so the symbol lookup subtracts one
                // byte. This one is exact, so add that byte.
                address += 1;
            }
            self.addresses[count].store(address, Ordering::Relaxed);
            count += 1;
            count < ADDRESSES_MAX
        };
        // SAFETY: this function skips a lock that guards the symbol tables, and this code does not
        // use them.
        unsafe { backtrace::trace_unsynchronized(note) };
        self.count.store(count, Ordering::Relaxed);
    }
}

/// Waits until `is_done`, and returns `true`. Gives up if `cpu_time` stays equal for `idle_ms_max`.
fn wait(
    is_done: impl Fn() -> bool,
    cpu_time: impl Fn() -> Option<Duration>,
    idle_ms_max: u32,
) -> bool {
    let mut used = None;
    let mut idle_ms = 0;
    while !is_done() && idle_ms < idle_ms_max {
        // A signal handler may call `poll`.
        let _ = poll(&mut [], Some(&Timespec { tv_sec: 0, tv_nsec: 1_000_000 }));
        let before = std::mem::replace(&mut used, cpu_time());
        idle_ms = if before == used { idle_ms + 1 } else { 0 };
    }
    is_done()
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn a_thread_that_answers_too_late_goes_on() {
        let mailbox = Mailbox::default();
        assert!(mailbox.pause(STANDS_STILL, 0));
        assert_eq!(mailbox.state.load(Ordering::Acquire), IDLE, "it can be asked again");
    }

    /// Under an emulator, or on an overloaded machine, naming a line takes many seconds.
    #[test]
    fn a_slow_watchdog_is_waited_for_and_a_blocked_one_is_not() {
        for (idle_ms, is_waited_for) in [(5, true), (20, false)] {
            let looks = Cell::new(0);
            let cpu_time = || Some(Duration::from_millis(looks.replace(looks.get() + 1) / idle_ms));
            assert_eq!(wait(|| looks.get() > 50, cpu_time, 10), is_waited_for, "{idle_ms} ms");
        }
    }
}
