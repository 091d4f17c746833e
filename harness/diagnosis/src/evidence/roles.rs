//! The clues in a step that does not fit the role or the past of its server.

use std::time::Duration;

use lab_messages::{Party, Rpc};
use lab_rules::seconds;
use lab_trace::{Action, Call, Deed, Stimulus, line_of};
use labapi::SaveChange;

use super::scene::{Scene, Strength};
use super::words::AT_ONCE;

impl Scene<'_> {
    pub(super) fn note_role(&mut self, deed: &Deed) {
        match deed.action {
            Action::Sends(call) => match self.trace.calls[call].rpc {
                Rpc::Vote { term } => self.note_late_candidate(deed, term),
                Rpc::Append { term, .. } => self.note_restarted_leader(deed, term),
                Rpc::Snapshot { .. } | Rpc::PreVote | Rpc::Other => {}
            },
            Action::Delivers(index) => self.note_half(deed, index),

            _ => {}
        }
        self.note_split_save(deed.by);
    }

    /// Notes a crash right after the save of a snapshot, if the code always saves its state after that.
    fn note_split_save(&mut self, server: Party) {
        let before_restart =
            self.deeds(server).rev().skip_while(|deed| deed.action != Action::Restarts);
        let last_save =
            before_restart.map(|deed| deed.action).find(|it| matches!(it, Action::Saves(_)));
        let Some(group) =
            server.group().filter(|_| last_save == Some(Action::Saves(SaveChange::Snapshot)))
        else {
            return;
        };
        let thread = |deed: &Deed| deed.context.map(|it| it.thread);
        for other in self.servers(group) {
            let deeds: Vec<&Deed> = self.deeds(other).collect();
            let mut pairs =
                deeds.windows(2).filter(|it| it[0].action == Action::Saves(SaveChange::Snapshot));
            let is_split = |it: &[&Deed]| {
                it[1].action == Action::Saves(SaveChange::RaftState)
                    && thread(it[0]) == thread(it[1])
                    && it[1].at < it[0].at + AT_ONCE
            };
            if let Some(first) = pairs.clone().next().filter(|_| pairs.all(is_split)) {
                let words = format!(
                    "{} saves each snapshot and its state one after the other",
                    self.name(other)
                );
                self.clue(&["N2"], Strength::Strong, &words);
                return self.tell_timeless(
                    other,
                    words,
                    first[0].context.and_then(|it| line_of(it.place)),
                );
            }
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
                "the timer for this request of {} ran out at {}, and it has answered a request of term {term} since",
                self.name(deed.by),
                seconds(began)
            );
            self.clue(&["L5"], Strength::Strong, &words);
        }
    }

    fn note_restarted_leader(&mut self, deed: &Deed, term: u64) {
        let Some(restart) = self.last_restart(deed.by).filter(|at| *at <= deed.at) else { return };
        let stands =
            |call: &Call| call.from == deed.by && call.rpc.is_vote() && restart <= call.sent;
        let needs_votes = deed
            .by
            .group()
            .is_some_and(|group| self.has_fixed_voters(group) && 1 < self.servers(group).len());
        if needs_votes && !self.calls().any(stands) {
            let reason = format!(
                "{} sent AppendEntries in term {term}, and has asked for no vote since its restart",
                self.name(deed.by)
            );
            self.clue(&["P2"], Strength::Strong, &reason);
        }
    }

    /// Notes a leader that delivers an entry which exactly half of the servers hold.
    fn note_half(&mut self, deed: &Deed, index: u64) {
        let Some(group) = deed.by.group().filter(|it| self.has_fixed_voters(*it)) else { return };
        let brings_it = |call: &Call| call.to == deed.by && Some(index) <= call.rpc.last();
        let (holders, all) =
            (self.holder_count(deed.by, index, deed.at), self.servers(group).len());
        if self.quorum(group).is_tied_by(holders) && !self.calls().any(brings_it) {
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
