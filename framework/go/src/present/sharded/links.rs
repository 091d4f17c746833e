//! The names of the servers, and the ends through which a client calls them.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_cluster::{Group, GroupKind};
use labapi::{Directory, GroupId};
use labrpc::ClientEnd;
use labrpc_host::Network;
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

/// The ends of one client. Each is made at its first use, because groups are added during a run.
pub(super) struct Links {
    network: Network,
    machine: Machine,
    roster: Roster,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The ends by their names in the network.
    ends: BTreeMap<String, ClientEnd>,
    is_cut_off: bool,
}

impl Links {
    pub(super) fn new(network: &Network, machine: &Machine, roster: &Roster) -> Arc<Self> {
        let links = Self {
            network: network.clone(),
            machine: machine.clone(),
            roster: roster.clone(),
            state: Mutex::default(),
        };
        // The network knows a client's name only from its first end.
        links.make_end(&name_in_config(STORE, 0));
        Arc::new(links)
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
        let name = format!("{} -> {server}", self.machine.name());
        if let Some(end) = self.state.lock().ends.get(&name) {
            return end.clone();
        }
        let end = self.network.make_end_on(&self.machine, &name, &server);
        self.state.lock().ends.insert(name.clone(), end.clone());
        let is_cut_off = self.state.lock().is_cut_off;
        self.network.enable(&name, !is_cut_off);
        end
    }
}
