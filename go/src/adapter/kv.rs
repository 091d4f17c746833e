//! The servers and clerks of a Go `kvraft`.

use std::sync::{Arc, Weak};
use std::time::Duration;

use labapi::{KvClerk, KvServer, Persister, Raft, State};
use labrpc::{ClientEnd, Service};
use parking_lot::Mutex;

use super::process::{Process, engine};
use super::raft::Server;
use crate::wasm::protocol::{Call, Values};

impl KvServer for Server {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
    ) -> Self {
        Self::new(Call::MakeServer, peers, me, persister, snapshot_above)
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

pub(crate) struct Clerk {
    process: Arc<Process>,
    number: i64,
}

/// All clerks of a run share a process, as in MIT's tests. Many take their IDs from a global counter.
fn process_of_clerks() -> Arc<Process> {
    static OF_RUN: Mutex<(u64, Weak<Process>)> = Mutex::new((0, Weak::new()));
    let existing = || {
        let (run, process) = &*OF_RUN.lock();
        if *run == engine().id { process.upgrade() } else { None }
    };
    existing().unwrap_or_else(|| {
        let new = Process::boot(Arc::default());
        // Another clerk may have been faster, if an `init` takes a lock.
        let process = existing().unwrap_or(new);
        *OF_RUN.lock() = (engine().id, Arc::downgrade(&process));
        process
    })
}

impl KvClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        let process = process_of_clerks();
        let ends @ [first, _] = process.add_ends(servers);
        // Some clerks take the current microsecond as their ID.
        labrt_host::sleep(Duration::from_micros(5 * (1 + first as u64 % 199)));
        let number = process.call(Call::MakeClerk, Values::new(&ends, [])).number(0);
        Self { process, number }
    }

    fn get(&mut self, key: &str) -> String {
        self.process.call(Call::Get, Values::new(&[self.number], [key.into()])).take_text(0)
    }

    fn put(&mut self, key: &str, value: &str) {
        self.process.call(Call::Put, Values::new(&[self.number], [key.into(), value.into()]));
    }

    fn append(&mut self, key: &str, value: &str) {
        self.process.call(Call::Append, Values::new(&[self.number], [key.into(), value.into()]));
    }
}
