//! Rare situations that a run has reached. A random test is only as good as these are common.

use super::calls::{Call, Content};
use super::cluster::Observations;
use super::occasions::Occasion;
use crate::messages::EntryId;
use crate::role::Role;

/// A situation in which a typical mistake shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Situation {
    /// A server leads for the second time.
    LeadsAgain,
    /// A server leads again while a handler of an earlier term still waits there.
    LeadsAgainWhileHandlerWaits,
    /// A server votes in a term that it already knew.
    VoteInKnownTerm,
    /// A candidate gets a vote for an earlier term.
    LateVote,
    /// A leader gets an acknowledgement for an earlier term.
    LateAcknowledgement,
    /// A majority holds an entry that its leader must not commit yet (Figure 8).
    OldEntryOnMajority,
    /// A follower gets an entry that replaces one of its own.
    EntryReplaced,
    /// A server gets entries from the leader of an earlier term.
    RequestOfFormerLeader,
    /// A server gets entries that begin inside its snapshot.
    RequestBehindSnapshot,
    /// A server gets a snapshot whose last entry conflicts with its log.
    SnapshotOverConflict,
    /// A server restarts with a snapshot.
    RestartWithSnapshot,
    /// A client's request reaches a leader that does not know that it was replaced.
    ClientAtFormerLeader,
    /// A client's request arrives a second time.
    RepeatedClientRequest,
}

impl Observations {
    pub(super) fn reach_if(&mut self, is_so: bool, situation: Situation) {
        if is_so {
            self.situations.insert(situation);
        }
    }

    /// `server` acts as the leader of `term` for the first time.
    pub(in crate::rules) fn note_new_leader(&mut self, server: usize, term: u64) {
        self.occasions.notice(Occasion::NewLeader, server);
        let has_led = self.elections.leaders().any(|(led, leader)| leader == server && led < term);
        self.reach_if(has_led, Situation::LeadsAgain);
        let waits = self.servers[server].handlers.iter().any(|(_, began_in)| *began_in < term);
        self.reach_if(has_led && waits, Situation::LeadsAgainWhileHandlerWaits);
    }

    /// A request of another server is about to reach `server`.
    pub(super) fn note_arrival(&mut self, server: usize, number: u64) {
        let Some(call) = self.calls.get(&number) else { return };
        let (known, Call { term, content, .. }) = (&self.servers[server], &**call);
        let is_former = *term < known.terms.shown;
        let replaces = |id: EntryId| {
            !is_former
                && !self.entries.has_reached(id, server)
                && self.entries.has_reached_index(id.index, server)
        };
        let situation = match content {
            Content::Append { .. } if is_former => Situation::RequestOfFormerLeader,
            Content::Append { prev, .. } if prev.index < known.saved.snapshot_index => {
                Situation::RequestBehindSnapshot
            }
            Content::Append { prev, entries: Some(terms), .. }
                if terms.first().is_some_and(|term| {
                    replaces(EntryId { index: prev.index + 1, term: *term })
                }) =>
            {
                Situation::EntryReplaced
            }
            Content::Snapshot { last, .. } if replaces(*last) => Situation::SnapshotOverConflict,
            _ => return,
        };
        self.situations.insert(situation);
    }

    /// A request from outside the group reaches `server`.
    pub(crate) fn client_called(&mut self, server: usize, number: u64, is_repeated: bool) {
        self.reach_if(is_repeated, Situation::RepeatedClientRequest);
        let shown = self.servers[server].shown;
        if shown.role == Role::Leader {
            let newest = self.elections.leaders().next().map_or(0, |(term, _)| term);
            self.reach_if(shown.term < newest, Situation::ClientAtFormerLeader);
            self.servers[server].handlers.push((number, shown.term));
            self.occasions.notice(Occasion::HandlerWaits, server);
        }
    }

    pub(crate) fn client_answered(&mut self, server: usize, number: u64) {
        self.servers[server].handlers.retain(|(call, _)| *call != number);
    }
}
