//! Clients with the submission's lock, on a fake store.

use std::ops::Deref;
use std::sync::Arc;

use lab_rules::Breach;
use lab_rules::d_distributed_lock::Holders;
use labapi::NamedLock;
use labrpc_host::Direction;
use labrt_host::now;
use parking_lot::Mutex;

use super::cluster::SingleServer;
use super::fake_store::{FakeStore, PUT};
use super::faults::HeldMessage;
use crate::core::lab::{Lab, Net};
use crate::versions::{Caller, Pending};

/// A server for locks. It checks that no lock ever has two holders. Clones are the same server.
#[derive(Clone)]
pub struct Locks {
    server: SingleServer,
    holders: Arc<Mutex<Holders>>,
}

impl Deref for Locks {
    type Target = SingleServer;

    fn deref(&self) -> &SingleServer {
        &self.server
    }
}

impl Lab {
    /// Starts a fake store, for the submission's locks.
    pub fn locks(&self, net: Net) -> Locks {
        self.referee.with_findings(|findings| {
            findings.setup.description =
                Some("the store is a fake, so your server and clerk do not run".to_owned());
        });
        let server = self.single_server(Some(FakeStore::default()), net);
        Locks { server, holders: Arc::default() }
    }
}

impl Locks {
    /// Makes a client with a handle to the lock `name`.
    pub fn lock(&self, name: &str) -> LockClient {
        let make_lock = self.shared.kind.code.make_lock;
        let given = name.to_owned();
        let (client, end) = self.add_client_with_end();
        let number = client.0;
        let server = self.server.clone();
        let make = move || {
            let kind = &server.shared.kind;
            make_lock(Box::new(kind.clients.recorded(number, kind.make_clerk(end))), &given)
        };
        let caller = Caller::new(&self.shared.kind.clients, client, Breach::MAKE_HANGS, make);
        LockClient { caller, name: name.to_owned(), holders: self.holders.clone() }
    }

    /// Holds back the request or the reply of the next put of `client`.
    pub fn hold_next_put(&self, client: &LockClient, direction: Direction) -> HeldMessage {
        self.hold_next(client.number(), direction, |message| message.method().method == PUT)
    }
}

/// A client with a handle to one lock.
pub struct LockClient {
    caller: Caller<Box<dyn NamedLock>>,
    name: String,
    holders: Arc<Mutex<Holders>>,
}

impl LockClient {
    /// The number by which failure messages and the history name the client.
    pub(crate) fn number(&self) -> usize {
        self.caller.number
    }

    /// Waits for the lock, and checks that no other client holds it then.
    pub fn acquire(&mut self) {
        self.call("acquire", Breach::ACQUIRE_HANGS, "holds", |lock| lock.acquire());
        let check = self.holders.lock().acquired(&self.name, self.number(), now());
        self.caller.clients.world.check(check);
    }

    /// Gives up the lock, which this client holds.
    pub fn release(&mut self) {
        self.holders.lock().releases(&self.name);
        self.call("release", Breach::RELEASE_HANGS, "has released", |lock| lock.release());
    }

    /// Calls [`acquire`](Self::acquire) while the scenario goes on.
    pub fn begin_acquire(self) -> Pending<Self> {
        self.begin("acquire", Breach::ACQUIRE_HANGS, Self::acquire)
    }

    /// Calls [`release`](Self::release) while the scenario goes on.
    pub fn begin_release(self) -> Pending<Self> {
        self.begin("release", Breach::RELEASE_HANGS, Self::release)
    }

    fn begin(mut self, method: &str, breach: Breach, call: fn(&mut Self)) -> Pending<Self> {
        let clients = self.caller.clients.clone();
        Pending::start(clients, self.number(), &format!("`{method}`"), breach, move || {
            call(&mut self);
            self
        })
    }

    fn call(&mut self, method: &str, breach: Breach, done: &str, call: fn(&mut dyn NamedLock)) {
        let name = &self.name;
        self.caller.call_and_show(
            format!("{method} {name:?}"),
            format!("`{method}` of {name:?}"),
            breach,
            move |lock| call(&mut **lock),
            |()| format!("{done} {name:?}"),
        );
    }
}
