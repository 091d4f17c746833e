//! The safety net on platforms that have one: signal handlers, and replacements for some of libc's
//! functions.
//!
//! `LABRT_SAFETY_NET=off` in the environment of the process switches it off.

mod cpu_time;
mod examine;
mod heartbeat;
mod interposed;
mod mailbox;
mod report;
mod signals;
mod watched;

use std::os::unix::thread::JoinHandleExt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once};

use crate::config::RunConfig;
use crate::engine::own_work::framework;
use crate::engine::state::Engine;
use crate::engine::watchdog::rounds;
use examine::BySignal;
use heartbeat::Heartbeat;

/// Whether the safety net is active.
static IS_ACTIVE: AtomicBool = AtomicBool::new(false);

/// Prepares the process, once.
pub(crate) fn install() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        // Even if the net is off, the replaced functions supply the run's random numbers.
        interposed::install();
        if std::env::var_os("LABRT_SAFETY_NET").is_some_and(|value| value == "off") {
            return;
        }
        let Some(watchdog) = rounds::thread() else { return };
        mailbox::WATCHDOG.get_or_init(|| watchdog.as_pthread_t());
        signals::install();
        IS_ACTIVE.store(true, Ordering::Relaxed);
    });
}

/// Whether the runs of this process have the safety net.
pub(crate) fn is_active() -> bool {
    IS_ACTIVE.load(Ordering::Relaxed)
}

/// Watches the run of `engine`, whose loop runs on the calling OS thread, until the returned guard
/// is dropped.
pub(crate) fn begin(engine: &Engine, config: &RunConfig) -> Option<impl Sized + use<>> {
    if !is_active() {
        return None;
    }
    let heartbeat = Arc::new(Heartbeat::new(engine.pulse.clone(), config));
    let entered = watched::enter(heartbeat.clone());
    framework(|| heartbeat.watch_this_thread());
    let examiner = Box::new(BySignal::new(engine, heartbeat.clone()));
    let watched = rounds::watch(engine.pulse.clone(), config.limits.stuck, examiner);
    Some(scopeguard::guard((watched, signals::use_own_stack(), entered), move |_guards| {
        framework(|| heartbeat.watch_nobody());
    }))
}
