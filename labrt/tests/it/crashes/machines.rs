//! A crashed machine starts nothing, and its callers get an error. A machine counts its steps.

use std::sync::atomic::{AtomicU32, Ordering::SeqCst};

use labrt::sync::Arc;
use labrt::thread;
use labrt_host::{Machine, Operation, Place, RunConfig, event, oneshot, run};

use super::common::{FOREVER, MILLI, everywhere};

#[test]
fn a_dead_machine_starts_nothing() {
    everywhere(0, || {
        let machine = Machine::new("victim");
        machine.crash();
        machine.crash();
        let ran = Arc::new(AtomicU32::new(0));
        let a = ran.clone();
        let b = ran.clone();
        let c = ran.clone();
        assert!(
            machine.spawn("late", move || a.fetch_add(1, SeqCst)).join().is_err(),
            "never runs"
        );
        assert_eq!(
            machine.call("late", move || b.fetch_add(1, SeqCst)),
            None,
            "the caller gets an error"
        );
        machine.dispatch("late", move || {
            c.fetch_add(1, SeqCst);
        });
        thread::sleep(MILLI);
        assert_eq!(ran.load(SeqCst), 0, "nothing ran");
        assert_eq!(machine.live_threads(), 0, "the machine has no threads");
    });
}

#[test]
fn a_call_to_a_machine_that_crashes_returns_an_error() {
    everywhere(0, || {
        let machine = Machine::new("victim");
        let theirs = machine.clone();
        event::after(MILLI, move || theirs.crash());
        assert_eq!(
            machine.call("sleeps", || thread::sleep(FOREVER)),
            None,
            "the call returns an error"
        );
        let (completer, completion) = oneshot::oneshot::<u32>();
        let machine = Machine::new("victim");
        machine.dispatch("sleeps", move || {
            thread::sleep(FOREVER);
            completer.complete(1);
        });
        let theirs = machine.clone();
        event::after(MILLI, move || theirs.crash());
        assert_eq!(completion.wait(Operation::Rpc, Place::caller()), None, "no answer");
    });
}

#[test]
fn steps_are_counted_from_the_machines_beginning() {
    let steps_of = |step: u64| {
        let outcome = run(&RunConfig::virtual_time(3), move || {
            let machine = Machine::new("victim");
            machine.crash_at_step(step);
            let result = machine.call("yields", || (0..10).for_each(|_| thread::yield_now()));
            (result, machine.steps(), machine.is_crashed())
        });
        outcome.unwrap()
    };
    assert_eq!(steps_of(0), (Some(()), 10, false), "0 is never");
    assert_eq!(steps_of(1), (None, 1, true), "it crashes at the first point");
    assert_eq!(steps_of(10), (None, 10, true), "it crashes at the last point");
    assert_eq!(steps_of(11), (Some(()), 10, false), "there is no such point");
}
