//! Small key/value services that break one rule each. Server 0 does all the work, and there is no
//! Raft.

use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::sync::Arc;

use labapi::{ApplyMsg, KvClerk, KvServer, Persister, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use serde::{Deserialize, Serialize};

use crate::idle::Behaviour;
pub(crate) use crate::idle::submission;

/// The bugs of a service with one server.
pub(crate) trait Bug: Send + Sync + 'static {
    /// How long an operation takes.
    const TAKES: Duration = Duration::ZERO;
    /// Whether the service applies a duplicate of a request again (K3).
    const REPEATS: bool = false;
    /// Whether a get returns an old value (K1).
    const STALE: bool = false;
    /// Whether every server answers, each from a map of its own (K1).
    const ALONE: bool = false;
}

/// Correct, as long as no message is lost and no server crashes.
pub(crate) struct Nothing;
impl Bug for Nothing {}

/// Applies each request as often as it arrives (K3).
pub(crate) struct Repeats;
impl Bug for Repeats {
    const REPEATS: bool = true;
}

/// Sometimes reads old values (K1).
pub(crate) struct Stale;
impl Bug for Stale {
    const STALE: bool = true;
}

/// Every server has a map of its own (K1).
pub(crate) struct SeparateMaps;
impl Bug for SeparateMaps {
    const ALONE: bool = true;
}

/// Takes too long for each operation (K10).
pub(crate) struct Slow;
impl Bug for Slow {
    const TAKES: Duration = Duration::from_millis(50);
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Request {
    client: u64,
    number: u64,
    key: String,
    write: Option<Write>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum Write {
    Put(String),
    Append(String),
}

labrpc::service! {
    /// Runs operations.
    pub(crate) trait Operations {
        /// Returns the value that was read, or `None` if the clerk must ask another server.
        fn operate(&self, request: Request) -> Option<String>;
    }
    /// Sends operations.
    pub(crate) client OperationsClient;
}

/// A server with bug `M`.
pub(crate) struct Server<M>(Arc<Shared<M>>);

struct Shared<M> {
    me: usize,
    map: Mutex<Map>,
    mistake: PhantomData<M>,
}

#[derive(Default)]
struct Map {
    values: BTreeMap<String, String>,
    old_values: BTreeMap<String, String>,
    last: BTreeMap<u64, u64>,
    count: u64,
}

impl<M: Bug> Operations for Shared<M> {
    fn operate(&self, request: Request) -> Option<String> {
        if self.me != 0 && !M::ALONE {
            return None;
        }
        if !M::TAKES.is_zero() {
            thread::sleep(M::TAKES);
        }
        let Request { client, number, key, write } = request;
        let map = &mut *self.map.lock();
        map.count += 1;
        let known = map.last.insert(client, number) == Some(number) && !M::REPEATS;
        let value = map.values.entry(key.clone()).or_default();
        let write = if known { None } else { write };
        match write {
            Some(Write::Put(new)) => *value = new,
            Some(Write::Append(more)) => value.push_str(&more),
            None if M::STALE && map.count.is_multiple_of(50) => {
                return Some(map.old_values.get(&key).cloned().unwrap_or_default());
            }
            None => {}
        }
        if map.count.is_multiple_of(20) {
            map.old_values = map.values.clone();
        }
        map.values.get(&key).cloned()
    }
}

impl<M: Bug> KvServer for Server<M> {
    fn make(_: Vec<ClientEnd>, me: usize, _: Arc<Persister>, _: Option<usize>) -> Self {
        Self(Arc::new(Shared { me, map: Mutex::default(), mistake: PhantomData }))
    }

    fn services(&self) -> Vec<Service> {
        vec![self.0.clone().into_service()]
    }

    fn state(&self) -> State {
        State { term: 1, is_leader: self.0.me == 0 }
    }

    fn kill(&self) {}
}

/// Tries one server after another.
pub(crate) struct Clerk {
    servers: Vec<OperationsClient>,
    client: u64,
    number: u64,
}

impl Clerk {
    fn operate(&mut self, key: &str, write: Option<Write>) -> String {
        self.number += 1;
        loop {
            for server in &self.servers {
                let key = key.to_owned();
                let write = write.clone();
                let request = Request { client: self.client, number: self.number, key, write };
                if let Ok(Some(value)) = server.operate(&request) {
                    return value;
                }
            }
        }
    }
}

impl KvClerk for Clerk {
    fn make(servers: Vec<ClientEnd>) -> Self {
        let servers = servers.into_iter().map(OperationsClient::new).collect();
        Self { servers, client: labrt::rand::random(), number: 0 }
    }

    fn get(&mut self, key: &str) -> String {
        self.operate(key, None)
    }

    fn put(&mut self, key: &str, value: &str) {
        self.operate(key, Some(Write::Put(value.to_owned())));
    }

    fn append(&mut self, key: &str, value: &str) {
        self.operate(key, Some(Write::Append(value.to_owned())));
    }
}

/// A placeholder. The service uses no Raft, but a submission for lab 3 must name one.
pub(crate) struct NoRaft;

impl Behaviour for NoRaft {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        Self
    }
}
