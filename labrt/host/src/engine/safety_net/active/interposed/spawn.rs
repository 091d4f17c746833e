//! `std::thread::spawn` inside a virtual run fails the run.

use std::ffi::{c_int, c_void};

use super::calls;
use super::system::{self, Start};
use crate::backtraces;
use crate::engine::state::Engine;
use crate::run_error::RunErrorKind;

/// # Safety
/// The same as for libc's function.
#[unsafe(no_mangle)]
pub(super) unsafe extern "C" fn pthread_create(
    thread: *mut libc::pthread_t,
    attributes: *const libc::pthread_attr_t,
    start: Start,
    argument: *mut c_void,
) -> c_int {
    if let Some(engine) = calls::watched_lab_thread() {
        refuse(engine);
    }
    // SAFETY: libc's function gets the caller's arguments unchanged.
    unsafe { system::pthread_create()(thread, attributes, start, argument) }
}

/// Fails the run and freezes the thread. If this returned an error code, the thread would panic
/// instead, and that panic would hide the real bug.
fn refuse(engine: &Engine) -> ! {
    let frames = engine.pulse.excuse(backtraces::capture);
    let place = backtraces::frame_to_name(&frames).map_or("an unknown line", |frame| &frame.place);
    let backtrace = backtraces::in_lines(&frames);
    let message = format!(
        "std::thread::spawn at {place}: use labrt::thread::spawn\n\
        a thread outside labrt has neither the run's clock nor its seed, and no crash ends it"
    );
    engine.with(|s| s.fail(RunErrorKind::ForeignThread, message, Some(backtrace)));
    engine.freeze()
}
