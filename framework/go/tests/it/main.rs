//! Runs the command on edited copies of `fixtures/src`. Needs Go; `cargo xtask ci go` provides it.

mod bugs;
mod editions;
mod errors;
mod fields;
mod go_build;
mod go_test;
mod habits;
mod lab1;
mod lab4;
mod present;
mod replay;
mod reports;
mod shardkv1;
mod solution;
mod state;
mod summary;
mod unfinished;
