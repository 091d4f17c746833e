//! The packages of a solution that can be tested.

use serde::{Deserialize, Serialize};

/// A testable package. Each is compiled into its own wasm module, so that a broken service does not
/// stop the tests of the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Package {
    KvSrv,
    Lock,
    Raft,
    KvRaft,
    ShardCtrler,
    /// This module also contains the shard controller.
    ShardKv,
}

impl Package {
    /// All packages in build order. Raft comes first, because the services need its field mapping.
    pub(crate) const ALL: [Self; 6] =
        [Self::Raft, Self::KvSrv, Self::Lock, Self::KvRaft, Self::ShardCtrler, Self::ShardKv];

    /// The package's name, as in `prepare/services.go`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::KvSrv => "kvsrv",
            Self::Lock => "lock",
            Self::Raft => "raft",
            Self::KvRaft => "kvraft",
            Self::ShardCtrler => "shardctrler",
            Self::ShardKv => "shardkv",
        }
    }

    /// The package's folder in the latest edition that has the package.
    pub(crate) fn folder(self) -> &'static str {
        match self {
            Self::KvSrv => "kvsrv1",
            Self::Lock => "kvsrv1/lock",
            _ => self.name(),
        }
    }

    pub(crate) fn has_raft(self) -> bool {
        !matches!(self, Self::KvSrv | Self::Lock)
    }

    /// Whether the package belongs to lab 1 or lab 4, which a solution may leave out.
    pub(crate) fn is_optional(self) -> bool {
        !matches!(self, Self::Raft | Self::KvRaft)
    }
}
