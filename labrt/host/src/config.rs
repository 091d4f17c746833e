//! The settings of a run: clock, seed, policy, limits.

use std::time::Duration;

/// Which clock a run is under.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Clock {
    /// Simulated time on one OS thread: one seed decides everything.
    #[default]
    Virtual,
    /// OS threads and the wall clock.
    Real,
}

/// Which lab thread runs next, and where a thread may be interrupted. Only the virtual clock uses
/// it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Policy {
    /// The seed chooses between `EveryOperation`, `Sometimes` and `BlockingOnly`.
    Seeded,
    /// At every operation on a lock, atomic or channel, a random runnable thread goes on.
    EveryOperation,
    /// Like `EveryOperation`, but only at one operation in `one_in`.
    Sometimes {
        /// How many operations pass, on average, between two interruptions; at least 1.
        one_in: u32,
    },
    /// A thread runs until it has to wait.
    BlockingOnly,
}

/// The reaction to a thread that waits while it holds a lock (rule L4).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LockWatch {
    /// The run goes on, with one warning for each pair of a line that locks and a line that waits.
    Warn,
    /// The first such wait fails the run, if a handler or a call of the harness ever takes the lock.
    Strict,
}

/// The limits at which a run is stopped. Under the virtual clock, only `stuck` and `wall` depend on
/// the speed of the computer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Steps of the whole run. This limit ends a livelock or a spinning thread.
    pub steps: u64,
    /// Virtual time.
    pub virtual_time: Duration,
    /// Lab threads alive at the same time. Each coroutine needs two memory maps, and Linux allows a
    /// process about 65,000.
    pub live_threads: usize,
    /// If the simulating thread uses this much CPU time without a scheduling point, it counts as
    /// stuck in a loop. If it waits in the system, which uses no CPU time, it counts as stuck after
    /// twice as long, or with the safety net after four times as long.
    pub stuck: Duration,
    /// Wall time of the whole run. A run that exceeds it is inconclusive, not failed, because the
    /// machine may be slow.
    pub wall: Duration,
    /// Stack size of a lab thread. Only the pages that it touches cost memory.
    pub stack_bytes: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            steps: 500_000_000,
            virtual_time: Duration::from_secs(3600),
            live_threads: 10_000,
            stuck: Duration::from_secs(5),
            wall: Duration::from_secs(600),
            stack_bytes: 1 << 20,
        }
    }
}

/// The settings that decide a run.
///
/// ```
/// use labrt_host::{LockWatch, RunConfig};
/// let config = RunConfig { lock_watch: LockWatch::Strict, ..RunConfig::virtual_time(7) };
/// assert_eq!(config.seed, 7);
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunConfig {
    /// The clock.
    pub clock: Clock,
    /// Under the virtual clock the seed decides every choice; under the real clock, only the random
    /// numbers.
    pub seed: u64,
    /// Which thread runs next.
    pub policy: Policy,
    /// The reaction to a thread that waits while it holds a lock.
    pub lock_watch: LockWatch,
    /// The limits at which the run is stopped.
    pub limits: Limits,
}

impl RunConfig {
    /// A run under the virtual clock, with a policy that the seed chooses.
    pub fn virtual_time(seed: u64) -> Self {
        Self {
            clock: Clock::Virtual,
            seed,
            policy: Policy::Seeded,
            lock_watch: LockWatch::Warn,
            limits: Limits::default(),
        }
    }

    /// A run under the real clock.
    pub fn real_time(seed: u64) -> Self {
        Self { clock: Clock::Real, ..Self::virtual_time(seed) }
    }
}
