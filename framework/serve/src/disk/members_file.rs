//! The file with the members of the cluster. `docs/real-cluster.md` has its format.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::error::DiskError;
use super::format::Owner;
use super::sync::{sync_file, sync_folder};
use crate::members::Members;

pub(super) const MEMBERS_FILE: &str = "raftlab.members";
const FORMAT: u64 = 2;

#[derive(Serialize, Deserialize)]
struct Stored<T> {
    format: u64,
    members: T,
}

#[derive(Debug)]
pub(crate) struct MembersFile {
    folder: PathBuf,
}

impl MembersFile {
    pub(crate) fn new(folder: &Path) -> Self {
        Self { folder: folder.to_owned() }
    }

    /// Reads the members. Returns `None` for a folder of release 0.6.0, which has no such file.
    pub(super) fn read(&self, owner: Owner) -> Result<Option<Members>, DiskError> {
        let path = self.folder.join(MEMBERS_FILE);
        match fs::read(&path) {
            Ok(bytes) => {
                decode(&bytes, owner).map(Some).map_err(|why| DiskError::Members { path, why })
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(source) => Err(DiskError::Open { path, source }),
        }
    }

    /// Replaces the file atomically, and returns when it is on the disk.
    pub(crate) fn write(&self, members: &Members) -> Result<(), DiskError> {
        let path = self.folder.join(MEMBERS_FILE);
        let write = || {
            let new = self.folder.join(format!("{MEMBERS_FILE}.new"));
            let mut file = File::create(&new)?;
            file.write_all(&serde_json::to_vec(&Stored { format: FORMAT, members })?)?;
            sync_file(&file)?;
            fs::rename(new, &path)?;
            sync_folder(&self.folder)
        };
        write().map_err(|source| DiskError::Write { path, source })
    }
}

fn decode(bytes: &[u8], owner: Owner) -> Result<Members, String> {
    let damaged = |error| format!("is damaged: {error}");
    let stored: Stored<serde_json::Value> = serde_json::from_slice(bytes).map_err(damaged)?;
    if !(1..=FORMAT).contains(&stored.format) {
        return Err(format!(
            "has format {}, and this release reads only formats 1 to {FORMAT}",
            stored.format
        ));
    }
    let mut members: Members = serde_json::from_value(stored.members).map_err(damaged)?;
    let me = owner.me as usize;
    if stored.format == 1 {
        // Format 1 declares no folder lost. Its cluster has accepted this one in place of the others.
        for earlier in members.other_folders(me, members.own) {
            members.declare_lost(me, earlier);
        }
    }
    let fits =
        members.server_count() as u64 == owner.server_count && members.knows(me, members.own);
    if fits { Ok(members) } else { Err(format!("does not belong to {owner}")) }
}
