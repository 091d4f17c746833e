//! Under the real clock, a lock is as fair as Go's: every waiter gets it in the end.

use labrt::sync::{Arc, Mutex};
use labrt::thread;
use labrt::time::Duration;

use super::common::in_run;

#[test]
fn a_thread_that_locks_in_a_loop_lets_a_waiter_in() {
    const ROUNDS: u32 = 200;
    let rounds_seen = in_run(|| {
        let rounds = Arc::new(Mutex::new(Some(0)));
        let shared = rounds.clone();
        let holder = thread::spawn(move || {
            while let Some(done @ ..ROUNDS) = &mut *shared.lock() {
                *done += 1;
                thread::sleep(Duration::from_millis(10));
            }
        });
        // One turn could be luck.
        for _ in 0..5 {
            thread::sleep(Duration::from_millis(5));
            drop(rounds.lock());
        }
        let seen = rounds.lock().take();
        holder.join().expect("the holder ends");
        seen
    });
    assert!(rounds_seen < Some(ROUNDS), "the waiter had to wait until the holder was done");
}
