//! A key/value service whose keys are split over several Raft groups (lab part 4B).
//!
//! A controller says which group owns each shard. A new owner pulls the shard from the former
//! one, one configuration at a time. IDs such as "M3" are rules of the student guide.
//!
//! | file | contents |
//! |---|---|
//! | `rpc.rs` | the messages of clerks and of groups |
//! | `clerk.rs` | the client (M7, M11) |
//! | `server.rs` | the handle, the handler, and the apply loop (M1, M3, M7) |
//! | `store.rs` | the replicated state, and the commands that change it (M1 to M5) |
//! | `shard.rs` | the keys and the request table of one shard (M6) |
//! | `moves.rs` | the threads that ask the controller and other groups (M8, M10, M12, M13) |
//! | `snapshot.rs` | when to take a snapshot, and its contents (M9) |
//! | `waiters.rs` | the handlers that wait for the apply loop (K2, K4) |

mod clerk;
mod moves;
mod rpc;
mod server;
mod shard;
mod snapshot;
mod store;
mod waiters;

pub use crate::clerk::Clerk;
pub use crate::rpc::{MoveId, Operation, Reply, Request, RequestId, ShardKvClient, ShardKvRpc};
pub use crate::server::ShardKvServer;
pub use crate::shard::Shard;
