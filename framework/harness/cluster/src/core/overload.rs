//! Measures how much time other processes take from a run under the real clock.
//! [`Overload::excuses`] decides whether that excuses a violation.

use std::fs::File;
use std::io::{Read, Seek};
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

#[cfg(unix)]
pub use lab_record::system::cpu_time;
use lab_record::{MissedLimit, Overload, SPIKE};
use labrt_host::{Clock, RunReport, clock, event, now};
use parking_lot::Mutex;

/// How often the harness checks its timer, and reads the machine's load.
const CHECK_EVERY: Duration = Duration::from_millis(25);
const READ_LOAD_EVERY: Duration = Duration::from_secs(1);

/// A timer that is at most this late counts as on time.
const ON_TIME: Duration = Duration::from_millis(1);
/// After a [`SPIKE`], the cluster may need an election timeout, and one more for a split vote, until
/// it has a leader again.
const RECOVERY: Duration = Duration::from_secs(1);

/// A check of the harness's timer.
#[derive(Clone, Copy, Debug, Default)]
struct TimerCheck {
    at: Duration,
    /// The CPU time of the process at that time.
    own_cpu: Duration,
}

/// Measures the time that other processes take from a run.
#[derive(Default)]
pub(crate) struct OverloadMeter {
    /// All checks of the timer so far. There are none before the test begins, and under the virtual
    /// clock.
    checks: Vec<TimerCheck>,
    /// The open file with the load of the machine.
    load_file: Option<File>,
    /// The last reading of the machine's load, and when it was taken.
    load: Option<(Duration, Load)>,
    /// The intervals that other processes took from this run.
    taken: Vec<Range<Duration>>,
    /// Whether a violation has been recorded. Only the first one counts.
    is_over: bool,
    result: Overload,
}

/// Measures periodically how late a timer of the harness fires. The submission's timers are of no
/// use here: a submission that sends nothing may have none. Does nothing under the virtual clock.
pub(crate) fn watch(meter: Arc<Mutex<OverloadMeter>>) {
    if clock() == Some(Clock::Real) {
        meter.lock().check_timer(now(), cpu_time());
        event::after(CHECK_EVERY, move || watch(meter));
    }
}

impl OverloadMeter {
    /// Records that a thread of the harness was ready to run from `from` to `to`, but got no core.
    ///
    /// The run itself can cause this, if it keeps all cores busy. So [`Overload::excuses`] does not
    /// excuse a run that has used much CPU time.
    pub(crate) fn waited(&mut self, from: Duration, to: Duration) {
        if !self.checks.is_empty() && to.saturating_sub(from) > ON_TIME {
            self.taken.push(from..to);
        }
    }

    /// Records that a rule is broken now. `limit` is the missed time limit, if there is one.
    pub(crate) fn breach(&mut self, limit: Option<Duration>) {
        if std::mem::replace(&mut self.is_over, true) {
            return;
        }
        let at = now();
        if !self.checks.is_empty() {
            self.check_timer(at, cpu_time());
            self.read_load(at);
        }
        self.result.missed = limit.map(|limit| self.missed(limit, at));
    }

    /// Sums up the lost time and the run's own CPU time during the `limit` that ran out at `at`.
    fn missed(&mut self, limit: Duration, at: Duration) -> MissedLimit {
        let began = at.saturating_sub(limit);
        let lost = self.taken_within(began..at);
        let checks_before = self.checks.partition_point(|check| check.at <= began);
        let before = self.checks.get(checks_before.saturating_sub(1)).copied().unwrap_or_default();
        let last = self.checks.last().copied().unwrap_or_default();
        MissedLimit { limit, lost, own_cpu: last.own_cpu.saturating_sub(before.own_cpu) }
    }

    /// The overload of a run with this report; `None` under the virtual clock.
    pub(crate) fn overload(&self, report: &RunReport, own_cpu: Duration) -> Option<Overload> {
        let overload = Overload { own_cpu, elapsed: report.elapsed, ..self.result };
        (report.clock == Clock::Real).then_some(overload)
    }

    /// Records how late the timer has fired, minus the CPU time of this process since the last
    /// check. Otherwise a run could wake hundreds of threads for a moment, and be excused for a
    /// second.
    fn check_timer(&mut self, now: Duration, own_cpu: Duration) {
        let last = self.checks.last().copied();
        let due = last.map_or(now, |last| last.at + CHECK_EVERY);
        let own = own_cpu.saturating_sub(last.unwrap_or_default().own_cpu);
        self.checks.push(TimerCheck { at: now, own_cpu });
        let late = now.saturating_sub(due).saturating_sub(own);
        if late > ON_TIME {
            let recovery = if late > SPIKE { RECOVERY } else { Duration::ZERO };
            self.taken.push(now - late..now + recovery);
            self.result.worst = self.result.worst.max(late);
        }
        if self.load.is_none_or(|(read_at, _)| read_at + READ_LOAD_EVERY <= now) {
            self.read_load(now);
        }
    }

    /// Counts the time since the last reading as taken if other processes crowded the machine.
    fn read_load(&mut self, now: Duration) {
        let Some(load) = Load::parse(&self.read_stat(), cpu_time()) else { return };
        if let Some((from, before)) = self.load.replace((now, load))
            && load.is_crowded_since(before)
        {
            self.taken.push(from..now);
        }
    }

    /// The text of `/proc/stat`. It is empty if the system has no such file, or hides it.
    fn read_stat(&mut self) -> String {
        let mut text = String::new();
        // The file stays open. If memory is short, the kernel removes files in `/proc` that nobody
        // has open. Later it makes them again, and then a sandbox no longer knows them.
        self.load_file = self.load_file.take().or_else(|| File::open("/proc/stat").ok());
        if let Some(file) = &mut self.load_file
            && (file.rewind().is_err() || file.read_to_string(&mut text).is_err())
        {
            text.clear();
        }
        text
    }

    /// How much of this time other processes took. Overlapping times count once.
    fn taken_within(&mut self, time: Range<Duration>) -> Duration {
        self.taken.sort_unstable_by_key(|taken| taken.start);
        let mut lost = Duration::ZERO;
        let mut reached = time.start;
        for taken in &self.taken {
            let end = taken.end.min(time.end);
            lost += end.saturating_sub(reached.max(taken.start));
            reached = reached.max(end);
        }
        lost
    }
}

/// The CPU usage of the whole machine since it booted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Load {
    /// The time of all cores together, and the part that other processes used.
    all: Duration,
    others: Duration,
    /// Whether at least four threads per core are ready to run. With fewer, the machine is merely
    /// busy.
    has_queue: bool,
}

impl Load {
    /// Reads the line `cpu user nice system idle iowait irq softirq steal ...`, which sums up the
    /// lines of the cores, and the line `procs_running`. The unit is a hundredth of a second.
    fn parse(stat: &str, own: Duration) -> Option<Self> {
        let times = stat.lines().next()?.split_whitespace().skip(1).take(8);
        let times: Vec<u64> = times.map(str::parse).collect::<Result<_, _>>().ok()?;
        let time = |times: &[u64]| Duration::from_millis(10 * times.iter().sum::<u64>());
        let ready = stat.lines().find_map(|line| line.strip_prefix("procs_running "))?;
        let all = time(&times);
        let cores = stat.matches("\ncpu").count();
        let others = all.saturating_sub(time(times.get(3..=4)?) + own);
        Some(Self { all, others, has_queue: 4 * cores <= ready.parse().ok()? })
    }

    /// Whether other processes have used nine tenths of all cores since `before`, and threads still
    /// wait for a core.
    fn is_crowded_since(self, before: Self) -> bool {
        let all = self.all.saturating_sub(before.all);
        let others = self.others.saturating_sub(before.others);
        self.has_queue && !all.is_zero() && all * 9 <= others * 10
    }
}

/// Returns zero, because the harness can read the CPU time only on Unix.
#[cfg(not(unix))]
pub fn cpu_time() -> Duration {
    Duration::ZERO
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_secs(6);

    fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    /// The milliseconds that these intervals take from a limit of six seconds, which runs out at 10
    /// s.
    fn lost_ms(taken: &[(u64, u64)]) -> u128 {
        let taken = taken.iter().map(|(from, to)| ms(*from)..ms(*to)).collect();
        let mut measured = OverloadMeter { taken, ..OverloadMeter::default() };
        measured.taken_within(ms(10_000) - LIMIT..ms(10_000)).as_millis()
    }

    /// Whether a run is excused if it misses the limit after a minute on a crowded machine. The
    /// arguments are the shares of a core that the run used before and during the limit.
    fn excuses_after_a_minute(share_before: f64, share_in_limit: f64) -> bool {
        let mut meter = OverloadMeter::default();
        let mut own_cpu = Duration::ZERO;
        let end = ms(60_000);
        for at in (0..=end.as_millis() as u64).step_by(25).map(ms) {
            meter.checks.push(TimerCheck { at, own_cpu });
            let share = if at < end - LIMIT { share_before } else { share_in_limit };
            own_cpu += CHECK_EVERY.mul_f64(share);
        }
        meter.taken.push(end - LIMIT..end);
        let missed = Some(meter.missed(LIMIT, end));
        Overload { own_cpu, elapsed: end, missed, ..Overload::default() }.excuses()
    }

    #[test]
    fn an_idle_run_on_a_crowded_machine_is_excused() {
        assert!(excuses_after_a_minute(0.02, 0.02), "it was idle all the time");
        assert!(excuses_after_a_minute(0.90, 0.02), "it was idle when it missed the limit");
    }

    #[test]
    fn a_run_that_only_spins_in_the_limit_has_no_excuse() {
        assert!(!excuses_after_a_minute(0.02, 0.90), "it used 12 % of a core in the whole run");
    }

    #[test]
    fn only_the_time_of_the_limit_counts_and_no_moment_twice() {
        assert_eq!(
            lost_ms(&[(1000, 1040), (2000, 2900), (10_000, 12_000)]),
            0,
            "these times are outside the limit"
        );
        assert_eq!(lost_ms(&[(3900, 5030)]), 1030, "it counts from the beginning of the limit");
        assert_eq!(lost_ms(&[(9980, 10_020)]), 20, "it counts up to the end of the limit");
        assert_eq!(lost_ms(&[(5000, 6100), (5300, 6400)]), 1400, "they overlap");
        assert_eq!(lost_ms(&[(5200, 5240), (5000, 6100)]), 1100, "one time contains the other");
        assert_eq!(lost_ms(&[(5000, 6100), (7000, 8100)]), 2200, "these times do not overlap");
    }

    #[test]
    fn a_timer_is_late_through_others_unless_the_run_used_the_time_itself() {
        let taken = |now, cpu| {
            let checks = vec![TimerCheck { at: ms(100), own_cpu: ms(40) }];
            let mut measured = OverloadMeter { checks, ..OverloadMeter::default() };
            measured.check_timer(ms(now), ms(cpu));
            measured.taken.first().map(|taken| (taken.start.as_millis(), taken.end.as_millis()))
        };
        assert_eq!(taken(125, 40), None, "it woke when it was due");
        assert_eq!(taken(175, 40), Some((125, 175)), "a heartbeat that is 50 ms late is in time");
        assert_eq!(
            taken(195, 40),
            Some((125, 1195)),
            "the cluster may need an election after that"
        );
        assert_eq!(taken(195, 70), Some((155, 195)), "the run itself used 30 ms");
        assert_eq!(taken(195, 240), None, "the run kept two cores busy");
    }

    const STAT: &str = "cpu  100 10 50 800 20 1 2 17 5 0\ncpu0 50 5 25 400 10 1 1 8 2 0\n\
        cpu1 50 5 25 400 10 0 1 9 3 0\nintr 1 2 3\nctxt 9\nprocs_running 8\nprocs_blocked 0\n";

    #[test]
    fn the_load_is_read_by_its_names() {
        let load = Load { all: ms(10_000), others: ms(1100), has_queue: true };
        assert_eq!(Load::parse(STAT, ms(700)), Some(load));
        let shorter_queue = STAT.replace("running 8", "running 7");
        assert_eq!(Load::parse(&shorter_queue, ms(700)), Some(Load { has_queue: false, ..load }));
        assert_eq!(Load::parse("cpu  1 2 3", ms(0)), None, "the line is incomplete");
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn the_load_is_read_again_from_the_same_file() {
        let mut meter = OverloadMeter::default();
        for _ in 0..2 {
            let load = Load::parse(&meter.read_stat(), Duration::ZERO);
            assert!(load.is_some_and(|load| !load.all.is_zero()), "the machine has worked");
        }
    }

    #[test]
    fn a_machine_is_crowded_if_it_is_busy_and_threads_wait() {
        let before = Load { all: ms(10_000), others: ms(5000), has_queue: false };
        let crowds = |all, others, has_queue| {
            Load { all: ms(all), others: ms(others), has_queue }.is_crowded_since(before)
        };
        assert!(crowds(12_000, 6800, true), "90 % are used, and others want to run");
        assert!(!crowds(12_000, 6800, false), "it is busy, but no thread waits for long");
        assert!(!crowds(12_000, 6700, true), "the run itself used a part");
        assert!(!crowds(10_000, 5000, true), "no time has passed");
    }
}
