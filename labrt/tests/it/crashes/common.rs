//! Helpers for the crash tests, such as one that runs a program under both clocks.

use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Outcome, Policy, RunConfig, RunReport, run};

pub(crate) const MILLI: Duration = Duration::from_millis(1);
pub(crate) const FOREVER: Duration = Duration::from_secs(3000);

/// A destructor of a killed thread tries to send this number to living threads.
pub(crate) const FROM_THE_GRAVE: u32 = 666;

#[track_caller]
pub(crate) fn succeeds<T>(what: &str, outcome: Outcome<T>) -> (T, RunReport) {
    match outcome.result {
        Ok(value) => (value, outcome.report),
        Err(failure) => panic!("{what}: {failure}"),
    }
}

/// Runs `program` under both clocks.
#[track_caller]
pub(crate) fn everywhere(leaked_virtual: u64, program: fn()) {
    for seed in 0..4 {
        let config = RunConfig { policy: Policy::EveryOperation, ..RunConfig::virtual_time(seed) };
        let (_, report) = succeeds("virtual clock", run(&config, program));
        assert_eq!(report.leaked, leaked_virtual, "threads that could not be ended");
    }
    let (_, report) = succeeds("real clock", run(&RunConfig::real_time(1), program));
    assert_eq!(report.leaked, 0, "under the real clock every thread ends");
}

pub(crate) fn eventually(what: &str, condition: impl Fn() -> bool) {
    for _ in 0..10_000 {
        if condition() {
            return;
        }
        thread::sleep(MILLI);
    }
    panic!("{what}, within ten seconds");
}
