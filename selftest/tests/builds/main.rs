//! The tests that compile mutants and submissions with `./grade.sh`. They take minutes, and need the
//! optimised framework.
#![cfg(unix)]

mod mutants;
mod sentences;
mod submissions;
mod workers;
