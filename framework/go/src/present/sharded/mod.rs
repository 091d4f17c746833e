//! The tests of MIT's present lab 5, `shardkv1`. Its controllers are clients: they keep the configurations
//! in a key/value store, and move the shards between the groups themselves.
//!
//! * `service` starts the store, the groups and the clients, `links` connects them by name, and `clerk`
//!   calls a clerk.
//! * `controller` calls a controller, `pause` holds its calls back, and `configs` checks its queries.
//! * `driver` gives a scenario its first controller, a clerk and its keys.
//! * `notes` records the calls about each shard, and `explanations` makes a report's trail of them.
//!
//! No test depends on the name or the contents of a message.

mod clerk;
mod configs;
mod controller;
mod driver;
mod explanations;
mod keys;
mod links;
mod notes;
mod pause;
mod ports_5a;
mod ports_recovery;
mod randomized;
mod service;
mod stale_clients;
mod stale_controllers;
mod table;

pub(crate) use table::SHARDKV1;
