//! The reference clerks, changed to return arbitrary values and to disobey some calls.

use std::sync::Arc;

use labapi::{Config, Controller, CtrlerClerk, Directory, GroupId, Groups, KvClerk, ShardKvClerk};
use labrpc::ClientEnd;

use super::whim::{Whim, pick};

pub(crate) struct WildClerk(kvraft::Clerk, Whim);

impl KvClerk for WildClerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self(KvClerk::make(servers), Whim::draw())
    }

    fn get(&mut self, key: &str) -> String {
        self.1.text(0, self.0.get(key))
    }

    fn put(&mut self, key: &str, value: &str) {
        self.0.put(&self.1.text(1, key.to_owned()), &self.1.text(2, value.to_owned()));
    }

    fn append(&mut self, key: &str, value: &str) {
        if !self.1.strikes(3) {
            self.0.append(key, &self.1.text(2, value.to_owned()));
        }
    }
}

pub(crate) struct WildShardClerk(shardkv::Clerk, Whim);

impl ShardKvClerk for WildShardClerk {
    fn make(controller: Arc<dyn Controller>, directory: Arc<dyn Directory>) -> Self {
        let whim = Whim::draw();
        let mut number = 0;
        whim.number(4, &mut number);
        controller.query(Some(number));
        Self(ShardKvClerk::make(controller, directory), whim)
    }

    fn get(&mut self, key: &str) -> String {
        self.1.text(0, self.0.get(key))
    }

    fn put(&mut self, key: &str, value: &str) {
        self.0.put(&self.1.text(1, key.to_owned()), &self.1.text(2, value.to_owned()));
    }

    fn append(&mut self, key: &str, value: &str) {
        if !self.1.strikes(3) {
            self.0.append(key, &self.1.text(2, value.to_owned()));
        }
    }
}

pub(crate) struct WildCtrlerClerk(shardctrler::Clerk, Whim);

impl CtrlerClerk for WildCtrlerClerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self(CtrlerClerk::make(servers), Whim::draw())
    }

    fn query(&mut self, number: Option<u64>) -> Config {
        let mut config = self.0.query(number);
        self.1.number(0, &mut config.number);
        config.shards.iter_mut().for_each(|owner| self.1.number(1, owner));
        if self.1.strikes(2) {
            config.groups.clear();
        }
        if self.1.strikes(3) {
            config.groups.insert(pick(&[0, 100, u64::MAX]), pick(&[vec![], vec![String::new()]]));
        }
        config
    }

    fn join(&mut self, groups: Groups) {
        if !self.1.strikes(4) {
            self.0.join(groups);
        }
    }

    fn leave(&mut self, groups: &[GroupId]) {
        if !self.1.strikes(5) {
            self.0.leave(groups);
        }
    }

    fn move_shard(&mut self, shard: usize, mut group: GroupId) {
        self.1.number(6, &mut group);
        self.0.move_shard(shard, group);
    }
}
