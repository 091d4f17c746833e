//! Lets a host run code of another language, such as Go, on lab threads. Only works under the
//! virtual clock.
//!
//! Such code is a *guest*, and has source lines and stacks of its own.
//! [`LockCell`](crate::engine::lock::LockCell) has the operations for locks that any thread may
//! release.

use std::panic::Location;
use std::time::Duration;

use crate::Place;
use crate::clock::moment_after;
use crate::dispatch::engine;
use crate::engine::task::Needs;
use crate::operation::Operation;
use crate::run_error::{RunErrorKind, WarningKind};

/// Runs `call` on behalf of the guest's line `place`. Reports show that line for a save, an RPC or
/// a sleep inside `call`.
pub fn at<R>(place: Place, call: impl FnOnce() -> R) -> R {
    let set = |place| {
        if let Some(engine) = engine() {
            engine.with(|s| s.tasks[s.running as usize].guest_place = place);
        }
    };
    set(Some(place));
    let result = call();
    set(None);
    result
}

/// The place that reports show for a save, an RPC or a sleep from `caller`.
pub fn place_of(caller: &'static Location<'static>) -> Place {
    let guest_place =
        engine().and_then(|it| it.with(|s| s.tasks.get(s.running as usize)?.guest_place));
    guest_place.unwrap_or(Place::Rust(caller))
}

/// Lets `time` pass in a loop that polls without a wait, and records a warning.
pub fn spin(place: Place, time: Duration) {
    if let Some(engine) = engine() {
        engine.with(|s| s.add_warning(WarningKind::BusyLoop { place }, s.running));
        engine.block(Operation::Spin, Needs::Anybody, place, moment_after(time));
    }
}

/// Fails the run for a panic of the guest at `place`. Like [`crate::stop`], it returns.
pub fn panicked(message: &str, place: Option<&str>, backtrace: String) {
    let message = format!("{message}\nat {}", place.unwrap_or("an unknown place"));
    if let Some(engine) = engine() {
        engine.with(|s| s.fail(RunErrorKind::Panic, message, Some(backtrace)));
    }
}
