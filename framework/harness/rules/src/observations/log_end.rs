//! The last entry that a server is known to hold.
//!
//! A server holds the entries that it has acknowledged, until it hears from the leader of a later
//! term. It also holds the entries that it has sent as a leader. But a leader may send an
//! entry before it has saved it, and then lose it in a crash. The entry must be saved when the leader
//! counts its own copy.

use std::fmt;
use std::time::Duration;

use lab_messages::EntryId;

use crate::{Moment, seconds};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct HeldEntry {
    pub(crate) entry: EntryId,
    /// The term of the leader that got the acknowledgement. The server may be that leader itself.
    pub(crate) leader_term: u64,
    pub(crate) incarnation: u32,
    reason: Reason,
    at: Duration,
    /// The last message since then that may have made the server truncate its log: one that ends at
    /// an earlier index, or has entries from a deposed leader.
    pub(crate) older: Option<OlderMessage>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct OlderMessage {
    index: u64,
    at: Duration,
    /// The message's term, if that term was already over. Such a message had entries, and the
    /// server must refuse them.
    old_term: Option<u64>,
}

impl HeldEntry {
    /// The times that the description of this entry mentions, as moments of `server`.
    pub(crate) fn moments(&self, server: usize) -> impl Iterator<Item = Moment> {
        let times = [self.at].into_iter().chain(self.older.map(|older| older.at));
        times.map(move |at| Moment::Server(server, at))
    }

    /// A line about entries that a former leader has sent to `server` since. Empty if there are none.
    pub(crate) fn older_message(&self, server: usize) -> String {
        let Some(OlderMessage { index, at, old_term: Some(term) }) = self.older else {
            return String::new();
        };
        format!(
            "\nat {}, server {server} got entries up to index {index} from the old leader of term {term}",
            seconds(at)
        )
    }

    /// If only entries of a deposed leader explain that the server has lost this entry, returns the
    /// last index of those entries.
    pub(crate) fn replaced_by_old_up_to(&self) -> Option<u64> {
        self.older.filter(|older| older.old_term.is_some()).map(|older| older.index)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reason {
    Acknowledged,
    Sent,
    Counted,
}

impl fmt::Display for HeldEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let reason = match self.reason {
            Reason::Acknowledged => "acknowledged",
            Reason::Sent => "sent as a leader",
            Reason::Counted => "for which it counted itself when it committed it as a leader",
        };
        write!(f, "{}, {reason} at {}", self.entry, seconds(self.at))
    }
}

/// The known end of one server's log.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LogEnd {
    acknowledged: Option<HeldEntry>,
    sent: Option<HeldEntry>,
    /// The highest term of a leader that has sent the server a message.
    pub(crate) last_leader: u64,
}

impl LogEnd {
    pub(super) fn begin_incarnation(&mut self) {
        self.sent = None;
    }

    /// Forgets an acknowledgement to a leader after `term`, if it was for entries of an older term
    /// than that leader's. The leader could not count it for a commit.
    pub(super) fn release_after(&mut self, term: u64) {
        self.acknowledged.take_if(|held| term.max(held.entry.term) < held.leader_term);
    }

    pub(crate) fn last(&self) -> Option<HeldEntry> {
        let known = [self.acknowledged, self.sent].into_iter().flatten();
        known.max_by_key(|held| (held.entry.term, held.entry.index))
    }

    /// The last entry that it has acknowledged to the leader of `term`.
    pub(crate) fn acknowledged_in(&self, term: u64) -> Option<HeldEntry> {
        self.acknowledged.filter(|held| held.leader_term == term)
    }

    /// Records a leader's message that confirms the log up to `verified`. From now on, the server
    /// may truncate entries of other leaders. `first_entry` is the index of the message's first
    /// entry.
    pub(super) fn hear(
        &mut self,
        leader_term: u64,
        verified: u64,
        first_entry: Option<u64>,
        at: Duration,
    ) {
        self.last_leader = self.last_leader.max(leader_term);
        for held in [&mut self.acknowledged, &mut self.sent] {
            if held.is_some_and(|held| held.leader_term < leader_term) {
                *held = None;
            }
            let Some(held) = held else { continue };
            let is_cut = held.older.is_some_and(|older| older.old_term.is_none());
            let old_term = (leader_term < held.leader_term).then_some(leader_term);
            let may_cut = match old_term {
                None => verified < held.entry.index,
                Some(_) => !is_cut && first_entry.is_some_and(|first| first <= held.entry.index),
            };
            if may_cut {
                held.older = Some(OlderMessage { index: verified, at, old_term });
            }
        }
    }

    /// Records that the server holds the log of the leader of `leader_term` up to `entry`. The
    /// server may be that leader itself.
    pub(super) fn hold(
        &mut self,
        entry: EntryId,
        leader_term: u64,
        reason: Reason,
        incarnation: u32,
        at: Duration,
    ) {
        let place = match reason {
            Reason::Acknowledged | Reason::Counted => &mut self.acknowledged,
            Reason::Sent => &mut self.sent,
        };
        if self.last_leader <= leader_term && place.is_none_or(|known| known.entry.is_behind(entry))
        {
            *place = Some(HeldEntry { entry, leader_term, incarnation, reason, at, older: None });
        }
    }
}
