//! The real clock, from the host's side.

mod common;
mod death;
mod fairness;
mod panics;
mod runs;
