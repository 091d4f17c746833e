//! Deadlocks with channels: a send under a lock that the only receiver needs, and a receive that
//! gets no answer.

use labrt::channel::{Receiver, RecvTimeoutError, Sender, bounded, unbounded};
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt_host::{Machine, Operation, Place, RunConfig, RunErrorKind, event, oneshot, run};

use super::common::{MILLI, SECOND, accepted, assert_cycle, deadlock, named};
use crate::lines::Lines;

/// Rule L7: the service holds its lock while it calls `start`, and Raft holds its own lock while it
/// sends committed entries.
fn service_and_raft(at: &Lines, capacity: usize) {
    let service = Arc::new(Mutex::new(0));
    let raft = Arc::new(Mutex::new(0));
    let (apply, applied): (Sender<u32>, Receiver<u32>) = bounded(capacity);
    let raft_lock = raft.clone();
    let at_applier = at.clone();
    named("applier", move || {
        for index in 0.. {
            at_applier.next("raft held");
            let _state = raft_lock.lock();
            at_applier.next("send");
            if apply.send(index).is_err() {
                return;
            }
        }
    });
    let service_lock = service.clone();
    let at_service = at.clone();
    named("service", move || {
        for index in applied.iter() {
            thread::sleep(MILLI);
            at_service.next("service wanted");
            *service_lock.lock() += index;
        }
    });
    let at = at.clone();
    named("put", move || {
        thread::sleep(MILLI * 5);
        at.next("service held");
        let mut state = service.lock();
        *state += 1;
        // In `Raft::start`.
        at.next("raft wanted");
        *raft.lock() += 1;
    });
    named("idle", || {
        let (_sender, receiver) = unbounded::<()>();
        let _ = receiver.recv();
    });
}

#[test]
fn the_service_waits_for_raft_and_raft_for_the_service() {
    for capacity in [0, 1, 10] {
        let lines = Lines::default();
        let at = lines.clone();
        // The ticker and the main thread are not on this machine, so they cannot receive.
        let failure = deadlock(move || {
            let at = at.clone();
            Machine::new("server 0").call("make", move || service_and_raft(&at, capacity));
        });
        let raft = [lines.of("raft held")];
        let service = [lines.of("service held")];
        assert_cycle(
            &failure,
            vec![
                ("applier", Operation::Send, lines.of("send"), &raft),
                ("put", Operation::Lock, lines.of("raft wanted"), &service),
                ("service", Operation::Lock, lines.of("service wanted"), &[]),
            ],
        );
        let text = failure.to_string();
        let receiver = "whose only receiver so far is 'service'";
        assert!(text.contains(receiver), "the message says why the applier waits:\n{text}");
    }
}

#[test]
fn raft_that_releases_before_it_hands_over_is_accepted() {
    for capacity in [0, 1, 10] {
        accepted(move || {
            let service = Arc::new(Mutex::new(0));
            let raft = Arc::new(Mutex::new(0));
            let (apply, applied) = bounded(capacity);
            let raft_lock = raft.clone();
            let applier = thread::spawn(move || {
                for _ in 0..20 {
                    let index = {
                        let mut state = raft_lock.lock();
                        *state += 1;
                        *state
                    };
                    apply.send(index).expect("the service receives");
                }
            });
            let service_lock = service.clone();
            let reader = thread::spawn(move || {
                for index in applied.iter() {
                    *service_lock.lock() = index;
                }
            });
            for _ in 0..20 {
                let mut state = service.lock();
                *state += 1;
                *raft.lock() += 1;
                drop(state);
                thread::sleep(MILLI);
            }
            applier.join().expect("it returns");
            reader.join().expect("it returns");
        });
    }
}

#[test]
fn a_send_under_the_lock_that_times_out_is_no_deadlock() {
    for capacity in [0, 1] {
        accepted(move || {
            let lock = Arc::new(Mutex::new(0));
            let (sender, receiver) = bounded(capacity);
            let theirs = lock.clone();
            let reader = thread::spawn(move || {
                for value in receiver.iter() {
                    thread::sleep(MILLI);
                    *theirs.lock() += value;
                }
            });
            sender.send(1).expect("the reader receives");
            for _ in 0..capacity + 1 {
                let _guard = lock.lock();
                while sender.send_timeout(1, SECOND * 5).is_ok() {}
            }
            drop(sender);
            reader.join().expect("it returns");
        });
    }
}

/// Two threads of a server share one receiver. The first one has received, and waits for the lock of
/// the sender. The second one receives after `wait`.
fn pool(wait: impl FnOnce() + Send + 'static) {
    let lock = Arc::new(Mutex::new(0));
    let (jobs, to_do) = bounded(1);
    let to_do = Arc::new(to_do);
    let theirs = to_do.clone();
    let lock_of_first = lock.clone();
    let first = thread::spawn(move || {
        for job in theirs.iter() {
            thread::sleep(MILLI);
            *lock_of_first.lock() += job;
        }
    });
    let second = thread::spawn(move || {
        wait();
        to_do.iter().count()
    });
    thread::sleep(MILLI);
    {
        let _guard = lock.lock();
        for job in 0..10 {
            jobs.send(job).expect("the workers receive");
        }
    }
    drop(jobs);
    first.join().expect("it returns");
    second.join().expect("it returns");
}

#[test]
fn a_pool_that_shares_one_receiver_is_no_deadlock() {
    let waits: [fn(); 7] = [
        || thread::sleep(SECOND / 2),
        || thread::sleep(SECOND * 3),
        || thread::sleep(SECOND * 70),
        || (0..300).for_each(|_| thread::sleep(MILLI * 10)),
        || {
            let (completer, reply) = oneshot::oneshot();
            event::after(SECOND * 3, move || completer.complete(()));
            reply.wait(Operation::Rpc, Place::caller());
        },
        || {
            Machine::new("peer").call("answer", || thread::sleep(SECOND * 3));
        },
        || {
            let (sender, receiver) = bounded(0);
            thread::spawn(move || {
                thread::sleep(SECOND * 3);
                sender.send(())
            });
            receiver.recv().expect("it is sent");
        },
    ];
    for wait in waits {
        accepted(move || {
            Machine::new("server 0").call("make", move || pool(wait));
        });
    }
}

#[test]
fn a_receiver_that_moves_to_another_thread_is_no_deadlock() {
    for rest in [MILLI, SECOND * 2] {
        accepted(move || {
            let lock = Arc::new(Mutex::new(0));
            let (sender, receiver) = bounded(1);
            let theirs = sender.clone();
            let lock_of_sender = lock.clone();
            sender.send(0).expect("there is room");
            // Only this thread has received so far, but another thread will receive next.
            assert_eq!(receiver.recv(), Ok(0), "the first message arrives");
            let reader = thread::spawn(move || {
                thread::sleep(rest);
                receiver.iter().count()
            });
            let writer = thread::spawn(move || {
                let _guard = lock_of_sender.lock();
                (0..10).for_each(|value| theirs.send(value).expect("the reader is there"));
            });
            thread::sleep(MILLI);
            drop(lock.lock());
            drop(sender);
            writer.join().expect("it returns");
            assert_eq!(reader.join().expect("it returns"), 10, "all came");
        });
    }
}

#[test]
fn a_receiver_whose_first_thread_has_ended_is_no_deadlock() {
    accepted(|| {
        let lock = Arc::new(Mutex::new(()));
        let (sender, receiver) = bounded(1);
        let receiver = Arc::new(receiver);
        sender.send(0).expect("there is room");
        let theirs = receiver.clone();
        let gone = thread::spawn(move || theirs.recv().expect("the first message arrives"));
        gone.join().expect("it returns");
        let lock_of_sender = lock.clone();
        let (held, is_held) = unbounded();
        // Another thread takes the slot of the ended one, and waits for a lock that the sender
        // holds.
        let bystander = thread::spawn(move || {
            is_held.recv().expect("the sender holds the lock");
            drop(lock.lock());
        });
        let writer = thread::spawn(move || {
            let _guard = lock_of_sender.lock();
            held.send(()).expect("the bystander waits");
            (1..5).for_each(|value| sender.send(value).expect("the receiver is there"));
        });
        thread::sleep(SECOND * 3);
        assert_eq!(receiver.iter().count(), 4, "all came");
        bystander.join().expect("it returns");
        writer.join().expect("it returns");
    });
}

#[test]
fn a_slow_receiver_is_no_deadlock() {
    accepted(|| {
        let lock = Arc::new(Mutex::new(0));
        let (sender, receiver) = bounded(0);
        let theirs = lock.clone();
        let reader = thread::spawn(move || {
            for value in receiver.iter() {
                thread::sleep(SECOND * 20);
                *theirs.lock() += value;
            }
        });
        for _ in 0..3 {
            drop(lock.lock());
            sender.send(1).expect("the reader is there");
        }
        drop(sender);
        reader.join().expect("it returns");
        assert_eq!(*lock.lock(), 3, "all came");
    });
}

#[test]
fn a_reply_that_never_comes_is_reported_when_no_thread_can_run() {
    let lines = Lines::default();
    let at = lines.clone();
    let outcome = run(&RunConfig::virtual_time(1), move || {
        let (_sender, receiver) = unbounded::<()>();
        at.next("receive");
        let _ = receiver.recv();
    });
    let failure = outcome.result.expect_err("the run fails");
    assert_eq!(failure.kind, RunErrorKind::NobodyCanRun, "no thread can run: {failure}");
    let wait = failure.threads[0].waits.as_ref().expect("main waits");
    assert_eq!(
        (wait.operation, wait.place.line()),
        (Operation::Receive, lines.of("receive")),
        "where:\n{failure}"
    );
}

#[test]
fn a_receive_with_a_timeout_is_always_accepted() {
    accepted(|| {
        let (_sender, receiver) = unbounded::<()>();
        assert_eq!(receiver.recv_timeout(SECOND * 10), Err(RecvTimeoutError::Timeout), "in time");
    });
}
