//! The safety net on platforms that have one: a watchdog, signals, and own definitions of libc's
//! symbols.
//!
//! `LABRT_SAFETY_NET=off` in the environment of the process switches it off.

mod cpu_time;
mod heartbeat;
mod interposed;
mod mailbox;
mod report;
mod signals;
mod watchdog;
mod watched;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once};

use crate::config::RunConfig;
use crate::engine::own_work::framework;
use crate::engine::state::Engine;
use heartbeat::Heartbeat;

/// Whether the safety net is active.
static IS_ACTIVE: AtomicBool = AtomicBool::new(false);

/// Prepares the process, once.
pub(crate) fn install() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        if std::env::var_os("LABRT_SAFETY_NET").is_some_and(|value| value == "off") {
            return;
        }
        interposed::install();
        signals::install();
        IS_ACTIVE.store(watchdog::start(), Ordering::Relaxed);
    });
}

/// Watches the run of `engine`, whose loop runs on the calling OS thread, until the returned guard
/// is dropped.
pub(crate) fn begin(engine: &Engine, config: &RunConfig) -> Option<impl Sized + use<>> {
    if !IS_ACTIVE.load(Ordering::Relaxed) {
        return None;
    }
    let heartbeat = Arc::new(Heartbeat::new(engine.pulse.clone(), config));
    let entered = watched::enter(heartbeat.clone());
    // std draws the keys of its HashMaps once per OS thread. Draw them now, so that they don't
    // depend on what the run does first.
    std::hint::black_box(std::hash::RandomState::new());
    framework(|| {
        heartbeat.watch_this_thread();
        watchdog::watch(engine, heartbeat.clone());
    });
    Some(scopeguard::guard((signals::use_own_stack(), entered), move |_guards| {
        framework(|| {
            watchdog::forget(&heartbeat);
            heartbeat.watch_nobody();
        });
    }))
}
