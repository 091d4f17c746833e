//! Everything that the harness can see of a cluster. The checks of the rules use it.
//!
//! **The order of two events is known only if one caused the other. The times of messages do not
//! show it.** A server builds a request under its lock, but may send it later, after requests of a
//! later term. The handler of a request knows everything that its server had shown before the
//! request was dispatched. No check may rely on another order.
//!
//! A server has *shown* a term when it has put that term into a message, or returned it to the
//! test.

mod calls;
mod cluster;
mod commit_index;
mod committed;
mod coverage;
mod elections;
mod entries;
mod last_seen;
mod log_end;
mod occasions;
mod questions;
mod replies;
mod requests;
mod saves;
mod server;
mod shown_state;
mod snapshots;
mod terms;

pub(super) use calls::OpenCall;
pub use cluster::Observations;
pub(super) use elections::{Leader, Vote};
pub use occasions::Occasion;
pub use server::ServerIncarnation;
pub(crate) use server::{KnownState, LateReply, Refusals};
pub use shown_state::ShownState;
pub use snapshots::SnapshotSource;
pub(super) use terms::Binding;
