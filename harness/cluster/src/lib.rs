//! The servers under test: makes, connects, crashes and calls them.
//!
//! `lab_harness::cluster` has the items for scenarios, and introduces them. The others are for the runner:
//! a [`Referee`] collects the verdict, and an [`Observer`] gets each [`Event`].
//!
//! No method waits while it holds a lock of the harness. Student code never runs on a thread of the
//! harness: every call to a server runs on a thread of that server.

#![forbid(unsafe_code)]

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
mod extensions;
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
mod voters;
mod wiretap;
mod world;

pub use aim::{discard, drop_all};
pub use calls::command;
pub use ctrler::{Admin, Ctrler, CtrlerCluster};
pub use dimension::{Choice, Choices, Dimension, Threshold};
pub use events::{AskedFor, ClientRequest, Event, Observer, ServerEvent};
pub use flag::Flag;
pub use group::{Group, GroupKind};
pub use kv::{Background, Client, Keys, Kv, KvCluster, KvSetup, join_all};
pub use kvsrv::{HeldMessage, LockClient, Locks, Pending, SingleServer, VersionedClient};
pub use lab::{Lab, Net};
pub use lab_rules::applied::{AppliedLog, Command, Committed};
pub use overload::cpu_time;
pub use rafts::{Cluster, Interval, Rafts, ServiceLag};
pub use referee::{Notes, Referee, ServerStatus};
pub use samples::PlayedEntry;
pub use scripted_peers::{Answer, Overtaken, PlayResult, ScriptedPeers};
pub(crate) use sharded::ShardNotes;
pub use sharded::{
    A, B, C, Crossing, KEYS, Recording, ShardGroup, ShardKv, ShardedCluster, ShardedSetup, Writers,
};
pub use steps::{Omission, Omissions};
pub use submission::{StudentCrate, Submission};
pub use wiretap::{RecordedMessage, Wiretap};
pub use world::World;
