//! One simulation, from its first step to its last.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::current::enter;
use super::lock_cell::LIVE_RUNS;
use super::safety_net;
use super::stack::Resume;
use super::state::Engine;
use crate::Place;
use crate::config::RunConfig;
use crate::failure::{Failure, FailureKind};
use crate::outcome::{Outcome, RunReport};

static RUNS: AtomicU64 = AtomicU64::new(1);

/// Runs `main` as the first lab thread of a new simulation. The OS thread is new, because std draws
/// the keys of its `HashMap`s once per OS thread.
pub(crate) fn run(config: &RunConfig, main: Box<dyn FnOnce() + Send>, place: Place) -> Outcome<()> {
    safety_net::install();
    let config = config.clone();
    let builder = std::thread::Builder::new().name("lab".to_owned());
    let spawned = builder.spawn(move || simulate(&config, main, place));
    let failure = match spawned.map(std::thread::JoinHandle::join) {
        Ok(Ok(outcome)) => return outcome,
        Ok(Err(_)) => {
            (FailureKind::Host, "the engine itself panicked; this is a mistake in labrt".to_owned())
        }
        Err(refusal) => {
            (FailureKind::TooManyThreads, format!("the system refused a thread: {refusal}"))
        }
    };
    Outcome {
        result: Err(Failure::of_the_run(failure.0, failure.1)),
        findings: Vec::new(),
        report: RunReport::default(),
    }
}

fn simulate(config: &RunConfig, main: Box<dyn FnOnce() + Send>, place: Place) -> Outcome<()> {
    let id = RUNS.fetch_add(1, Ordering::Relaxed);
    LIVE_RUNS.lock().push(id);
    let engine = Engine::new(config, id);
    // SAFETY: `engine` lives to the end of this function, and the guard is dropped before it.
    let entered = unsafe { enter(&engine) };
    let watched = safety_net::begin(&engine, config);

    engine.spawn(engine.current_domain(), Some("main".into()), place, main);
    while let Some(task) = engine.next_task() {
        engine.enter(task, Resume::Run);
    }
    let elapsed = Duration::from_nanos(engine.now_nanos());
    engine.end_all_tasks();
    drop(watched);

    let (failure, findings, report) =
        engine.with(|s| (s.failure.take(), std::mem::take(&mut s.findings), s.report));
    drop(entered);
    LIVE_RUNS.lock().retain(|live| *live != id);
    let result = failure.map_or(Ok(()), Err);
    Outcome { result, findings, report: RunReport { elapsed, ..report } }
}
