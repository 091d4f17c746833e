//! Notices rare coverage points (`Situation`), and the triggers (`Occasion`) that new leaders and
//! client requests cause.

use std::time::Duration;

use lab_messages::EntryId;

use super::calls::{Content, OpenCall};
use super::cluster::Observations;
use super::occasions::Occasion;
use super::situations::Situation;
use crate::role::Role;

/// A client handler that takes this long is taken to wait for a majority that it cannot reach.
const STUCK: Duration = Duration::from_millis(100);
/// Students' client handlers wait about this long at most.
const HANDLER_TIMEOUT: Duration = Duration::from_secs(2);

impl Observations {
    pub(super) fn reach_if(&mut self, is_so: bool, situation: Situation) {
        if is_so {
            self.situations.insert(situation);
        }
    }

    /// Records that `server` acts as the leader of `term` for the first time.
    pub(crate) fn note_new_leader(&mut self, server: usize, term: u64) {
        self.occasions.notice(Occasion::NewLeader, server);
        let has_led = self.elections.leaders().any(|(led, leader)| leader == server && led < term);
        self.reach_if(has_led, Situation::LeadsAgain);
        let known = &self.servers[server];
        let stuck_since =
            known.handlers.first().map(|(_, began)| *began).or(known.last_stuck_handler);
        let waits = stuck_since.is_some_and(|began| self.at < began + HANDLER_TIMEOUT);
        self.reach_if(has_led && waits, Situation::LeadsAgainWhileHandlerWaits);
    }

    /// Notes the coverage point, if any, of a peer's request that is about to reach `server`.
    pub(super) fn note_arrival(&mut self, server: usize, number: u64) {
        let Some(call) = self.calls.get(&number) else { return };
        let known = &self.servers[server];
        let OpenCall { term, content, .. } = &**call;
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

    /// Records that a request from outside the group reaches `server`.
    pub(crate) fn client_called(&mut self, server: usize, number: u64, is_repeated: bool) {
        self.reach_if(is_repeated, Situation::RepeatedClientRequest);
        let shown = self.servers[server].shown;
        if shown.role == Role::Leader {
            let newest = self.elections.leaders().next().map_or(0, |(term, _)| term);
            self.reach_if(shown.term < newest, Situation::ClientAtFormerLeader);
            self.servers[server].handlers.push((number, self.at));
            self.occasions.notice(Occasion::HandlerWaits, server);
        }
    }

    pub(crate) fn client_answered(&mut self, server: usize, number: u64) {
        let known = &mut self.servers[server];
        for (_, began) in known.handlers.extract_if(.., |(call, _)| *call == number) {
            if began + STUCK < self.at {
                known.last_stuck_handler = Some(began);
            }
        }
    }
}
