//! The tests of MIT's present lab 4: `rsm`, and `kvraft1` on top of it. They exist only for Go, and take
//! the place of the battery's lab 3 in the editions since 2025.
//!
//! `table` lists them. Both packages run on the battery's `KvCluster`, with its checks of Raft.
//!
//! * `rsm` replicates a counter of the lab. `counters` calls it, and `executions` checks it.
//! * `kvraft1` has the clerk of lab 1. `store` makes its clients, and `history` checks their answers.
//!
//! The counter reports each `DoOp`, `Snapshot` and `Restore` with its caller's line. So a wrong state is
//! found at the call that shows it, and the trail needs no field names.
//!
//! In a replicated store, a put that ended as `ErrMaybe` may still take effect later. The network duplicates
//! no request, because MIT's does not, and a version alone cannot tell a duplicate from a rival. No test
//! forges `ErrWrongLeader`: depending on its `rsm`, a clerk may rightly trust that answer.
//!
//! `sharded` has the tests of the present lab 5, `shardkv1`.

mod counters;
mod executions;
mod history;
mod randomized;
mod rsm_ports;
mod rsm_targeted;
mod sharded;
mod store;
mod store_ports;
mod store_targeted;
mod table;

pub(crate) use sharded::SHARDKV1;
pub(crate) use table::{KVRAFT1, RSM};
