//! Locks for reading and writing: a second read behind a writer, an upgrade, opposite orders.

use labrt::sync::{Arc, Mutex, RwLock};
use labrt::thread;
use labrt_host::{Machine, Operation};

use super::common::{MILLI, accepted, assert_cycle, deadlock, named};
use crate::lines::Lines;

#[test]
fn a_reader_that_reads_again_behind_a_waiting_writer() {
    let lines = Lines::default();
    let at = lines.clone();
    let failure = deadlock(move || {
        let lock = Arc::new(RwLock::new(0));
        let theirs = lock.clone();
        let at_writer = at.clone();
        named("writer", move || {
            thread::sleep(MILLI);
            at_writer.next("write");
            *theirs.write() += 1;
        });
        let at = at.clone();
        named("reader", move || {
            at.next("first read");
            let _first = lock.read();
            thread::sleep(MILLI * 2);
            at.next("second read");
            let _second = lock.read();
        });
    });
    let holds = [lines.of("first read")];
    assert_cycle(
        &failure,
        vec![
            ("reader", Operation::Read, lines.of("second read"), &holds),
            ("writer", Operation::Write, lines.of("write"), &[]),
        ],
    );
    let text = failure.to_string();
    for needs in ["wanted first by 'writer'", "held by 'reader'"] {
        assert!(text.contains(needs), "only the reader holds the lock:\n{text}");
    }
}

/// Another thread can get the slot of the dead writer. Nobody waits for that thread.
#[test]
fn a_reader_does_not_wait_for_a_writer_that_has_crashed() {
    accepted(|| {
        let locks = Arc::new((Mutex::new(()), RwLock::new(())));
        let theirs = locks.clone();
        let reader = thread::spawn(move || {
            let _read = theirs.1.read();
            thread::sleep(MILLI * 10);
        });
        thread::sleep(MILLI);
        let machine = Machine::new("server 0");
        let theirs = locks.clone();
        let dead_locks = locks.clone();
        let writer = thread::spawn(move || drop(theirs.1.write()));
        machine.spawn("dead writer", move || drop(dead_locks.1.write()));
        thread::sleep(MILLI);
        machine.crash();

        let lock = locks.0.lock();
        let theirs = locks.clone();
        let needs_the_lock = thread::spawn(move || drop(theirs.0.lock()));
        thread::sleep(MILLI);
        drop(locks.1.read());
        drop(lock);
        for thread in [reader, writer, needs_the_lock] {
            thread.join().expect("it returns");
        }
    });
}

#[test]
fn reading_twice_without_a_writer_is_accepted() {
    accepted(|| {
        let lock = Arc::new(RwLock::new(0));
        let theirs = lock.clone();
        let other = thread::spawn(move || {
            let first = theirs.read();
            thread::sleep(MILLI);
            assert_eq!(*first, *theirs.read(), "two reads");
        });
        let first = lock.read();
        assert_eq!(*first, *lock.read(), "two reads");
        drop(first);
        other.join().expect("it returns");
    });
}

#[test]
fn a_reader_that_wants_to_write() {
    let lines = Lines::default();
    let at = lines.clone();
    let failure = deadlock(move || {
        let at = at.clone();
        named("upgrades", move || {
            let lock = RwLock::new(0);
            at.next("read");
            let _read = lock.read();
            at.next("write");
            *lock.write() += 1;
        });
    });
    let holds = [lines.of("read")];
    assert_cycle(&failure, vec![("upgrades", Operation::Write, lines.of("write"), &holds)]);
}

#[test]
fn a_mutex_and_a_rwlock_in_opposite_orders() {
    let lines = Lines::default();
    let at = lines.clone();
    let failure = deadlock(move || {
        let locks = Arc::new((Mutex::new(()), RwLock::new(())));
        let theirs = locks.clone();
        let at_1 = at.clone();
        named("reads", move || {
            at_1.next("read");
            let _read = theirs.1.read();
            thread::sleep(MILLI);
            at_1.next("read lock");
            let _lock = theirs.0.lock();
        });
        let at = at.clone();
        named("writes", move || {
            at.next("lock");
            let _lock = locks.0.lock();
            thread::sleep(MILLI);
            at.next("lock write");
            let _write = locks.1.write();
        });
    });
    let read = [lines.of("read")];
    let lock = [lines.of("lock")];
    assert_cycle(
        &failure,
        vec![
            ("reads", Operation::Lock, lines.of("read lock"), &read),
            ("writes", Operation::Write, lines.of("lock write"), &lock),
        ],
    );
}

#[test]
fn readers_and_writers_that_come_and_go_are_accepted() {
    accepted(|| {
        let lock = Arc::new(RwLock::new(0));
        let threads: Vec<_> = (0..4)
            .map(|number| {
                let lock = lock.clone();
                thread::spawn(move || {
                    for _ in 0..4 {
                        match number {
                            0 => *lock.write() += 1,
                            _ => assert!(*lock.read() <= 4, "four writes"),
                        }
                        thread::sleep(MILLI);
                    }
                })
            })
            .collect();
        for thread in threads {
            thread.join().expect("it returns");
        }
    });
}
