//! The servers under test: makes, connects, crashes and calls them.
//!
//! A scenario gets a [`Lab`]. It makes groups of servers: a [`Cluster`] of Rafts, or a [`KvCluster`]
//! with its [`Client`]s. Both are a [`Group`], and all groups of a run share one [`World`].
//! Part 1 has a [`SingleServer`] with its [`VersionedClient`]s, and [`Locks`].
//! Part 4 has a [`CtrlerCluster`] with its [`Admin`]s, and a [`ShardedCluster`] of several groups.
//! [`ScriptedPeers`] tests one server alone, and a [`Wiretap`] records messages.
//!
//! No method waits while it holds a lock of the harness. Student code never runs on a thread of the
//! harness: every call to a server runs on a thread of that server.

mod agreement;
mod aim;
mod attempts;
mod calls;
mod catch_up;
mod ctrler;
mod dimension;
mod events;
mod expect_log;
mod expect_votes;
mod flag;
mod group;
mod kv;
mod kvsrv;
mod lab;
mod leader_changes;
mod leaders;
mod links;
mod memory;
mod observed;
mod overload;
mod rafts;
mod referee;
mod samples;
mod script_fit;
mod scripted_peers;
mod server;
mod sharded;
mod steps;
mod stored;
mod submission;
mod wiretap;
mod world;

pub use crate::rules::applied::{AppliedLog, Command, Committed};
pub use aim::{discard, drop_all};
pub use calls::command;
pub(crate) use ctrler::Ctrler;
pub use ctrler::{Admin, CtrlerCluster};
pub use dimension::Dimension;
pub(crate) use dimension::{Choice, Choices};
pub(crate) use events::{ClientRequest, Event, Observer, ServerEvent};
pub use flag::Flag;
pub use group::{Group, GroupKind};
pub(crate) use kv::Kv;
pub use kv::{Background, Client, Keys, KvCluster, KvSetup, join_all};
pub use kvsrv::{HeldMessage, LockClient, Locks, Pending, SingleServer, VersionedClient};
pub use lab::{Lab, Net};
pub(crate) use overload::cpu_time;
pub use rafts::{Cluster, Interval, Rafts, ServiceLag};
pub(crate) use referee::{Notes, Referee, ServerStatus};
pub use samples::PlayedEntry;
pub use scripted_peers::{Answer, Overtaken, PlayResult, ScriptedPeers};
pub use sharded::{
    A, B, C, Crossing, KEYS, Recording, ShardGroup, ShardedCluster, ShardedSetup, Writers,
};
pub(crate) use sharded::{ShardKv, ShardNotes};
pub use steps::Omission;
pub(crate) use steps::Omissions;
pub use submission::{StudentCrate, Submission};
pub use wiretap::{RecordedMessage, Wiretap};
pub use world::World;
