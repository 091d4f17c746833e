//! The tests of labrpc: its stubs, and the network that carries their calls.
#![allow(missing_docs, unreachable_pub)]

mod classic;
mod common;
mod crash;
mod determinism;
mod links;
mod misuse;
mod service;
mod statistics;
mod tap_and_hold;
