//! Tracks which tasks receive from a channel, so that deadlock detection knows which task a blocked
//! send waits for.

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};

/// Which tasks have received from a channel. If there is one receiver, and only one task has ever
/// received, a waiting send probably waits for that task. This is not certain, because tasks can
/// share a receiver.
pub struct Receivers {
    /// How many receivers the channel has.
    pub count: AtomicUsize,
    /// The only task that has received: the low 32 bits of its `uid` in the upper half, and its
    /// slot in the lower half. Otherwise `NOBODY_YET` or `SEVERAL`.
    only: AtomicU64,
}

const NOBODY_YET: u64 = 0;
const SEVERAL: u64 = u64::MAX;

impl Default for Receivers {
    fn default() -> Self {
        Self { count: AtomicUsize::new(1), only: AtomicU64::new(NOBODY_YET) }
    }
}

impl Receivers {
    /// Notes that the task with this `uid` and slot receives.
    pub(super) fn record(&self, uid: u64, slot: u32) {
        let caller = uid << 32 | u64::from(slot);
        let before = self.only.load(Relaxed);
        if before != caller {
            self.only.store(if before == NOBODY_YET { caller } else { SEVERAL }, Relaxed);
        }
    }

    /// The slot of the only task that receives. `uid_at` gives the `uid` of the task in a slot.
    pub(super) fn likely_task(&self, uid_at: impl Fn(u32) -> Option<u64>) -> Option<u32> {
        let only = self.only.load(Relaxed);
        let uid = uid_at(only as u32)?;
        let is_likely = self.count.load(Relaxed) == 1 && uid << 32 == only & !0xffff_ffff;
        is_likely.then_some(only as u32)
    }
}
