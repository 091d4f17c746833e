//! The names of the servers, and the ends through which a client calls them.

use std::collections::BTreeMap;
use std::panic::Location;
use std::sync::Arc;
use std::time::Duration;

use lab_cluster::{Group, GroupKind};
use labapi::{Directory, GroupId};
use labrpc::{ClientEnd, MethodName, Transport};
use labrpc_host::{Delay, Network};
use labrt_host::Machine;
use parking_lot::{Mutex, RwLock};

/// The ID of the group in which the controllers keep the configurations.
pub(super) const STORE: GroupId = 0;

/// The name of a server in a configuration.
pub(super) fn name_in_config(group: GroupId, server: usize) -> String {
    format!("server-{group}-{server}")
}

/// The group and the number of each server, by its name in the network. Clones are the same roster.
#[derive(Clone, Default)]
pub(super) struct Roster(Arc<RwLock<BTreeMap<String, (GroupId, usize)>>>);

impl Roster {
    pub(super) fn add<K: GroupKind>(&self, id: GroupId, group: &Group<K>) {
        let servers = group.all().map(|server| (group.name(server).to_owned(), (id, server)));
        self.0.write().extend(servers);
    }

    pub(super) fn server(&self, name: &str) -> Option<(GroupId, usize)> {
        self.0.read().get(name).copied()
    }

    pub(super) fn group_of(&self, name: &str) -> Option<GroupId> {
        self.server(name).map(|(group, _)| group)
    }

    fn name_in_network(&self, name: &str) -> Option<String> {
        let servers = self.0.read();
        let found = servers.iter().find(|(_, (id, server))| name_in_config(*id, *server) == name);
        found.map(|(in_network, _)| in_network.clone())
    }
}

/// The ends of one client, or of a server that calls other groups. Each is made at its first use, because groups are added during a run.
pub(super) struct Links {
    network: Network,
    machine: Machine,
    roster: Roster,
    state: Mutex<State>,
    /// The requests of a clerk's current operation. `None` for any other caller.
    request_count: Arc<Mutex<Option<u32>>>,
}

#[derive(Default)]
struct State {
    /// The ends by their names in the network.
    ends: BTreeMap<String, ClientEnd>,
    is_cut_off: bool,
}

impl Links {
    pub(super) fn new(network: &Network, machine: &Machine, roster: &Roster) -> Arc<Self> {
        Arc::new(Self {
            network: network.clone(),
            machine: machine.clone(),
            roster: roster.clone(),
            state: Mutex::default(),
            request_count: Arc::default(),
        })
    }

    /// Notes that the client begins a get or a put. Only these can be slowed down.
    pub(super) fn begin_operation(&self) {
        *self.request_count.lock() = Some(0);
    }

    pub(super) fn disconnect(&self) {
        self.set_cut_off(true);
    }

    pub(super) fn connect(&self) {
        self.set_cut_off(false);
    }

    fn set_cut_off(&self, is_cut_off: bool) {
        self.state.lock().is_cut_off = is_cut_off;
        let names: Vec<_> = self.state.lock().ends.keys().cloned().collect();
        names.iter().for_each(|name| self.network.enable(name, !is_cut_off));
    }
}

impl Directory for Links {
    fn make_end(&self, server: &str) -> ClientEnd {
        // A call to an unknown name gets no reply, as in MIT's tests.
        let server = self.roster.name_in_network(server).unwrap_or_else(|| format!("`{server}`"));
        let name = format!("{}, machine {} -> {server}", self.machine.name(), self.machine.id());
        if let Some(end) = self.state.lock().ends.get(&name) {
            return end.clone();
        }
        let end = ClientEnd::new(Arc::new(Throttled {
            end: self.network.make_end_on(&self.machine, &name, &server),
            network: self.network.clone(),
            link: [self.machine.name(), server],
            request_count: self.request_count.clone(),
        }));
        self.state.lock().ends.insert(name.clone(), end.clone());
        let is_cut_off = self.state.lock().is_cut_off;
        self.network.enable(&name, !is_cut_off);
        end
    }
}

/// An end that becomes slow for the rest of an operation that has sent many requests. While a shard is frozen,
/// a clerk without pauses would otherwise put hundreds of requests into a log in each second.
struct Throttled {
    end: ClientEnd,
    network: Network,
    /// The names of the client and of the server.
    link: [String; 2],
    request_count: Arc<Mutex<Option<u32>>>,
}

impl Transport for Throttled {
    fn call(
        &self,
        method: MethodName,
        args: Vec<u8>,
        place: &'static Location<'static>,
    ) -> Option<Vec<u8>> {
        const FAST_REQUESTS: u32 = 100;
        // MIT's unreliable network also delays a request that long, so a clerk must allow for it.
        const SLOW: Duration = Duration::from_millis(25);
        if let Some(count) = &mut *self.request_count.lock() {
            *count += 1;
            let latency = (*count > FAST_REQUESTS).then(|| Delay::uniform(SLOW, SLOW));
            let [client, server] = &self.link;
            self.network.set_link_latency(client, server, latency);
        }
        Transport::call(&self.end, method, args, place)
    }
}
