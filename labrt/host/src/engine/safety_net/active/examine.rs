//! Stops the thread of a run that the watchdog suspects, and names the line that it is in.

use std::sync::Arc;
use std::time::Duration;

use super::heartbeat::Heartbeat;
use super::report::end_process;
use super::signals::ASK;
use crate::backtraces::{self, LabFrame};
use crate::engine::state::Engine;
use crate::engine::watchdog::examiner::{Examiner, Suspicion, Waits};
use crate::run_error::RunErrorKind;

/// How often the watchdog tries to find the thread outside the engine, where it can read the
/// thread's name. The limit counts tries and not time, because the first try takes seconds on a
/// slow machine.
const NAME_TRIES_MAX: u32 = 1_000;

/// The safety net's examiner: it stops the run's thread with a signal, and reads its stack.
pub(super) struct BySignal {
    heartbeat: Arc<Heartbeat>,
    engine: EngineAddress,
}

/// A pointer to the engine, for the watchdog. Use it only while the run's thread is stopped in a
/// signal handler. Then no other code touches the engine, and the engine cannot be dropped.
#[derive(Clone, Copy)]
struct EngineAddress(*const Engine);

// SAFETY: see `EngineAddress`.
unsafe impl Send for EngineAddress {}
// SAFETY: see `EngineAddress`.
unsafe impl Sync for EngineAddress {}

impl BySignal {
    pub(super) fn new(engine: &Engine, heartbeat: Arc<Heartbeat>) -> Self {
        Self { heartbeat, engine: EngineAddress(engine) }
    }
}

impl Examiner for BySignal {
    /// Waits between steps need not add up, because the net turns std's `sleep` into a step.
    fn counted_waits(&self) -> Waits {
        Waits::SinceLastStep
    }

    fn has_overflowed(&self) -> bool {
        self.heartbeat.mailbox.has_overflowed()
    }

    /// Always `false`, because `examine` recognizes printing by the frames on the thread's stack.
    fn may_be_printing(&self) -> bool {
        false
    }

    fn examine(&self, why: Suspicion) {
        examine(&self.heartbeat, self.engine, why);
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
            let can_be_named = !place.is_in_engine || tries > NAME_TRIES_MAX;
            if heartbeat.mailbox.has_overflowed() || can_be_named && !lives {
                // SAFETY: the thread stands still, see `EngineAddress`.
                let engine = (!place.is_in_engine).then(|| unsafe { &*engine.0 });
                report_and_exit(heartbeat, engine, why, &backtraces::lab_frames(&addresses));
            }
            heartbeat.mailbox.go_on();
            if lives {
                return;
            }
        }
        if heartbeat.pulse.count() != pulse || !heartbeat.has_thread() {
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
    /// The thread reads or writes through std. That is not a bug: the reader of its stdout may be
    /// slow.
    is_in_std_io: bool,
}

impl Place {
    fn of(addresses: &[usize]) -> Self {
        let mut in_engine = None;
        let mut is_in_std_io = false;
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

/// Ends the process with a message that gives the suspicion and the line of lab code.
fn report_and_exit(
    heartbeat: &Heartbeat,
    engine: Option<&Engine>,
    why: Suspicion,
    frames: &[LabFrame],
) -> ! {
    let has_overflowed = heartbeat.mailbox.has_overflowed();
    let frame = if has_overflowed {
        backtraces::recurring_frame(frames)
    } else {
        backtraces::frame_to_name(frames)
    };
    let place = frame.map_or("in code whose lines are not known".to_owned(), LabFrame::describe);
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
    let kind = if has_overflowed { RunErrorKind::StackOverflow } else { RunErrorKind::Stuck };
    end_process(heartbeat, engine, kind, message, frames)
}
