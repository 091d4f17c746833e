//! The code that runs on a dead machine: first its hooks, then destructors, which have no effect on
//! living threads.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex as StdMutex;

use labrt::channel::{Sender, unbounded};
use labrt::sync::{Arc, Condvar, Mutex};
use labrt::thread;
use labrt_host::{Machine, Operation, Place, RunConfig, event, oneshot, run};

use super::common::{FOREVER, FROM_THE_GRAVE, MILLI, everywhere, succeeds};

#[test]
fn hooks_run_in_order_before_anything_unwinds() {
    struct Unwinds(Arc<StdMutex<Vec<&'static str>>>);
    impl Drop for Unwinds {
        fn drop(&mut self) {
            self.0.lock().expect("nobody panics with it").push("unwinds");
        }
    }
    everywhere(0, || {
        let log = Arc::new(StdMutex::new(Vec::new()));
        let machine = Machine::new("victim");
        let unwinds = Unwinds(log.clone());
        let thread = machine.spawn("sleeps", move || {
            let _unwinds = &unwinds;
            thread::sleep(FOREVER);
        });
        thread::sleep(MILLI);
        for word in ["first hook", "second hook"] {
            let log = log.clone();
            machine.on_crash(move || log.lock().expect("nobody panics with it").push(word));
        }
        machine.crash();
        assert!(thread.join().is_err(), "it was killed");
        let late = log.clone();
        machine.on_crash(move || late.lock().expect("nobody panics with it").push("late hook"));
        let log = log.lock().expect("nobody panics with it").clone();
        assert_eq!(
            log,
            ["first hook", "second hook", "unwinds", "late hook"],
            "hooks run before the threads unwind"
        );
    });
}

#[test]
fn a_destructor_of_a_killed_thread_answers_none() {
    struct Answers(Option<oneshot::Completer<u32>>);
    impl Drop for Answers {
        fn drop(&mut self) {
            if let Some(completer) = self.0.take() {
                completer.complete(FROM_THE_GRAVE);
            }
        }
    }
    everywhere(0, || {
        let (completer, completion) = oneshot::oneshot();
        let machine = Machine::new("victim");
        let answers = Answers(Some(completer));
        machine.dispatch("sleeps", move || {
            let _answers = &answers;
            thread::sleep(FOREVER);
        });
        let theirs = machine.clone();
        event::after(MILLI, move || theirs.crash());
        let answer = completion.wait(Operation::Rpc, Place::caller());
        assert_eq!(answer, None, "a killed thread's destructor gives no answer");
    });
}

/// Waits for an answer that never comes, like the reply to a lost message.
fn gives_up() -> Option<u32> {
    let (_completer, completion) = oneshot::oneshot();
    completion.wait(Operation::Rpc, Place::caller())
}

/// A killed thread that returns from such a wait runs to its next operation, or to its end, without
/// an effect.
#[test]
fn a_wait_that_is_given_up_has_no_effect_after_it() {
    everywhere(0, || {
        let (to_living, from_machine) = unbounded();
        let (completer, completion) = oneshot::oneshot();
        let machine = Machine::new("victim");
        let returns = machine.spawn("returns", || gives_up().is_none());
        let answers = machine.spawn("answers", move || {
            gives_up();
            completer.complete(FROM_THE_GRAVE);
        });
        let sends = machine.spawn("sends", move || {
            loop {
                gives_up();
                let _ = to_living.send(FROM_THE_GRAVE);
            }
        });
        let waits_again = machine.spawn("waits again", || {
            loop {
                gives_up();
            }
        });
        thread::sleep(MILLI);
        machine.crash();
        assert_eq!(completion.wait(Operation::Rpc, Place::caller()), None, "no answer");
        assert!(from_machine.recv().is_err(), "a killed thread sends nothing");
        assert!(returns.join().is_err(), "nobody gets the result of a killed thread");
        assert!(answers.join().is_err() && sends.join().is_err() && waits_again.join().is_err());
        assert_eq!(machine.live_threads(), 0, "all threads have ended");
    });
}

/// Runs under the virtual clock, where a killed thread returns from such a wait instead of being
/// unwound in it.
#[test]
fn random_numbers_of_killed_threads_do_not_change_those_of_the_living() {
    let drawn_after_a_crash = |dead_draw: bool| {
        let outcome = run(&RunConfig::virtual_time(1), move || {
            let machine = Machine::new("victim");
            let thread = machine.spawn("gives up", move || {
                gives_up();
                if dead_draw {
                    labrt::rand::random_range(0..u64::MAX);
                }
            });
            thread::sleep(MILLI);
            machine.crash();
            assert!(thread.join().is_err(), "it was killed");
            labrt::rand::random_range(0..u64::MAX)
        });
        succeeds("the run", outcome).0
    };
    assert_eq!(
        drawn_after_a_crash(true),
        drawn_after_a_crash(false),
        "living threads draw the same number next"
    );
}

/// If a thread is frozen while it unwinds, std counts its panic forever. If the next thread panics
/// after it was killed, labrt must still know that it unwinds, so that its destructors may take
/// locks.
#[test]
fn a_panic_of_a_killed_thread_after_a_frozen_one_is_contained() {
    struct Sleeps;
    impl Drop for Sleeps {
        fn drop(&mut self) {
            thread::sleep(MILLI);
        }
    }
    struct Locks;
    impl Drop for Locks {
        fn drop(&mut self) {
            drop(Mutex::new(()).lock());
        }
    }
    let outcome = run(&RunConfig::virtual_time(1), || {
        let machine = Machine::new("freezes");
        machine.dispatch("sleeps", || {
            let _sleeps = Sleeps;
            thread::sleep(FOREVER);
        });
        thread::sleep(MILLI);
        machine.crash();
        let machine = Machine::new("panics");
        let thread = machine.spawn("expects a reply", || {
            let _locks = Locks;
            gives_up().expect("a reply");
        });
        thread::sleep(MILLI);
        machine.crash();
        assert!(thread.join().is_err(), "it was killed");
    });
    assert_eq!(succeeds("the run", outcome).1.leaked, 1, "only the first thread leaks");
}

#[test]
fn a_kill_that_is_swallowed_does_not_help() {
    let program = || {
        let (to_living, from_machine) = unbounded();
        let machine = Machine::new("victim");
        let thread = machine.spawn("cat", move || {
            let _ = catch_unwind(|| thread::sleep(FOREVER));
            loop {
                let _ = catch_unwind(AssertUnwindSafe(|| {
                    thread::yield_now();
                    to_living.send(FROM_THE_GRAVE)
                }));
                thread::yield_now();
            }
        });
        thread::sleep(MILLI);
        machine.crash();
        assert!(thread.join().is_err(), "a thread that catches its kill still ends");
        assert!(from_machine.try_recv().is_err(), "a thread that catches its kill sends nothing");
        // Living threads work as before.
        let caught = catch_unwind(|| std::panic::panic_any(1_u8));
        thread::sleep(MILLI);
        assert!(caught.is_err(), "living threads can catch their panics");
        assert_eq!(
            thread::spawn(|| 5).join().expect("it returns"),
            5,
            "living threads can start threads"
        );
    };
    everywhere(1, program);
}

/// If a destructor of a killed thread would have to wait, the thread is frozen and counted as
/// leaked.
#[test]
fn a_destructor_that_waits_costs_one_thread() {
    struct Waits(fn(&Sender<u32>), Sender<u32>);
    impl Drop for Waits {
        fn drop(&mut self) {
            (self.0)(&self.1);
            let _ = self.1.send(FROM_THE_GRAVE);
        }
    }
    let waits: [fn(&Sender<u32>); 5] = [
        |_| thread::sleep(MILLI),
        |_| {
            let (_sender, receiver) = unbounded::<u32>();
            let _ = receiver.recv();
        },
        |_| {
            Condvar::new().wait_for(&mut Mutex::new(()).lock(), MILLI);
        },
        |living| loop {
            let _ = living.send(FROM_THE_GRAVE);
        },
        |_| loop {
            drop(Mutex::new(0).lock());
        },
    ];
    for (number, wait) in waits.into_iter().enumerate() {
        let config = RunConfig::virtual_time(1);
        let outcome = run(&config, move || {
            let (to_living, from_machine) = unbounded();
            let machine = Machine::new("victim");
            let waits = Waits(wait, to_living);
            let thread = machine.spawn("sleeps", move || {
                let _waits = &waits;
                thread::sleep(FOREVER);
            });
            thread::sleep(MILLI);
            machine.crash();
            assert!(thread.join().is_err(), "it was killed");
            assert_eq!(machine.live_threads(), 0, "a frozen thread does not count as alive");
            assert!(from_machine.try_recv().is_err(), "the destructor sends nothing");
            let next = Machine::new("victim");
            assert_eq!(next.call("answer", || 42), Some(42), "another machine still works");
        });
        let (_, report) = succeeds(&format!("destructor {number}"), outcome);
        assert_eq!(report.leaked, 1, "destructor {number}: one thread leaks");
    }
}
