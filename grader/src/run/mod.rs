//! Runs batteries: starts a process for each run, and judges it.

pub(crate) mod picture;
pub(crate) mod pool;
pub(crate) mod report;
pub(crate) mod resources;
pub(crate) mod runner;
mod series;
pub(crate) mod supervise;
pub(crate) mod verdict;
