//! Runs a program under a configuration.

use crate::Place;
use crate::config::{Clock, RunConfig};
use crate::dispatch::{Current, current};
use crate::engine;
use crate::kill;
use crate::outcome::{Outcome, RunReport};
use crate::panic_hook;
use crate::real::RealRun;
use crate::run_error::{RunError, RunErrorKind};
use crate::thread::keeping_result;

/// Runs `main` as the first lab thread of a new run, under the clock of `config`, and waits for the
/// end of the run.
///
/// The run ends when `main` has returned or anything has failed; then all its other lab threads are
/// ended. A panic on any lab thread fails the run. Blocks the calling OS thread. A process can have
/// any number of runs at the same time, each on an OS thread of its own.
///
/// # Panics
/// If called from a lab thread: runs do not nest.
///
/// ```
/// use labrt_host::{RunConfig, run};
/// let outcome = run(&RunConfig::virtual_time(1), || 6 * 7);
/// assert_eq!(outcome.unwrap(), 42);
/// ```
#[track_caller]
pub fn run<T: Send + 'static>(
    config: &RunConfig,
    main: impl FnOnce() -> T + Send + 'static,
) -> Outcome<T> {
    assert!(
        matches!(current(), Current::Outside),
        "a run was started from a lab thread; runs do not nest"
    );
    panic_hook::install();
    // The engines know nothing about the type of the result, so they are compiled only once.
    let (main, value) = keeping_result(main);
    let Outcome { result, warnings, report } = match config.clock {
        Clock::Virtual => engine::run::run(config, main, Place::caller()),
        Clock::Real => RealRun::start(config, main, Place::caller()),
    };
    let result = match (result, value.lock().take()) {
        (Err(failure), _) => Err(failure),
        (Ok(()), Some(value)) => Ok(value),
        (Ok(()), None) => Err(RunError::without_thread(
            RunErrorKind::Host,
            "the main function ended without a value; this is a bug in labrt".to_owned(),
        )),
    };
    let report = RunReport { seed: config.seed, clock: config.clock, ..report };
    Outcome { result, warnings, report }
}

/// Ends the caller's run with a failure of kind [`RunErrorKind::Host`], and unwinds the caller. The
/// host calls this when a test fails, or when it finds a misuse.
///
/// # Panics
/// With `message`, if called outside a run.
pub fn fail(message: impl Into<String>) -> ! {
    if let Current::Virtual(engine) = current() {
        engine.fail_and_unwind(message.into());
    }
    stop(message);
    // A second unwinding would end the process. The run is over, so this OS thread can park
    // forever.
    while std::thread::panicking() {
        std::thread::park();
    }
    kill::die()
}

/// Like [`fail`], but returns: the caller goes on until its next scheduling point. For taps,
/// observers and events, which must not unwind.
///
/// # Panics
/// With `message`, if called outside a run.
pub fn stop(message: impl Into<String>) {
    let message = message.into();
    match current() {
        Current::Outside => panic!("{message}"),
        Current::Real(thread) => thread.run.stop(thread.failure(RunErrorKind::Host, message)),
        Current::Virtual(engine) => engine.with(|s| s.fail(RunErrorKind::Host, message, None)),
    }
}
