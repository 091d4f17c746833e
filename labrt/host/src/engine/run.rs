//! One simulation, from its first step to its last.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::current::enter;
use super::last_step::LastStep;
use super::lock_cell::LIVE_RUNS;
use super::stack::Resume;
use super::state::Engine;
use super::watchdog::by_last_step::ByLastStep;
use super::watchdog::rounds;
use super::{entropy, safety_net};
use crate::Place;
use crate::config::RunConfig;
use crate::outcome::{Outcome, RunReport};
use crate::run_error::{RunError, RunErrorKind};

static RUNS: AtomicU64 = AtomicU64::new(1);

/// Runs `main` as the first lab thread of a new simulation. The OS thread is new, because std draws
/// the keys of its `HashMap`s once per OS thread.
pub(crate) fn run(config: &RunConfig, main: Box<dyn FnOnce() + Send>, place: Place) -> Outcome<()> {
    rounds::thread();
    entropy::install();
    safety_net::install();
    let config = config.clone();
    let builder = std::thread::Builder::new().name("lab".to_owned());
    let spawned = builder.spawn(move || simulate(&config, main, place));
    let failure = match spawned.map(std::thread::JoinHandle::join) {
        Ok(Ok(outcome)) => return outcome,
        Ok(Err(_)) => {
            (RunErrorKind::Host, "the engine itself panicked; this is a bug in labrt".to_owned())
        }
        Err(refusal) => {
            (RunErrorKind::TooManyThreads, format!("the system refused a thread: {refusal}"))
        }
    };
    Outcome {
        result: Err(RunError::without_thread(failure.0, failure.1)),
        warnings: Vec::new(),
        report: RunReport::default(),
    }
}

fn simulate(config: &RunConfig, main: Box<dyn FnOnce() + Send>, place: Place) -> Outcome<()> {
    let id = RUNS.fetch_add(1, Ordering::Relaxed);
    LIVE_RUNS.lock().push(id);
    let engine = Engine::new(config, id);
    // SAFETY: `engine` lives to the end of this function, and the guard is dropped before it.
    let entered = unsafe { enter(&engine) };
    let seeded = entropy::source::begin(config.seed);
    let net = safety_net::begin(&engine, config);
    let watched = net.is_none().then(|| watch_without_net(&engine, config));

    engine.spawn(engine.current_domain(), Some("main".into()), place, main);
    while let Some(task) = engine.next_task() {
        engine.enter(task, Resume::Run);
    }
    let elapsed = Duration::from_nanos(engine.now_nanos());
    engine.end_all_tasks();
    drop((watched, net, seeded));

    let (failure, warnings, report) =
        engine.with(|s| (s.failure.take(), std::mem::take(&mut s.warnings), s.report));
    drop(entered);
    LIVE_RUNS.lock().retain(|live| *live != id);
    let result = failure.map_or(Ok(()), Err);
    Outcome { result, warnings, report: RunReport { elapsed, ..report } }
}

fn watch_without_net(engine: &Engine, config: &RunConfig) -> impl Sized + use<> {
    let last_step = Arc::new(LastStep::new());
    engine.with(|s| s.last_step = Some(last_step.clone()));
    let examiner = Box::new(ByLastStep { seed: config.seed, last_step });
    rounds::watch(engine.pulse.clone(), config.limits.stuck, examiner)
}
