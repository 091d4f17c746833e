//! The tests of the optional lab 5. Only the feature `extensions` of `lab-tests` builds this crate.
//!
//! `battery.rs` is the table, `scenarios/` has a file for each part, and `../points/` has their points.
//! The other files have the steps and checks that the scripted and the randomized tests share.
//!
//! No check here needs a particular message, so the tests judge any design.

#![forbid(unsafe_code)]

#[macro_use]
mod kinds;

mod background;
mod battery;
mod deposal;
mod links;
mod membership;
mod messages;
mod overlaps;
mod progress;
mod reads;
mod scenarios;
mod tenure;
mod transfers;

pub use battery::TESTS;
