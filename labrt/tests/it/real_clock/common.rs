//! Helpers for the tests of the real clock.
#![allow(dead_code)] // each test file uses some of these functions

use labrt_host::oneshot::Completion;
use labrt_host::thread::JoinHandle;
use labrt_host::{Operation, Place, RunConfig, run};

/// Runs `main` under the real clock. It must succeed and leave no thread behind.
pub(crate) fn in_run<T: Send + 'static>(main: impl FnOnce() -> T + Send + 'static) -> T {
    let outcome = run(&RunConfig::real_time(1), main);
    assert_eq!(outcome.report.leaked, 0, "every thread ends with the run");
    outcome.result.unwrap_or_else(|failure| panic!("the run succeeds: {failure}"))
}

/// Starts a thread on the caller's machine.
pub(crate) fn spawn<T: Send + 'static>(
    name: &str,
    body: impl FnOnce() -> T + Send + 'static,
) -> JoinHandle<T> {
    let thread = labrt_host::thread::spawn(Some(name.to_owned()), Place::caller(), body);
    thread.expect("if the system refuses a thread, the run ends")
}

/// Waits for a value.
pub(crate) fn wait<T>(completion: Completion<T>) -> Option<T> {
    completion.wait(Operation::Host, Place::caller())
}
