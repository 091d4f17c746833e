//! Runs a program, and checks its warnings about waits under a lock (rule L4).

use std::panic::Location;

use labrt::time::Duration;
use labrt_host::{Operation, Policy, RunConfig, RuntimeWarning, WarningKind, run};

use crate::lines::Lines;

pub(crate) const MILLI: Duration = Duration::from_millis(1);

/// The warnings of a run, which must succeed.
#[track_caller]
pub(crate) fn warnings(program: impl FnOnce() + Send + 'static) -> Vec<RuntimeWarning> {
    let outcome =
        run(&RunConfig { policy: Policy::BlockingOnly, ..RunConfig::virtual_time(1) }, program);
    assert!(outcome.result.is_ok(), "the watch only warns: {:?}", outcome.result);
    outcome.warnings
}

/// `program` marks the line that takes a lock (`locked`) and the line that waits (`waits`). The run
/// must have one warning, with these lines and this `count`.
#[track_caller]
pub(crate) fn told(
    operation: Operation,
    count: u64,
    program: impl FnOnce(&Lines) + Send + 'static,
) {
    let file = Location::caller().file();
    let lines = Lines::default();
    let theirs = lines.clone();
    let warnings = warnings(move || program(&theirs));
    let [warning] = &warnings[..] else { panic!("one warning: {warnings:?}") };
    let WarningKind::WaitUnderLock { operation: found, waits_at, locked_at } = warning.kind else {
        panic!("the warning is a wait under a lock: {warning}");
    };
    assert!(warning.to_string().starts_with("rule L4: "), "{warning}");
    assert_eq!(found, operation, "the operation");
    assert_eq!(
        (locked_at.file(), waits_at.file()),
        (file, file),
        "places are in the program's file"
    );
    assert_eq!(locked_at.line(), lines.of("locked"), "the line that takes the lock");
    assert_eq!(waits_at.line(), lines.of("waits"), "the line that waits");
    assert_eq!(warning.count, count, "how many times");
}

#[track_caller]
pub(crate) fn not_told(program: impl FnOnce() + Send + 'static) {
    assert_eq!(warnings(program), [], "no thread waits under a lock here");
}
