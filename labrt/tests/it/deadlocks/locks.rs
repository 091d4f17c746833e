//! Deadlocks with mutexes: one taken twice, two in opposite orders, three in a cycle.

use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt_host::{Operation, Policy, RunConfig, run};

use super::common::{MILLI, SECOND, accepted, assert_cycle, deadlock, named};
use crate::lines::Lines;

#[test]
fn a_thread_that_locks_twice() {
    let lines = Lines::default();
    let at = lines.clone();
    let failure = deadlock(move || {
        let at = at.clone();
        named("selfish", move || {
            let lock = Mutex::new(());
            at.next("first");
            let _guard = lock.lock();
            at.next("second");
            let _again = lock.lock();
        });
    });
    let holds = [lines.of("first")];
    assert_cycle(&failure, vec![("selfish", Operation::Lock, lines.of("second"), &holds)]);
    assert_eq!(failure.thread.as_deref(), Some("selfish"), "the failure names the thread");
}

#[test]
fn a_lock_released_and_taken_again_is_accepted() {
    accepted(|| {
        let lock = Arc::new(Mutex::new(0));
        let theirs = lock.clone();
        let other = thread::spawn(move || (0..5).for_each(|_| *theirs.lock() += 1));
        for _ in 0..5 {
            *lock.lock() += 1;
            drop(lock.lock());
        }
        other.join().expect("it returns");
    });
}

fn ab_ba(at: &Lines) {
    let locks = Arc::new((Mutex::new("a"), Mutex::new("b")));
    let theirs = (locks.clone(), at.clone());
    named("a then b", move || {
        let (locks, at) = theirs;
        at.next("a");
        let _a = locks.0.lock();
        thread::sleep(MILLI);
        at.next("a b");
        let _b = locks.1.lock();
    });
    let at = at.clone();
    named("b then a", move || {
        at.next("b");
        let _b = locks.1.lock();
        thread::sleep(MILLI * 2);
        at.next("b a");
        let _a = locks.0.lock();
    });
}

#[test]
fn two_locks_in_opposite_orders() {
    let lines = Lines::default();
    let at = lines.clone();
    let failure = deadlock(move || ab_ba(&at));
    let a = [lines.of("a")];
    let b = [lines.of("b")];
    assert_cycle(
        &failure,
        vec![
            ("a then b", Operation::Lock, lines.of("a b"), &a),
            ("b then a", Operation::Lock, lines.of("b a"), &b),
        ],
    );
    assert!(
        MILLI * 2 <= failure.at && failure.at < MILLI * 3,
        "reported at the second wait: {failure}"
    );
}

#[test]
fn the_message_of_two_locks_in_opposite_orders() {
    let lines = Lines::default();
    let at = lines.clone();
    let config = RunConfig { policy: Policy::BlockingOnly, ..RunConfig::virtual_time(1) };
    let place = line!() + 1;
    let outcome = run(&config, move || {
        ab_ba(&at);
        thread::sleep(SECOND);
    });
    let failure = outcome.result.expect_err("the run fails");
    let file = file!();
    let place_of = |what: &'static str| format!("{file}:{}:26", lines.of(what));
    let first = format!(
        "'a then b' waits for the Mutex at {} since {:.3} s, held by 'b then a'; holds the lock taken at {} (spawned at {file}:",
        place_of("a b"),
        failure.threads[1].waits.as_ref().expect("it waits").since.as_secs_f64(),
        place_of("a"),
    );
    let second = format!(
        "'b then a' waits for the Mutex at {} since {:.3} s, held by 'a then b'; holds the lock taken at {} (spawned at {file}:",
        place_of("b a"),
        failure.at.as_secs_f64(),
        place_of("b"),
    );
    let text = failure.to_string();
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(
        lines[0],
        format!(
            "deadlock: threads wait for each other in a cycle, thread 'b then a', at {:.3} s",
            failure.at.as_secs_f64()
        ),
        "the kind, the thread and the time:\n{text}"
    );
    assert_eq!(
        lines[1],
        format!("  formed at {:.3} s: 2 threads wait in a cycle", failure.at.as_secs_f64()),
        "{text}"
    );
    assert!(lines[2].trim_start().starts_with(&second), "{second}\nbegins the line in\n{text}");
    assert!(lines[3].trim_start().starts_with(&first), "{first}\nbegins the line in\n{text}");
    assert_eq!(lines[4], "threads", "then all threads:\n{text}");
    let main = format!("  'main' sleeps at {file}:{}:9 since ", place + 2);
    assert!(lines[5].starts_with(&main), "{main}\nbegins the line in\n{text}");
    assert_eq!(lines.len(), 8, "main and the two threads:\n{text}");
}

#[test]
fn two_locks_in_one_order_are_accepted() {
    accepted(|| {
        let locks = Arc::new((Mutex::new(0), Mutex::new(0)));
        let threads: Vec<_> = (0..3)
            .map(|_| {
                let locks = locks.clone();
                thread::spawn(move || {
                    for _ in 0..5 {
                        let mut a = locks.0.lock();
                        let mut b = locks.1.lock();
                        *a += 1;
                        *b += 1;
                    }
                })
            })
            .collect();
        for thread in threads {
            thread.join().expect("it returns");
        }
    });
}

#[test]
fn try_lock_in_the_opposite_order_is_accepted() {
    accepted(|| {
        let locks = Arc::new((Mutex::new(()), Mutex::new(())));
        let theirs = locks.clone();
        let other = thread::spawn(move || {
            let _b = theirs.1.lock();
            for _ in 0..3 {
                drop(theirs.0.try_lock());
                thread::yield_now();
            }
        });
        for _ in 0..3 {
            let _a = locks.0.lock();
            let _b = locks.1.lock();
        }
        other.join().expect("it returns");
    });
}

#[test]
fn three_threads_in_a_cycle() {
    let lines = Lines::default();
    let at = lines.clone();
    let failure = deadlock(move || {
        let locks: Arc<[Mutex<()>; 3]> = Arc::default();
        for number in 0..3 {
            let locks = locks.clone();
            let at = at.clone();
            named(["zero", "one", "two"][number], move || {
                at.next("own");
                let _own = locks[number].lock();
                thread::sleep(MILLI * (number as u32 + 1));
                at.next("next");
                let _next = locks[(number + 1) % 3].lock();
            });
        }
    });
    let own = [lines.of("own")];
    let next = lines.of("next");
    let member = |name| (name, Operation::Lock, next, &own[..]);
    assert_cycle(&failure, vec![member("zero"), member("one"), member("two")]);
    assert!(
        MILLI * 3 <= failure.at && failure.at < MILLI * 4,
        "reported at the third wait: {failure}"
    );
}

#[test]
fn philosophers_are_accepted_if_one_takes_the_forks_in_the_other_order() {
    accepted(|| {
        let forks: Arc<[Mutex<()>; 4]> = Arc::default();
        let philosophers: Vec<_> = (0..4_usize)
            .map(|number| {
                let forks = forks.clone();
                let first = number.min((number + 1) % 4);
                let second = number.max((number + 1) % 4);
                thread::spawn(move || {
                    for _ in 0..3 {
                        let _first = forks[first].lock();
                        thread::sleep(MILLI);
                        let _second = forks[second].lock();
                    }
                })
            })
            .collect();
        for philosopher in philosophers {
            philosopher.join().expect("each philosopher eats");
        }
    });
}

#[test]
fn a_thread_that_waits_for_a_cycle_is_not_part_of_it() {
    let lines = Lines::default();
    let at = lines.clone();
    let failure = deadlock(move || {
        let locks = Arc::new((Mutex::new(()), Mutex::new(())));
        let theirs = locks.clone();
        named("bystander", move || {
            thread::sleep(MILLI);
            let _a = theirs.0.lock();
        });
        let theirs = locks.clone();
        let at_1 = at.clone();
        named("first", move || {
            at_1.next("a");
            let _a = theirs.0.lock();
            thread::sleep(MILLI * 2);
            at_1.next("a b");
            let _b = theirs.1.lock();
        });
        let at = at.clone();
        named("second", move || {
            at.next("b");
            let _b = locks.1.lock();
            thread::sleep(MILLI * 3);
            at.next("b a");
            let _a = locks.0.lock();
        });
    });
    let a = [lines.of("a")];
    let b = [lines.of("b")];
    assert_cycle(
        &failure,
        vec![
            ("first", Operation::Lock, lines.of("a b"), &a),
            ("second", Operation::Lock, lines.of("b a"), &b),
        ],
    );
    let bystander = failure.threads.iter().find(|thread| thread.name == "bystander");
    let wait = bystander
        .and_then(|thread| thread.waits.as_ref())
        .expect("the table shows the bystander's wait");
    assert_eq!(
        wait.needs.as_deref(),
        Some("held by 'first'"),
        "the bystander waits for one of the two"
    );
}
