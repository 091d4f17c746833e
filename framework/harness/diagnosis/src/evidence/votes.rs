//! The trail of a leader that should not have been elected, or that lacks an entry, and of a wrong vote.

use lab_messages::{Party, Rpc};
use lab_rules::counted;
use lab_trace::{ActionKind, Call};

use super::failed_run::FailedRun;

impl<'a> FailedRun<'a> {
    /// The granted votes of this term that have reached `candidate`, one for each voter.
    pub(super) fn votes_for(&self, candidate: Party, term: u64) -> Vec<&'a Call> {
        let is_vote = |call: &&Call| {
            (call.from, call.rpc) == (candidate, Rpc::Vote { term })
                && call.is_accepted()
                && call.delivered.is_some_and(|at| at <= self.at)
        };
        let mut votes: Vec<&Call> = self.calls().filter(is_vote).collect();
        votes.sort_by_key(|vote| vote.to);
        votes.dedup_by_key(|vote| vote.to);
        votes
    }

    /// Explains how `server` became the second leader of `term`.
    pub(super) fn explain_second_leader(&mut self, server: Party, term: u64) {
        if server.group().is_some_and(|group| !self.has_fixed_voters(group)) {
            self.explain_won_election(server, term);
        }
        let Some(group) = server.group() else { return };
        if !self.has_been_candidate(server, term) {
            return;
        }
        let votes = self.votes_for(server, term);
        let all = self.servers(group);
        if self.has_fixed_voters(group) && !self.quorum(group).is_reached_by(votes.len() + 1) {
            let count = counted(votes.len(), "vote", "votes");
            let text = format!(
                "{} acts as the leader of term {term} with {count} besides its own, of {} servers",
                self.name(server),
                all.len()
            );
            let line = votes
                .iter()
                .max_by_key(|it| it.delivered)
                .map(|it| self.resuming_line(it))
                .unwrap_or_default();
            return self.add_timeless_sentence(server, text, line);
        }
        let has_another = |vote: &&&Call| {
            let others = all.iter().filter(|other| **other != server);
            others.flat_map(|other| self.votes_for(*other, term)).any(|other| other.to == vote.to)
        };
        if let Some(vote) = votes.iter().find(has_another) {
            self.add_exchange(
                &format!("{} has voted for both; one request is", self.name(vote.to)),
                vote,
            );
        }
    }

    /// Whether the last request that `server` accepted or sent reaches as far as any earlier one.
    /// If so, the server had nothing to truncate.
    pub(super) fn has_only_appended(&self, server: Party) -> bool {
        let ends: Vec<_> = self
            .actions(server)
            .filter_map(|action| match action.kind {
                ActionKind::Answers(call) if !self.trace.calls[call].is_accepted() => None,
                ActionKind::Answers(call) | ActionKind::Sends(call) => {
                    self.trace.calls[call].rpc.last()
                }
                _ => None,
            })
            .collect();
        ends.last() == ends.iter().max()
    }

    /// Explains how `server` came to lead `term` although it lacks a committed entry.
    pub(super) fn explain_missing_entry(&mut self, server: Party, term: u64) {
        let name = self.name(server);
        let Some(vote) = self.votes_for(server, term).pop() else { return };
        self.add_exchange(&format!("{name} got a vote for"), vote);
    }
}
