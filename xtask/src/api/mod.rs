//! Compares the stable items of the lab with those of the last release (`CONTRIBUTING.md`).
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

/// The signature of each item. A key consists of the item's path, a space, and its kind.
type Api = BTreeMap<String, String>;

/// The crates that students use. All their public items are stable, and new items may be added only
/// in `labapi::extensions`.
const STUDENT_CRATES: [&str; 4] = ["labapi", "labgob", "labrpc", "labrt"];
/// The crates that tests are written with. Their documented items are stable.
const TEST_CRATES: [&str; 2] = ["lab_harness", "lab_tests"];
/// The host crates, whose items hidden tests can name. One of their types is stable only if a
/// stable signature mentions it.
const HOST_CRATES: [&str; 2] = ["labrt_host", "labrpc_host"];

/// The prefix for the name of a type that appears in a stable signature, but has no stable path.
const UNNAMEABLE: &str = "~";
/// The suffix for the signature of a type that may gain fields or variants.
const OPEN: &str = "{ .. }";
