//! This crate has no code. Its manifest switches on features that only some of the lab's programs need.
//!
//! Cargo chooses the features of a dependency for each command. If `cargo test` and `./grade.sh` got
//! different ones, each would compile the framework for itself. `selftest/tests/it/features.rs` names
//! a dependency that is missing here.
