//! The observations of one server: its incarnations, its saves, and its last known state.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use super::commit_index::CommitIndex;
use super::log_end::LogEnd;
use super::saves::SavedState;
use super::shown_state::ShownState;
use super::terms::Terms;
use crate::role::Role;

#[derive(Clone, Default)]
pub(crate) struct Server {
    /// The number of its current incarnation, from 1.
    pub(crate) incarnation: u32,
    /// Whether the scenario has called `kill` in this incarnation.
    pub(crate) is_killed: bool,
    pub(crate) terms: Terms,
    pub(crate) log_end: LogEnd,
    pub(crate) commit: CommitIndex,
    pub(crate) saved: SavedState,
    /// The last index of the snapshot with which this incarnation began; 0 if none is known.
    pub(crate) first_snapshot: u64,
    /// The commands that `start` of this server got, each with the value of `successes` at that
    /// time. The list is long, but rarely searched.
    pub(crate) started: Vec<(Arc<[u8]>, u64)>,
    /// How many of its AppendEntries and snapshots were accepted, as far as it knows.
    pub(crate) successes: u64,
    /// The commands that its `start` has refused.
    pub(crate) refused: Vec<Arc<[u8]>>,
    /// The indexes of the snapshots from its own service.
    pub(crate) own_snapshots: BTreeSet<u64>,
    /// The last indexes of the snapshots that leaders have sent to this server, and that have
    /// arrived.
    pub(crate) snapshots_received: BTreeSet<u64>,
    /// The last term in which the server started an election after a crash, although it had been in
    /// that term before. Such a server has forgotten its term.
    pub(crate) stood_again: Option<u64>,
    /// Whether it has refused a candidate with an older log, although its vote was free.
    pub(crate) has_refused_older_log: bool,
    /// A success for a request of an earlier term, from the last term in which the server got one
    /// as a leader.
    pub(crate) late_reply: Option<LateReply>,
    /// The last vote that it got for an earlier term than its own.
    pub(crate) late_vote: Option<LateReply>,
    /// The highest term and additional number in an AppendEntries that has reached it.
    pub(super) newest_extra_number: (u64, u64),
    /// The end of the server's log, if that log was too short for the last request that it refused.
    pub(super) short_log: Option<ShortLog>,
    /// The server has sent or received entries for all indexes up to this one, so a search for the
    /// end of its log can begin here.
    pub(super) reached_min: u64,
    /// Set if the server refused entries because its log was too short, and the leader then went
    /// back further than necessary. Holds the last index of the log, and the leader's previous
    /// index.
    pub(crate) sent_too_much: Option<(u64, u64)>,
    /// The term and the commit index in its last AppendEntries.
    pub(crate) announced: (u64, u64),
    pub(super) known_state: KnownState,
    /// The server's state for the text and the picture of a failure, and for noticing late replies.
    /// Unlike `known_state`, it survives a crash. The checks of terms use `terms.shown`, not
    /// `shown.term`.
    pub(crate) shown: ShownState,
}

/// A server between one start and the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServerIncarnation {
    /// Its number in its group.
    pub server: usize,
    /// The number of its starts so far.
    pub incarnation: u32,
}

/// A log that ends before the entries that the leader of this term sent.
#[derive(Clone, Copy)]
pub(super) struct ShortLog {
    pub(super) leader_term: u64,
    pub(super) end: u64,
}

/// A success or a vote for a request of an earlier term.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LateReply {
    /// The term that the receiver was in when the reply arrived.
    pub(crate) led: u64,
    pub(crate) from: usize,
    pub(crate) index: u64,
    pub(crate) term: u64,
    pub(crate) at: Duration,
}

impl Server {
    pub(super) fn begin_incarnation(&mut self) {
        self.incarnation += 1;
        self.is_killed = false;
        self.first_snapshot = self.saved.snapshot_index;
        self.terms.begin_incarnation();
        self.log_end.begin_incarnation();
        self.commit.begin_incarnation(self.terms.shown);
        self.known_state = KnownState::default();
        self.shown.restart(self.saved.snapshot_index);
    }

    /// Its last known state, and the commit index that it can have.
    pub(crate) fn known_state(&self) -> KnownState {
        let mut known_state = self.known_state;
        if known_state.role.is_some() {
            known_state.commit = known_state.commit.max(Some(self.commit.known));
        }
        known_state.snapshot = self.saved.snapshot_index;
        known_state.met = self.terms.met;
        known_state
    }

    /// The highest last index of all snapshots that leaders have sent to this server.
    pub(crate) fn snapshot_sent_max(&self) -> u64 {
        self.snapshots_received.last().copied().unwrap_or_default()
    }
}

/// The last known state of a server in this incarnation, from its messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct KnownState {
    pub(crate) role: Option<Role>,
    pub(crate) term: u64,
    /// The highest commit index that it sent, or that a leader sent it for entries that it has.
    pub(crate) commit: Option<u64>,
    /// How often it has refused the same entries.
    pub(crate) refusals: Refusals,
    /// The last index of its saved snapshot, if that is known; 0 if there is none.
    pub(crate) snapshot: u64,
    /// The highest term of any server that this server has heard from.
    pub(crate) met: u64,
}

/// The refusals of a server since it last accepted entries: the lowest index that the leader has
/// tried, and how many requests the server has refused since.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Refusals {
    pub(crate) after: u64,
    pub(crate) count: u32,
}

impl KnownState {
    /// Records that the server acts as `role` in `term`. An earlier term is ignored, because its
    /// messages may leave late.
    pub(super) fn act(&mut self, role: Role, term: u64) {
        if self.term <= term {
            self.role = Some(role);
            self.term = term;
        }
    }

    /// Records that the server refuses its leader's entries after `prev_log_index`.
    pub(super) fn refuse(&mut self, prev_log_index: u64) {
        let Refusals { after, count } = self.refusals;
        self.refusals = if count == 0 || prev_log_index < after {
            Refusals { after: prev_log_index, count: 1 }
        } else {
            Refusals { after, count: count + 1 }
        };
    }
}
