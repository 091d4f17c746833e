//! Handles: the objects of the battery that Go code can call. The guest refers to each by its
//! number.

use std::panic::Location;
use std::sync::Arc;

use labapi::{Controller, Directory};
use labrpc::{ClientEnd, Transport};
use labrt_host::{Place, guest};

use super::process::Process;
use super::program::Program;
use super::store::SharedStore;
use super::{config, counter};
use crate::wasm::protocol::Values;

#[derive(Clone)]
pub(super) enum Handle {
    End(ClientEnd),
    Controller(Arc<dyn Controller>),
    Directory(Arc<dyn Directory>),
    Store(SharedStore),
    Counter(counter::Watcher),
    /// Sees each call of a shard group's `Restore`, with its line.
    Restores(Arc<dyn Fn(Place) + Send + Sync>),
}

impl Handle {
    /// Answers a request of a goroutine in `process`.
    pub(super) fn call(&self, process: &Process, mut request: Values) -> Values {
        match self {
            Self::End(end) => {
                let args = request.take_bytes(0);
                let method = Program::get().method(&request.take_text(1));
                Values::new(&[], Transport::call(end, method, args, Location::caller()))
            }
            Self::Controller(controller) => {
                config::encode(controller.query(u64::try_from(request.number(0)).ok()))
            }
            Self::Directory(directory) => {
                let end = directory.make_end(&request.take_text(0));
                Values::new(&[process.add_handles([Self::End(end)])], [])
            }
            Self::Store(store) => store.call(request),
            Self::Counter(watcher) => {
                counter::report(watcher, &request);
                Values::default()
            }
            Self::Restores(watcher) => {
                watcher(guest::place_of(Location::caller()));
                Values::default()
            }
        }
    }
}

/// The arguments of a Go constructor. Each constructor uses only those that it needs; see
/// `guest/lab/adapter.go`.
#[derive(Default)]
pub(super) struct Setup {
    pub(super) peers: Vec<ClientEnd>,
    pub(super) me: usize,
    pub(super) snapshot_above: Option<usize>,
    pub(super) group: u64,
    /// The further handles that this kind of server or clerk calls.
    pub(super) handles: Vec<Handle>,
}

impl Setup {
    /// Gives the handles to `process`, and returns the numbers that its guest reads.
    pub(super) fn into_numbers(self, process: &Process) -> Vec<i64> {
        let peer_count = self.peers.len() as i64;
        let first_peer = process.add_handles(self.peers.into_iter().map(Handle::End));
        let max_raft_state = self.snapshot_above.map_or(-1, |bytes| bytes as i64);
        let mut numbers =
            vec![first_peer, peer_count, self.me as i64, max_raft_state, self.group.cast_signed()];
        numbers.extend(self.handles.into_iter().map(|handle| process.add_handles([handle])));
        numbers
    }
}
