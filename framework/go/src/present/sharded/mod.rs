//! The tests of MIT's present lab 5, `shardkv1`. Its controllers are clients: they keep the configurations
//! in a key/value store, and move the shards between the groups themselves.
//!
//! * `service` starts the store, the groups and the clients, `links` connects them by name, and `clerk`
//!   calls a clerk.
//! * `controller` calls a controller, `pause` holds its calls back, and `configs` checks its queries.
//! * `driver` gives a scenario its first controller, a clerk and its keys.
//! * `notes` records the calls about each shard, and `explanations` makes a report's trail of them.
//!
//! No test depends on the name or the contents of a message. These choices make the tests fit any design:
//!
//! * The store's handlers get the prefix `store.`, because its type has the same name as that of the groups.
//! * The solution's own `shardcfg` computes each configuration, after a `Query` of the same controller, as in
//!   MIT's tests. One more controller queries after each request to the store, to see every publication.
//! * A pause holds all calls from the nth on, and a request to a group counts once, however many servers get
//!   it. A first change without faults counts the calls, and those to groups separately.
//! * A controller that has done its work is cut off, so that it renews no lease.
//! * After a hundred requests, the messages of a get or put take 25 ms. A clerk without pauses would
//!   otherwise fill the log of a group whose shard is frozen.
//! * `explanations` reads the shard from a field's name, so it decides no verdict.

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
