//! The servers and clerks of a Go `shardctrler` and `shardkv`.

use std::sync::Arc;

use labapi::{
    Config, Controller, CtrlerClerk, CtrlerServer, Directory, GroupId, Groups, KvClerk, Persister,
    Raft, ShardKvClerk, ShardKvServer, State,
};
use labrpc::{ClientEnd, Service};

use super::client::Client;
use super::config;
use super::handle::{Handle, Setup};
use super::raft::Server;
use crate::wasm::protocol::{Call, Values};

impl CtrlerServer for Server {
    fn make(peers: Vec<ClientEnd>, me: usize, persister: Arc<Persister>) -> Self {
        Self::new(Call::MakeController, Setup { peers, me, ..Setup::default() }, persister)
    }

    fn services(&self) -> Vec<Service> {
        Raft::services(self)
    }

    fn state(&self) -> State {
        Raft::state(self)
    }

    fn kill(&self) {
        Raft::kill(self);
    }
}

impl CtrlerClerk for Client {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self::clerk(Call::MakeControllerClerk, Setup { peers: servers, ..Setup::default() })
    }

    fn query(&mut self, number: Option<u64>) -> Config {
        let number = number.map_or(-1, |number| i64::try_from(number).unwrap_or(i64::MAX));
        config::decode(self.call(Call::Query, Values::new(&[number], [])))
    }

    fn join(&mut self, groups: Groups) {
        let mut arguments = Values::default();
        config::add_groups(&mut arguments, groups);
        self.call(Call::Join, arguments);
    }

    fn leave(&mut self, groups: &[GroupId]) {
        let mut arguments = Values::new(&[groups.len() as i64], []);
        arguments.numbers.extend(groups.iter().map(|group| group.cast_signed()));
        self.call(Call::Leave, arguments);
    }

    fn move_shard(&mut self, shard: usize, group: GroupId) {
        self.call(Call::Move, Values::new(&[shard as i64, group.cast_signed()], []));
    }
}

impl ShardKvServer for Server {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
        group: GroupId,
        controller: Arc<dyn Controller>,
        directory: Arc<dyn Directory>,
    ) -> Self {
        let handles = vec![Handle::Controller(controller), Handle::Directory(directory)];
        Self::new(Call::MakeServer, Setup { peers, me, snapshot_above, group, handles }, persister)
    }

    fn services(&self) -> Vec<Service> {
        Raft::services(self)
    }

    fn state(&self) -> State {
        Raft::state(self)
    }

    fn kill(&self) {
        Raft::kill(self);
    }
}

impl ShardKvClerk for Client {
    fn make(controller: Arc<dyn Controller>, directory: Arc<dyn Directory>) -> Self {
        let handles = vec![Handle::Controller(controller), Handle::Directory(directory)];
        Self::clerk(Call::MakeClerk, Setup { handles, ..Setup::default() })
    }

    fn get(&mut self, key: &str) -> String {
        KvClerk::get(self, key)
    }

    fn put(&mut self, key: &str, value: &str) {
        KvClerk::put(self, key, value);
    }

    fn append(&mut self, key: &str, value: &str) {
        KvClerk::append(self, key, value);
    }
}
