//! Starts, connects, crashes and calls the servers under test.
//!
//! `lab_harness::cluster` re-exports and introduces the items that scenarios use. The others are
//! for the runner: a [`Referee`] collects the data for the verdict, and an [`Observer`] gets each
//! [`Event`].
//!
//! `core` serves every lab. `kvsrv`, `raft`, `kv` and `ctrler` each add one kind of group.
//! `scripted` builds on `raft`, `kvsrv` on the clients in `versions`, and `sharded` on `kv` and `ctrler`.
//!
//! No method waits while it holds a lock of the harness. Student code never runs on a thread of the
//! harness: every call to a server runs on a thread of that server.

#![forbid(unsafe_code)]

mod capability;
mod core;
mod ctrler;
mod kv;
mod kvsrv;
mod raft;
mod scripted;
mod sharded;
mod submission;
mod versions;

pub use lab_rules::applied::{AppliedLog, Command, Committed};

pub use self::capability::Capability;
pub use self::core::dimension::{Choice, Choices, Dimension, Threshold};
pub use self::core::events::{AskedFor, ClientRequest, Event, Observer, ServerEvent};
pub use self::core::findings::{Findings, ServerStatus, Setup};
pub use self::core::flag::Flag;
pub use self::core::group::{Group, GroupKind};
pub use self::core::lab::{Lab, Net};
pub use self::core::overload::cpu_time;
pub use self::core::referee::Referee;
pub use self::core::settings::{Criteria, OnMinor, Trial};
pub use self::core::shard_notes::ShardNotes;
pub use self::core::state_size::{Measure, StateSize};
pub use self::core::steps::{Omission, Omissions};
pub use self::core::world::World;
pub use self::ctrler::{Admin, Ctrler, CtrlerCluster};
pub use self::kv::{Background, Client, Keys, Kv, KvCluster, KvSetup, join_all};
pub use self::kvsrv::{HeldMessage, LockClient, Locks, SingleServer};
pub use self::raft::calls::command;
pub use self::raft::cluster::{Cluster, Interval, Rafts, ServiceLag};
pub use self::raft::targeting::{discard, drop_all};
pub use self::raft::wiretap::{RecordedMessage, Wiretap};
pub use self::scripted::peers::{Overtaken, PlayResult, ScriptedPeers};
pub use self::scripted::requests::Answer;
pub use self::scripted::samples::PlayedEntry;
pub use self::sharded::{
    A, B, C, Crossing, KEYS, Recording, ShardGroup, ShardKv, ShardedCluster, ShardedSetup, Writers,
};
pub use self::submission::{StudentCrate, Submission};
pub use self::versions::{Caller, Clients, Pending, VersionedClient};
