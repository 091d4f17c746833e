//! A client: a clerk on its own machine, with connections to the servers.

use std::sync::atomic::Ordering;

use labapi::KvClerk;
use labrpc::ClientEnd;
use labrt_host::{Machine, now};
use rand::seq::SliceRandom;

use super::cluster::KvCluster;
use crate::linearizability::{Action, KvInput};
use crate::messages::server_name;

/// A client of the service. It records each operation, and waits until it has finished.
pub struct Client {
    /// Messages and the recorded history name the client by this number.
    pub number: usize,
    machine: Machine,
    /// `None` only during an operation.
    clerk: Option<Box<dyn KvClerk>>,
    pub(in crate::cluster) cluster: KvCluster,
}

impl KvCluster {
    /// Makes a client that can reach these servers. Its clerk gets an end for every server, in
    /// random order.
    pub fn client(&self, to: &[usize]) -> Client {
        let number = self.shared.kind.client_count.fetch_add(1, Ordering::Relaxed);
        let name = format!("client {number}");
        let (machine, network) = (Machine::new(name.clone()), self.network());
        let end = |server| {
            let (end_name, to) = (end_name(number, server), server_name(server));
            let end = network.make_end_on(&machine, &end_name, &to);
            if let Some(latency) = self.shared.kind.client_latency {
                self.set_latency(&name, &to, latency);
            }
            end
        };
        let mut ends: Vec<ClientEnd> = self.all().map(end).collect();
        self.with_random(|random| ends.shuffle(random));
        let make_clerk = self.shared.kind.submission.make_clerk;
        let clerk = machine.call("make", move || make_clerk(ends));
        let clerk = clerk.expect("nobody crashes a client");
        self.connect_client(number, to);
        Client { number, machine, clerk: Some(clerk), cluster: self.clone() }
    }

    /// Lets client `number` reach only these servers.
    pub fn connect_client(&self, number: usize, to: &[usize]) {
        for server in self.all() {
            self.network().enable(&end_name(number, server), to.contains(&server));
        }
    }
}

impl Client {
    /// The name of its machine. Its requests have this name as their sender.
    pub fn name(&self) -> String {
        self.machine.name()
    }

    pub fn get(&mut self, key: &str) -> String {
        self.operate(KvInput::get(key)).unwrap_or_default()
    }

    pub fn put(&mut self, key: &str, value: &str) {
        self.operate(KvInput::put(key, value));
    }

    pub fn append(&mut self, key: &str, value: &str) {
        self.operate(KvInput::append(key, value));
    }

    fn operate(&mut self, asked: KvInput) -> Option<String> {
        let mut clerk = self.clerk.take().expect("a client does one operation at a time");
        let kv = &self.cluster.shared.kind;
        self.cluster.referee().tell(|trace| trace.operation_called(self.number, &asked));
        let number = kv.history.lock().call(self.number, asked.clone(), now());
        let answer = self.machine.call("operation", move || {
            let mut read = None;
            match &asked.action {
                Action::Get => read = Some(clerk.get(&asked.key)),
                Action::Put(value) => clerk.put(&asked.key, value),
                Action::Append(value) => clerk.append(&asked.key, value),
            }
            (clerk, read)
        });
        let (clerk, read) = answer.expect("nobody crashes a client");
        self.cluster.referee().tell(|trace| trace.operation_returned(self.number, read.as_deref()));
        kv.history.lock().end(number, read.clone(), now());
        self.clerk = Some(clerk);
        read
    }
}

/// The name of the end through which a client sends to a server. It stays the same when the server
/// restarts.
fn end_name(client: usize, server: usize) -> String {
    format!("client {client} -> server {server}")
}
