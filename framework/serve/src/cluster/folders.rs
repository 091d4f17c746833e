//! Checks the data folders of a cluster before any server starts. The servers check each other too,
//! but two with new folders could form a majority before they meet the third.

use std::path::{Path, PathBuf};

use crate::disk::members_in;
use crate::error::Error;
use crate::members::{FolderId, Members};

/// The data folder of `server`, in the folder of its cluster.
pub(super) fn for_server(folder: &Path, server: usize) -> PathBuf {
    folder.join(format!("server-{server}"))
}

/// Fails if a server lacks the folder that the others know, unless that one is among the `lost`.
/// Returns the lost folders of each server.
pub(super) fn check(
    folder: &Path,
    count: u8,
    lost: &[FolderId],
) -> Result<Vec<Vec<FolderId>>, Error> {
    let mut each = Vec::new();
    for me in 0..count {
        let stored = members_in(&for_server(folder, me.into()), me, count)?;
        each.push(stored.unwrap_or_else(|| Members::new(me.into(), count.into())));
    }
    let mut declared = Vec::new();
    for (server, own) in each.iter().enumerate() {
        let mut all = each.iter().fold(own.clone(), |all, other| all.joined_with(other));
        let mut its_lost = all.other_folders(server, own.own);
        its_lost.retain(|it| lost.contains(it));
        its_lost.iter().for_each(|it| all.declare_lost(server, *it));
        all.check(server, own.own).map_err(Error::WrongFolder)?;
        declared.push(its_lost);
    }
    Ok(declared)
}
