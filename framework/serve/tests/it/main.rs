//! The real program with the reference solution, on loopback. `cargo xtask release serve` has the longer checks.
#![cfg(unix)]

mod cluster;
mod common;
mod conditions;
mod folder;
mod growth;
mod http;
mod members;
mod releases;
mod slow_link;
mod usage;
