//! The parts that every lab uses: a run, its referee, its network, and groups of servers.
//!
//! Start at `lab`, which makes each `group`. The groups share a `world`, and report to its `referee`.

mod attempts;
mod constructors;
pub(crate) mod dimension;
mod draw;
pub(crate) mod events;
mod every_server;
pub(crate) mod findings;
pub(crate) mod flag;
pub(crate) mod group;
mod incarnations;
pub(crate) mod lab;
mod leader_changes;
mod links;
mod memory;
mod observed;
pub(crate) mod overload;
pub(crate) mod referee;
mod server;
pub(crate) mod settings;
pub(crate) mod shard_notes;
mod stalls;
pub(crate) mod state_size;
pub(crate) mod steps;
mod stored;
pub(crate) mod world;
