//! Helpers that run a program under both clocks, and a function that panics at a known line.

use std::panic::Location;

use labrt::time::Duration;
use labrt_host::{Clock, Outcome, Policy, RunConfig, RunError, RunErrorKind, run};

pub(crate) const MILLI: Duration = Duration::from_millis(1);
pub(crate) const FOREVER: Duration = Duration::from_secs(3000);

/// The virtual clock, with few and with many interruptions, and the real one.
pub(crate) fn clocks() -> [RunConfig; 3] {
    let config = RunConfig::virtual_time(1);
    [
        config.clone(),
        RunConfig { policy: Policy::EveryOperation, ..config },
        RunConfig::real_time(1),
    ]
}

/// Runs `program` under both clocks. It must fail with a panic.
#[track_caller]
pub(crate) fn panics(
    program: impl Fn() + Clone + Send + 'static,
    check: impl Fn(Clock, &RunError),
) {
    for config in clocks() {
        let outcome = run(&config, program.clone());
        let clock = config.clock;
        let leaked = outcome.report.leaked;
        let failure = outcome.result.expect_err("the run fails");
        assert_eq!(failure.kind, RunErrorKind::Panic, "{clock:?}: {failure}");
        assert_eq!(leaked, 0, "{clock:?}: every thread could be ended: {failure}");
        check(clock, &failure);
    }
}

/// Runs `program` under both clocks. It must succeed.
#[track_caller]
pub(crate) fn accepted(program: impl Fn() + Clone + Send + 'static) {
    for config in clocks() {
        let outcome: Outcome<()> = run(&config, program.clone());
        if let Err(failure) = outcome.result {
            panic!("{:?}: {failure}", config.clock);
        }
    }
}

/// The message begins with this text and names this line of the caller's file.
#[track_caller]
pub(crate) fn assert_text(failure: &RunError, text: &str, line: u32) {
    assert_text_at(failure, text, &format!("{}:{line}", Location::caller().file()));
}

/// The message begins with this text and names [`place_of_helper`].
#[track_caller]
pub(crate) fn assert_text_of_helper(failure: &RunError, text: &str) {
    assert_text_at(failure, text, &place_of_helper());
}

#[track_caller]
fn assert_text_at(failure: &RunError, text: &str, place: &str) {
    let begin = format!("{text}\nat {place}:");
    assert!(failure.message.starts_with(&begin), "{begin}\nmust begin the message of\n{failure}");
}

const LINE_OF_HELPER: u32 = line!() + 4;

#[inline(never)]
pub(crate) fn helper_that_panics(term: u64) {
    assert!(term < 3, "term {term} is not below 3");
    std::hint::black_box(term);
}

/// The place at which [`helper_that_panics`] panics.
pub(crate) fn place_of_helper() -> String {
    format!("{}:{LINE_OF_HELPER}", file!())
}
