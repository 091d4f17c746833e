//! A client: a clerk on its own machine, with connections to the servers.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use lab_history::{Action, KvInput};
use lab_messages::Party;
use labapi::{KvClerk, ShardKvClerk};
use labrpc::ClientEnd;
use labrpc_host::Stage;
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Machine, now};
use rand::seq::SliceRandom;

use super::cluster::KvCluster;
use crate::core::events::{ClientRequest, Event, end_of};
use crate::core::shard_notes::ShardNotes;
use crate::core::world::World;

/// A client of the service. It records each operation, and waits until it has finished.
pub struct Client {
    /// The number by which failure messages and the recorded history name the client.
    pub number: usize,
    machine: Machine,
    /// `None` only during an operation.
    clerk: Option<Clerk>,
    /// The longest pause before an operation.
    pause: Duration,
    pub(crate) world: Arc<World>,
}

/// The clerk of a service.
pub(crate) enum Clerk {
    Kv(Box<dyn KvClerk>),
    Sharded(Box<dyn ShardKvClerk>, ShardNotes),
}

impl Clerk {
    /// Does an operation of `client`. Returns the value that a get has read.
    fn operate(&mut self, client: usize, asked: &KvInput) -> Option<String> {
        let KvInput { key, action } = asked;
        let mut read = None;
        match self {
            Self::Kv(clerk) => match action {
                Action::Get => read = Some(clerk.get(key)),
                Action::Put(value) => clerk.put(key, value),
                Action::Append(value) => clerk.append(key, value),
            },
            Self::Sharded(clerk, shard_notes) => {
                shard_notes.begin_operation(client, asked);
                match action {
                    Action::Get => read = Some(clerk.get(key)),
                    Action::Put(value) => clerk.put(key, value),
                    Action::Append(value) => clerk.append(key, value),
                }
                shard_notes.end_operation(client);
            }
        }
        read
    }
}

impl World {
    /// Registers a new client, and returns its number and its machine.
    #[doc(hidden)]
    pub fn add_client(&self) -> (usize, Machine) {
        let number = self.client_count.fetch_add(1, Ordering::Relaxed);
        self.referee.with_findings(|findings| findings.setup.has_clients = true);
        if number == 0 {
            let attempts = self.referee.attempts.clone();
            self.network().tap(move |event| {
                if matches!(event.stage, Stage::RequestSent | Stage::ReplyDelivered) {
                    attempts.lock().see(event);
                }
            });
        }
        let name = format!("client {number}");
        self.directory.add(name.clone(), Party::Client(number));
        (number, Machine::new(name))
    }
}

impl KvCluster {
    /// Makes a client that can reach these servers. Its clerk gets an end for every server, in
    /// random order.
    pub fn client(&self, to: &[usize]) -> Client {
        let ((number, machine), mut ends) = self.add_client_with_ends();
        self.with_random(|random| ends.shuffle(random));
        let make_clerk = self.shared.kind.submission.make_clerk;
        let clerk = self.construct(&machine, move || make_clerk(ends));
        self.connect_client(number, to);
        let client = Client::new(self.shared.world.clone(), number, machine, Clerk::Kv(clerk));
        Client { pause: self.client_pause(), ..client }
    }

    /// Adds a client that reaches no server yet. Returns its number and its machine, and an end for
    /// each server in their order.
    #[doc(hidden)]
    pub fn add_client_with_ends(&self) -> ((usize, Machine), Vec<ClientEnd>) {
        let (number, machine) = self.add_client();
        let end = |server| {
            let end = self.network().make_end_on(
                &machine,
                &self.client_end_name(number, server),
                self.name(server),
            );
            if let Some(latency) = self.shared.kind.client_latency {
                self.set_latency(&machine.name(), self.name(server), latency);
            }
            end
        };
        let ends = self.all().map(end).collect();
        ((number, machine), ends)
    }

    /// The name of the end through which a client sends to a server. It stays the same when the
    /// server restarts.
    fn client_end_name(&self, client: usize, server: usize) -> String {
        format!("client {client} -> {}", self.name(server))
    }

    /// Lets client `number` reach only these servers.
    pub fn connect_client(&self, number: usize, to: &[usize]) {
        for server in self.all() {
            self.network().enable(&self.client_end_name(number, server), to.contains(&server));
        }
    }
}

impl Client {
    pub(crate) fn new(world: Arc<World>, number: usize, machine: Machine, clerk: Clerk) -> Self {
        Self { number, machine, clerk: Some(clerk), pause: Duration::ZERO, world }
    }

    /// Reads the value of `key`.
    pub fn get(&mut self, key: &str) -> String {
        self.operate(KvInput::get(key)).unwrap_or_default()
    }

    /// Reads a value that the service is allowed to have lost. Returns `None` if the value is
    /// empty. The history then accepts the read, whatever was written.
    pub fn get_unless_lost(&mut self, key: &str) -> Option<String> {
        self.operate_and_record(KvInput::get(key), |read| !read.is_empty())
    }

    /// Replaces the value of `key`.
    pub fn put(&mut self, key: &str, value: &str) {
        self.operate(KvInput::put(key, value));
    }

    /// Appends to the value of `key`.
    pub fn append(&mut self, key: &str, value: &str) {
        self.operate(KvInput::append(key, value));
    }

    fn operate(&mut self, asked: KvInput) -> Option<String> {
        self.operate_and_record(asked, |_| true)
    }

    /// Runs an operation, and adds it to the history. A value that it reads is recorded and
    /// returned only if `is_judged` accepts it.
    fn operate_and_record(
        &mut self,
        asked: KvInput,
        is_judged: fn(&str) -> bool,
    ) -> Option<String> {
        // The pause comes first, because the diagnosis blames the answer that has just arrived.
        if !self.pause.is_zero() {
            thread::sleep(self.world.random(Duration::ZERO..=self.pause));
        }
        let mut clerk = self.clerk.take().expect("a client does one operation at a time");
        self.world.referee().emit(|| Event::Calls(self.number, ClientRequest::Kv(asked.clone())));
        let number = self.world.history.lock().call(self.number, asked.clone(), now());
        let client = self.number;
        self.world.referee.attempts.lock().begin(client, self.machine.id(), now());
        let answer = self.machine.call("operation", move || {
            let read = clerk.operate(client, &asked);
            (clerk, read)
        });
        let (clerk, read) = answer.expect("nobody crashes a client");
        self.world.referee().emit(|| {
            Event::Returns(
                client,
                read.as_ref().map_or("done".to_owned(), |value| format!("got {}", end_of(value))),
            )
        });
        let read = read.filter(|value| is_judged(value));
        self.world.history.lock().end(number, read.clone(), now());
        self.clerk = Some(clerk);
        read
    }
}
