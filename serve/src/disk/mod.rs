//! The real disk under a server's persister.
//!
//! * `folder` locks a data folder, and reads it. It changes no data
//! * `writer` makes each save durable, and `sync` waits for the disk
//! * `format` turns saves into blocks with checksums, and back
//! * `members_file` keeps the members of the cluster

mod error;
mod folder;
mod format;
mod members_file;
mod sync;
#[cfg(test)]
mod tests;
mod writer;

pub(crate) use error::DiskError;
pub(crate) use folder::{Addresses, Folder};
pub(crate) use format::Owner;
pub(crate) use members_file::MembersFile;
pub(crate) use writer::{Disk, DiskStatistics};
