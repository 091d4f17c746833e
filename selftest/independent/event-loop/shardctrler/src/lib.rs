//! The shard controller: a service on Raft that decides which group owns each shard (lab part 4A).
//!
//! It keeps a list of numbered configurations ([`labapi::Config`]). Every request goes through
//! the log. IDs such as "G4" are rules of the student guide.
//!
//! | file | contents |
//! |---|---|
//! | `rpc.rs` | the requests of a clerk, and the replies |
//! | `clerk.rs` | the client (G1) |
//! | `server.rs` | the handle, the handler, and the apply loop (G1, G3) |
//! | `history.rs` | the replicated state: the configurations and the request table (G1, G3) |
//! | `balance.rs` | which shards move after a join or a leave (G2, G4, G5) |

mod balance;
mod clerk;
mod history;
mod rpc;
mod server;

pub use crate::clerk::Clerk;
pub use crate::rpc::{CtrlerClient, CtrlerRpc, Operation, Reply, Request, RequestId};
pub use crate::server::CtrlerServer;
