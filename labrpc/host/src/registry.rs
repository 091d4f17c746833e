//! The table of all ends and servers, and where each end leads. Settings use names; calls use
//! numbers, which are faster.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use crate::server::Server;

/// The number of a [`labrt_host::Machine`].
pub(crate) type MachineId = u32;

/// The names of the source and the destination of an end. All its messages share them.
pub(crate) struct Names {
    pub(crate) caller: String,
    pub(crate) called: String,
}

/// A sender or receiver of messages: a server, or the source of an end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct PartyId(u32);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EndId(u32);

struct Party {
    server: Option<Arc<Server>>,
    /// When this party's call with a long delay ends. See `State::no_answer_after`.
    waits_until: Duration,
}

pub(crate) struct End {
    pub(crate) names: Arc<Names>,
    pub(crate) source: PartyId,
    pub(crate) destination: PartyId,
    pub(crate) enabled: bool,
    pub(crate) machine: Option<MachineId>,
    /// Whether the end's machine has crashed, so its messages go nowhere.
    pub(crate) revoked: bool,
}

#[derive(Default)]
pub(crate) struct Registry {
    parties: Vec<Party>,
    party_by_name: BTreeMap<String, PartyId>,
    ends: Vec<End>,
    end_by_name: BTreeMap<String, EndId>,
    /// The ends that the crash of each machine will revoke.
    ends_by_machine: BTreeMap<MachineId, Vec<EndId>>,
    /// Servers that have crashed or were replaced. They stay here while a request may still use
    /// them: a timer event must not drop the last handle, because that can run a `Drop` in student
    /// code.
    retired: Vec<Arc<Server>>,
}

impl Registry {
    pub(crate) fn add_end(
        &mut self,
        name: &str,
        source: &str,
        destination: &str,
        machine: Option<MachineId>,
    ) -> EndId {
        let is_new = !self.end_by_name.contains_key(name);
        assert!(
            is_new,
            "an end named `{name}` exists already: each incarnation of a server needs fresh names"
        );
        let id = EndId(self.ends.len() as u32);
        let names = Arc::new(Names { caller: source.to_owned(), called: destination.to_owned() });
        let source = self.intern(source);
        let destination = self.intern(destination);
        self.ends.push(End { names, source, destination, enabled: false, machine, revoked: false });
        self.end_by_name.insert(name.into(), id);
        if let Some(machine) = machine {
            self.ends_by_machine.entry(machine).or_default().push(id);
        }
        id
    }

    pub(crate) fn end(&self, name: &str) -> EndId {
        let id = self.end_by_name.get(name);
        *id.unwrap_or_else(|| panic!("the network has no end named `{name}`"))
    }

    pub(crate) fn get_end(&self, id: EndId) -> &End {
        &self.ends[id.0 as usize]
    }

    pub(crate) fn enable(&mut self, name: &str, enabled: bool) {
        let id = self.end(name);
        self.ends[id.0 as usize].enabled = enabled;
    }

    /// Returns the ID of the party with this name, and adds the party if it is new.
    pub(crate) fn intern(&mut self, name: &str) -> PartyId {
        if let Some(&id) = self.party_by_name.get(name) {
            return id;
        }
        let id = PartyId(self.parties.len() as u32);
        self.parties.push(Party { server: None, waits_until: Duration::ZERO });
        self.party_by_name.insert(name.into(), id);
        id
    }

    pub(crate) fn party(&self, name: &str) -> PartyId {
        let id = self.party_by_name.get(name);
        *id.unwrap_or_else(|| panic!("the network knows no end and no server named `{name}`"))
    }

    /// When the call of party `id` that has a long delay ends.
    pub(crate) fn waits_until(&mut self, id: PartyId) -> &mut Duration {
        &mut self.parties[id.0 as usize].waits_until
    }

    /// The server that has this name now.
    pub(crate) fn server(&self, id: PartyId) -> Option<&Arc<Server>> {
        self.parties[id.0 as usize].server.as_ref()
    }

    /// Puts a server under this name, and removes the previous one. If the server's machine has
    /// already crashed, the name has no server.
    pub(crate) fn install(&mut self, name: &str, server: Arc<Server>) {
        let id = self.intern(name);
        let party = &mut self.parties[id.0 as usize];
        let (now, gone) =
            if server.machine.is_crashed() { (None, Some(server)) } else { (Some(server), None) };
        let before = std::mem::replace(&mut party.server, now);
        self.retired.extend(before.into_iter().chain(gone));
    }

    /// A machine has crashed: its ends send nothing more, and its servers are removed.
    pub(crate) fn revoke(&mut self, machine: MachineId) {
        for EndId(end) in self.ends_by_machine.remove(&machine).unwrap_or_default() {
            self.ends[end as usize].revoked = true;
        }
        for party in &mut self.parties {
            self.retired.extend(party.server.take_if(|server| server.machine.id() == machine));
        }
    }

    /// Takes the retired servers that no request uses any more. The caller drops them outside the
    /// lock.
    pub(crate) fn take_unused(&mut self) -> Vec<Arc<Server>> {
        self.retired.extract_if(.., |server| Arc::strong_count(server) == 1).collect()
    }
}
