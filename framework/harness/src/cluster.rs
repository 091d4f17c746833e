//! The servers under test: makes, connects, crashes and calls them.
//!
//! A scenario gets a [`Lab`]. It makes groups of servers: a [`Cluster`] of Rafts, or a [`KvCluster`]
//! with its [`Client`]s. Both are a [`Group`], and all groups of a run share one [`World`].
//! Part 1 has a [`SingleServer`] with its [`VersionedClient`]s, and [`Locks`].
//! Part 4 has a [`CtrlerCluster`] with its [`Admin`]s, and a [`ShardedCluster`] of several groups.
//! [`ScriptedPeers`] tests one server alone, and a [`Wiretap`] records messages.

pub use lab_cluster::{
    A, Admin, Answer, AppliedLog, B, Background, C, Capability, Client, Cluster, Command, Crossing,
    CtrlerCluster, Dimension, Flag, Group, GroupKind, HeldMessage, Interval, KEYS, Keys, KvCluster,
    KvSetup, Lab, LockClient, Locks, Net, Overtaken, Pending, PlayResult, Rafts, RecordedMessage,
    Recording, ScriptedPeers, ServiceLag, ShardGroup, ShardedCluster, ShardedSetup, SingleServer,
    StudentCrate, Submission, VersionedClient, Wiretap, World, Writers, command, discard, drop_all,
    join_all,
};
