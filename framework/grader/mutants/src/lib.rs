//! The catalogue of classic bugs and of correct designs, as small changes to the reference.
//!
//! * `selftest/mutants/*.toml`, one file for each group of rules. For each way to break a rule, it has the
//!   [`Mutant`]s with this bug, or the reason why there is none.
//! * `selftest/variants/*.toml`: correct Rafts that work in another way than the reference.
//! * `selftest/extended/`: the [`BaseSolution`] for the mutants and variants of lab 5.
//! * `selftest/deadlines/`: correct solutions that are [`Unfinished`].
//! * `selftest/witnesses.toml`: each [`Witness`] shows that a latent violation can lead to harm.
//! * `selftest/harmless.toml`: those of the [`Generated`] mutants that may pass all tests.
//!
//! A change names a file, a text that occurs exactly once in it, and the new text. If a change no
//! longer matches the reference, that is an error. So the catalogue always matches the reference.
//!
//! This crate does not build or run mutants (`raftlab` does), and it only knows the names of the
//! battery's tests.

mod base;
mod catalogue;
mod change;
mod deadlines;
mod generated;
mod guide;
mod probes;
mod witnesses;

pub use base::{BaseSolution, EXTENDED_FOLDER};
pub use catalogue::{Break, Catalogue, CatalogueError, Mutant, Variant, rule_of};
pub use change::{Change, apply, without_assertions};
pub use deadlines::Unfinished;
pub use generated::{Generated, HARMLESS_FILE};
pub use guide::{GUIDE_FILE, guide};
pub use probes::with_probes;
pub use witnesses::{Sighting, WITNESSES_FILE, Witness};
