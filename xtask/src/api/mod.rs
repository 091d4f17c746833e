//! Compares the stable items of the lab with those of the last release (`docs/stability.md`).
//!
//! `rustdoc` reads the JSON of each crate, and `exports` finds the public paths. `listing` then gives each
//! stable item a line, with a signature from `printer`. `rules` says which differences are breaks.
//!
//! cargo-semver-checks and cargo-public-api read one crate at a time. They would miss most of
//! `lab-harness`, which re-exports the types of other crates.

mod command;
mod exports;
mod listing;
mod printer;
mod renames;
mod rules;
mod rustdoc;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

pub(crate) use command::{Args, check};

/// The signature of each item. A key has the item's path, a space, and its kind.
type Api = BTreeMap<String, String>;

/// All their public items are stable, and they get new ones only in `labapi::extensions`.
const STUDENT_CRATES: [&str; 4] = ["labapi", "labgob", "labrpc", "labrt"];
/// Their documented items are stable.
const TEST_CRATES: [&str; 2] = ["lab_harness", "lab_tests"];
/// Hidden tests can name their items. A type is stable if a stable signature has it.
const HOST_CRATES: [&str; 2] = ["labrt_host", "labrpc_host"];

/// Begins the name of a type that is in a stable signature, but has no stable path.
const UNNAMEABLE: &str = "~";
/// Ends the signature of a type that may gain fields or variants.
const OPEN: &str = "{ .. }";
