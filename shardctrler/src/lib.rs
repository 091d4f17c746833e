//! The shard controller: a service on Raft that decides which group owns each shard (lab part 4A).
//!
//! It keeps a list of numbered configurations ([`labapi::Config`]). Each join, leave and move adds
//! one. A request takes the same path as in `kvraft`: from the clerk to a handler, through the log,
//! to the apply loop. IDs such as "G4" are rules in `docs/lab4.md`.
//!
//! | file | contents |
//! |---|---|
//! | `rpc.rs` | the requests of a clerk, and the replies |
//! | `clerk.rs` | the client: it finds the leader, and numbers its requests (G1, K7) |
//! | `ctrler_server.rs` | the handle: make, services, state, kill |
//! | `server.rs` | the handler, which puts each request into the log (G3); the leadership watch (K2) |
//! | `waiters.rs` | the handlers that wait for a request (G1) |
//! | `apply.rs` | the apply loop, the only writer of the history (K5) |
//! | `history.rs` | all configurations, and the last change of each client (G1, G3) |
//! | `balance.rs` | which shards move after a join or a leave (G2, G4, G5) |
//! | `timing.rs` | durations |

mod apply;
mod balance;
mod clerk;
mod ctrler_server;
mod history;
mod rpc;
mod server;
mod timing;
mod waiters;

pub use crate::clerk::Clerk;
pub use crate::ctrler_server::CtrlerServer;
pub use crate::rpc::{Change, CtrlerClient, CtrlerRpc, Operation, Reply, Request, RequestId};
