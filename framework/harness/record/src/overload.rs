//! Decides whether an overloaded machine excuses a run. `docs/design/overload.md` explains why.
//!
//! The harness measures the load from inside the run, and the grader from outside. Both use the
//! thresholds in this file.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// A timer that is this late may have delayed a heartbeat, and so caused an election.
pub const SPIKE: Duration = Duration::from_millis(50);

/// A run with this many threads overloads the machine by itself. Correct servers have a few
/// hundred.
pub const OWN_THREADS_MIN: u64 = 2_000;

/// How overloaded the machine was during a run under the real clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Overload {
    /// The longest delay of a timer of the harness that other processes caused.
    pub worst: Duration,
    /// The CPU time of the harness's process.
    pub own_cpu: Duration,
    /// The duration of the run.
    pub elapsed: Duration,
    /// The time limit that the submission missed. `None` if the violation does not depend on one.
    pub missed: Option<MissedLimit>,
}

/// A time limit that a run missed, and how the machine was used during that time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MissedLimit {
    /// The length of the limit.
    pub limit: Duration,
    /// The part of the limit that was lost to other processes.
    pub lost: Duration,
    /// The CPU time that the run itself used during the limit.
    pub own_cpu: Duration,
}

impl Overload {
    /// Whether the machine may have caused a violation that the harness found.
    ///
    /// Other processes must have taken a third of the missed limit. A violation without a limit needs a
    /// [`SPIKE`]. In the same time, the run itself must have used less than a quarter of a core.
    pub fn excuses(&self) -> bool {
        match self.missed {
            Some(MissedLimit { limit, lost, own_cpu }) => limit / 3 <= lost && own_cpu < limit / 4,
            None => self.worst > SPIKE && self.own_cpu < self.elapsed / 4,
        }
    }

    /// Whether the run may have slowed the machine itself, with processes that the harness cannot
    /// see: they used `cpu` in `wall`, which is more than an eighth of a core. Such a run is not
    /// excused.
    pub fn is_self_made(cpu: Duration, wall: Duration) -> bool {
        wall / 8 < cpu
    }
}

impl MissedLimit {
    /// Whether overload may explain why a process did not end in time, and so sent no record.
    ///
    /// A thread also waits for a core while the run's other threads use it, so that time does not
    /// count. The rest must be more than a quarter of the limit.
    pub fn excuses_hang(&self) -> bool {
        self.limit / 4 < self.lost.saturating_sub(self.own_cpu)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_secs(6);

    fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    /// Whether a violation after ten seconds is excused, if it depends on no limit.
    fn excuses(worst_ms: u64, cpu_ms: u64) -> bool {
        let worst = ms(worst_ms);
        let own_cpu = ms(cpu_ms);
        Overload { worst, own_cpu, elapsed: ms(10_000), missed: None }.excuses()
    }

    /// Whether a missed limit of six seconds is excused.
    fn excuses_limit(lost_ms: u64, cpu_ms: u64) -> bool {
        let missed = MissedLimit { limit: LIMIT, lost: ms(lost_ms), own_cpu: ms(cpu_ms) };
        Overload { missed: Some(missed), ..Overload::default() }.excuses()
    }

    #[test]
    fn a_limit_is_excused_by_a_third_of_it() {
        assert!(!excuses_limit(1999, 100), "four seconds were left");
        assert!(excuses_limit(2000, 100), "others took a third");
    }

    #[test]
    fn a_breach_that_a_late_heartbeat_can_cause_is_excused_by_one() {
        assert!(!excuses(50, 100), "no timer was late enough for that");
        assert!(excuses(51, 100), "a heartbeat may have been lost");
    }

    #[test]
    fn a_run_that_keeps_the_machine_busy_has_no_excuse() {
        assert!(!excuses_limit(6000, 1500), "it used a quarter of a core in the limit");
        assert!(!excuses(900, 2500), "it used a quarter of a core in the whole run");
    }

    #[test]
    fn a_hang_is_excused_if_others_took_a_quarter_of_the_limit() {
        let excuses = |lost, cpu| {
            MissedLimit { limit: LIMIT, lost: ms(lost), own_cpu: ms(cpu) }.excuses_hang()
        };
        assert!(excuses(1501, 0), "it waited for others");
        assert!(!excuses(1500, 0), "three quarters of the time were left");
        assert!(!excuses(5000, 4000), "it mostly waited for its own threads");
    }
}
