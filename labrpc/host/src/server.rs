//! A server in the network: its services, and the machine that runs their handlers.

use std::sync::atomic::AtomicU64;

use labrpc::{MethodName, Service};
use labrt_host::Machine;

/// One incarnation of a server: its services, and the machine that runs their handlers. A restart
/// makes a new `Server` under the same name.
#[derive(Debug)]
pub struct Server {
    pub(crate) machine: Machine,
    services: Vec<Service>,
    /// How many requests have reached it.
    pub(crate) dispatched: AtomicU64,
}

impl Server {
    /// A server whose handlers run on `machine`. Each request gets a lab thread of its own.
    /// Ends the run if two services have the same name.
    pub fn new(machine: &Machine, services: impl IntoIterator<Item = Service>) -> Self {
        let services: Vec<Service> = services.into_iter().collect();
        for (number, service) in services.iter().enumerate() {
            let name = service.name();
            if services[..number].iter().any(|other| other.name() == name) {
                labrt_host::fail(format!("a server cannot have two services named `{name}`"));
            }
        }
        Self { machine: machine.clone(), services, dispatched: AtomicU64::new(0) }
    }

    pub(crate) fn service(&self, method: MethodName) -> Option<&Service> {
        self.services.iter().find(|service| service.name() == method.service)
    }

    pub(crate) fn offers(&self, method: MethodName) -> bool {
        self.service(method).is_some_and(|service| service.methods().contains(&method.method))
    }

    /// Lists the server's services and their methods, for an error message.
    pub(crate) fn describe_methods(&self) -> String {
        let lines: Vec<_> = self
            .services
            .iter()
            .map(|service| format!("`{}` with {}", service.name(), service.methods().join(", ")))
            .collect();
        if lines.is_empty() { "no service at all".to_owned() } else { lines.join("; ") }
    }
}
