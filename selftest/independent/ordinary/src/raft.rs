//! The handle, and the two threads that run as long as the server.

use labapi::{ApplyMsg, NotLeader, Persister, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::Sender;
use labrt::sync::{Arc, Condvar, Mutex};
use labrt::thread;
use labrt::time::{Duration, Instant};

use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Entry, InstallSnapshotArgs, InstallSnapshotReply,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply,
};
use crate::state::{RaftState, Role};

const TICK: Duration = Duration::from_millis(10);

/// A Raft server.
#[derive(Clone)]
pub struct Raft {
    server: Arc<Server>,
}

pub(crate) struct Server {
    pub(crate) me: usize,
    pub(crate) peers: Vec<RaftClient>,
    pub(crate) state: Mutex<RaftState>,
    pub(crate) committed: Condvar,
}

impl labapi::Raft for Raft {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let server = Arc::new(Server {
            me,
            peers: peers.into_iter().map(RaftClient::new).collect(),
            state: Mutex::new(RaftState::restore(persister)),
            committed: Condvar::new(),
        });
        labapi::extensions::show_state(&server, |server| &server.state);
        let ticker = Arc::clone(&server);
        thread::spawn(move || ticker.ticker());
        let applier = Arc::clone(&server);
        thread::spawn(move || applier.applier(&apply));
        Self { server }
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::clone(&self.server).into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        let mut state = self.server.state.lock();
        if state.killed || state.role != Role::Leader {
            return Err(NotLeader);
        }
        let term = state.current_term;
        state.log.push(Entry { term, command });
        state.persist();
        self.server.advance_commit_index(&mut state);
        self.server.send_to_all(&mut state);
        Ok(Started { index: state.last_index(), term })
    }

    fn state(&self) -> State {
        let state = self.server.state.lock();
        State { term: state.current_term, is_leader: state.role == Role::Leader }
    }

    fn snapshot(&self, index: u64, data: Vec<u8>) {
        let mut state = self.server.state.lock();
        if state.base < index {
            let term = state.term_at(index);
            state.compact(index, term, data);
        }
    }

    fn kill(&self) {
        let mut state = self.server.state.lock();
        state.killed = true;
        state.role = Role::Follower;
        self.server.committed.notify_all();
    }
}

impl RaftRpc for Server {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        self.answer_vote(&args)
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        self.answer_entries(args)
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.answer_snapshot(args)
    }
}

impl Server {
    pub(crate) fn others(&self) -> impl Iterator<Item = usize> {
        (0..self.peers.len()).filter(|&peer| peer != self.me)
    }

    pub(crate) fn is_majority(&self, count: usize) -> bool {
        2 * count > self.peers.len()
    }

    fn ticker(self: Arc<Self>) {
        loop {
            thread::sleep(TICK);
            let mut state = self.state.lock();
            if state.killed {
                return;
            }
            if state.role == Role::Leader {
                if state.heartbeat_due <= Instant::now() {
                    self.send_to_all(&mut state);
                }
            } else if state.election_due <= Instant::now() {
                self.start_election(&mut state);
            }
        }
    }

    fn applier(&self, apply: &Sender<ApplyMsg>) {
        while let Some(message) = self.next_to_apply() {
            if apply.send(message).is_err() {
                return;
            }
        }
    }

    fn next_to_apply(&self) -> Option<ApplyMsg> {
        let mut state = self.state.lock();
        while !state.killed && state.last_applied == state.commit_index {
            self.committed.wait(&mut state);
        }
        if state.killed {
            return None;
        }
        if state.last_applied < state.base {
            state.last_applied = state.base;
            let index = state.base;
            let term = state.log[0].term;
            return Some(ApplyMsg::Snapshot { index, term, data: state.snapshot.clone() });
        }
        state.last_applied += 1;
        let index = state.last_applied;
        Some(ApplyMsg::Command { index, command: state.log[state.place(index)].command.clone() })
    }
}
