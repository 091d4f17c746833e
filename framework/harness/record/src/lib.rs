//! The messages between a grader and the battery process that runs one test for it.
//!
//! The grader starts the battery with [`VARIABLE`] set, and writes an [`Order`] to its stdin: the
//! test, the clock, the seed, and a nonce that no other code knows. The battery first calls
//! [`accept`]. Then it runs the test in [`Ordered::apart`], and ends with [`Ordered::complete`],
//! which writes a [`Record`]. The grader reads it with [`Record::parse`].
//!
//! A record has the [`coverage`] of a run, and how overloaded the machine was ([`Overload`]). Its
//! failure is a type of `lab-report`. Both sides keep the [`LastFailures`] of a working tree.
//!
//! A process can also get many orders, one after another. It then starts a new process for each run,
//! or does all runs itself if the code is the user's own.
//!
//! The grader only believes in a pass if it gets such a record. An exit code or printed text does
//! not prove that a test ran to its end: student code could call `std::process::exit(0)` or print a
//! false line.
//!
//! These things protect the record:
//!
//! * Student code never runs on the main thread, and the record's descriptor is only open on the
//!   main thread ([`Ordered::apart`]). Code that has found a way around the borrow checker may read
//!   and write all memory of the process, but it still has no descriptor to which it could write a
//!   record.
//! * A record needs the right nonce. The nonce stays in the pipe of the order, which is also only
//!   open on the main thread, until the run is over.
//! * Printing cannot forge a record: [`accept`] redirects stdout to stderr.
//!
//! This crate knows no test and no rule of Raft. It does not protect the
//! harness's own memory, because the harness and the code under test share it.
//! `docs/sandbox.md` explains the consequences.

mod accept;
pub mod coverage;
mod last_failures;
mod order;
mod overload;
mod record;
#[cfg(unix)]
mod series;
#[cfg(unix)]
pub mod system;
mod variables;

pub use accept::{Ordered, VARIABLE, accept};
pub use last_failures::{LastFailure, LastFailures};
pub use order::{ClockKind, Order, STUCK_IN_DEBUG};
pub use overload::{MissedLimit, OWN_THREADS_MIN, Overload, SPIKE};
pub use record::{Figures, RECORD_BYTES_MAX, Record, RecordError, RunSummary};
pub use variables::{VariableChange, Variables};

/// The version of orders and records. Raise it when a field changes its meaning. A battery refuses
/// orders with any other.
pub const VERSION: u32 = 10;
