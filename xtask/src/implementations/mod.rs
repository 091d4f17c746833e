//! Runs the battery on the Rafts of `selftest/implementations.toml`.

mod checks;
mod run;
mod table;

pub(crate) use checks::{
    first_raft, grade_lab5, known_bugs, many_seeds, real_clock, remaining_rafts,
};
pub(crate) use run::{Effort, Tally, run};
pub(crate) use table::{Configuration, configurations};
