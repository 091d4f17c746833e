//! The leader's side of replication: AppendEntries in a pipeline, and snapshots for followers that
//! are too far behind.

use labrt::sync::Arc;
use labrt::thread;
use labrt::time::{Duration, Instant};

use crate::log::{Entry, Log};
use crate::progress::Progress;
use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, received,
};
use crate::server::Server;
use crate::stable::{Change, Stable};
use crate::state::{Role, State};

/// Ten heartbeats a second (E9).
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

/// The state of a leader.
#[derive(Debug)]
pub(crate) struct Leader {
    /// `None` if heartbeats are due at once, for example after an election.
    heartbeat_at: Option<Instant>,
    /// For each server. The leader's own element shows what its own disk has.
    progress: Vec<Progress>,
}

/// One RPC of a leader, ready to be sent.
pub(crate) enum Message {
    Append { args: AppendEntriesArgs, attempt: u64 },
    Snapshot(InstallSnapshotArgs),
}

impl Leader {
    pub(crate) fn new(server_count: usize, last_index: u64) -> Self {
        Self { heartbeat_at: None, progress: vec![Progress::new(last_index); server_count] }
    }

    pub(crate) fn has_news(&self, last_index: u64) -> bool {
        self.heartbeat_at.is_none()
            || self.progress.iter().any(|progress| progress.has_news(last_index))
    }
}

impl Server {
    /// The replicator thread: sends new entries at once, and heartbeats.
    pub(crate) fn replicate(self: &Arc<Self>) {
        loop {
            let mut state = self.state.lock();
            let patience = state.until_heartbeat();
            self.to_send.wait_while_for(&mut state, |state| !state.has_to_send(), patience);
            if state.killed {
                return;
            }
            let messages = state.messages_due();
            drop(state);
            messages.into_iter().for_each(|(peer, message)| self.send(peer, message));
        }
    }

    /// Sends the message from a thread of its own, and then the next one if the answer requires it
    /// (S3).
    fn send(self: &Arc<Self>, peer: usize, message: Message) {
        let server = Arc::clone(self);
        thread::spawn(move || {
            let mut next = Some(message);
            while let Some(message) = next {
                next = server.exchange(peer, &message);
            }
        });
    }

    fn exchange(&self, peer: usize, message: &Message) -> Option<Message> {
        let client = &self.peers[peer];
        match message {
            Message::Append { args, attempt } => {
                let reply = received(client.append_entries(args))?;
                self.update(|state| state.on_append_reply(peer, args, *attempt, &reply))
            }
            Message::Snapshot(args) => {
                let reply = received(client.install_snapshot(args))?;
                self.update(|state| state.on_snapshot_reply(peer, args, &reply));
                None
            }
        }
    }
}

impl State {
    /// Appends a command, and returns its index. `None` if this server does not lead.
    pub(crate) fn append(&mut self, command: Vec<u8>) -> Option<u64> {
        if !self.is_leader() {
            return None;
        }
        let after = self.stable.log.last_index();
        let term = self.stable.term;
        self.change(Change::Entries { after, entries: vec![Entry { term, command }] });
        Some(after + 1)
    }

    fn until_heartbeat(&self) -> Duration {
        match &self.role {
            Role::Leader(Leader { heartbeat_at: Some(at), .. }) => *at - Instant::now(),
            _ => HEARTBEAT_INTERVAL,
        }
    }

    fn messages_due(&mut self) -> Vec<(usize, Message)> {
        let me = self.me;
        let last_index = self.stable.log.last_index();
        let now = Instant::now();
        let Role::Leader(leader) = &mut self.role else { return Vec::new() };
        let is_heartbeat = leader.heartbeat_at.is_none_or(|at| at <= now);
        if is_heartbeat {
            leader.heartbeat_at = Some(now + HEARTBEAT_INTERVAL);
            leader.progress.iter_mut().for_each(Progress::on_heartbeat);
        }
        let is_due = |progress: &Progress| is_heartbeat || progress.has_news(last_index);
        let peers: Vec<usize> = (0..leader.progress.len())
            .filter(|&peer| peer != me && is_due(&leader.progress[peer]))
            .collect();
        peers.into_iter().filter_map(|peer| Some((peer, self.append_message(peer)?))).collect()
    }

    fn append_message(&mut self, peer: usize) -> Option<Message> {
        let Role::Leader(leader) = &mut self.role else { return None };
        let progress = &mut leader.progress[peer];
        let log = &self.stable.log;
        let (prev_log_index, entries) = progress.next_entries(log);
        let args = AppendEntriesArgs {
            term: self.stable.term,
            leader_id: self.me,
            prev_log_index,
            prev_log_term: log.term_at(prev_log_index).expect("N7: next index is in the log"),
            entries,
            leader_commit: self.commit_index,
        };
        Some(Message::Append { args, attempt: progress.attempt })
    }

    fn snapshot_message(&self) -> Message {
        let Stable { term, log, snapshot, .. } = &self.stable;
        Message::Snapshot(InstallSnapshotArgs {
            term: *term,
            leader_id: self.me,
            last_included_index: log.base_index(),
            last_included_term: log.base_term(),
            data: snapshot.to_vec(),
        })
    }

    /// The progress of `peer`, and the leader's log. `None` if this server no longer leads the term
    /// of the request (R1).
    fn answered(
        &mut self,
        peer: usize,
        request_term: u64,
        reply_term: u64,
    ) -> Option<(&mut Progress, &Log)> {
        self.observe_term(reply_term);
        // A lower term is the refusal of a server that was killed.
        if request_term != self.stable.term || reply_term != request_term {
            return None;
        }
        let Role::Leader(leader) = &mut self.role else { return None };
        let progress = &mut leader.progress[peer];
        progress.on_answer();
        Some((progress, &self.stable.log))
    }

    /// Handles the reply to an AppendEntries. Returns the next message, if the reply requires one.
    /// New entries need no reply: the replicator sends them.
    fn on_append_reply(
        &mut self,
        peer: usize,
        args: &AppendEntriesArgs,
        attempt: u64,
        reply: &AppendEntriesReply,
    ) -> Option<Message> {
        let (progress, log) = self.answered(peer, args.term, reply.term)?;
        if reply.success {
            progress.on_success(args.prev_log_index + args.entries.len() as u64);
            self.advance_commit_index();
            return None;
        }
        if attempt != progress.attempt || progress.was_overtaken(args.prev_log_index) {
            return None;
        }
        let base_index = log.base_index();
        let next = log.place_after(reply.conflict.as_ref()?);
        // Each refusal leads further back, so this ends.
        let next = next.min(args.prev_log_index).max(progress.matched + 1);
        // If the log no longer has these entries, the follower needs the snapshot. Until it has
        // arrived, heartbeats ask for the entries after it. If it is lost, the follower refuses
        // them, and the leader sends the snapshot again (N6).
        progress.continue_at(next.max(base_index + 1));
        match next <= base_index {
            true => Some(self.snapshot_message()),
            false => self.append_message(peer),
        }
    }

    fn on_snapshot_reply(
        &mut self,
        peer: usize,
        args: &InstallSnapshotArgs,
        reply: &InstallSnapshotReply,
    ) {
        if let Some((progress, _)) = self.answered(peer, args.term, reply.term) {
            progress.on_success(args.last_included_index);
        }
    }

    /// A save is done. The leader's disk counts like another server that answers sooner. While this
    /// server leads, its log only grows, so everything that the disk has in this term is part of
    /// the log.
    pub(crate) fn on_saved(&mut self, disk: &Stable) {
        match &mut self.role {
            Role::Leader(leader) if disk.term == self.stable.term => {
                leader.progress[self.me].matched = disk.log.last_index();
                self.advance_commit_index();
            }
            _ => {}
        }
    }

    /// Commits the entries that a majority has saved, if the last of them is from this term (C1,
    /// Figure 8).
    fn advance_commit_index(&mut self) {
        let Role::Leader(leader) = &self.role else { return };
        let mut matched: Vec<u64> =
            leader.progress.iter().map(|progress| progress.matched).collect();
        matched.sort_unstable();
        // The servers from this position on are a majority, and each has at least this index.
        let index = matched[self.server_count - self.majority()];
        if self.stable.log.term_at(index) == Some(self.stable.term) {
            self.commit_up_to(index);
        }
    }
}
