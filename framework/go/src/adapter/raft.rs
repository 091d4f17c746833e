//! A Go server as a `labapi::Raft`.

use std::collections::BTreeSet;
use std::sync::Arc;

use labapi::{ApplyMsg, NotLeader, Persister, Raft, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;

use super::handle::Setup;
use super::process::Process;
use super::program::Program;
use crate::wasm::protocol::{Call, Values};

/// A Raft, or the server of any service.
#[derive(Clone)]
pub(crate) struct Server {
    process: Arc<Process>,
    /// The names of this server's RPC services. The program may also contain those of other kinds
    /// of servers.
    services: BTreeSet<&'static str>,
}

impl Server {
    pub(crate) fn raft(peers: Vec<ClientEnd>, me: usize, persister: Arc<Persister>) -> Self {
        Self::new(Call::MakeRaft, Setup { peers, me, ..Setup::default() }, persister)
    }

    pub(super) fn new(constructor: Call, setup: Setup, persister: Arc<Persister>) -> Self {
        let saved = [persister.raft_state(), persister.snapshot()];
        let process = Process::boot(persister);
        let handlers = process.call(constructor, Values::new(&setup.into_numbers(&process), saved));
        let service_of =
            |name: &Vec<u8>| Program::get().method(&String::from_utf8_lossy(name)).service;
        Self { process, services: handlers.bytes.iter().map(service_of).collect() }
    }

    /// Returns the messages that the server applies. They come from a real Go channel, so the
    /// solution's `select` or `close` on it works as usual.
    pub(crate) fn applied(&self) -> impl Iterator<Item = ApplyMsg> + Send + use<> {
        let process = self.process.clone();
        std::iter::from_fn(move || {
            process.apply_receivers.record_caller();
            let mut message = process.call(Call::Receive, Values::default());
            let data = message.take_bytes(0);
            match message.numbers[..] {
                [index] => Some(ApplyMsg::Command { index: index as u64, command: data }),
                [index, term] => {
                    Some(ApplyMsg::Snapshot { index: unsigned(index), term: unsigned(term), data })
                }
                _ => None,
            }
        })
    }
}

/// Converts a negative number to 0, because some solutions use -1 for "none".
fn unsigned(number: i64) -> u64 {
    u64::try_from(number).unwrap_or(0)
}

impl Raft for Server {
    fn make(_: Vec<ClientEnd>, _: usize, _: Arc<Persister>, _: Sender<ApplyMsg>) -> Self {
        unreachable!("a submission with its own apply channel has another constructor")
    }

    fn services(&self) -> Vec<Service> {
        let service = |&name: &&'static str| {
            let methods = &Program::get().services[name];
            let process = self.process.clone();
            Service::__new(name, methods, move |method, args| {
                let request = Values::new(&[], [[name, method].join(".").into(), args.to_vec()]);
                Ok(process.call(Call::Handler, request).take_bytes(0))
            })
        };
        self.services.iter().map(service).collect()
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        match self.process.call(Call::Start, Values::new(&[], [command])).numbers[..] {
            [1, term, index] => Ok(Started { index: unsigned(index), term: unsigned(term) }),
            _ => Err(NotLeader),
        }
    }

    fn state(&self) -> State {
        let answer = self.process.call(Call::GetState, Values::default());
        State { is_leader: answer.number(0) == 1, term: unsigned(answer.number(1)) }
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        self.process.call(Call::Snapshot, Values::new(&[index as i64], [data]));
    }

    fn kill(&self) {
        self.process.call(Call::Kill, Values::default());
    }
}
