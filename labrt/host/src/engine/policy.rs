//! Decides which task runs next. The running task may be interrupted at every operation, at some,
//! or only where it waits.
//!
//! Even in the last case, a task that spins gives way after a while: it may wait for something that
//! another task must do. Every real scheduler does the same.

use rand::Rng;
use rand::rngs::ChaCha8Rng;

use crate::config::Policy;

/// If a task passes this many scheduling points in a row while others could run, it spins, and must
/// give way.
const SPIN_POINTS: u64 = 10_000;

/// A random number below `count`, which must not be zero.
pub(crate) fn below(rng: &mut ChaCha8Rng, count: usize) -> usize {
    // Multiply-shift: the bias is below count / 2^32.
    ((u64::from(rng.next_u32()) * count as u64) >> 32) as usize
}

/// Decides at which scheduling points the running task is preempted.
pub(crate) struct Interruptions {
    /// One operation in `one_in` is an interruption; 0 means none is.
    one_in: u32,
    last: u32,
    points_in_a_row: u64,
}

impl Interruptions {
    pub(crate) fn new(policy: Policy, rng: &mut ChaCha8Rng) -> Self {
        let one_in = match policy {
            Policy::Seeded => match below(rng, 3) {
                0 => 1,
                1 => 1 << (1 + below(rng, 6)),
                _ => 0,
            },
            Policy::EveryOperation => 1,
            Policy::Sometimes { one_in } => one_in.max(1),
            Policy::BlockingOnly => 0,
        };
        Self { one_in, last: u32::MAX, points_in_a_row: 0 }
    }

    /// Whether the policy switches tasks only where they wait. Then a task that left its stack only
    /// to let timers fire goes on before all others.
    pub(crate) fn are_none(&self) -> bool {
        self.one_in == 0
    }

    /// Called at a scheduling point. Returns which of the `others` takes the turn from `running`,
    /// if any.
    pub(crate) fn next(
        &mut self,
        running: u32,
        others: usize,
        rng: &mut ChaCha8Rng,
    ) -> Option<usize> {
        match self.one_in {
            _ if others == 0 => return None,
            0 => return self.spins(running).then(|| below(rng, others)),
            1 => {}
            one_in if below(rng, one_in as usize) != 0 => return None,
            _ => {}
        }
        // The running task is one of the candidates.
        let chosen = below(rng, others + 1);
        (chosen < others).then_some(chosen)
    }

    fn spins(&mut self, running: u32) -> bool {
        if self.last != running {
            self.last = running;
            self.points_in_a_row = 0;
        }
        self.points_in_a_row += 1;
        self.points_in_a_row.is_multiple_of(SPIN_POINTS)
    }
}
