//! The leader: sends entries and heartbeats, and handles the replies (parts 2B, 5A, 5B, 5C).
//!
//! Paper §5.3. Rules S1, S3, E9, R1, R2, R3, B3, B4, C5, C6, L4, L5, Q4, T1, F2, J1.

use labapi::Started;
use labrt::sync::Arc;
use labrt::thread;
use labrt::time::Instant;

use crate::log::Entry;
use crate::progress::Pace;
use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, Conflict, InstallSnapshotArgs, TimeoutNowArgs, received,
};
use crate::server::Server;
use crate::state::{RaftState, Role};
use crate::timing;

/// The maximum number of entries in one message.
const MESSAGE_ENTRIES_MAX: u64 = 32;

/// The maximum number of entries that were sent to a peer and not acknowledged.
const UNDER_WAY_ENTRIES_MAX: u64 = 4 * MESSAGE_ENTRIES_MAX;

/// A message to a peer.
pub(crate) enum Message {
    /// Entries or a heartbeat.
    Append { args: AppendEntriesArgs, stamp: Stamp },
    /// A snapshot, for a peer that needs entries that are no longer in the log (N6).
    Snapshot { args: InstallSnapshotArgs },
    /// The last step of a transfer (T1).
    TimeoutNow { args: TimeoutNowArgs },
}

/// The leader's counts at the moment when it built a request. They tell how old the reply is.
#[derive(Clone, Copy)]
pub(crate) struct Stamp {
    /// How often the peer's next index had fallen back.
    fall_back_count: u64,
    /// How many reads had begun (F2).
    read_count: u64,
}

impl Server {
    /// Replicates a command, or a no-op entry.
    pub(crate) fn propose(&self, state: &mut RaftState, command: Vec<u8>) -> Started {
        self.replicate(state, Entry { term: state.current_term, command, voters: None })
    }

    /// Appends an entry to the leader's log, and wakes the replicator, which sends it at once. Rules P1, K10.
    pub(crate) fn replicate(&self, state: &mut RaftState, entry: Entry) -> Started {
        let term = entry.term;
        let index = state.log.append(entry);
        state.persist(); // P1: before the leader counts itself
        let me = state.me;
        state.match_index[me] = index;
        if state.advance_commit_index() {
            self.wake_applier(state); // A single server is a majority.
        }
        self.wake_replicator(); // K10
        Started { index, term }
    }

    /// The replicator: while this server leads, sends new entries at once, and a heartbeat to each
    /// peer that got no message for a while. Rules S1, S3, E9, L4.
    pub(crate) fn run_replicator(self: Arc<Self>) {
        let mut state = self.lock();
        while !state.killed {
            let messages = state.next_messages(Instant::now());
            if !messages.is_empty() {
                drop(state); // L4
                for (peer, message) in messages {
                    let server = Arc::clone(&self);
                    thread::spawn(move || server.send(peer, &message)); // S3
                }
                state = self.lock();
            } else if let Some(due) = state.next_heartbeat() {
                state.wait_until(&self.replicator, due);
            } else {
                state.wait(&self.replicator);
            }
        }
    }

    fn send(&self, peer: usize, message: &Message) {
        match message {
            Message::Append { args, stamp } => self.send_append_entries(peer, args, *stamp),
            Message::Snapshot { args } => self.send_install_snapshot(peer, args),
            Message::TimeoutNow { args } => self.send_timeout_now(peer, args),
        }
    }

    /// Sends entries and handles the reply. A lost message needs no action here (R3): the next
    /// heartbeat builds on these entries, so the peer refuses it.
    fn send_append_entries(&self, peer: usize, args: &AppendEntriesArgs, stamp: Stamp) {
        if let Some(reply) = received(self.peers[peer].append_entries(args)) {
            self.on_append_entries_reply(peer, args, stamp, &reply);
        }
    }

    /// Learns from a reply how far the peer's log agrees with ours. Paper §5.3. Rules E3, R1, R2,
    /// C6, L5.
    fn on_append_entries_reply(
        &self,
        peer: usize,
        args: &AppendEntriesArgs,
        stamp: Stamp,
        reply: &AppendEntriesReply,
    ) {
        let mut state = self.lock();
        state.observe_term(reply.term); // R2: a refusal can end our leadership
        if state.role() != Role::Leader || state.current_term != args.term {
            return; // R1, L5: next and match index belong to another term
        }
        state.last_reply[peer] = Instant::now(); // Q4: a refusal of the entries counts too
        if reply.success {
            state.acknowledge(peer, args.last_index()); // C6: only the entries of this request
            if state.advance_commit_index() {
                self.wake_applier(&mut state);
            }
        } else if let Some(conflict) = reply.conflict
            && state.progress[peer].fall_back_count == stamp.fall_back_count
        {
            state.back_up(peer, args.prev_log_index, conflict);
        }
        state.confirm_reads(peer, stamp.read_count); // F2
        if state.has_news_for(peer) {
            self.wake_replicator();
        }
        self.advance_change(&mut state); // J1
    }
}

impl RaftState {
    /// The messages to send now, each with its peer. They count as sent from here on.
    fn next_messages(&mut self, now: Instant) -> Vec<(usize, Message)> {
        let mut messages = Vec::new();
        if self.role() == Role::Leader {
            for peer in self.peers() {
                while let Some(message) = self.next_message(peer, now) {
                    messages.push((peer, message));
                }
            }
        }
        messages
    }

    /// When the next heartbeat is due, if this server leads and has peers.
    fn next_heartbeat(&self) -> Option<Instant> {
        let due = |peer: usize| self.progress[peer].heartbeat_due;
        if self.role() == Role::Leader { self.peers().map(due).min() } else { None }
    }

    /// The message to send to a peer now: a snapshot, entries, or a heartbeat if one is due. Next
    /// index moves at once, so the leader sends an entry twice only after a refusal (B4).
    fn next_message(&mut self, peer: usize, now: Instant) -> Option<Message> {
        if self.is_ready_to_take_over(peer) {
            return Some(Message::TimeoutNow { args: self.hand_over() }); // T1
        }
        if !self.has_news_for(peer) && now < self.progress[peer].heartbeat_due {
            return None;
        }
        self.progress[peer].heartbeat_due = now + timing::HEARTBEAT_INTERVAL;

        if self.needs_snapshot(peer) {
            let args = self.install_snapshot_args();
            self.next_index[peer] = args.last_included_index + 1;
            self.progress[peer].pace = Pace::Wait; // N6: again only if a heartbeat is refused
            return Some(Message::Snapshot { args });
        }
        let count = self.sendable_count(peer);
        let args = self.append_entries_args(peer, count);
        self.next_index[peer] += count;
        if self.progress[peer].pace == Pace::Probe {
            self.progress[peer].pace = Pace::Wait;
        }
        let fall_back_count = self.progress[peer].fall_back_count;
        let stamp = Stamp { fall_back_count, read_count: self.reads.count };
        Some(Message::Append { args, stamp })
    }

    /// A message with the next `count` entries for a peer. Without entries it is a heartbeat. Its
    /// previous index covers everything sent so far, so the peer refuses it if a message was lost
    /// (A1, R3).
    fn append_entries_args(&self, peer: usize, count: u64) -> AppendEntriesArgs {
        // While a snapshot is under way, a newer snapshot may have moved the base beyond next
        // index.
        let prev_log_index = (self.next_index[peer] - 1).max(self.log.base().index);
        AppendEntriesArgs {
            term: self.current_term,
            leader_id: self.me,
            prev_log_index,
            prev_log_term: self.log.term_at(prev_log_index),
            entries: self.log.slice(prev_log_index + 1, count),
            leader_commit: self.commit_index,
        }
    }

    /// Whether the leader has a message for a peer before the next heartbeat.
    pub(crate) fn has_news_for(&self, peer: usize) -> bool {
        self.needs_snapshot(peer)
            || self.sendable_count(peer) > 0
            || self.is_ready_to_take_over(peer)
    }

    /// Whether a peer needs a dropped entry, and no snapshot is under way to it (N6).
    fn needs_snapshot(&self, peer: usize) -> bool {
        self.progress[peer].pace != Pace::Wait && self.next_index[peer] <= self.log.base().index
    }

    /// The number of entries that the leader may send to a peer in one message now.
    fn sendable_count(&self, peer: usize) -> u64 {
        let next_index = self.next_index[peer];
        let match_index = self.match_index[peer];
        let room = match self.progress[peer].pace {
            Pace::Probe => MESSAGE_ENTRIES_MAX,
            Pace::Wait => 0,
            Pace::Stream => UNDER_WAY_ENTRIES_MAX.saturating_sub(next_index - 1 - match_index),
        };
        let left = self.log.last_index() + 1 - next_index;
        left.min(room).min(MESSAGE_ENTRIES_MAX)
    }

    /// Notes that a peer has our log up to and including `index`. Paper §5.3. Rules C5, C6.
    pub(crate) fn acknowledge(&mut self, peer: usize, index: u64) {
        // C6: replies may be old (S4), so never lower the match index.
        self.match_index[peer] = self.match_index[peer].max(index);
        self.next_index[peer] = self.next_index[peer].max(self.match_index[peer] + 1);
        if self.next_index[peer] == self.match_index[peer] + 1 {
            self.progress[peer].pace = Pace::Stream; // The peer has everything that we sent.
        }
    }

    /// Moves next index back after a refusal, a whole term at a time, to a place where the two logs
    /// may agree. Paper §5.3, end. Rules B1, B2, B3, B4.
    fn back_up(&mut self, peer: usize, prev_log_index: u64, conflict: Conflict) {
        if prev_log_index <= self.match_index[peer] {
            return; // S4: an old refusal; the peer has the entry now
        }
        let resume = match conflict {
            Conflict::TooShort { next_index } => next_index,
            Conflict::Term { term, first_index } => {
                // B3: after our own last entry of that term, if we have one.
                self.log.last_index_of_term(term).map_or(first_index, |index| index + 1)
            }
        };
        // Always before the refused entry, and never before the entries that the peer has (B3, B4).
        self.next_index[peer] = resume.min(prev_log_index).max(self.match_index[peer] + 1);
        self.progress[peer].pace = Pace::Probe;
        self.progress[peer].fall_back_count += 1;
    }
}
