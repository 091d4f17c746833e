//! A timer that can be reset and stopped.

use std::fmt;
use std::sync::{Arc, Weak};

use labrt_host::{Place, event, point};
use parking_lot::Mutex;

use crate::channel::{Receiver, Sender, unbounded};
use crate::time::{Duration, Instant};

/// Sends the time on a channel once, after a duration. It works like `time.Timer` in Go 1.23.
///
/// After [`reset`](Timer::reset) or [`stop`](Timer::stop), nobody can receive an earlier expiry, so
/// you need not drain the channel. But another thread may have received it just before: check your
/// state again under the lock. Threads can share a timer in an `Arc`. Dropping it stops it, and
/// closes the channel.
///
/// | Go | labrt |
/// |---|---|
/// | `time.NewTimer(d)` | `Timer::new(d)` |
/// | `<-timer.C` | `timer.wait()` |
/// | `case <-timer.C:` | `select.recv(timer.receiver())`, and then `try_recv` |
/// | `timer.Reset(d)`, `timer.Stop()` | `timer.reset(d)`, `timer.stop()` |
///
/// ```
/// use labrt::time::{Duration, Timer};
/// let election = Timer::new(Duration::from_secs(1000));
/// assert!(election.reset(Duration::from_millis(1)), "it was still pending");
/// election.wait();
/// assert!(!election.stop(), "it has expired");
/// ```
pub struct Timer {
    setting: Arc<Mutex<Setting>>,
    receiver: Receiver<Instant>,
}

struct Setting {
    /// Counts the resets and stops. An alarm of an earlier setting does nothing.
    number: u64,
    is_running: bool,
    sender: Sender<Instant>,
}

impl Timer {
    /// A timer that expires after `duration`.
    #[track_caller]
    pub fn new(duration: Duration) -> Self {
        let (sender, receiver) = unbounded();
        let setting = Arc::new(Mutex::new(Setting { number: 0, is_running: false, sender }));
        let timer = Self { setting, receiver };
        timer.reset(duration);
        timer
    }

    /// Makes the timer expire after `duration` from now, and at no other time. Returns whether it
    /// was pending: it was running, or nobody had received its expiry yet. Does not wait, so you
    /// may call it under a lock.
    #[track_caller]
    pub fn reset(&self, duration: Duration) -> bool {
        self.set(Some(duration))
    }

    /// Stops the timer until the next reset. Returns whether it was pending. Does not wait.
    #[track_caller]
    pub fn stop(&self) -> bool {
        self.set(None)
    }

    /// Waits until the timer expires, and returns that moment. If the timer is stopped, this goes on
    /// waiting. Under a lock this breaks rule L4.
    #[track_caller]
    pub fn wait(&self) -> Instant {
        // The channel is open as long as the timer exists. Only a thread that is being killed gets
        // an error.
        self.receiver.recv().unwrap_or_else(|_| Instant::now())
    }

    /// The channel, for a [`Select`](crate::channel::Select). It gets one message at each expiry.
    pub fn receiver(&self) -> &Receiver<Instant> {
        &self.receiver
    }

    #[track_caller]
    fn set(&self, duration: Option<Duration>) -> bool {
        if !point(Place::caller()) {
            return false; // The thread is dead, and must have no effect.
        }
        let mut setting = self.setting.lock();
        let was_pending = self.receiver.pop().is_some() || setting.is_running;
        setting.number += 1;
        setting.is_running = duration.is_some();
        if let Some(duration) = duration {
            set_alarm(duration, Arc::downgrade(&self.setting), setting.number);
        }
        was_pending
    }
}

/// Makes the timer expire after `duration`, if its setting still has this `number` then.
fn set_alarm(duration: Duration, setting: Weak<Mutex<Setting>>, number: u64) {
    if labrt_host::moment_after(duration).is_none() {
        return; // That moment never comes.
    }
    let expire = move || {
        let Some(setting) = setting.upgrade() else { return };
        let mut setting = setting.lock();
        if setting.number == number {
            setting.is_running = false;
            setting.sender.push(Instant::now());
        }
    };
    if labrt_host::clock().is_some() {
        event::after(duration, expire);
    } else {
        std::thread::spawn(move || {
            std::thread::sleep(duration);
            expire();
        });
    }
}

impl fmt::Debug for Timer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad("Timer { .. }")
    }
}
