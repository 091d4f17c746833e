//! Crashes under the real clock end every thread of the machine, in every kind of wait, and disturb
//! no other machine.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::time::{Duration, Instant};

use super::common::{in_run, spawn, wait};
use labrt::channel::{RecvError, Select, Sender, bounded, unbounded};
use labrt::sync::{Condvar, Mutex};
use labrt_host::Machine;
use labrt_host::oneshot::oneshot;

/// Much longer than a wake-up takes, and much shorter than the waits below. It must hold even on a
/// busy machine.
const PROMPT: Duration = Duration::from_secs(2);
const FOREVER: Duration = Duration::from_secs(3600);

/// Crashes a machine many times, while its only thread is in `wait` or about to begin it.
fn dies_in(waits: impl Fn() + Send + Sync + 'static) {
    in_run(move || {
        let waits = Arc::new(waits);
        for round in 0..60_u32 {
            let machine = Machine::new("victim");
            let (begun, begins) = oneshot();
            let handle = {
                let waits = waits.clone();
                machine.spawn("waiter", move || {
                    begun.complete(());
                    waits();
                })
            };
            wait(begins).expect("the thread begins");
            // The pause grows, so the thread is sometimes just beginning and sometimes surely
            // asleep.
            std::thread::sleep(Duration::from_micros(20) * (round % 30));
            let crash = Instant::now();
            machine.crash();
            assert!(handle.join().is_err(), "a killed thread has no result");
            assert!(
                crash.elapsed() < PROMPT,
                "round {round}: the thread ended only after {:?}",
                crash.elapsed()
            );
        }
    });
}

#[test]
fn sleep_ends_at_the_crash() {
    dies_in(|| labrt_host::sleep(FOREVER));
}

#[test]
fn endless_sleep_ends_at_the_crash() {
    dies_in(|| labrt_host::sleep(Duration::MAX));
}

#[test]
fn condition_wait_ends_at_the_crash() {
    dies_in(|| {
        let condition = Condvar::new();
        let lock = Mutex::new(());
        condition.wait(&mut lock.lock());
    });
}

#[test]
fn timed_condition_wait_ends_at_the_crash() {
    dies_in(|| {
        let condition = Condvar::new();
        let lock = Mutex::new(());
        condition.wait_for(&mut lock.lock(), FOREVER);
    });
}

#[test]
fn receive_ends_at_the_crash() {
    dies_in(|| {
        let (_sender, receiver) = unbounded::<u32>();
        let _ = receiver.recv();
    });
}

#[test]
fn send_on_a_full_channel_ends_at_the_crash() {
    dies_in(|| {
        let (sender, _receiver) = bounded(1);
        sender.send(1).expect("there is room for one");
        let _ = sender.send(2);
    });
}

#[test]
fn rendezvous_ends_at_the_crash() {
    dies_in(|| {
        let (sender, _receiver) = bounded(0);
        let _ = sender.send_timeout(1, FOREVER);
    });
}

#[test]
fn select_ready_ends_at_the_crash() {
    dies_in(|| {
        let (_sender, receiver) = unbounded::<u32>();
        let mut operations = Select::new();
        operations.recv(&receiver);
        operations.ready();
    });
}

#[test]
fn oneshot_wait_ends_at_the_crash() {
    dies_in(|| {
        let (_completer, completion) = oneshot::<u32>();
        wait(completion);
    });
}

#[test]
fn join_ends_at_the_crash() {
    dies_in(|| {
        let (_completer, completion) = oneshot::<u32>();
        let body = move || wait(completion);
        let on_main = spawn("of main", body);
        let _ = on_main.join();
    });
}

#[test]
fn swallowed_kill_comes_again() {
    static SWALLOWED: AtomicUsize = AtomicUsize::new(0);
    dies_in(|| {
        for _ in 0..3 {
            let sleep = AssertUnwindSafe(|| labrt_host::sleep(FOREVER));
            assert!(catch_unwind(sleep).is_err(), "an endless sleep ends only by the kill");
            SWALLOWED.fetch_add(1, SeqCst);
        }
        labrt_host::check();
        unreachable!("the check unwinds this thread");
    });
    assert_eq!(SWALLOWED.load(SeqCst), 3 * 60, "each swallowed kill was followed by another");
}

#[test]
fn waiters_for_a_lock_die_one_after_the_other() {
    in_run(|| {
        let machine = Machine::new("victim");
        let lock = Arc::new(Mutex::new(()));
        let held = lock.lock();
        let handles: Vec<_> = (0..8)
            .map(|_| {
                let lock = lock.clone();
                machine.spawn("waiter", move || {
                    let _guard = lock.lock();
                    labrt_host::check();
                    unreachable!("the check unwinds this thread, and releases the lock");
                })
            })
            .collect();
        machine.crash();
        drop(held);
        for handle in handles {
            assert!(handle.join().is_err(), "killed");
        }
        assert!(lock.try_lock().is_some(), "the lock is free");
    });
}

#[test]
fn the_living_keep_waiting() {
    in_run(|| {
        let victim = Machine::new("victim");
        let survivor = Machine::new("survivor");
        let (sender, receiver) = unbounded();
        let shared = Arc::new((Condvar::new(), Mutex::new(false)));
        let on_survivor = {
            let shared = shared.clone();
            survivor.spawn("receiver", move || {
                let mut told = shared.1.lock();
                while !*told {
                    shared.0.wait(&mut told);
                }
                drop(told);
                receiver.recv()
            })
        };
        let on_victim = {
            let shared = shared.clone();
            victim.spawn("waiter", move || {
                let mut told = shared.1.lock();
                shared.0.wait(&mut told);
                unreachable!("nobody notifies it");
            })
        };
        victim.crash();
        assert!(on_victim.join().is_err(), "killed");
        assert!(!on_survivor.is_finished(), "the survivor still waits");
        *shared.1.lock() = true;
        shared.0.notify_one();
        sender.send(7).expect("the survivor receives");
        assert_eq!(on_survivor.join().ok(), Some(Ok(7)), "the survivor goes on");
        assert_eq!(
            (victim.live_threads(), survivor.is_crashed()),
            (0, false),
            "only one machine crashed"
        );
    });
}

#[test]
fn hooks_run_in_order_before_anything_unwinds() {
    // The thread may only be about to sleep when the crash begins, so repeat this often.
    in_run(|| (0..200).for_each(|_| hooks_run_first()));
}

fn hooks_run_first() {
    let machine = Machine::new("victim");
    let order = Arc::new(Mutex::new(Vec::new()));
    struct Unwinds(Arc<Mutex<Vec<&'static str>>>);
    impl Drop for Unwinds {
        fn drop(&mut self) {
            self.0.lock().push("unwinds");
        }
    }
    let (begun, begins) = oneshot();
    let unwinds = Unwinds(order.clone());
    let body = move || {
        let _unwinds = unwinds;
        begun.complete(());
        labrt_host::sleep(FOREVER);
    };
    let handle = machine.spawn("sleeper", body);
    wait(begins).expect("the thread begins");
    for name in ["first hook", "second hook"] {
        let order = order.clone();
        let again = machine.clone();
        machine.on_crash(move || {
            assert!(again.is_crashed(), "the machine counts as crashed before its hooks run");
            again.crash(); // this must not hang in a hook
            order.lock().push(name);
        });
    }
    machine.crash();
    assert!(handle.join().is_err(), "killed");
    assert_eq!(
        *order.lock(),
        ["first hook", "second hook", "unwinds"],
        "hooks run before the thread unwinds"
    );

    let late = Arc::new(AtomicBool::new(false));
    let told = late.clone();
    machine.on_crash(move || told.store(true, SeqCst));
    assert!(late.load(SeqCst), "a hook on a crashed machine runs at once");
}

/// Its destructor uses labrt while the thread unwinds, and records the results.
struct Destructor {
    sender: Sender<&'static str>,
    waits: Arc<Mutex<Vec<String>>>,
}

impl Drop for Destructor {
    fn drop(&mut self) {
        let begin = Instant::now();
        assert!(!labrt_host::is_alive(), "it unwinds because it was killed");
        labrt_host::check();
        let sent = self.sender.send("from the dead");
        let (_never, receiver) = unbounded::<u32>();
        let received = receiver.recv();
        labrt_host::sleep(FOREVER);
        let condition = Condvar::new();
        let lock = Mutex::new(());
        let timed_out = condition.wait_for(&mut lock.lock(), FOREVER).timed_out();
        let (_completer, completion) = oneshot::<u32>();
        let completed = wait(completion);
        let spawned = spawn("late", || 1).join();
        let mut operations = Select::new();
        operations.recv(&receiver);
        let selected = operations.ready_timeout(FOREVER).is_ok();
        let waits = format!(
            "{sent:?} {} {timed_out} {completed:?} {} {selected} {}",
            received == Err(RecvError),
            spawned.is_err(),
            begin.elapsed() < PROMPT
        );
        self.waits.lock().push(waits);
    }
}

#[test]
fn destructors_of_killed_threads_have_no_effect_and_do_not_wait() {
    in_run(|| {
        let machine = Machine::new("victim");
        let (sender, receiver) = unbounded();
        let waits = Arc::new(Mutex::new(Vec::new()));
        let (begun, begins) = oneshot();
        let handle = {
            let waits = waits.clone();
            machine.spawn("waiter", move || {
                let _destructor = Destructor { sender, waits };
                begun.complete(());
                labrt_host::sleep(FOREVER);
            })
        };
        wait(begins).expect("the thread begins");
        machine.crash();
        assert!(handle.join().is_err(), "killed");
        assert_eq!(
            *waits.lock(),
            ["Ok(()) true true None true false true"],
            "every operation has no effect"
        );
        assert_eq!(receiver.try_recv().ok(), None, "living threads receive nothing");
    });
}

#[test]
fn nothing_starts_on_a_crashed_machine() {
    static STARTED: AtomicBool = AtomicBool::new(false);
    in_run(|| {
        let machine = Machine::new("victim");
        machine.crash();
        machine.dispatch("job", || STARTED.store(true, SeqCst));
        let body = || STARTED.store(true, SeqCst);
        let handle = machine.spawn("job", body);
        assert!(handle.join().is_err(), "a thread on a crashed machine has no result");
        assert_eq!(machine.live_threads(), 0, "no thread");
    });
    assert!(!STARTED.load(SeqCst), "neither ran");
}
