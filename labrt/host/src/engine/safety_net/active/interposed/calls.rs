//! Decides whether an intercepted call of libc comes from lab code or from the framework, and
//! records the calls of lab code as warnings.

use crate::backtraces;
use crate::engine::current;
use crate::engine::own_work::{framework, in_framework};
use crate::engine::safety_net::active::watched;
use crate::engine::state::Engine;
use crate::run_error::WarningKind;

/// How many stack frames may lie between lab code and an intercepted function.
const DEPTH_MAX: usize = 40;
/// How many calls of a run get a backtrace. Each backtrace costs a few microseconds.
const LOOKS_MAX: u32 = 1_000;

/// The engine of the calling thread's run, if the safety net watches that run.
///
/// A call during [`Engine::with`] is the engine's own. For example, parking_lot reads the clock
/// when it hands a lock to another OS thread.
pub(super) fn watched_engine<'a>() -> Option<&'a Engine> {
    let engine = watched::get().and(current::get())?;
    let is_own_call = in_framework() || engine.is_in_use();
    (!is_own_call).then_some(engine)
}

/// Like `watched_engine`, but only if the caller is a lab thread, not the scheduler loop.
pub(super) fn watched_lab_thread<'a>() -> Option<&'a Engine> {
    watched_engine().filter(|engine| engine.current_uid() != 0)
}

/// Records that the running lab thread made this call, and where; a known place is only counted.
/// Returns whether lab code made the call. After `LOOKS_MAX` calls it takes no more backtraces, and
/// returns `true`.
pub(super) fn record(engine: &Engine, call: &'static str, instead: &'static str) -> bool {
    framework(|| {
        let Some(watched) = watched::get() else { return false };
        let Ok(mut places) = watched.places.try_borrow_mut() else { return false };
        if places.looks >= LOOKS_MAX {
            return true;
        }
        places.looks += 1;
        let addresses = backtraces::addresses_here(DEPTH_MAX);
        let place = places.known.entry((call, addresses.clone())).or_insert_with(|| {
            let caller = engine.pulse.excuse(|| backtraces::lab_caller(&addresses));
            caller.map(|frame| frame.place)
        });
        let Some(place) = place.clone() else { return false };
        let kind = WarningKind::ForeignCall { call, instead, place };
        engine.with(|s| s.add_warning(kind, s.running));
        true
    })
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, SystemTime};

    use super::*;
    use crate::config::RunConfig;
    use crate::engine::run::run;

    /// Virtual time begins in 2023.
    fn clock_is_virtual() -> bool {
        SystemTime::now() < SystemTime::UNIX_EPOCH + Duration::from_secs(1_710_000_000)
    }

    #[test]
    fn the_engine_itself_reads_the_real_clock() {
        let main = Box::new(|| {
            let engine = current::get().expect("a virtual run");
            assert!(clock_is_virtual());
            assert!(!engine.with(|_| clock_is_virtual()));
        });
        run(&RunConfig::virtual_time(1), main, crate::Place::caller()).unwrap();
    }
}
