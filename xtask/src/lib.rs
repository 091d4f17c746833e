//! The checks, benchmarks and release steps of the project.
//!
//! Start at `cli`. `ci` and `release` are tables of steps, and `checks` has the steps that need more than one
//! command. Only `setup` installs programs. The analysis of reports is in `xtask/python`, and the browser
//! tests are in `xtask/js`.

mod bench;
mod book;
mod cargo;
mod checks;
mod ci;
mod cli;
mod dist;
mod figures;
mod implementations;
mod python;
mod release;
mod results;
mod setup;
mod shell;
mod steps;
mod validate;
mod workspace;

pub use cli::Task;
pub use workspace::{copy_project, project_files, share_build};
