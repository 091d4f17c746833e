//! `Mutex`, with the behaviour that users of parking_lot expect.

use labrt::channel::unbounded;
use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::Duration;

use super::both_clocks;

both_clocks! {
    fn no_increment_is_lost() {
        let counter = Arc::new(Mutex::new(0));
        let threads: Vec<_> = (0..4)
            .map(|_| {
                let counter = counter.clone();
                thread::spawn(move || {
                    for _ in 0..20 {
                        let mut counter = counter.lock();
                        let seen = *counter;
                        thread::yield_now();
                        *counter = seen + 1;
                    }
                })
            })
            .collect();
        for thread in threads {
            thread.join().expect("a counting thread returns");
        }
        assert_eq!(*counter.lock(), 80, "4 threads added 20 each");
    }

    fn one_thread_at_a_time_holds_the_lock() {
        let inside = Arc::new(Mutex::new(false));
        let threads: Vec<_> = (0..3)
            .map(|_| {
                let inside = inside.clone();
                thread::spawn(move || {
                    for _ in 0..10 {
                        let mut guard = inside.lock();
                        assert!(!*guard, "no other thread holds the lock");
                        *guard = true;
                        thread::sleep(Duration::from_micros(10));
                        *guard = false;
                    }
                })
            })
            .collect();
        for thread in threads {
            thread.join().expect("each thread gets the lock");
        }
    }

    fn try_lock_fails_while_another_thread_holds_it() {
        let lock = Arc::new(Mutex::new(1));
        let theirs = lock.clone();
        let (taken, is_taken) = unbounded();
        let (release, released) = unbounded::<()>();
        let holder = thread::spawn(move || {
            let guard = theirs.lock();
            taken.send(()).expect("the main thread waits for this");
            let _ = released.recv();
            drop(guard);
        });
        is_taken.recv().expect("the holder has the lock");
        assert!(lock.try_lock().is_none(), "another thread has the lock");
        assert!(lock.is_locked(), "is_locked shows that");
        release.send(()).expect("the holder waits for this");
        holder.join().expect("the holder returns");
        assert_eq!(lock.try_lock().as_deref(), Some(&1), "the lock is free again");
        assert!(!lock.is_locked(), "the guard of try_lock released the lock");
    }

    fn try_lock_fails_if_the_same_thread_holds_the_lock() {
        let lock = Mutex::new(());
        let guard = lock.lock();
        assert!(lock.try_lock().is_none(), "a Mutex is not reentrant");
        drop(guard);
        assert!(lock.try_lock().is_some(), "the lock is free after the drop");
    }

    fn a_waiting_thread_gets_the_lock_when_it_is_released() {
        let lock = Arc::new(Mutex::new(Vec::new()));
        let mut guard = lock.lock();
        let threads: Vec<_> = (0..5)
            .map(|number| {
                let lock = lock.clone();
                thread::spawn(move || lock.lock().push(number))
            })
            .collect();
        thread::sleep(Duration::from_millis(5));
        guard.push(100);
        drop(guard);
        for thread in threads {
            thread.join().expect("each waiting thread gets the lock");
        }
        let mut seen = Arc::into_inner(lock).expect("all others have ended").into_inner();
        assert_eq!(seen[0], 100, "the holder was first");
        seen.sort_unstable();
        assert_eq!(seen, [0, 1, 2, 3, 4, 100], "each thread got the lock once");
    }

    fn a_caught_panic_releases_the_lock_and_does_not_poison() {
        let lock = Arc::new(Mutex::new(1));
        let theirs = lock.clone();
        let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
            let mut guard = theirs.lock();
            *guard = 2;
            std::panic::resume_unwind(Box::new("thrown under the lock"));
        }));
        assert!(result.is_err(), "the panic was caught");
        assert_eq!(*lock.lock(), 2, "the lock is free, and has its last value");
    }

    fn guards_of_two_locks_are_independent() {
        let a = Mutex::new(1);
        let b = Mutex::new(2);
        let in_a = a.lock();
        let in_b = b.lock();
        drop(in_a);
        assert!(a.try_lock().is_some(), "a is free");
        assert!(b.try_lock().is_none(), "b is not");
        drop(in_b);
        assert!(b.try_lock().is_some(), "now it is");
    }

    fn the_owner_reaches_the_value_without_locking() {
        let mut lock = Mutex::new(String::from("a"));
        lock.get_mut().push('b');
        assert_eq!(format!("{lock:?}"), "Mutex { data: \"ab\" }", "Debug shows a free lock's value");
        let guard = lock.lock();
        assert_eq!((format!("{guard}"), format!("{guard:?}")), ("ab".into(), "\"ab\"".into()), "shown like the value");
        assert_eq!(format!("{lock:?}"), "Mutex { data: <locked> }", "Debug does not wait for the lock");
        drop(guard);
        assert_eq!(lock.into_inner(), "ab", "into_inner returns the value");
        assert_eq!(*Mutex::<u32>::default().lock(), 0, "the default value is zero");
        assert_eq!(*Mutex::from(7).lock(), 7, "a value can become a Mutex");
    }

    fn an_unsized_value_can_be_locked() {
        let lock: Arc<Mutex<[u32]>> = Arc::new(Mutex::new([1, 2, 3]));
        lock.lock()[1] = 5;
        assert_eq!(lock.lock().iter().sum::<u32>(), 9, "a slice behind a lock");
    }

    fn a_static_lock_serves_one_run_after_another() {
        // Every program is run many times in this process.
        assert!(STATIC.try_lock().is_some(), "an earlier run left the lock locked");
        *STATIC.lock() += 1;
    }
}

// Each clock has a lock of its own, because runs under both clocks may happen at the same time.
mod statics {
    use labrt::sync::Mutex;
    pub(super) static VIRTUAL: Mutex<u64> = Mutex::new(0);
    pub(super) static REAL: Mutex<u64> = Mutex::new(0);
}

struct PerClock;

impl std::ops::Deref for PerClock {
    type Target = Mutex<u64>;
    fn deref(&self) -> &Mutex<u64> {
        match labrt_host::clock() {
            Some(labrt_host::Clock::Virtual) => &statics::VIRTUAL,
            _ => &statics::REAL,
        }
    }
}

static STATIC: PerClock = PerClock;
