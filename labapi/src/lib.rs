//! The contract of the lab: the things that a Raft and a key/value service get, and the methods
//! that they must have.
//!
//! The battery only uses a submission through these traits. `raft` and `kvraft` re-export the types
//! that they need.
//!
//! | a server gets | purpose |
//! |---|---|
//! | [`Persister`] | keeps state that survives a crash |
//! | `Vec<ClientEnd>` (`labrpc`) | calls each peer, by server number, from 0 |
//! | `Sender<ApplyMsg>` (`labrt`) | sends committed commands and snapshots to the service |
//! | [`Controller`], [`Directory`] | in part 4B: look up each [`Config`], and reach other groups by name |
//!
//! | a submission must have | methods |
//! |---|---|
//! | [`VersionedServer`], [`VersionedClerk`], [`VersionedStore`] | in lab 1: for a single server with versions, and its client |
//! | [`NamedLock`] | in lab 1: make, acquire, release |
//! | [`Raft`] | make, start, state, snapshot, kill; in lab 5 also transfer_leadership, confirm_read |
//! | [`KvServer`], [`KvClerk`] | for a replicated key/value service and its client |
//! | [`CtrlerServer`], [`CtrlerClerk`] | for the shard controller and its client |
//! | [`ShardKvServer`], [`ShardKvClerk`] | for one group of a sharded service, and its client |
//!
//! **Server numbers begin at 0, log indexes begin at 1**: the first command that a new cluster
//! commits has index 1.
//!
//! # The hosts' side
//! This crate does not tell a submission which clock, seed or scheduling policy it runs under. It
//! also gives no access to the network, the other servers or the run. `labrt-host` and
//! `labrpc-host` do that, and student manifests do not list them. A test of this crate proves that
//! a submission cannot name them.

#![forbid(unsafe_code)]

// Cargo warns about a dependency that no code names.
use lab_features as _;

mod apply_msg;
mod config;
mod ctrler;
pub mod extensions;
mod kv;
mod kvsrv;
mod persister;
mod raft;
mod shardkv;
mod shown_state;

pub use apply_msg::ApplyMsg;
pub use config::{Config, GroupId, Groups, NO_GROUP, SHARD_COUNT, shard_of};
pub use ctrler::{CtrlerClerk, CtrlerServer};
pub use kv::{KvClerk, KvServer};
pub use kvsrv::{
    NamedLock, PutOutcome, Versioned, VersionedClerk, VersionedServer, VersionedStore,
};
pub use persister::{Persister, SaveChange, SaveObserver};
pub use raft::{NotLeader, Raft, Started, State};
pub use shardkv::{Controller, Directory, ShardKvClerk, ShardKvServer};
