//! The server: the handle, the handler of the clerks' requests, and the apply loop (part 4B).
//! Rules M1, M3, M7, K1, K2, K4, K9, L4, L7.

use std::fmt;

use labapi::{ApplyMsg, Controller, Directory, GroupId, Persister, Raft as _, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Receiver, bounded};
use labrt::sync::{Arc, Mutex};
use raft::Raft;

use crate::rpc::{Reply, Request, ShardKvRpc};

/// A server of one group. See [`labapi::ShardKvServer`] for what its methods promise.
#[derive(Clone)]
pub struct ShardKvServer {
    server: Arc<Server>,
}

/// The data that the threads of a server share.
struct Server {
    group: GroupId,
    controller: Arc<dyn Controller>,
    directory: Arc<dyn Directory>,
    raft: Raft,
    state: Mutex<ShardKvState>,
    /// Gives the size of the saved Raft state (M9).
    persister: Arc<Persister>,
    /// Take a snapshot when the saved Raft state has this many bytes; `None` means never (M9).
    snapshot_above: Option<usize>,
}

/// The state under the lock.
#[derive(Debug)]
struct ShardKvState {
    // 4B: the configuration; the keys and the state of each shard (M3); the request table (M6, M7);
    // the waiting handlers (K2, K4).
}

impl labapi::ShardKvServer for ShardKvServer {
    /// 4B: begin with the snapshot that `persister` holds (M9).
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        snapshot_above: Option<usize>,
        group: GroupId,
        controller: Arc<dyn Controller>,
        directory: Arc<dyn Directory>,
    ) -> Self {
        // With a buffer, Raft and the apply loop do not have to take turns for each command.
        let (apply, apply_rx) = bounded(64);
        let server = Arc::new(Server {
            group,
            controller,
            directory,
            raft: Raft::make(peers, me, Arc::clone(&persister), apply),
            state: Mutex::new(ShardKvState {}),
            persister,
            snapshot_above,
        });
        labapi::extensions::show_state(&server, |server| &server.state); // for the report of a failure
        // 4B: move `apply_rx` into the thread of the apply loop (M1): `for message in apply_rx`
        // ends when Raft does. Skip empty commands: they are Raft's no-op entries.
        drop::<Receiver<ApplyMsg>>(apply_rx);
        // 4B: start the threads of `moves.rs`. They must end when the apply loop does (S5).
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        let mut services = self.server.raft.services();
        services.push(Arc::clone(&self.server).into_service());
        services
    }

    fn state(&self) -> State {
        self.server.raft.state()
    }

    fn kill(&self) {
        self.server.raft.kill();
    }
}

impl ShardKvRpc for Server {
    /// The handler. The network runs each call in a thread of its own, and many run at the same
    /// time.
    fn operate(&self, _request: Request) -> Reply {
        panic!("not implemented yet: the handler of requests, part 4B")
    }
}

impl fmt::Debug for ShardKvServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ShardKvServer").finish_non_exhaustive()
    }
}
