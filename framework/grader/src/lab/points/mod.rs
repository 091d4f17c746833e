//! `tests/grading.toml`: points, weights, curves and limits, read and checked once.

mod edit;
mod errors;
mod file;
mod late;
mod runs;

pub(crate) use edit::{with_hidden_folder, with_parts};
pub(crate) use file::{Curve, FILE, Grading, PerClock, RunLimits, part_of};
pub(crate) use late::{LatePenalty, LatePolicy};
pub(crate) use runs::run_count;
