//! Plans the runs of a command: their tests, their seeds, and the share that this process does.
//! Gives each run to a battery process, and judges it.

pub(crate) mod estimate;
mod old_texts;
mod open_files;
pub(crate) mod picture;
pub(crate) mod plan;
pub(crate) mod pool;
pub(crate) mod report;
pub(crate) mod resources;
pub(crate) mod runner;
pub(crate) mod seeds;
pub(crate) mod selection;
mod series;
pub(crate) mod shard;
mod slowness;
pub(crate) mod supervise;
pub(crate) mod verdict;
pub(crate) mod workers;
