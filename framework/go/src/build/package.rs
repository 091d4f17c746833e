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
    Rsm,
    /// This module also contains `rsm`.
    KvRaft1,
    ShardCtrler,
    /// This module also contains the shard controller.
    ShardKv,
    /// This module also contains `rsm`, the groups, the controller and its store.
    ShardKv1,
}

impl Package {
    /// All packages in build order. Raft comes first, because the services need its field mapping.
    pub(crate) const ALL: [Self; 9] = [
        Self::Raft,
        Self::KvSrv,
        Self::Lock,
        Self::KvRaft,
        Self::Rsm,
        Self::KvRaft1,
        Self::ShardCtrler,
        Self::ShardKv,
        Self::ShardKv1,
    ];

    /// The package's name, as in `prepare/services.go`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::KvSrv => "kvsrv",
            Self::Lock => "lock",
            Self::Raft => "raft",
            Self::KvRaft => "kvraft",
            Self::Rsm => "rsm",
            Self::KvRaft1 => "kvraft1",
            Self::ShardCtrler => "shardctrler",
            Self::ShardKv => "shardkv",
            Self::ShardKv1 => "shardkv1",
        }
    }

    /// The package's folder in the latest edition that has the package.
    pub(crate) fn folder(self) -> &'static str {
        match self {
            Self::KvSrv => "kvsrv1",
            Self::Lock => "kvsrv1/lock",
            Self::Rsm => "kvraft1/rsm",
            _ => self.name(),
        }
    }

    /// Whether `word` is the name or the folder of this package in some edition.
    pub(crate) fn is_called(self, word: &str) -> bool {
        let other = match self {
            Self::Raft => "raft1",
            Self::KvRaft => "kvraft1",
            Self::KvRaft1 => "kvraft",
            Self::ShardCtrler => "shardmaster",
            Self::ShardKv => "shardkv1",
            Self::ShardKv1 => "shardkv",
            Self::KvSrv | Self::Lock | Self::Rsm => self.folder(),
        };
        let word = word.trim_start_matches("./").trim_end_matches('/');
        [self.name(), other].iter().any(|name| name.eq_ignore_ascii_case(word))
    }

    /// Whether the package's keys have versions, so that a put has an outcome.
    pub(crate) fn has_versions(self) -> bool {
        matches!(self, Self::KvSrv | Self::Lock | Self::KvRaft1 | Self::ShardKv1)
    }

    pub(crate) fn has_raft(self) -> bool {
        !matches!(self, Self::KvSrv | Self::Lock)
    }

    /// Whether the package belongs to lab 1 or to a sharded service, which a solution may leave out.
    pub(crate) fn is_optional(self) -> bool {
        !matches!(self, Self::Raft | Self::KvRaft | Self::Rsm | Self::KvRaft1)
    }
}
