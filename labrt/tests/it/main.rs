//! All tests of labrt in one binary, so that each crate is linked only once.
#![allow(missing_docs)]

mod busy_loops;
#[cfg_attr(not(all(target_os = "linux", target_env = "gnu")), allow(dead_code))] // for the net
mod children;
mod crashes;
mod deadlocks;
mod determinism;
mod discard;
mod guests;
mod journal;
mod limits;
mod lines;
mod lock_watch;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod memory;
mod panics;
mod real_clock;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod safety_net;
mod semantics;
mod stalls;
mod turns;
mod without_net;
