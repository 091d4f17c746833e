//! Executes one run: sends an *order* (test, clock and seed) to a battery process, and judges the
//! result.

use std::collections::BTreeMap;
use std::io;
use std::num::NonZeroU32;
use std::path::Path;
use std::time::Duration;

use lab_record::coverage::Coverage;
use lab_record::{ClockKind, Order, STUCK_IN_DEBUG, VARIABLE};
use parking_lot::Mutex;
use rustix::process::{Resource, Rlimit, setrlimit};
use tempfile::TempDir;

use crate::error::GradeError;
use crate::lab::points::RunLimits;
use crate::run::plan::Run;
use crate::run::report::RunReport;
use crate::run::resources::Watch;
use crate::run::series::{Series, Unfinished};
use crate::run::slowness::may_be_too_slow;
use crate::run::supervise::{EndedRun, Output, Process, RunEnd, again_while_refused, supervise};
use crate::run::verdict::{Verdict, judge, not_started};
use crate::run::workers::Workers;
use crate::sandbox::{Job, Sandbox, scratch};
use crate::support::environment::variables;
use crate::support::files::set_mode;
use crate::support::interrupt::interrupted;
use crate::support::scratch::Scratch;
use crate::support::text::quoted;

/// Does the runs of a command, and has everything that they share.
pub(crate) struct Runner {
    /// The series that wait for an order. They and the workers must come before `scratch`, so that they
    /// end before their folders are removed.
    idle: Mutex<Vec<Series>>,
    /// The workers, if the runs may share processes. The runner then has only one battery.
    pub(crate) workers: Option<Workers>,
    limits: RunLimits,
    sandbox: Sandbox,
    /// The most trials in a run of a randomized test.
    pub(crate) trials_max: Option<NonZeroU32>,
    /// Whether the runs of randomized tests report their coverage points.
    pub(crate) measures_coverage: bool,
    /// Whether the runs end with their verdicts. [`Runner::explain`] then adds the trail of a failure.
    pub(crate) is_brief: bool,
    /// The name of a warning that fails each run.
    pub(crate) fails_on: Option<String>,
    /// Whether the runs test the extended reference. Their replay commands then get `--extended`.
    pub(crate) is_extended: bool,
    /// The environment of each run. A grading has none, so that no score depends on a variable.
    pub(crate) variables: Vec<(String, String)>,
    watch: Watch,
    /// The folder in which each process has a folder of its own.
    scratch: Scratch,
    /// The CPU time of all runs under each clock, and under `None` that of all builds.
    cpu: Mutex<BTreeMap<Option<ClockKind>, Duration>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The grader judges the run.
    Verdict,
    /// Like `Verdict`, but without the limits on counts and sizes, which the runs under the virtual
    /// clock have already checked.
    Timing,
    /// A control: the harness fails the run whatever the submission does, so a pass shows
    /// tampering.
    Control,
    /// The run goes on after a latent violation, and fails only for harm.
    Harm,
}

/// A run that has ended, with its verdict.
#[derive(Debug)]
pub(crate) struct FinishedRun {
    pub(crate) report: RunReport,
    pub(crate) output: Output,
    /// Whether the same code could get another verdict if it were better optimised.
    pub(crate) may_be_too_slow: bool,
    /// The coverage points of a randomized run, if the runner measures them.
    pub(crate) coverage: Option<Coverage>,
    pub(crate) cpu: Duration,
}

impl Runner {
    /// Creates a runner for runs with these limits; `sandbox` isolates them.
    pub(crate) fn open(limits: RunLimits, sandbox: Sandbox) -> Result<Self, GradeError> {
        // If the system refuses this, core files are annoying, but no error.
        let _ = setrlimit(Resource::Core, Rlimit { current: Some(0), maximum: Some(0) });
        let scratch = scratch().map_err(GradeError::NoProcess)?;
        Ok(Runner {
            limits,
            sandbox,
            trials_max: None,
            measures_coverage: false,
            is_brief: false,
            fails_on: None,
            is_extended: false,
            variables: Vec::new(),
            watch: Watch::start(),
            scratch,
            cpu: Mutex::default(),
            idle: Mutex::default(),
            workers: None,
        })
    }

    /// A runner for the user's own code. Its runs get the user's variables, as under `cargo test`.
    pub(crate) fn for_own_code(limits: RunLimits) -> Result<Self, GradeError> {
        let mut runner = Runner::open(limits, Sandbox::PLAIN)?;
        runner.variables = variables().collect();
        Ok(runner)
    }

    /// A folder that every run can read. It is removed with the runner.
    pub(crate) fn scratch(&self) -> &Path {
        self.scratch.path()
    }

    /// Does one run, and judges it. Returns `None` if the user interrupted it.
    pub(crate) fn make(&self, battery: &Path, run: &Run, purpose: Purpose) -> Option<FinishedRun> {
        let (Some(workers), ClockKind::Virtual) = (&self.workers, run.clock) else {
            return self.make_in_own_process(battery, run, purpose);
        };
        let finished = if !workers.expects_pass(&run.test) || interrupted() {
            self.make_in_own_process(battery, run, purpose)?
        } else {
            match self.make_in_worker(workers, battery, run, purpose) {
                Ok(finished) if finished.report.verdict == Verdict::Pass => return Some(finished),
                Ok(_) => self.make_in_own_process(battery, run, purpose)?,
                // A series would not finish it either.
                Err(_) => self.make_by_order(battery, run, &self.order(run, purpose))?,
            }
        };
        workers.note(&run.test, finished.report.verdict == Verdict::Pass);
        Some(finished)
    }

    fn make_in_own_process(
        &self,
        battery: &Path,
        run: &Run,
        purpose: Purpose,
    ) -> Option<FinishedRun> {
        let mut order = self.order(run, purpose);
        if run.clock == ClockKind::Virtual && !interrupted() {
            match self.make_in_series(battery, run, purpose) {
                Ok(finished) => return Some(finished),
                // A retry that records the servers' state would only hit the same limit again.
                Err(why) => order.without_state = why == Unfinished::AtLimit,
            }
        }
        if run.clock == ClockKind::Real {
            // Real-clock runs come last, and need the file descriptors that the idle series hold.
            self.end_idle_processes();
        }
        self.make_by_order(battery, run, &order)
    }

    pub(crate) fn end_idle_processes(&self) {
        let idle = std::mem::take(&mut *self.idle.lock());
        drop(idle);
    }

    /// Like `make`, but never in a series, and never brief. Only such a run has its printed output in
    /// the result.
    pub(crate) fn make_alone(
        &self,
        battery: &Path,
        run: &Run,
        purpose: Purpose,
    ) -> Option<FinishedRun> {
        let mut order = self.order(run, purpose);
        order.is_brief = false;
        self.make_by_order(battery, run, &order)
    }

    /// Repeats a run that has passed with the warning `name`, and lets it fail for that.
    pub(crate) fn fail_on(&self, battery: &Path, run: &Run, name: &str) -> Option<RunReport> {
        let mut order = order(run, Purpose::Verdict);
        order.fails_on = Some(name.to_owned());
        Some(self.make_by_order(battery, run, &order)?.report)
    }

    fn make_by_order(&self, battery: &Path, run: &Run, order: &Order) -> Option<FinishedRun> {
        if interrupted() {
            return None;
        }
        match self.run(battery, order) {
            Ok(ended) => finished(run, order, ended).map(|it| self.with_replay_flags(it, order)),
            Err(error) => {
                let ended = EndedRun::default();
                let report = RunReport::new(run, not_started(run, &error), &ended);
                let output = ended.output;
                let cpu = Duration::ZERO;
                Some(FinishedRun { report, output, may_be_too_slow: false, coverage: None, cpu })
            }
        }
    }

    /// Does a run in an idle series, or in a new one if none is idle.
    fn make_in_series(
        &self,
        battery: &Path,
        run: &Run,
        purpose: Purpose,
    ) -> Result<FinishedRun, Unfinished> {
        let waiting = self.idle.lock().pop();
        let waiting = waiting.filter(|series| series.battery == battery);
        let mut series = waiting.map_or_else(|| self.new_series(battery, "series"), Ok)?;
        let finished = self.make_in(&mut series, run, purpose)?;
        self.idle.lock().push(series);
        Ok(finished)
    }

    /// Does a run in an idle worker, or in a new one if none is idle.
    fn make_in_worker(
        &self,
        workers: &Workers,
        battery: &Path,
        run: &Run,
        purpose: Purpose,
    ) -> Result<FinishedRun, Unfinished> {
        let mut worker =
            workers.take_idle().map_or_else(|| self.new_series(battery, "worker"), Ok)?;
        let finished = self.make_in(&mut worker, run, purpose)?;
        workers.give_back(worker);
        Ok(finished)
    }

    fn make_in(
        &self,
        series: &mut Series,
        run: &Run,
        purpose: Purpose,
    ) -> Result<FinishedRun, Unfinished> {
        let order = self.order(run, purpose);
        let ended = series.run(&order)?;
        *self.cpu.lock().entry(Some(order.clock)).or_default() += ended.used.cpu;
        let finished = finished(run, &order, ended).ok_or(Unfinished::Other)?;
        Ok(self.with_replay_flags(finished, &order))
    }

    fn with_replay_flags(&self, mut finished: FinishedRun, order: &Order) -> FinishedRun {
        if let Some(name) = &order.fails_on {
            finished.report.add_replay_flag(&format!("--fail-on {}", quoted(name)));
        }
        if self.is_extended {
            finished.report.add_replay_flag("--extended");
        }
        finished
    }

    fn order(&self, run: &Run, purpose: Purpose) -> Order {
        let mut order = order(run, purpose);
        order.trials_max = self.trials_max;
        order.coverage = self.measures_coverage;
        order.is_brief = self.is_brief;
        order.fails_on.clone_from(&self.fails_on);
        order
    }

    fn new_series(&self, battery: &Path, way: &str) -> io::Result<Series> {
        let home = self.home()?;
        let job = self.job(battery, home.path(), way, ClockKind::Virtual);
        let job = Job { takes_more: true, ..job };
        let process = Process::start(&job, self.sandbox, &self.watch)?;
        Ok(Series { battery: battery.to_owned(), process, job, home, run_count: 0 })
    }

    /// Runs `order` in a new battery process. An error means that no process could be started.
    pub(super) fn run(&self, battery: &Path, order: &Order) -> io::Result<EndedRun> {
        let ended = self.run_once(battery, order)?;
        // After a failure, the harness replays the run in the same process to record the servers'
        // state. That can hang or hit a limit, which must not decide the verdict, so retry without
        // it.
        let has_recorded_state = order.clock == ClockKind::Virtual && !order.without_state;
        let may_be_stopped_by_state = match ended.end {
            RunEnd::ByItself(status) => status.code() == Some(STUCK_IN_DEBUG),
            RunEnd::AtLimit(_) => true,
            RunEnd::AfterItsRecord | RunEnd::Interrupted => false,
        };
        if !(has_recorded_state && may_be_stopped_by_state && ended.record.is_empty()) {
            return Ok(ended);
        }
        let mut order = order.clone();
        order.without_state = true;
        self.run_once(battery, &order)
    }

    fn run_once(&self, battery: &Path, order: &Order) -> io::Result<EndedRun> {
        let home = self.home()?;
        let input = order.to_lines();
        let mut job = Job { input, ..self.job(battery, home.path(), "stdio", order.clock) };
        // `RUST_LOG` only selects the log lines in a picture, so even a submission may get it.
        if let (true, Ok(filter)) = (order.picture, std::env::var("RUST_LOG")) {
            job.env.push(("RUST_LOG".to_owned(), filter));
        }
        again_while_refused(|| self.supervise(&job, Some(order.clock)))
    }

    /// A new working folder for a process.
    pub(super) fn home(&self) -> io::Result<TempDir> {
        let home = tempfile::Builder::new().prefix("run").tempdir_in(self.scratch())?;
        set_mode(home.path(), 0o755)?; // the run may have another user than the grader
        Ok(home)
    }

    /// The job for a battery process. `way` says how it gets its orders: see
    /// [`VARIABLE`]. It has no arguments, which could reveal the test to the code under test.
    pub(super) fn job(&self, battery: &Path, folder: &Path, way: &str, clock: ClockKind) -> Job {
        let mut env = self.variables.clone();
        env.push((VARIABLE.to_owned(), way.to_owned()));
        Job {
            program: Some(battery.to_owned()),
            env,
            folder: folder.to_owned(),
            limits: self.limits.under(clock),
            is_run: true,
            // Virtual-clock runs do not depend on timing, but another grader's real-clock runs do.
            gives_way: clock == ClockKind::Virtual,
            ..Job::default()
        }
    }

    /// Does a run under this clock, or a build, as [`supervise`] does.
    pub(crate) fn supervise(&self, job: &Job, clock: Option<ClockKind>) -> io::Result<EndedRun> {
        let ended = supervise(job, self.sandbox, &self.watch)?;
        *self.cpu.lock().entry(clock).or_default() += ended.used.cpu;
        Ok(ended)
    }

    /// The CPU time of all runs under this clock so far; of all builds if it is `None`.
    pub(crate) fn cpu_of(&self, clock: Option<ClockKind>) -> Duration {
        self.cpu.lock().get(&clock).copied().unwrap_or_default()
    }
}

pub(super) fn order(run: &Run, purpose: Purpose) -> Order {
    let nonce = format!("{:032x}", rand::random::<u128>()); // nobody can guess 128 random bits
    let mut order = Order::new(nonce, run.test.clone(), run.clock, run.seed);
    order.is_control = purpose == Purpose::Control;
    order.ignores_amounts = purpose == Purpose::Timing;
    order.only_harm = purpose == Purpose::Harm;
    order
}

/// Judges an ended run. Returns `None` if the user interrupted it.
fn finished(run: &Run, order: &Order, ended: EndedRun) -> Option<FinishedRun> {
    let mut judgement = judge(run, order, &ended)?;
    let coverage = judgement.record.as_mut().and_then(|record| record.summary.coverage.take());
    let may_be_too_slow = may_be_too_slow(run.clock, &judgement, &ended);
    let report = RunReport::new(run, judgement, &ended);
    Some(FinishedRun {
        report,
        output: ended.output,
        may_be_too_slow,
        coverage,
        cpu: ended.used.cpu,
    })
}
