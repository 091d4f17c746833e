//! This crate has no code. Its manifest switches on features that only some of the lab's programs need.
//!
//! Cargo chooses the features of a dependency for each command. If `cargo test` and `./grade.sh` got
//! different ones, each would compile the framework for itself. `selftest/tests/it/features.rs` names
//! a dependency that is missing here.

// Cargo warns about a dependency that no code names.
use {
    log as _, memchr as _, miniz_oxide as _, mio as _, num_traits as _, once_cell as _,
    scopeguard as _, serde_core as _, smallvec as _, toml_datetime as _, toml_parser as _,
    toml_writer as _, winnow as _,
};
