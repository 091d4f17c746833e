//! Runs a program under every policy: one that must deadlock, or one that must run without a
//! report.

use std::panic::Location;

use labrt::thread::{self, Builder, JoinHandle};
use labrt::time::Duration;
use labrt_host::{Operation, Policy, RunConfig, RunError, RunErrorKind, WarningKind, run};

pub(crate) const SECOND: Duration = Duration::from_secs(1);
pub(crate) const MILLI: Duration = Duration::from_millis(1);

pub(crate) const POLICIES: [Policy; 3] =
    [Policy::EveryOperation, Policy::Sometimes { one_in: 3 }, Policy::BlockingOnly];

#[track_caller]
pub(crate) fn named<T: Send + 'static>(
    name: &str,
    body: impl FnOnce() -> T + Send + 'static,
) -> JoinHandle<T> {
    Builder::new().name(name.to_owned()).spawn(body).expect("the system allows another thread")
}

/// A thread that never stops and has nothing to do with the others.
pub(crate) fn ticker() {
    named("ticker", || {
        loop {
            thread::sleep(MILLI);
        }
    });
}

/// Runs `program`, which must deadlock, next to a ticker and a main thread that would sleep for a
/// minute. The cycle must be found when it forms.
#[track_caller]
pub(crate) fn deadlock(program: impl Fn() + Clone + Send + 'static) -> RunError {
    for policy in POLICIES {
        for seed in 0..3 {
            let program = program.clone();
            let outcome = run(&RunConfig { policy, ..RunConfig::virtual_time(seed) }, move || {
                ticker();
                program();
                (0..60).for_each(|_| thread::sleep(SECOND));
            });
            let elapsed = outcome.report.elapsed;
            let leaked = outcome.report.leaked;
            let failure = outcome.result.expect_err("the run fails");
            assert_eq!(
                failure.kind,
                RunErrorKind::DeadlockCycle,
                "{policy:?}, seed {seed}: {failure}"
            );
            assert_eq!(leaked, 0, "{policy:?}, seed {seed}: deadlocked threads can still be ended");
            let formed = cycle(&failure)
                .filter_map(|thread| thread.waits.as_ref())
                .map(|wait| wait.since)
                .max();
            assert_eq!(
                Some(failure.at),
                formed,
                "{policy:?}: the cycle formed with the last wait: {failure}"
            );
            // A cycle through a send is only likely at first, and is reported after a while.
            let sends = cycle(&failure)
                .filter_map(|thread| thread.waits.as_ref())
                .any(|wait| wait.operation == Operation::Send);
            let soon = if sends { SECOND * 2 + MILLI } else { MILLI };
            assert!(elapsed - failure.at <= soon, "{policy:?}: reported too late, at {elapsed:?}");
            if policy == POLICIES[2] && seed == 2 {
                return failure;
            }
        }
    }
    unreachable!("the loop returns")
}

/// The threads that the message counts as part of the cycle.
fn cycle(failure: &RunError) -> impl Iterator<Item = &labrt_host::watch::ThreadReport> {
    failure.threads.iter().filter(|thread| {
        let line = thread.to_string();
        failure.message.lines().any(|cycle_line| cycle_line.trim() == line.trim())
    })
}

/// One thread of a cycle: its name, its wait and the line of that wait, and the lines where it took
/// its locks.
pub(crate) type Member<'a> = (&'a str, Operation, u32, &'a [u32]);

#[track_caller]
pub(crate) fn assert_cycle(failure: &RunError, mut expected: Vec<Member<'_>>) {
    let file = Location::caller().file();
    let holds: Vec<Vec<u32>> = cycle(failure)
        .map(|thread| thread.holds.iter().map(|place| place.line()).collect())
        .collect();
    let mut found: Vec<Member<'_>> = cycle(failure)
        .zip(&holds)
        .map(|(thread, holds)| {
            let wait = thread.waits.as_ref().expect("a thread in a cycle waits");
            assert_eq!(wait.place.file(), file, "places are in the program's file");
            (thread.name.as_str(), wait.operation, wait.place.line(), holds.as_slice())
        })
        .collect();
    expected.sort_unstable();
    found.sort_unstable();
    assert_eq!(found, expected, "the cycle, in this report:\n{failure}");
    let text = failure.to_string();
    for (name, operation, line, holds) in expected {
        let waits = format!("'{name}'");
        assert!(text.contains(&waits), "{waits} is missing in:\n{text}");
        let at = format!("{} at {file}:{line}:", operation.verb());
        assert!(text.contains(&at), "{at} is missing in:\n{text}");
        for line in holds {
            let held = format!("holds the lock taken at {file}:{line}:");
            assert!(text.contains(&held), "{held} is missing in:\n{text}");
        }
    }
}

/// Runs `program` under every policy. It must succeed without a report.
#[track_caller]
pub(crate) fn accepted(program: impl Fn() + Clone + Send + 'static) {
    for policy in POLICIES {
        for seed in 0..20 {
            let program = program.clone();
            let outcome = run(&RunConfig { policy, ..RunConfig::virtual_time(seed) }, move || {
                ticker();
                program();
            });
            if let Err(failure) = &outcome.result {
                panic!("{policy:?}, seed {seed}: {failure}");
            }
            for warning in &outcome.warnings {
                let forgotten = matches!(warning.kind, WarningKind::ForgottenNotify { .. });
                assert!(!forgotten, "{policy:?}, seed {seed}: {warning}");
            }
        }
    }
}
