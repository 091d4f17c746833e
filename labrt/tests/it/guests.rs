//! Tests of the support for guest code, such as Go: its source lines, and its locks without guards.

use std::panic::Location;
use std::sync::Arc;
use std::time::Duration;

use labrt::thread;
use labrt_host::engine::Engine;
use labrt_host::engine::lock::LockCell;
use labrt_host::{
    Machine, Operation, Outcome, Place, RunConfig, RunErrorKind, SourceLine, guest, run,
};

fn line(line: u32) -> Place {
    Place::Guest(Box::leak(Box::new(SourceLine { file: "raft/raft.go".to_owned(), line })))
}

fn engine() -> &'static Engine {
    labrt_host::dispatch::engine().expect("the virtual clock")
}

fn with_lock(main: impl FnOnce(Arc<LockCell>) + Send + 'static) -> Outcome<()> {
    run(&RunConfig::virtual_time(1), || main(Arc::new(LockCell::without_guards(engine()))))
}

#[test]
fn a_place_holds_only_for_one_call_of_one_thread() {
    let here = Location::caller();
    let outcome = run(&RunConfig::virtual_time(1), move || {
        let other_place = || thread::spawn(move || guest::place_of(here)).join().expect("a place");
        (guest::at(line(7), || [other_place(), guest::place_of(here)]), guest::place_of(here))
    });
    assert_eq!(outcome.unwrap(), ([Place::Rust(here), line(7)], Place::Rust(here)));
}

#[test]
fn a_second_lock_is_a_deadlock_only_if_no_other_thread_unlocks() {
    let lock_twice = |is_unlocked: bool| {
        with_lock(move |lock| {
            lock.lock(engine(), Operation::Lock, line(1));
            let shared = lock.clone();
            thread::spawn(move || {
                thread::sleep(Duration::from_millis(100));
                is_unlocked && shared.unlock(engine(), Operation::Lock)
            });
            lock.lock(engine(), Operation::Lock, line(2));
        })
    };
    lock_twice(true).unwrap();
    let failure = lock_twice(false).result.expect_err("a deadlock");
    assert_eq!(failure.kind, RunErrorKind::DeadlockCycle);
    assert!(failure.message.contains("Mutex at raft/raft.go:2 "), "{failure}");
}

#[test]
fn a_lock_outlives_its_thread_until_another_unlocks_it() {
    for (taken, other) in [(Operation::Lock, Operation::Read), (Operation::Read, Operation::Lock)] {
        let outcome = with_lock(move |lock| {
            let machine = Machine::new("server 0");
            let shared = lock.clone();
            machine.call("handler", move || {
                shared.lock(engine(), taken, line(3));
                shared.outlive_caller(engine());
            });
            thread::sleep(Duration::from_secs(1));
            assert_eq!(machine.thread_reports()[0].holds, [line(3)]);
            assert!(!lock.try_lock(engine(), Operation::Lock, line(4)), "it is still locked");
            assert_eq!(
                [other, taken, taken].map(|it| lock.unlock(engine(), it)),
                [false, true, false]
            );
            thread::sleep(Duration::from_secs(1));
            assert_eq!(machine.live_threads(), 0, "the stand-in has ended");
        });
        outcome.unwrap();
    }
}

/// The time that a thread waits for a lock whose holder only sleeps for 10 ms, and locks it again.
fn wait_for_a_greedy_holder(seed: u64, is_fair: bool) -> Duration {
    let outcome = run(&RunConfig::virtual_time(seed), move || {
        let lock = Arc::new(LockCell::without_guards(engine()));
        let shared = lock.clone();
        let holder = thread::spawn(move || {
            for _ in 0..20 {
                shared.lock(engine(), Operation::Lock, line(1));
                thread::sleep(Duration::from_millis(10));
                shared.unlock(engine(), Operation::Lock);
                if is_fair {
                    shared.yield_to_starving(engine(), line(1));
                }
            }
        });
        thread::sleep(Duration::from_millis(5));
        let start = labrt::time::Instant::now();
        lock.lock(engine(), Operation::Lock, line(2));
        let wait = start.elapsed();
        lock.unlock(engine(), Operation::Lock);
        holder.join().expect("the holder ends");
        wait
    });
    outcome.unwrap()
}

#[test]
fn a_waiter_is_passed_over_at_most_once() {
    let longest = |is_fair| (0..20).map(|seed| wait_for_a_greedy_holder(seed, is_fair)).max();
    assert!(longest(true) < Some(Duration::from_millis(16)));
    assert!(longest(false) > Some(Duration::from_millis(100)));
}
