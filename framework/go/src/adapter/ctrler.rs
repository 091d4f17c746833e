//! The servers, clerks and controllers of a Go `shardkv1`; `guest/lab/ctrler.go` is the other side.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use labapi::{Directory, GroupId, Persister};
use labrpc::ClientEnd;
use labrt_host::Place;

use super::client::Client;
use super::handle::{Handle, Setup};
use super::raft::Server;
use crate::wasm::protocol::{Call, Values};

/// The course's `ShardConfig`, without the names of the servers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ShardConfig {
    pub(crate) number: u64,
    /// The owner of each shard.
    pub(crate) owners: Vec<GroupId>,
    pub(crate) groups: BTreeSet<GroupId>,
}

impl ShardConfig {
    fn decode(values: &Values) -> Option<Self> {
        let mut numbers = values.numbers.iter().map(|number| number.cast_unsigned());
        let number = numbers.next()?;
        let shard_count = numbers.next()? as usize;
        let owners = numbers.by_ref().take(shard_count).collect();
        Some(Self { number, owners, groups: numbers.collect() })
    }
}

impl fmt::Display for ShardConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "configuration {} with the owners {:?}", self.number, self.owners)
    }
}

impl Server {
    pub(crate) fn shardgrp(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
        group: GroupId,
        directory: Arc<dyn Directory>,
        on_restore: impl Fn(Place) + Send + Sync + 'static,
    ) -> Self {
        let handles = vec![Handle::Directory(directory), Handle::Restores(Arc::new(on_restore))];
        let setup = Setup { peers, me, snapshot_above, group, handles };
        Self::new(Call::MakeShardServer, setup, persister)
    }
}

impl Client {
    /// A clerk of `shardkv1`, with a controller of its own for its queries.
    pub(crate) fn sharded(directory: Arc<dyn Directory>) -> Self {
        Self::with_directory(Call::MakeShardClerk, directory)
    }

    fn with_directory(constructor: Call, directory: Arc<dyn Directory>) -> Self {
        let handles = vec![Handle::Directory(directory)];
        Self::clerk(constructor, Setup { handles, ..Setup::default() })
    }
}

pub(crate) struct ShardCtrler(Client);

impl ShardCtrler {
    pub(crate) fn new(directory: Arc<dyn Directory>) -> Self {
        Self(Client::with_directory(Call::MakeShardCtrler, directory))
    }

    /// Calls `Query`. `None` if that returns nil.
    pub(crate) fn query(&self) -> Option<ShardConfig> {
        ShardConfig::decode(&self.0.call(Call::Query, Values::default()))
    }

    /// Computes the configuration that follows the last queried one if `group` joins with these `servers`.
    /// A group without servers leaves.
    pub(crate) fn plan(&self, group: GroupId, servers: Vec<String>) -> ShardConfig {
        let numbers = [group.cast_signed(), servers.len() as i64];
        let arguments = Values::new(&numbers, servers.into_iter().map(String::into_bytes));
        ShardConfig::decode(&self.0.call(Call::Plan, arguments)).expect("a plan is never nil")
    }

    /// Calls `InitConfig` with the planned configuration.
    pub(crate) fn init_config(&self) {
        self.0.call(Call::InitConfig, Values::default());
    }

    /// Calls `ChangeConfigTo` with the planned configuration.
    pub(crate) fn change_config(&self) {
        self.0.call(Call::ChangeConfig, Values::default());
    }

    pub(crate) fn init_controller(&self) {
        self.0.call(Call::InitController, Values::default());
    }
}
