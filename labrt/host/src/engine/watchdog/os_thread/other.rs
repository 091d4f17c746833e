//! A stub for other systems. There the watchdog cannot query a thread, so it watches no run.

use std::time::Duration;

pub(super) enum OsThread {}

impl OsThread {
    pub(super) fn current() -> Option<Self> {
        None
    }

    pub(super) fn cpu_time(&self) -> Option<Duration> {
        match *self {}
    }

    pub(super) fn is_asleep(&self) -> bool {
        match *self {}
    }
}
