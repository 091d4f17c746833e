//! The handles that a server or a clerk gets: to the controller, and to the servers of all groups.

use std::collections::BTreeMap;
use std::sync::Arc;

use labapi::{Config, Controller, CtrlerClerk, Directory, GroupId};
use labrpc::ClientEnd;
use labrpc_host::Network;
use labrt_host::Machine;
use parking_lot::Mutex;

use super::script::{Script, ScriptedController};
use crate::core::events::{Event, Observer};
use crate::ctrler::CtrlerCluster;
use crate::submission::{Handles, MakeCtrlerClerk};

/// The data from which handles are made. It holds no [`Network`], because the network owns the
/// servers.
pub(super) struct Wiring {
    server_names: Mutex<Vec<String>>,
    pub(super) script: Arc<Mutex<Script>>,
    /// The servers that a new client does not reach, by their group.
    pub(super) hidden: Mutex<Vec<(GroupId, Vec<usize>)>>,
    /// The submission's own controller, if it replaces the script.
    pub(super) ctrler: Option<OwnCtrler>,
    observer: Option<Arc<dyn Observer>>,
}

pub(super) struct OwnCtrler {
    pub(super) server_names: Vec<String>,
    make_clerk: MakeCtrlerClerk,
}

impl Wiring {
    pub(super) fn new(ctrler: Option<&CtrlerCluster>, observer: Option<Arc<dyn Observer>>) -> Self {
        let ctrler = ctrler.map(|ctrler| OwnCtrler {
            server_names: ctrler.shared.members.names.clone(),
            make_clerk: ctrler.shared.kind.submission.make_clerk,
        });
        Self {
            server_names: Mutex::default(),
            script: Arc::default(),
            hidden: Mutex::default(),
            ctrler,
            observer,
        }
    }

    pub(super) fn add_servers(&self, names: &[String]) {
        self.server_names.lock().extend_from_slice(names);
    }

    /// The handles for the machine of this thread. Their ends stop when the machine crashes.
    pub(super) fn handles(&self, network: &Network) -> Handles {
        let machine = Machine::current().expect("servers and clerks are made on their machines");
        let end = |server: &str| {
            let name = format!("{}, machine {} -> {server}", machine.name(), machine.id());
            let end = network.make_end_on(&machine, &name, server);
            network.enable(&name, true);
            end
        };
        let names = self.server_names.lock().clone();
        let ends = names.iter().map(|name| (name.clone(), end(name))).collect();
        let directory = Arc::new(Ends { ends, nowhere: end("an unknown server") });
        let Some(OwnCtrler { server_names, make_clerk }) = &self.ctrler else {
            let script = self.script.clone();
            let party = machine.name();
            return (self.recorded(ScriptedController { script, party }, &machine), directory);
        };
        let ends = server_names.iter().map(|name| end(name)).collect();
        let clerks = Clerks { ends, make: *make_clerk, idle: Mutex::default() };
        (self.recorded(clerks, &machine), directory)
    }

    fn recorded(
        &self,
        controller: impl Controller + 'static,
        machine: &Machine,
    ) -> Arc<dyn Controller> {
        match self.observer.clone() {
            Some(observer) => Arc::new(Recorded { controller, observer, party: machine.name() }),
            None => Arc::new(controller),
        }
    }
}

/// Wraps a controller handle, and reports each query of a server or clerk to the observer.
struct Recorded<C> {
    controller: C,
    observer: Arc<dyn Observer>,
    party: String,
}

impl<C: Controller> Controller for Recorded<C> {
    fn query(&self, number: Option<u64>) -> Config {
        let config = self.controller.query(number);
        self.observer.see(Event::Query {
            by: self.party.clone(),
            asked: number,
            got: config.number,
        });
        config
    }
}

struct Ends {
    ends: BTreeMap<String, ClientEnd>,
    /// The end for an unknown server name. A call through it gets no reply.
    nowhere: ClientEnd,
}

impl Directory for Ends {
    fn make_end(&self, server: &str) -> ClientEnd {
        self.ends.get(server).unwrap_or(&self.nowhere).clone()
    }
}

/// Clerks of the submission's controller. A clerk makes one request at a time, so each concurrent
/// query gets its own.
struct Clerks {
    ends: Vec<ClientEnd>,
    make: MakeCtrlerClerk,
    idle: Mutex<Vec<Box<dyn CtrlerClerk>>>,
}

impl Controller for Clerks {
    fn query(&self, number: Option<u64>) -> Config {
        let idle = self.idle.lock().pop();
        let mut clerk = idle.unwrap_or_else(|| (self.make)(self.ends.clone()));
        let config = clerk.query(number);
        self.idle.lock().push(clerk);
        config
    }
}
