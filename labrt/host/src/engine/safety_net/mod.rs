//! The safety net catches a lab thread that uses std instead of labrt, or never stops, under the
//! virtual clock. The engine does not need it: without it the engine works the same, and the
//! [`watchdog`](super::watchdog) still ends a run that is stuck, but cannot name the exact line.
//!
//! | what it catches | where | what happens to the run |
//! |---|---|---|
//! | loop without a scheduling point | `active/examine.rs` | the process ends, with the line |
//! | contended lock, channel, join of std; a wait in the system | `active/examine.rs` | the same |
//! | stack overflow of a coroutine | `active/signals.rs` | the same |
//! | std's `thread::spawn` | `active/interposed/spawn.rs` | ends as `ForeignThread`, with the line |
//! | std's `Instant::now`, `SystemTime::now`, `thread::sleep` | `active/interposed/clock.rs` | goes on in virtual time, with a warning |
//! | order of `HashMap`s, generators seeded by the system | `active/interposed/random.rs` | goes on, decided by the seed |
//!
//! A *warning* is something suspicious that does not end the run. The outcome of the run lists it.
//!
//! The safety net works on Linux with glibc, dynamically linked, on x86-64 and AArch64. All other
//! platforms use `absent.rs`, which does nothing.

#[cfg_attr(
    not(all(
        target_os = "linux",
        target_env = "gnu",
        not(target_feature = "crt-static"),
        any(target_arch = "x86_64", target_arch = "aarch64")
    )),
    path = "absent.rs"
)]
mod active;

pub(crate) use active::{begin, install, is_active};
