//! The host side of the lab runtime: it starts and controls runs. The *host* is the program around
//! the lab code, such as the test harness. A *lab thread* is a thread of a run.
//!
//! The manifests of student code only name crate `labrt`. So student code can neither use this
//! crate nor find out which clock, seed or policy it runs under.
//!
//! Start here:
//! * [`run`] takes a [`RunConfig`] and a main function, and returns an [`Outcome`]
//! * [`Machine`] is a failure domain: threads that crash together
//! * [`event`] runs code later, [`oneshot`] passes one value, [`random`] has seeded numbers
//! * [`RunError`] ends a run; a [`RuntimeWarning`] does not
//! * [`heap`] measures the memory that a run keeps
//! * [`guest`] runs code of another language, such as Go
//!
//! Underneath, [`dispatch`] says which clock a thread is under; [`engine`] is the virtual clock,
//! and [`real`] the real one. `labrt` calls these two directly.
//!
//! The modules have three layers, and a test refuses any import cycle:
//! 1. plain data, such as settings, failures and reports
//! 2. the two clocks, which do not know each other
//! 3. [`dispatch`], and all that works under both clocks
//!
//! ```
//! use labrt_host::{RunConfig, now, run};
//! use std::time::Duration;
//!
//! let outcome = run(&RunConfig::virtual_time(7), || now());
//! assert_eq!(outcome.report.seed, 7);
//! assert!(outcome.unwrap() < Duration::from_millis(1));
//! ```

mod backtraces;
mod clock;
mod config;
pub mod dispatch;
mod domain;
pub mod engine;
pub mod event;
pub mod guest;
pub mod heap;
mod inspection;
mod journal;
mod kill;
mod machine;
pub mod oneshot;
mod operation;
mod outcome;
mod panic_hook;
mod panics;
mod place;
pub mod random;
pub mod real;
mod run;
mod run_error;
mod seconds;
mod seeded_inputs;
mod seeds;
pub mod thread;
mod thread_report;
pub mod wait;
pub mod watch;

pub use clock::{clock, moment, moment_after, now};
pub use config::{Clock, Limits, LockWatch, Policy, RunConfig};
pub use machine::{Machine, Stalls};
pub use operation::Operation;
pub use outcome::{Outcome, RunReport};
pub use place::{Place, SourceLine};
pub use run::{fail, run, stop};
pub use run_error::{RunError, RunErrorKind, RuntimeWarning, WarningKind};
pub use seeded_inputs::SeededInputs;
pub use wait::{check, is_alive, point, sleep};
