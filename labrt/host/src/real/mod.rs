//! The real clock: lab threads are OS threads, locks come from parking_lot, and time is the wall
//! clock's.
//!
//! These files add what a run needs. Start at `RealRun::start`.
//! * `start`: from the main function to the last thread; `run`: the state, and delayed actions
//! * `thread`: a lab thread; `launch`: its start; `pool`: the OS threads that carry them
//! * [`channel`]: crossbeam's channels, with waits that a crash ends
//! * `panics`: how a panic fails the run
//!
//! **Death.** When a machine crashes or a run ends, each of its threads unwinds at its next labrt
//! call, or in its current wait. If it catches this with `catch_unwind`, it unwinds again at the
//! next call. While it unwinds it is *inert*: its destructors may call labrt, but without effect.
//! Sends go nowhere, receives find the channel disconnected, and nothing is spawned. Waits time out
//! after a millisecond at most, so a destructor that waits neither hangs nor uses up a core. Locks
//! are still really taken, because living threads share their memory. So a thread that waits for a
//! lock only dies when it has got it.
//!
//! **Limits.** The real clock counts no steps and reports no deadlocks. An OS thread of the pool
//! runs one lab thread after another, so a `thread_local!` may hold a value that another lab thread
//! left there.

pub mod channel;
pub(crate) mod current;
mod launch;
mod panics;
mod pool;
mod run;
mod start;
mod thread;

pub(crate) use launch::{discard, launch};
pub use run::RealRun;
pub(crate) use run::crash;
pub use thread::RealThread;
