//! A key/value server on one machine, and a lock on top of it (lab part 1).
//!
//! Each key has a version, and a put takes effect only if it names that version. So a put that
//! arrives twice takes effect once, although the server remembers nothing about its clients. The
//! drawback is that a clerk sometimes cannot know whether its put took effect. IDs such as "V2" are
//! rules of `docs/lab1.md`.
//!
//! | part | file | contents |
//! |---|---|---|
//! | | `rpc.rs` | the requests of a clerk, and the replies |
//! | 1A | `server.rs` | the map, and the handlers (V1, V2, V3, V7) |
//! | 1A | `clerk.rs` | the client: it repeats a request until a reply arrives (V4, V5, V6) |
//! | 1B | `lock.rs` | a lock that uses only a clerk (D1, D2, D3, D4, D5) |

mod clerk;
mod lock;
mod rpc;
mod server;

pub use crate::clerk::Clerk;
pub use crate::lock::Lock;
pub use crate::rpc::{GetArgs, GetReply, KvClient, KvRpc, PutArgs, PutReply};
pub use crate::server::Server;
