//! Decides when the OS thread of a run counts as stuck.
//!
//! A loop is measured in CPU time, because on a loaded machine the thread gets less of it, and must
//! be judged later. A wait counts only while the thread sleeps in the system, and only as long as
//! the watchdog itself runs. So no time counts while the process is suspended or stopped by a
//! debugger.

use std::time::Duration;

use super::examiner::{Suspicion, Waits};

/// A thread that has used more than `Limits::stuck / WORKING_DIVISOR` of CPU time counts as
/// working, and its waits so far are forgotten.
const WORKING_DIVISOR: u32 = 20;

/// One sample of the thread's state, which the watchdog takes periodically.
#[derive(Clone, Copy)]
pub(super) struct Look {
    pub(super) pulse: u64,
    pub(super) cpu_time: Duration,
    /// The time since the last look if the thread waits in the system, and otherwise zero.
    pub(super) slept: Duration,
}

pub(super) struct Inactivity {
    stuck: Duration,
    counted: Waits,
    /// The last pulse, and the thread's CPU time when the watchdog first saw it.
    last_step: Option<(u64, Duration)>,
    slept: Duration,
    /// The thread's CPU time when `slept` was zero.
    cpu_before_sleep: Duration,
}

impl Inactivity {
    pub(super) fn new(stuck: Duration, counted: Waits) -> Self {
        let zero = Duration::ZERO;
        Self { stuck, counted, last_step: None, slept: zero, cpu_before_sleep: zero }
    }

    /// Adds a sample, and returns a suspicion if the thread now seems stuck. Then the count starts
    /// again.
    pub(super) fn add(&mut self, look: Look) -> Option<Suspicion> {
        let has_stepped = self.last_step.take_if(|(pulse, _)| *pulse != look.pulse).is_some();
        let (_, cpu_at_step) = *self.last_step.get_or_insert((look.pulse, look.cpu_time));
        let worked = look.cpu_time.saturating_sub(self.cpu_before_sleep);
        let is_working = self.stuck / WORKING_DIVISOR < worked;
        if is_working || has_stepped && self.counted == Waits::SinceLastStep {
            self.slept = Duration::ZERO;
            self.cpu_before_sleep = look.cpu_time;
        } else {
            self.slept += look.slept;
        }
        let computed = look.cpu_time.saturating_sub(cpu_at_step);
        let suspicion = if self.stuck <= computed {
            Suspicion::Computes(computed)
        } else if self.waiting_max() <= self.slept {
            Suspicion::Waits(self.slept)
        } else {
            return None;
        };
        *self = Self::new(self.stuck, self.counted);
        Some(suspicion)
    }

    fn waiting_max(&self) -> Duration {
        match self.counted {
            Waits::SinceLastStep => self.stuck.saturating_mul(4),
            Waits::All => self.stuck.saturating_mul(2),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// The first suspicion within ten minutes. In each second, the thread takes `steps`, uses `cpu_ms`,
    /// and is seen asleep for `slept_ms`.
    fn suspicion(counted: Waits, steps: u64, cpu_ms: u64, slept_ms: u64) -> Option<Suspicion> {
        let mut inactivity = Inactivity::new(5 * SECOND, counted);
        (0..600).find_map(|second| {
            let cpu_time = Duration::from_millis(cpu_ms * second);
            let slept = Duration::from_millis(slept_ms);
            inactivity.add(Look { pulse: steps * second, cpu_time, slept })
        })
    }

    #[test]
    fn a_loop_is_judged_by_its_cpu_time() {
        for counted in [Waits::All, Waits::SinceLastStep] {
            for cpu_ms in [1000, 10] {
                assert_eq!(suspicion(counted, 0, cpu_ms, 0), Some(Suspicion::Computes(5 * SECOND)));
                assert_eq!(suspicion(counted, 1, cpu_ms, 0), None, "it takes steps");
            }
            assert_eq!(suspicion(counted, 0, 0, 0), None, "it gets no processor");
        }
    }

    #[test]
    fn waits_between_steps_add_up_unless_the_thread_works() {
        assert_eq!(suspicion(Waits::All, 100, 5, 1000), Some(Suspicion::Waits(10 * SECOND)));
        assert_eq!(suspicion(Waits::All, 100, 100, 900), None, "it writes to a slow disk");
        assert_eq!(suspicion(Waits::SinceLastStep, 100, 5, 1000), None);
        assert_eq!(
            suspicion(Waits::SinceLastStep, 0, 0, 1000),
            Some(Suspicion::Waits(20 * SECOND))
        );
    }
}
