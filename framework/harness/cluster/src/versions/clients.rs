//! The shared state of a store's clients: the record of their operations, and a watch on their waits.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lab_history::versions::Operation;
use lab_rules::{Breach, Moment, Violation, seconds};
use labrpc_host::Event;
use labrt::thread;
use labrt::time::Duration;
use labrt_host::now;
use parking_lot::Mutex;

use super::client_log::ClientLog;
use crate::core::group::{Group, GroupKind};
use crate::core::lab::Lab;
use crate::core::world::World;

/// The time limit of every operation at a single server.
const LIMIT: Duration = Duration::from_secs(30);
/// The same at a replicated store, whose handlers may wait as long as a partition lasts.
const REPLICATED_LIMIT: Duration = Duration::from_secs(60);

/// The clients of one store. Clones are the same clients.
#[derive(Clone)]
pub struct Clients {
    pub(crate) world: Arc<World>,
    pub(crate) log: Arc<Mutex<ClientLog>>,
    /// The current call of each client.
    pub(super) waits: Arc<Mutex<BTreeMap<usize, Wait>>>,
    /// The clients whose calls have no limit at the moment.
    unlimited: Arc<Mutex<BTreeSet<usize>>>,
    /// A replicated store may have executed a request although its reply says to try another server.
    /// So its clerk may doubt any put.
    pub(super) is_replicated: bool,
}

/// A call that has not returned.
#[derive(Clone)]
pub(super) struct Wait {
    pub(super) since: Duration,
    pub(super) what: String,
    /// The violation if it never returns.
    pub(super) breach: Breach,
}

impl Clients {
    pub(crate) fn for_single_server(lab: &Lab) -> Self {
        Self::new(lab.world.clone(), false)
    }

    /// The future clients of the replicated store `group`.
    pub fn for_group<K: GroupKind>(group: &Group<K>) -> Self {
        let clients = Self::new(group.shared.world.clone(), true);
        clients.watch(group);
        clients
    }

    /// The future clients of a store with several groups. `is_of_store` tells their servers by name.
    pub fn for_groups(
        lab: &Lab,
        is_of_store: impl Fn(&str) -> bool + Send + Sync + 'static,
    ) -> Self {
        let clients = Self::new(lab.world.clone(), true);
        let log = clients.log.clone();
        let directory = lab.directory.clone();
        lab.network().tap(move |Event { stage, message, .. }| {
            if let Some(client) = directory.party(message.caller()).client()
                && is_of_store(message.called())
            {
                log.lock().see(client, *stage, message);
            }
        });
        clients
    }

    fn new(world: Arc<World>, is_replicated: bool) -> Self {
        Self {
            world,
            log: Arc::default(),
            waits: Arc::default(),
            unlimited: Arc::default(),
            is_replicated,
        }
    }

    /// Records the clients' messages to `group`, and ends the test when a call has waited for too long.
    pub(crate) fn watch<K: GroupKind>(&self, group: &Group<K>) {
        let log = self.log.clone();
        group.tap(move |stage, envelope| {
            if let Some(client) = envelope.client() {
                log.lock().see(client, stage, envelope.message);
            }
        });
        let limit = if self.is_replicated { REPLICATED_LIMIT } else { LIMIT };
        let referee = self.world.referee.clone();
        self.limit_waits(limit, move |hangs| referee.fail(hangs));
    }

    /// From now on, calls `fail` if a call has waited for longer than `limit`.
    pub fn limit_waits(&self, limit: Duration, fail: impl FnOnce(Violation) + Send + 'static) {
        let clients = self.clone();
        thread::spawn(move || fail(clients.first_late_call(limit)));
    }

    /// Runs `work`, during which a call of `client` may take any time, unless [`Pending`](super::Pending) waits for it.
    pub fn without_limit<T>(&self, client: usize, work: impl FnOnce() -> T) -> T {
        self.unlimited.lock().insert(client);
        let result = work();
        self.unlimited.lock().remove(&client);
        result
    }

    fn first_late_call(&self, limit: Duration) -> Violation {
        loop {
            thread::sleep(Duration::from_secs(1));
            let mut waits = self.waits.lock().clone();
            waits.retain(|client, _| !self.unlimited.lock().contains(client));
            let longest = waits.into_iter().min_by_key(|(_, wait)| wait.since);
            if let Some((client, wait)) = longest.filter(|(_, wait)| wait.since + limit < now()) {
                let expected = format!("every operation to end in under {}", seconds(limit));
                return wait.violation(client, expected).within(limit);
            }
        }
    }

    /// The gets and puts so far, in the order of their calls.
    pub fn operations(&self) -> Vec<Operation> {
        self.log.lock().history.operations.clone()
    }
}

impl Wait {
    pub(super) fn violation(&self, client: usize, expected: String) -> Violation {
        let Self { since, what, breach } = self;
        let seen = format!("client {client} has waited since {} for {what}", seconds(*since));
        Violation::new(*breach, expected, seen).recalling([Moment::Client(client, *since)])
    }
}
