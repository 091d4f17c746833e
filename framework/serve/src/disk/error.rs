//! Why a data folder cannot be used.

use std::io;
use std::path::PathBuf;

use super::format::{Flaw, Owner};
use crate::members::FolderId;

#[derive(Debug, thiserror::Error)]
pub(crate) enum DiskError {
    #[error("cannot open {path}: {source}\nmeans   the server did not start; no data was changed")]
    Open { path: PathBuf, source: io::Error },

    #[error(
        "another process is using the folder {path}\n\
         run     the same command with a folder of its own in --data, or stop that process\n\
         means   the server did not start; no data was changed"
    )]
    InUse { path: PathBuf },

    #[error(
        "{path} {flaw}\n\
         means   the server did not start; no data was changed. A server that forgets its data \
         can make\n        its cluster lose writes, so read docs/real-cluster.md before you delete it"
    )]
    Unreadable { path: PathBuf, flaw: Flaw },

    #[error(
        "{path} belongs to {found}, and this is {expected}\n\
         run     the same command with this server's own folder in --data\n\
         means   the server did not start; no data was changed"
    )]
    OtherServer { path: PathBuf, found: Owner, expected: Owner },

    #[error(
        "{path} was written with other addresses in --peers, so it may belong to another cluster\n\
         run     the same command with this server's own folder in --data; or with --moved, if it \
         is the same cluster at new addresses\n\
         means   the server did not start; no data was changed"
    )]
    OtherCluster { path: PathBuf },

    #[error(
        "{path} {why}\n\
         run     the same command without that file. The folder then gets a new ID, and the server \
         asks for --lost-folder\n\
         means   the server did not start; no data was changed"
    )]
    Members { path: PathBuf, why: String },

    #[error(
        "{path} is the folder {id}, which --lost-folder declares lost\n\
         run     the same command without `--lost-folder {id}`\n\
         means   the server did not start; no data was changed"
    )]
    NotLost { path: PathBuf, id: FolderId },

    #[error(
        "cannot save to {path}: {source}\n\
         run     the same command again, when the disk has room and can be written\n\
         means   the server has stopped; the file has each save that anybody has learned of"
    )]
    Write { path: PathBuf, source: io::Error },
}
