//! A key/value service that works as long as a majority of its servers does (lab part 3).
//!
//! Each server has the whole map, and a [`Raft`](raft::Raft) that gives all servers the same
//! operations in the same order. The service is linearizable: to its clients it looks like one map
//! on one machine that does one operation at a time. IDs such as "K3" are rules in
//! `docs/lab3.md`.
//!
//! | part | file | contents |
//! |---|---|---|
//! | | `rpc.rs` | the requests of a clerk, and the replies |
//! | 3A | `clerk.rs` | the client: it finds the leader, and numbers its requests (K7) |
//! | | `kv_server.rs` | the handle: make, services, state, kill |
//! | 3A | `server.rs` | the handler, which puts each operation into the log (K1, K9); the leadership watch (K2) |
//! | 3A | `waiters.rs` | the handlers that wait for an operation (K2, K4) |
//! | 3A | `apply.rs` | the apply loop, the only writer of the store (K5) |
//! | 3A | `store.rs` | the map, and the last write of each client (K3, K6) |
//! | 3B | `snapshot.rs` | when to take a snapshot, and its contents (K8) |
//! | | `timing.rs` | durations |
//!
//! # The path of an operation
//! ```text
//!   clerk ── RPC ──> handler ── Raft::start ──> the log, on a majority of servers
//!                      │                                        │
//!                      │ waits                                  v
//!                      └──<── answer ──<── apply loop <── the apply channel, on every server
//! ```
//!
//! A handler puts an operation into the log, waits until the apply loop has applied exactly this
//! operation, and returns the result. If the server loses its leadership before that, or if the
//! wait takes too long, the handler tells the clerk to try another server. The *leadership watch*
//! notices the lost leadership. The clerk cannot know whether its operation will still be applied,
//! so it sends the same request with the same number until a server confirms it. The servers apply
//! it once.

mod apply;
mod clerk;
mod kv_server;
mod rpc;
mod server;
mod snapshot;
mod store;
mod timing;
mod waiters;

pub use crate::clerk::Clerk;
pub use crate::kv_server::KvServer;
pub use crate::rpc::{KvClient, KvRpc, Operation, Reply, Request, RequestId};
