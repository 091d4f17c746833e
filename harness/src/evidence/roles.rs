//! The clues in a step that does not fit the role of its server, as its messages show that role.

use std::time::Duration;

use super::scene::{Scene, Strength};
use crate::party::Party;
use crate::recording::record::{Action, Call, Deed, Rpc};
use crate::recording::threads::Stimulus;
use crate::rules::seconds;

impl Scene<'_> {
    pub(super) fn note_role(&mut self, deed: &Deed) {
        match deed.action {
            Action::Sends(call) => match self.record.calls[call].rpc {
                Rpc::Vote { term } => self.note_late_candidate(deed, term),
                Rpc::Append { term, .. } => self.note_restarted_leader(deed, term),
                Rpc::Snapshot { .. } | Rpc::Other => {}
            },
            Action::Delivers(index) => self.note_half(deed, index),
            _ => {}
        }
    }

    /// Notes a request for a vote whose timer ran out before another server began that term.
    fn note_late_candidate(&mut self, deed: &Deed, term: u64) {
        let Some(Stimulus::Timer(_, began)) = deed.context.map(|it| it.stimulus) else { return };
        let tells_term = |call: &&Call| call.to == deed.by && call.rpc.term() == Some(term);
        let Some(told) = self.calls().filter(tells_term).filter_map(|it| it.answered()).min()
        else {
            return;
        };
        let has_stood = |call: &Call| {
            (call.from, call.rpc) == (deed.by, Rpc::Vote { term }) && call.sent <= told
        };
        if began < told && told < deed.at && !self.calls().any(has_stood) {
            let words = format!(
                "this election of {} began at {}, and it has answered a request of term {term} since",
                self.name(deed.by),
                seconds(began)
            );
            self.clue(&["L5"], Strength::Strong, &words);
            self.tell(deed.by, began, words, None);
        }
    }

    fn note_restarted_leader(&mut self, deed: &Deed, term: u64) {
        let Some(restart) = self.last_restart(deed.by).filter(|at| *at <= deed.at) else { return };
        let stands =
            |call: &Call| call.from == deed.by && call.rpc.is_vote() && restart <= call.sent;
        let has_peers = deed.by.group().is_some_and(|group| 1 < self.servers(group).len());
        if has_peers && !self.calls().any(stands) {
            let reason = format!(
                "{} leads term {term}, and has asked for no vote since its restart",
                self.name(deed.by)
            );
            self.clue(&["P2"], Strength::Decisive, &reason);
        }
    }

    /// Notes a leader that delivers an entry which exactly half of the servers hold.
    fn note_half(&mut self, deed: &Deed, index: u64) {
        let Some(group) = deed.by.group() else { return };
        let brings_it = |call: &Call| call.to == deed.by && Some(index) <= call.rpc.last();
        let (holders, all) =
            (self.holder_count(deed.by, index, deed.at), self.servers(group).len());
        if 2 * holders == all && !self.calls().any(brings_it) {
            let reason = format!(
                "{} can count {holders} of {all} servers for index {index}, which is exactly half",
                self.name(deed.by)
            );
            self.clue(&["C2"], Strength::Strong, &reason);
        }
    }

    /// The number of servers that have acknowledged `index` to `leader` by this time, with itself.
    pub(super) fn holder_count(&self, leader: Party, index: u64, until: Duration) -> usize {
        let acknowledges = |call: &&Call| {
            call.from == leader
                && Some(index) <= call.rpc.last()
                && call.delivered.is_some_and(|at| at <= until)
                && call.is_accepted()
        };
        let mut holders: Vec<Party> = self.calls().filter(acknowledges).map(|it| it.to).collect();
        holders.sort();
        holders.dedup();
        holders.len() + 1
    }
}
