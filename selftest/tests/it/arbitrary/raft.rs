//! The reference Raft, with arbitrary values in everything that the harness sees of it.

use std::sync::Arc;

use labapi::{ApplyMsg, NotLeader, Persister, Raft as _, Started, State};
use labrpc::{ClientEnd, Service};
use labrt::channel::{Sender, bounded};
use labrt::rand::random;
use labrt::thread;
use raft::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, Raft,
    RaftClient, RaftRpc, RequestVoteArgs, RequestVoteReply,
};

use super::whim::{PLAUSIBLE_MAX, Whim, pick};
use crate::broken::end_of;
use crate::idle::Behaviour;

pub(crate) struct WildRaft {
    raft: Raft,
    persister: Arc<Persister>,
    whim: Whim,
}

/// Takes the requests of the reference, changes them, and sends them to one peer.
struct Outgoing {
    peer: RaftClient,
    whim: Whim,
}

/// Passes requests to the reference, and changes its replies. A request with implausibly high
/// numbers is accepted without being passed on.
struct Incoming {
    raft: RaftClient,
    whim: Whim,
}

fn is_plausible(numbers: &[u64]) -> bool {
    numbers.iter().all(|number| *number <= PLAUSIBLE_MAX)
}

impl RaftRpc for Outgoing {
    fn request_vote(&self, mut args: RequestVoteArgs) -> RequestVoteReply {
        self.whim.number(0, &mut args.term);
        self.whim.number(1, &mut args.last_log_index);
        self.whim.number(2, &mut args.last_log_term);
        if self.whim.strikes(3) {
            args.candidate_id = pick(&[0, 7, 64, usize::MAX]);
        }
        let reply = self.peer.request_vote(&args).ok().filter(|it| is_plausible(&[it.term]));
        reply.unwrap_or(RequestVoteReply { term: 0, vote_granted: false })
    }

    fn append_entries(&self, mut args: AppendEntriesArgs) -> AppendEntriesReply {
        self.whim.number(0, &mut args.term);
        self.whim.number(1, &mut args.prev_log_index);
        self.whim.number(2, &mut args.prev_log_term);
        self.whim.number(4, &mut args.leader_commit);
        if self.whim.strikes(3) {
            args.leader_id = pick(&[0, 7, 64, usize::MAX]);
        }
        for entry in &mut args.entries {
            self.whim.number(5, &mut entry.term);
            self.whim.bytes(6, &mut entry.command);
        }
        let reply = self.peer.append_entries(&args).ok().filter(|it| is_plausible(&[it.term]));
        reply.unwrap_or(AppendEntriesReply { term: 0, success: false, conflict: None })
    }

    fn install_snapshot(&self, mut args: InstallSnapshotArgs) -> InstallSnapshotReply {
        self.whim.number(0, &mut args.term);
        self.whim.number(7, &mut args.last_included_index);
        self.whim.number(7, &mut args.last_included_term);
        self.whim.bytes(6, &mut args.data);
        let reply = self.peer.install_snapshot(&args).ok().filter(|it| is_plausible(&[it.term]));
        reply.unwrap_or(InstallSnapshotReply { term: 0 })
    }
}

impl RaftRpc for Incoming {
    fn request_vote(&self, args: RequestVoteArgs) -> RequestVoteReply {
        let mut reply = RequestVoteReply { term: args.term, vote_granted: true };
        if is_plausible(&[args.term]) {
            reply = self.raft.request_vote(&args).expect("the reference answers");
        }
        self.whim.number(8, &mut reply.term);
        reply.vote_granted ^= self.whim.strikes(9);
        reply
    }

    fn append_entries(&self, args: AppendEntriesArgs) -> AppendEntriesReply {
        let mut reply = AppendEntriesReply { term: args.term, success: true, conflict: None };
        let terms: Vec<u64> = args.entries.iter().map(|entry| entry.term).collect();
        if is_plausible(&[args.term, args.prev_log_index]) && is_plausible(&terms) {
            reply = self.raft.append_entries(&args).expect("the reference answers");
        }
        self.whim.number(8, &mut reply.term);
        reply.success ^= self.whim.strikes(9);
        reply
    }

    fn install_snapshot(&self, args: InstallSnapshotArgs) -> InstallSnapshotReply {
        let mut reply = InstallSnapshotReply { term: args.term };
        if is_plausible(&[args.term, args.last_included_index, args.last_included_term]) {
            reply = self.raft.install_snapshot(&args).expect("the reference answers");
        }
        self.whim.number(8, &mut reply.term);
        reply
    }
}

/// Changes, repeats and invents apply messages.
fn deliver(whim: Whim, mut message: ApplyMsg, apply: &Sender<ApplyMsg>) {
    let (ApplyMsg::Command { index, command: bytes }
    | ApplyMsg::Snapshot { index, data: bytes, .. }) = &mut message;
    whim.number(10, index);
    whim.bytes(11, bytes);
    let index = *index;
    let data = bytes.clone();
    if whim.strikes(12) {
        let _ = apply.send(pick(&[message.clone(), ApplyMsg::Snapshot { index, term: 0, data }]));
    }
    let _ = apply.send(message);
}

impl Behaviour for WildRaft {
    fn make(
        peers: Vec<ClientEnd>,
        me: usize,
        persister: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Self {
        let whim = Whim::draw();
        let outgoing = |peer| Arc::new(Outgoing { peer: RaftClient::new(peer), whim });
        let peers = peers.into_iter().map(|peer| end_of(outgoing(peer).into_service())).collect();
        let (deliveries, delivered) = bounded(0);
        thread::spawn(move || delivered.iter().for_each(|message| deliver(whim, message, &apply)));
        Self { raft: Raft::make(peers, me, persister.clone(), deliveries), persister, whim }
    }

    fn services(&self) -> Vec<Service> {
        let raft = RaftClient::new(end_of(self.raft.services().remove(0)));
        vec![Arc::new(Incoming { raft, whim: self.whim }).into_service()]
    }

    fn start(&self, command: Vec<u8>) -> Result<Started, NotLeader> {
        if self.whim.strikes(13) {
            let mut snapshot = self.persister.snapshot();
            self.whim.bytes(13, &mut snapshot);
            self.persister.save(&self.persister.raft_state(), &snapshot);
        }
        let mut started = self.raft.start(command)?;
        self.whim.number(14, if random() { &mut started.index } else { &mut started.term });
        Ok(started)
    }

    fn state(&self) -> State {
        let mut state = self.raft.state();
        self.whim.number(15, &mut state.term);
        state.is_leader ^= self.whim.strikes(16);
        state
    }

    fn snapshot(&self, index: u64, mut data: Vec<u8>) {
        self.whim.bytes(17, &mut data);
        self.raft.snapshot(index, data);
    }
}
