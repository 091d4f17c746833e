//! The real disk under a server's persister.
//!
//! * `folder` locks a data folder, and reads it. It changes no data
//! * `writer` makes each save durable, and `sync` waits for the disk
//! * `tail` collects the changes of the Raft state between two writes
//! * `format` turns saves into blocks with checksums, and back
//! * `members_file` stores the members of the cluster

mod error;
mod folder;
mod format;
mod members_file;
mod sync;
mod tail;
#[cfg(test)]
mod tests;
mod writer;

pub(crate) use error::DiskError;
pub(crate) use folder::{Addresses, Folder, members_in};
pub(crate) use format::Owner;
pub(crate) use members_file::MembersFile;
pub(crate) use tail::Tail;
pub(crate) use writer::{Disk, DiskStatistics};
