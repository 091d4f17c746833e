//! The shared state of a store's clients: the record of their operations, and a watch on their waits.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_history::versions::Operation;
use lab_rules::{Breach, Moment, Violation, seconds};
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

    fn new(world: Arc<World>, is_replicated: bool) -> Self {
        Self { world, log: Arc::default(), waits: Arc::default(), is_replicated }
    }

    /// Records the clients' messages to `group`, and ends the test when a call has waited for too long.
    pub(crate) fn watch<K: GroupKind>(&self, group: &Group<K>) {
        let log = self.log.clone();
        group.tap(move |stage, envelope| {
            if let Some(client) = envelope.client() {
                log.lock().see(client, stage, envelope.message);
            }
        });
        let clients = self.clone();
        thread::spawn(move || clients.watch_waits());
    }

    fn watch_waits(&self) {
        let limit = if self.is_replicated { REPLICATED_LIMIT } else { LIMIT };
        loop {
            thread::sleep(Duration::from_secs(1));
            let waits = self.waits.lock().clone();
            let longest = waits.into_iter().min_by_key(|(_, wait)| wait.since);
            if let Some((client, wait)) = longest.filter(|(_, wait)| wait.since + limit < now()) {
                let expected = format!("every operation to end in under {}", seconds(limit));
                self.world.referee.fail(wait.violation(client, expected).within(limit));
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
