//! The state under the lock: the `RawNode`, and the work for each `Ready`.

use std::collections::BTreeSet;

use labapi::extensions::{Declined, Voters};
use labapi::{ApplyMsg, Persister, State};
use labrt::channel::{Receiver, Sender};
use labrt::sync::Arc;
use tikv_raft::eraftpb::{
    ConfChangeV2, ConfState, Entry, EntryType, Message, MessageType, Snapshot,
};
use tikv_raft::{Config, INVALID_ID, ProgressState, RawNode, SnapshotStatus, StateRole};

use crate::changes::{ids_of, next_step, voters_of};
use crate::codec::decode;
use crate::reads::{Context, Reads};
use crate::storage::Store;

/// Whether the messages have the form of Figure 2. Then heartbeats say up to where the logs agree.
pub(crate) const FIGURE2: bool = cfg!(feature = "figure2");

fn draw_timeout() -> usize {
    labrt::rand::random_range(ELECTION_TICKS..2 * ELECTION_TICKS)
}

/// How many ticks are between heartbeats, and how many at least pass before an election.
const HEARTBEAT_TICKS: usize = 5;
const ELECTION_TICKS: usize = 25;
/// After this many ticks without an answer, a snapshot counts as lost.
const SNAPSHOT_TICKS: u32 = 25;

pub(crate) struct Node {
    raw: RawNode<Store>,
    /// Leads to the applier; `None` when the server is killed.
    deliveries: Option<Sender<ApplyMsg>>,
    pub(crate) reads: Reads,
    snapshot_ticks: Vec<u32>,
    /// Messages that a handler has left for the driver.
    postponed: Vec<Message>,
    /// The election timeout in ticks, and the state for which it was drawn. `raft-rs` draws it from
    /// `rand` 0.8. That crate takes its seed from a system call that the lab does not control, so
    /// no run could be repeated.
    timeout: usize,
    drawn_for: (u64, StateRole, u64),
}

impl Node {
    pub(crate) fn new(
        me: usize,
        servers: usize,
        founders: &BTreeSet<usize>,
        persister: Arc<Persister>,
        deliveries: Sender<ApplyMsg>,
    ) -> Self {
        let store = Store::restore(persister, ConfState::from((ids_of(founders), [])));
        let config = Config {
            id: me as u64 + 1,
            election_tick: ELECTION_TICKS,
            heartbeat_tick: HEARTBEAT_TICKS,
            applied: store.base.index,
            max_size_per_msg: 1024 * 1024,
            check_quorum: true,
            pre_vote: true,
            batch_append: !cfg!(feature = "extensions") || cfg!(feature = "batch-append"),
            // A request for each commit exceeds R3's limit. In lab 5, reads on followers wait for it.
            skip_bcast_commit: !cfg!(feature = "extensions"),
            ..Config::default()
        };
        if let Some((base, data)) = store.restored_snapshot() {
            let _ =
                deliveries.send(ApplyMsg::Snapshot { index: base.index, term: base.term, data });
        }
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let raw = RawNode::new(&config, store, &logger).expect("a valid configuration");
        let mut node = Self {
            raw,
            deliveries: Some(deliveries),
            reads: Reads::default(),
            snapshot_ticks: vec![0; servers],
            postponed: Vec::new(),
            timeout: draw_timeout(),
            drawn_for: (0, StateRole::Follower, 0),
        };
        node.set_timeout();
        node
    }

    pub(crate) fn is_killed(&self) -> bool {
        self.deliveries.is_none()
    }

    pub(crate) fn kill(&mut self) {
        self.deliveries = None;
        self.reads = Reads::default();
    }

    pub(crate) fn state(&self) -> State {
        let is_leader = !self.is_killed() && self.raw.raft.state == StateRole::Leader;
        State { term: self.raw.raft.term, is_leader }
    }

    /// Appends `command`, if this server leads, and returns its index. `settle` saves and sends
    /// it.
    pub(crate) fn propose(&mut self, command: Vec<u8>) -> Option<u64> {
        if !self.state().is_leader {
            return None;
        }
        self.raw.propose(Vec::new(), command).ok()?;
        Some(self.raw.raft.raft_log.last_index())
    }

    /// Begins to make server `to` the leader. `settle` sends the messages.
    pub(crate) fn transfer(&mut self, to: usize) -> Result<(), Declined> {
        if !self.state().is_leader {
            return Err(Declined::NotLeader);
        }
        self.raw.transfer_leader(to as u64 + 1);
        Ok(())
    }

    /// Asks the library for the index of a read. A follower passes the question to its leader.
    pub(crate) fn begin_read(&mut self) -> Result<(Context, Receiver<u64>), Declined> {
        if self.is_killed() || self.raw.raft.leader_id == INVALID_ID {
            return Err(Declined::NotLeader);
        }
        let (context, index) = self.reads.add();
        self.raw.read_index(context.clone());
        Ok((context, index))
    }

    /// Proposes the next change toward `goal`, if one is due. `settle` saves and sends it.
    pub(crate) fn change_voters(&mut self, goal: &BTreeSet<usize>) -> Result<(), Declined> {
        if !self.state().is_leader {
            return Err(Declined::NotLeader);
        }
        let Some(step) = next_step(&self.raw.raft, &ids_of(goal)) else { return Ok(()) };
        self.raw.propose_conf_change(Vec::new(), step).map_err(|_| Declined::Busy)
    }

    pub(crate) fn voters_at(&self, index: u64) -> Option<Voters> {
        self.raw.store().conf_at(index).map(voters_of)
    }

    pub(crate) fn snapshot(&mut self, index: u64, data: Vec<u8>) {
        self.raw.mut_store().compact(index, data);
    }

    pub(crate) fn step(&mut self, message: Message) {
        if !cfg!(feature = "repeated-reads") && self.reads.is_repeated(&message) {
            return;
        }
        let raft = &self.raw.raft;
        let waits = (message.get_msg_type() == MessageType::MsgRequestVote
            && raft.state != StateRole::Leader)
            .then_some((message.from, raft.election_elapsed));
        let _ = self.raw.step(message); // The library may refuse a message.
        // `raft-rs` restarts the election timer for each later term, even if it refuses the vote.
        if let Some((from, elapsed)) = waits
            && self.raw.raft.vote != from
        {
            let raft = &mut self.raw.raft;
            raft.election_elapsed = elapsed;
            self.drawn_for = (raft.term, raft.state, raft.leader_id);
        }
        self.set_timeout();
    }

    /// Does the same as `step`, but removes the committed entries from the message. If the entries
    /// begin before its commit index, `raft-rs` answers "up to my commit index", and ignores the
    /// rest. Figure 2 has no such answer.
    pub(crate) fn step_beyond_commit(&mut self, mut message: Message) {
        let log = &self.raw.raft.raft_log;
        let known = log.committed.saturating_sub(message.index) as usize;
        if message.get_msg_type() == MessageType::MsgAppend
            && 0 < known
            && known < message.entries.len()
            && self.raw.raft.term <= message.term
        {
            message.log_term = log.term(log.committed).expect("a committed entry has a term");
            message.index = log.committed;
            let entries = message.take_entries().into_iter().skip(known).collect::<Vec<_>>();
            message.set_entries(entries.into());
        }
        self.step(message);
    }

    /// Replaces the election timeout that the library has drawn.
    fn set_timeout(&mut self) {
        let raft = &mut self.raw.raft;
        let now = (raft.term, raft.state, raft.leader_id);
        if self.drawn_for != now {
            self.drawn_for = now;
            self.timeout = draw_timeout();
        }
        raft.set_randomized_election_timeout(self.timeout);
    }

    /// Adds to heartbeats the index and term up to which the peer has acknowledged the log.
    fn vouch(&self, messages: &mut [Message]) {
        let raft = &self.raw.raft;
        for message in messages {
            if message.get_msg_type() != MessageType::MsgHeartbeat || message.term != raft.term {
                continue;
            }
            let matched = raft.prs().get(message.to).map_or(0, |progress| progress.matched);
            if let Ok(term @ 1..) = raft.raft_log.term(matched) {
                message.index = matched;
                message.log_term = term;
            }
        }
    }

    pub(crate) fn tick(&mut self) {
        self.raw.tick();
        self.set_timeout();
        for (peer, ticks) in self.snapshot_ticks.iter_mut().enumerate() {
            let id = peer as u64 + 1;
            let progress = self.raw.raft.prs().get(id);
            let waits = self.raw.raft.state == StateRole::Leader
                && progress.is_some_and(|progress| progress.state == ProgressState::Snapshot);
            *ticks = if waits { *ticks + 1 } else { 0 };
            if SNAPSHOT_TICKS < *ticks {
                *ticks = 0;
                self.raw.report_snapshot(id, SnapshotStatus::Failure);
            }
        }
    }

    /// `peer` has not replied.
    pub(crate) fn unreachable(&mut self, peer: usize) {
        self.raw.report_unreachable(peer as u64 + 1);
    }

    /// Persists and applies everything that is due. Returns the messages to send.
    pub(crate) fn settle(&mut self) -> Vec<Message> {
        let mut messages = std::mem::take(&mut self.postponed);
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            messages.extend(ready.take_messages());
            if !ready.snapshot().is_empty() {
                self.install(ready.snapshot());
            }
            self.deliver(ready.take_committed_entries());
            ready.take_read_states().into_iter().for_each(|read| self.reads.answer(read));
            let must_save = ready.must_sync();
            let hard = ready.hs().cloned();
            let store = self.raw.mut_store();
            store.append(ready.take_entries());
            if let Some(hard) = hard {
                store.hard = hard;
            }
            if must_save {
                store.save();
            }
            messages.extend(ready.take_persisted_messages());
            let mut light = self.raw.advance(ready);
            if let Some(commit) = light.commit_index() {
                self.raw.mut_store().hard.commit = commit;
            }
            messages.extend(light.take_messages());
            self.deliver(light.take_committed_entries());
            self.raw.advance_apply();
        }
        if FIGURE2 {
            self.vouch(&mut messages);
        }
        messages
    }

    /// Leaves these messages for the next `settle`.
    pub(crate) fn postpone(&mut self, messages: Vec<Message>) {
        self.postponed.extend(messages);
    }

    fn install(&mut self, snapshot: &Snapshot) {
        let (base, data) = self.raw.mut_store().install(snapshot);
        self.send(ApplyMsg::Snapshot { index: base.index, term: base.term, data });
    }

    /// The service gets a leader's no-op entry, and each change, as an empty command.
    fn deliver(&mut self, entries: Vec<Entry>) {
        for entry in entries {
            let command = if entry.entry_type == EntryType::EntryConfChangeV2 {
                self.apply_change(entry.index, &decode(&entry.data));
                Vec::new()
            } else {
                entry.data.to_vec()
            };
            self.send(ApplyMsg::Command { index: entry.index, command });
        }
    }

    /// In this library, a change takes effect only when it is applied.
    fn apply_change(&mut self, index: u64, change: &ConfChangeV2) {
        let conf = self.raw.apply_conf_change(change).expect("J1: each step fits the one before");
        self.raw.mut_store().record_conf(index, conf);
        // J7: the library lets a removed leader go on, and its heartbeats prevent an election.
        let raft = &mut self.raw.raft;
        if raft.state == StateRole::Leader
            && !raft.promotable()
            && !cfg!(feature = "removed-leader")
        {
            raft.become_follower(raft.term, INVALID_ID);
            self.set_timeout();
        }
    }

    fn send(&self, message: ApplyMsg) {
        if let Some(deliveries) = &self.deliveries {
            let _ = deliveries.send(message);
        }
    }
}
