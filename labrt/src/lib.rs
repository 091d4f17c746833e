//! The lab runtime: threads, locks, channels, time and randomness that run under two clocks.
//!
//! You write lab code as for std and parking_lot, with `labrt::` in front. The same binary then
//! runs in one of two ways. In real time each thread is an OS thread. In virtual time all threads
//! share one OS thread, a seed decides every choice, and a 40-second test takes milliseconds. Lab
//! code cannot find out which clock it has.
//!
//! | instead of | write |
//! |---|---|
//! | `std::thread`, `tokio::spawn` | [`thread`] |
//! | `std::sync::Mutex`, `parking_lot` | [`sync`] |
//! | `std::sync::atomic` | [`sync::atomic`] |
//! | `std::sync::mpsc`, `crossbeam` | [`channel`] |
//! | `std::time::Instant`, `std::thread::sleep` | [`time`], [`thread::sleep`] |
//! | Go's `time.Timer` | [`time::Timer`] |
//! | `rand::rng()` | [`rand`] |
//!
//! [`watch!`] shows a variable in the picture of a failed run.
//!
//! labrt has no function that starts a run, crashes a machine or reads the seed: only the tests do
//! that. It also has no scoped threads, parking, `Once`, barriers or thread locals, because the lab
//! does not need them.
//!
//! **What labrt reports.** Under the virtual clock it reports a deadlock when it forms, and an
//! operation that may wait while the thread holds a lock (rule L4), both with file and line. It
//! ends a loop without any labrt call, and a wait for a lock of std, within seconds. `HashMap` order
//! follows the seed. `cargo test` warns of std's locks, clocks and threads. `docs/platforms.md` lists
//! what each system reports; Linux with glibc names the exact line of more bugs.
//!
//! **What happens in a crash.** All threads of the machine end at the same time. Their destructors
//! run, but have no effect through labrt, so no living thread notices them.
//!
//! ```
//! use labrt::sync::{Arc, Condvar, Mutex};
//! use labrt::thread;
//!
//! let ready = Arc::new((Mutex::new(false), Condvar::new()));
//! let theirs = ready.clone();
//! thread::spawn(move || {
//!     *theirs.0.lock() = true;
//!     theirs.1.notify_one();
//! });
//! let (lock, condition) = &*ready;
//! condition.wait_while(&mut lock.lock(), |ready| !*ready);
//! ```

#![forbid(unsafe_code)]

pub mod channel;
pub mod rand;
pub mod sync;
pub mod thread;
pub mod time;
mod timer;
mod watch;

pub use watch::__watch;
