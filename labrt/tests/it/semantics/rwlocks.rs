//! `RwLock`, with the behaviour that users of parking_lot expect.

use labrt::channel::unbounded;
use labrt::sync::{Arc, RwLock};
use labrt::thread;
use labrt::time::Duration;

use super::both_clocks;

both_clocks! {
    fn readers_share() {
        let lock = Arc::new(RwLock::new(7));
        let (inside, all_inside) = unbounded();
        let mine = lock.read();
        let others: Vec<_> = (0..3)
            .map(|_| {
                let lock = lock.clone();
                let inside = inside.clone();
                thread::spawn(move || {
                    let value = *lock.read();
                    inside.send(value).expect("the main thread counts");
                })
            })
            .collect();
        for _ in 0..3 {
            assert_eq!(all_inside.recv(), Ok(7), "another thread reads while the main thread does");
        }
        drop(mine);
        for other in others {
            other.join().expect("a reader returns");
        }
    }

    fn a_writer_excludes_readers_and_writers() {
        let lock = Arc::new(RwLock::new(0));
        let writer = lock.write();
        assert!(lock.try_read().is_none(), "a writer keeps readers out");
        assert!(lock.try_write().is_none(), "a writer keeps writers out");
        drop(writer);
        let reader = lock.read();
        assert!(lock.try_write().is_none(), "a reader keeps writers out");
        assert!(lock.try_read().is_some(), "a reader lets other readers in");
        drop(reader);
        assert!(lock.try_write().is_some(), "free again");
    }

    fn no_write_is_lost_or_half_visible() {
        let lock = Arc::new(RwLock::new((0, 0)));
        let writers: Vec<_> = (0..3)
            .map(|_| {
                let lock = lock.clone();
                thread::spawn(move || {
                    for _ in 0..10 {
                        let mut pair = lock.write();
                        pair.0 += 1;
                        thread::yield_now();
                        pair.1 += 1;
                    }
                })
            })
            .collect();
        let readers: Vec<_> = (0..2)
            .map(|_| {
                let lock = lock.clone();
                thread::spawn(move || {
                    for _ in 0..10 {
                        let pair = lock.read();
                        let first = pair.0;
                        thread::yield_now();
                        assert_eq!(first, pair.1, "no thread writes while another reads");
                    }
                })
            })
            .collect();
        for thread in writers.into_iter().chain(readers) {
            thread.join().expect("each thread gets the lock");
        }
        assert_eq!(*lock.read(), (30, 30), "3 writers added 10 each");
    }

    fn a_waiting_writer_gets_the_lock_when_the_readers_release_it() {
        let lock = Arc::new(RwLock::new(1));
        let reader = lock.read();
        let theirs = lock.clone();
        let writer = thread::spawn(move || *theirs.write() = 2);
        thread::sleep(Duration::from_millis(5));
        assert_eq!(*reader, 1, "the writer waits for the reader");
        drop(reader);
        writer.join().expect("the writer gets the lock");
        assert_eq!(*lock.read(), 2, "the writer has written");
    }

    fn waiting_readers_and_writers_all_get_the_lock() {
        let lock = Arc::new(RwLock::new(0));
        let guard = lock.write();
        let threads: Vec<_> = (0..6)
            .map(|number| {
                let lock = lock.clone();
                thread::spawn(move || match number % 2 {
                    0 => *lock.write() += 1,
                    _ => assert!(*lock.read() <= 3, "only three threads write"),
                })
            })
            .collect();
        thread::sleep(Duration::from_millis(5));
        drop(guard);
        for thread in threads {
            thread.join().expect("each thread gets the lock");
        }
        assert_eq!(*lock.read(), 3, "three threads have written");
    }

    fn the_owner_reaches_the_value_without_locking() {
        let mut lock = RwLock::new(3);
        *lock.get_mut() += 1;
        assert_eq!(format!("{lock:?}"), "RwLock { data: 4 }", "Debug shows a free lock's value");
        assert_eq!(format!("{:?} {:?}", lock.read(), RwLock::new(5).write()), "4 5", "shown like the value");
        assert_eq!(lock.into_inner(), 4, "into_inner returns the value");
        assert_eq!(*RwLock::<u8>::default().read(), 0, "the default value is zero");
    }
}
