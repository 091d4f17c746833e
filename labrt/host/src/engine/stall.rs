//! Makes threads slow on purpose: a *stall* lets a thread wait for no reason, as a busy operating
//! system does.

use std::sync::atomic::Ordering::Relaxed;

use rand::RngExt;

use super::policy::below;
use super::state::{Engine, State};
use super::task::Needs;
use super::task_id::NOBODY;
use crate::Place;
use crate::operation::Operation;

impl Engine {
    /// Stalls the running task at random, if its machine has stalls. It is called before a task
    /// begins, takes a lock, or sends.
    pub(crate) fn stall(&self, place: Place) {
        if let Some(until) = self.with(State::stalled_until) {
            self.block(Operation::Stall, Needs::Anybody, place, Some(until));
        }
    }
}

/// Each stall adds `COST` times its length to the thread's debt. The debt shrinks as time passes,
/// also during the stall. So in the long run a thread is stalled for at most `1 / COST` of the
/// time.
const COST: u64 = 4;
/// A thread is not stalled while it owes more than `CREDIT` times the length of the longest stall.
const CREDIT: u64 = 6;

impl State {
    /// Returns the end of the running task's stall, if it is to stall now.
    ///
    /// Other threads may wait for this one, and a stall would hold them up too. So a thread that
    /// holds a lock is not stalled. After several stalls a thread runs for a while, because a
    /// server may have no other thread for its work.
    fn stalled_until(&mut self) -> Option<u64> {
        if self.running == NOBODY || self.attention {
            return None;
        }
        let task = &mut self.tasks[self.running as usize];
        let one_in = task.domain.stalls_one_in.load(Relaxed);
        if one_in == 0 {
            return None;
        }
        let longest = task.domain.stalls_longest_nanos.load(Relaxed);
        let credit_ends = self.now.saturating_add(longest.saturating_mul(CREDIT));
        if !task.held.is_empty()
            || credit_ends < task.stalls_paid_at
            || below(&mut self.rng, one_in as usize) != 0
        {
            return None;
        }
        let length = self.rng.random_range(0..=longest);
        task.stalls_paid_at =
            task.stalls_paid_at.max(self.now).saturating_add(length.saturating_mul(COST));
        Some(self.now.saturating_add(length))
    }
}
