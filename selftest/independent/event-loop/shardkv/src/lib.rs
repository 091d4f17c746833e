//! A key/value service whose keys are split over several Raft groups (lab part 4B).
//!
//! A controller says which group owns each shard. The former owner pushes a shard to the new one,
//! and deletes it after the confirmation. A group adopts the next configuration only when all its
//! moves have ended, in both directions. IDs such as "M3" are rules of the student guide.
//!
//! | file | contents |
//! |---|---|
//! | `rpc.rs` | the messages of clerks and of groups |
//! | `clerk.rs` | the client (M7, M11) |
//! | `store.rs` | the replicated state, and the commands that change it (M1 to M7) |
//! | `server.rs` | the handle, the handlers, the apply loop, and snapshots (M1, M9) |
//! | `moves.rs` | the threads that fetch configurations and push shards (M2, M8, M10, M12, M13) |

mod clerk;
mod moves;
mod rpc;
mod server;
mod store;

pub use crate::clerk::Clerk;
pub use crate::rpc::{
    MoveId, Operation, Reply, Request, RequestId, ShardData, ShardKvClient, ShardKvRpc, Transfer,
};
pub use crate::server::ShardKvServer;
