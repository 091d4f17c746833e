//! The servers and clerks of a Go `kvraft`.

use std::sync::Arc;

use labapi::{KvClerk, KvServer, Persister, Raft, State};
use labrpc::{ClientEnd, Service};

use super::client::Client;
use super::handle::Setup;
use super::raft::Server;
use crate::wasm::protocol::{Call, Values};

impl KvServer for Server {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
    ) -> Self {
        Self::new(
            Call::MakeServer,
            Setup { peers, me, snapshot_above, ..Setup::default() },
            persister,
        )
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

impl KvClerk for Client {
    fn make(servers: Vec<ClientEnd>) -> Self {
        Self::clerk(Call::MakeClerk, Setup { peers: servers, ..Setup::default() })
    }

    fn get(&mut self, key: &str) -> String {
        self.call(Call::Get, Values::new(&[], [key.into()])).take_text(0)
    }

    fn put(&mut self, key: &str, value: &str) {
        self.call(Call::Put, Values::new(&[], [key.into(), value.into()]));
    }

    fn append(&mut self, key: &str, value: &str) {
        self.call(Call::Append, Values::new(&[], [key.into(), value.into()]));
    }
}
