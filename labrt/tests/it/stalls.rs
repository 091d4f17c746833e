//! Tests of stalls: which threads are stalled, when, and for how long. A stall can come before a
//! thread begins, takes a lock or sends.

use labrt::channel::unbounded;
use labrt::sync::{Arc, Mutex, RwLock};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Machine, Operation, RunConfig, RunErrorKind, Stalls, now, run};

const SECOND: Duration = Duration::from_secs(1);
const ALWAYS: Stalls = Stalls { one_in: 1, longest: Duration::from_secs(2) };

/// How long a hundred threads of a machine, one after another, need for `work` with these stalls.
fn time_of(stalls: Stalls, work: impl Fn() + Send + Sync + 'static) -> Duration {
    let outcome = run(&RunConfig::virtual_time(1), move || {
        let machine = Machine::new("server 0");
        machine.stall(Some(stalls));
        let begin = now();
        let work = Arc::new(work);
        for _ in 0..100 {
            let work = work.clone();
            machine.call("work", move || work()).expect("the machine does not crash");
        }
        now() - begin
    });
    outcome.unwrap()
}

#[test]
fn a_thread_is_stalled_before_it_takes_a_lock() {
    let lock = Mutex::new(());
    let mutex = time_of(ALWAYS, move || drop(lock.lock()));
    assert!(80 * SECOND < mutex && mutex < 120 * SECOND, "a second on average: {mutex:?}");
    let lock = RwLock::new(());
    let read = time_of(ALWAYS, move || drop(lock.read()));
    assert!(80 * SECOND < read && read < 120 * SECOND, "a second on average: {read:?}");
    let lock = RwLock::new(());
    let write = time_of(ALWAYS, move || drop(lock.write()));
    assert!(80 * SECOND < write && write < 120 * SECOND, "a second on average: {write:?}");
}

#[test]
fn a_thread_is_stalled_before_it_sends() {
    let time = time_of(ALWAYS, || {
        let (sender, _receiver) = unbounded();
        sender.send(()).expect("the main thread receives");
    });
    assert!(80 * SECOND < time && time < 120 * SECOND, "a second on average: {time:?}");
}

/// An event loop holds no lock, but its whole server waits for it.
#[test]
fn a_thread_that_does_all_the_work_gets_it_done() {
    let outcome = run(&RunConfig::virtual_time(1), || {
        let (sender, receiver) = unbounded();
        let machine = Machine::new("server 0");
        machine.stall(Some(ALWAYS));
        drop(machine.spawn("event loop", move || {
            loop {
                thread::sleep(Duration::from_millis(10));
                sender.send(()).expect("the main thread receives");
            }
        }));
        thread::sleep(100 * SECOND);
        receiver.len()
    });
    let done = outcome.unwrap();
    assert!(
        5_000 < done && done < 9_000,
        "the thread runs most of the time, not always: {done} of 10,000"
    );
}

#[test]
fn a_thread_is_stalled_before_it_begins() {
    let time = time_of(ALWAYS, || thread::spawn(|| ()).join().expect("it ends"));
    assert!(80 * SECOND < time && time < 120 * SECOND, "a second on average: {time:?}");
}

#[test]
fn one_thread_in_ten_is_stalled() {
    let lock = Mutex::new(());
    let seldom = Stalls { one_in: 10, ..ALWAYS };
    let time = time_of(seldom, move || drop(lock.lock()));
    assert!(3 * SECOND < time && time < 25 * SECOND, "ten stalls of a second on average: {time:?}");
}

#[test]
fn a_thread_that_holds_a_lock_is_not_stalled() {
    let locks = (Mutex::new(()), Mutex::new(()));
    let time = time_of(ALWAYS, move || {
        let _outer = locks.0.lock();
        drop(locks.1.lock());
    });
    assert!(time < 120 * SECOND, "only before the outer lock: {time:?}");
}

#[test]
fn no_thread_is_stalled_on_other_machines_or_afterwards() {
    let outcome = run(&RunConfig::virtual_time(1), || {
        let lock = Arc::new(Mutex::new(0));
        let theirs = lock.clone();
        let machine = Machine::new("server 0");
        machine.stall(Some(ALWAYS));
        *lock.lock() += 1;
        Machine::new("server 1")
            .call("work", || drop(Mutex::new(()).lock()))
            .expect("the machine is alive");
        machine.stall(None);
        machine.call("work", move || *theirs.lock() += 1).expect("the machine does not crash");
        let sum = *lock.lock();
        (now(), sum)
    });
    let (time, sum) = outcome.unwrap();
    assert_eq!(sum, 2);
    assert!(time < Duration::from_millis(1), "{time:?}");
}

#[test]
fn other_threads_take_the_lock_meanwhile() {
    let outcome = run(&RunConfig::virtual_time(1), || {
        let lock = Arc::new(Mutex::new(Vec::new()));
        let theirs = lock.clone();
        let machine = Machine::new("server 0");
        machine.stall(Some(ALWAYS));
        let stalled = machine.spawn("stalled", move || theirs.lock().push("stalled"));
        thread::sleep(Duration::from_micros(10));
        lock.lock().push("main");
        stalled.join().expect("it ends");
        lock.lock().clone()
    });
    assert_eq!(outcome.unwrap(), ["main", "stalled"]);
}

#[test]
fn a_crash_ends_a_thread_that_is_stalled() {
    let outcome = run(&RunConfig::virtual_time(1), || {
        let lock = Arc::new(Mutex::new(false));
        let theirs = lock.clone();
        let machine = Machine::new("server 0");
        machine.stall(Some(ALWAYS));
        drop(machine.spawn("stalled", move || *theirs.lock() = true));
        thread::sleep(Duration::from_micros(10));
        machine.crash();
        thread::sleep(10 * SECOND);
        let taken = *lock.lock();
        (machine.live_threads(), taken)
    });
    assert_eq!(outcome.unwrap(), (0, false));
}

#[test]
fn a_report_names_the_stalled_thread() {
    let outcome = run(&RunConfig::virtual_time(1), || {
        let machine = Machine::new("server 0");
        machine.stall(Some(ALWAYS));
        drop(machine.spawn("stalled", || drop(Mutex::new(()).lock())));
        thread::sleep(Duration::from_micros(10));
        labrt_host::fail("the test is over");
    });
    let failure = outcome.result.expect_err("the test ends the run with a failure");
    assert_eq!(failure.kind, RunErrorKind::Host);
    let waits = failure.threads.iter().find(|thread| thread.name == "stalled");
    let waits = waits.and_then(|thread| thread.waits.as_ref()).expect("it waits");
    assert_eq!(waits.operation, Operation::Stall);
    assert!(failure.to_string().contains("'stalled' of machine 'server 0' is stalled at"));
}

#[test]
fn the_seed_decides() {
    for seed in 0..4 {
        let report = || {
            let outcome = run(&RunConfig::virtual_time(seed), || {
                let lock = Arc::new(Mutex::new(0));
                let machine = Machine::new("server 0");
                machine.stall(Some(Stalls { one_in: 3, ..ALWAYS }));
                let threads: Vec<_> = (0..4)
                    .map(|_| {
                        let lock = lock.clone();
                        machine.spawn("worker", move || (0..20).for_each(|_| *lock.lock() += 1))
                    })
                    .collect();
                threads.into_iter().for_each(|thread| thread.join().expect("it ends"));
            });
            outcome.report
        };
        assert_eq!(report(), report(), "seed {seed}");
    }
}

#[test]
fn under_the_real_clock_nothing_happens() {
    let outcome = run(&RunConfig::real_time(1), || {
        let machine = Machine::new("server 0");
        machine.stall(Some(Stalls { longest: Duration::from_secs(3600), ..ALWAYS }));
        machine.call("work", || drop(Mutex::new(()).lock()))
    });
    assert_eq!(outcome.unwrap(), Some(()));
}
