//! One thread of the process watches all runs. If a run takes no steps any more, it prints what the
//! stuck thread does, and ends the process.
//!
//! It measures the CPU time of the simulating thread, because on a loaded machine the thread gets
//! less, and must be judged later. A thread that waits in the system uses no CPU time. Its waiting
//! counts only while the system says that it sleeps, and only as long as the watchdog itself runs.
//! So no time counts while the process is suspended, stopped by a debugger, or without a processor.

use std::os::unix::thread::JoinHandleExt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex};

use super::heartbeat::Heartbeat;
use super::mailbox::WATCHDOG;
use super::report::end_process;
use super::signals::ASK;
use crate::backtraces::{self, LabFrame};
use crate::engine::state::Engine;
use crate::failure::FailureKind;

const LOOK_EVERY: Duration = Duration::from_millis(50);
/// A waiting thread counts as stuck after `WAITING_FACTOR` times as long as a computing one.
const WAITING_FACTOR: u32 = 4;
/// How often the watchdog tries to find the thread outside the engine, where it can read the
/// thread's name. This is no time limit, because the first try takes seconds on a slow machine.
const NAME_TRIES_MAX: u32 = 1_000;

struct Run {
    heartbeat: Arc<Heartbeat>,
    engine: EngineAddress,
    inactivity: Inactivity,
}

/// Use this only while the run's thread stands still in a signal handler. Then no other code
/// touches the engine, and the engine cannot end.
#[derive(Clone, Copy)]
struct EngineAddress(*const Engine);

// SAFETY: see `EngineAddress`.
unsafe impl Send for EngineAddress {}

/// How long a run has taken no step.
#[derive(Default)]
struct Inactivity {
    pulse: u64,
    /// CPU time of its thread when the watchdog first saw this pulse, and at its last look.
    cpu_first: Option<Duration>,
    cpu_last: Option<Duration>,
    slept: Duration,
}

/// Why the watchdog examines a run: what its thread seems to do without a step, and for how long.
#[derive(Clone, Copy)]
enum Suspicion {
    Overflowed,
    Computes(Duration),
    Waits(Duration),
}

static RUNS: Mutex<Vec<Run>> = Mutex::new(Vec::new());
static CHANGED: Condvar = Condvar::new();

/// Starts the watchdog. Returns whether the system allowed it.
pub(super) fn start() -> bool {
    let watch_forever = || {
        loop {
            // A panic in here must not end the watchdog.
            let _ = catch_unwind(AssertUnwindSafe(watch_all));
        }
    };
    let thread = std::thread::Builder::new().name("lab-watchdog".to_owned()).spawn(watch_forever);
    thread.is_ok_and(|thread| WATCHDOG.set(thread.into_pthread_t()).is_ok())
}

pub(super) fn watch(engine: &Engine, heartbeat: Arc<Heartbeat>) {
    let engine = EngineAddress(engine);
    RUNS.lock().push(Run { heartbeat, engine, inactivity: Inactivity::default() });
    CHANGED.notify_one();
}

pub(super) fn forget(heartbeat: &Arc<Heartbeat>) {
    RUNS.lock().retain(|run| !Arc::ptr_eq(&run.heartbeat, heartbeat));
}

fn watch_all() {
    loop {
        let looked_at = Instant::now();
        std::thread::sleep(LOOK_EVERY);
        let mut suspects = Vec::new();
        {
            let mut runs = RUNS.lock();
            while runs.is_empty() {
                CHANGED.wait(&mut runs);
            }
            // If something kept the watchdog from running, it may have kept the other threads from
            // running too.
            let passed = looked_at.elapsed().min(2 * LOOK_EVERY);
            for run in runs.iter_mut() {
                if let Some(suspicion) = run.inactivity.look(&run.heartbeat, passed) {
                    suspects.push((run.heartbeat.clone(), run.engine, suspicion));
                }
            }
        }
        for (heartbeat, engine, suspicion) in suspects {
            examine(&heartbeat, engine, suspicion);
            heartbeat.pulse.beat(); // suspected again only after the full time
        }
    }
}

impl Inactivity {
    fn look(&mut self, heartbeat: &Heartbeat, passed: Duration) -> Option<Suspicion> {
        if heartbeat.mailbox.has_overflowed() {
            return Some(Suspicion::Overflowed);
        }
        let pulse = heartbeat.pulse.count();
        if pulse != self.pulse {
            *self = Self { pulse, ..Self::default() };
            return None;
        }
        let cpu = heartbeat.cpu_time()?;
        let computed = cpu.saturating_sub(*self.cpu_first.get_or_insert(cpu));
        let idle = self.cpu_last.replace(cpu) == Some(cpu);
        if heartbeat.stuck <= computed {
            return Some(Suspicion::Computes(computed));
        }
        if idle && heartbeat.is_asleep() {
            self.slept += passed;
        }
        (heartbeat.stuck * WAITING_FACTOR <= self.slept).then_some(Suspicion::Waits(self.slept))
    }
}

/// Asks the thread where it is, and ends the process with the answer. Returns if the thread makes
/// progress.
fn examine(heartbeat: &Heartbeat, engine: EngineAddress, why: Suspicion) {
    let pulse = heartbeat.pulse.count();
    let mut tries = 0;
    loop {
        let addresses = if heartbeat.mailbox.has_overflowed() {
            Some(heartbeat.mailbox.addresses())
        } else {
            heartbeat.mailbox.ask(|| heartbeat.signal(ASK))
        };
        if let Some(addresses) = addresses {
            tries += 1;
            let place = Place::of(&addresses);
            let lives = heartbeat.pulse.count() != pulse
                || place.is_in_std_io && matches!(why, Suspicion::Waits(_));
            let can_be_named = !place.is_in_engine || NAME_TRIES_MAX < tries;
            if heartbeat.mailbox.has_overflowed() || can_be_named && !lives {
                // SAFETY: the thread stands still, see `EngineAddress`.
                let engine = (!place.is_in_engine).then(|| unsafe { &*engine.0 });
                tell(heartbeat, engine, why, &backtraces::lab_frames(&addresses));
            }
            heartbeat.mailbox.go_on();
            if lives {
                return;
            }
        }
        if heartbeat.pulse.count() != pulse {
            return;
        }
        std::thread::sleep(Duration::from_millis(1));
    }
}

/// The kind of code that a thread is running.
#[derive(Default)]
struct Place {
    /// The engine runs, or has called the code that runs, so its state may be half changed.
    is_in_engine: bool,
    /// It reads or writes through std. That is no mistake: the reader of its stdout may be slow.
    is_in_std_io: bool,
}

impl Place {
    fn of(addresses: &[usize]) -> Self {
        let (mut in_engine, mut is_in_std_io) = (None, false);
        for address in addresses {
            backtraces::each_symbol(*address, |symbol| {
                let file = backtraces::file_of(symbol);
                is_in_std_io |= file.contains("/library/std/src/io/");
                // std, dependencies and the safety net may work for lab code or for the engine.
                if in_engine.is_none() && !backtraces::is_safety_net(&file) {
                    in_engine = if backtraces::is_framework(&file) {
                        Some(file.contains("labrt/host/src/engine/"))
                    } else {
                        backtraces::is_lab_code(&file).then_some(false)
                    };
                }
            });
        }
        Self { is_in_engine: in_engine != Some(false), is_in_std_io }
    }
}

fn tell(heartbeat: &Heartbeat, engine: Option<&Engine>, why: Suspicion, frames: &[LabFrame]) -> ! {
    let has_overflowed = heartbeat.mailbox.has_overflowed();
    let frame = if has_overflowed {
        backtraces::recurring_frame(frames)
    } else {
        backtraces::frame_to_name(frames)
    };
    let place = frame.map_or("in code whose lines are not known".to_owned(), LabFrame::in_words);
    let message = match why {
        Suspicion::Waits(slept) if !has_overflowed => format!(
            "it has waited {place} for {:.1} s of wall time\n\
            no other lab thread can run meanwhile, so none can end this wait\n\
            is it a lock, channel or join of std? use labrt's instead",
            slept.as_secs_f64()
        ),
        Suspicion::Computes(computed) if !has_overflowed => format!(
            "it is {place}, and has reached no scheduling point for {:.1} s of CPU time\n\
            does a loop there wait for something that only another thread can do?",
            computed.as_secs_f64()
        ),
        _ => format!(
            "its {} KiB of stack are used up {place}\n\
            does a function there call itself without end?",
            heartbeat.stack_bytes >> 10
        ),
    };
    let kind = if has_overflowed { FailureKind::StackOverflow } else { FailureKind::Stuck };
    end_process(heartbeat, engine, kind, message, frames)
}
