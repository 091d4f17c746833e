//! The trail of an election that a pre-vote should have prevented, and of pre-votes that never lead
//! to an election.

use std::collections::BTreeSet;
use std::time::Duration;

use lab_messages::{Field, Fields, GroupIndex, Party, Rpc};
use lab_rules::{counted, seconds};
use lab_trace::Call;

use super::elections::{TIMEOUT_MAX, TIMEOUT_MIN};
use super::failed_run::{FailedRun, Strength};
use super::text::span;
use crate::rule_id::RuleId::*;

impl<'a> FailedRun<'a> {
    /// Explains why `server` raised its term without a majority, or lost its leadership to a server
    /// that did.
    pub(super) fn explain_disruption(&mut self, group: GroupIndex, server: Option<Party>) {
        let Some(server) = server else { return };
        let last_own =
            self.calls().rfind(|it| it.from == server && it.rpc.term().is_some() && !it.is_copy());
        let Some(last_own) = last_own else { return };
        let cause = match last_own.rpc {
            Rpc::Vote { .. } => Some(last_own),
            own => self.candidacies(group).find(|it| own.term() < it.rpc.term()),
        };
        match cause {
            Some(stood) => self.explain_permission(group, stood),
            None => self
                .add_exchange(&format!("the last request of {} is", self.name(server)), last_own),
        }
    }

    /// Explains what allowed the vote request `stood`, from the pre-votes before it.
    fn explain_permission(&mut self, group: GroupIndex, stood: &Call) {
        let server = stood.from;
        let name = self.name(stood.from);
        let is_earlier = |it: &&Call| it.from == server && it.rpc.term() < stood.rpc.term();
        let since =
            self.candidacies(group).filter(is_earlier).map(|it| it.sent).max().unwrap_or_default();
        let is_grant = |it: &&Call| {
            it.from == server
                && it.delivered.is_some_and(|at| since < at && at <= stood.sent)
                && is_granted(it)
        };
        let last_grant = self.calls().filter(is_grant).max_by_key(|it| it.delivered);
        if let Some(sender) = stood.sender {
            self.add_trigger(server, sender.trigger);
        }
        let term = stood.rpc.term().unwrap_or_default();
        let text = format!("at {}, {name} asked for votes in term {term}", seconds(stood.sent));
        self.add_event(server, stood.events.sent, text, self.sending_line(stood));

        let is_obeyed_late = |it: &&Call| {
            (it.from, it.rpc) == (server, stood.rpc)
                && Some(it.sent + TIMEOUT_MIN) < it.arrived
                && it.raft_reply().is_some_and(|reply| reply.term == Some(term))
                && self.had_leader(it.to, it.arrived).is_some()
        };
        if let Some(late) = self.calls().find(is_obeyed_late) {
            self.add_exchange("a vote request that arrived late is", late);
            self.advise(
                Q2,
                "while you have a leader, refuse a real vote too, before you look at its term",
            );
        } else if self.calls().all(|it| it.rpc != Rpc::PreVote) {
            self.clue(&[Q1], Strength::Strong, "no request of this run is named as a pre-vote");
        } else if let Some(grant) =
            last_grant.filter(|it| Some(stood.sent.saturating_sub(TIMEOUT_MIN)) < it.delivered)
        {
            self.explain_answer_to_pre_vote(grant);
        }
    }

    /// Reports the pre-vote `call`, and whether one of the two servers had a leader.
    fn explain_answer_to_pre_vote(&mut self, call: &Call) {
        self.add_exchange(&format!("{} asked with", self.name(call.from)), call);
        if let Some(time) = self.had_leader(call.to, call.arrived).map(span) {
            let voter = self.name(call.to);
            let reason =
                format!("{voter} granted it {time} after it had sent or accepted AppendEntries");
            self.clue(&[Q2], Strength::Strong, &reason);
        } else if let Some(time) = self.had_leader(call.from, call.delivered).map(span) {
            let name = self.name(call.from);
            let reason =
                format!("{name} got that reply {time} after it had sent or accepted AppendEntries");
            self.clue(&[Q2], Strength::Strong, &reason);
            self.timeline.focus_on(self.resuming_line(call).source);
        }
    }

    /// Explains why a connected majority has applied nothing new.
    pub(super) fn explain_stuck_majority(&mut self, group: GroupIndex) {
        let is_recent = |it: &&Call| self.at < it.sent + TIMEOUT_MAX;
        let is_heard = |it: &&Call| it.rpc.last().is_some() && it.is_accepted();
        let Some(heartbeat) = self.calls().filter(is_recent).rfind(is_heard) else {
            if self.calls().any(|it| it.rpc.term().is_some()) {
                self.follow_election(group, None);
            }
            return;
        };
        let leader = heartbeat.from;
        let time = 2 * TIMEOUT_MAX;
        let count = self.repliers(leader, self.at.saturating_sub(time), |_| true);
        if self.quorum(group).is_reached_by(1 + count) {
            return self.follow_entry(group);
        }
        let reason = format!(
            "{} has received replies from {} in the last {}, and {} still takes its requests",
            self.name(leader),
            counted(count, "peer", "peers"),
            span(time),
            self.name(heartbeat.to)
        );
        self.clue(&[Q4], Strength::Strong, &reason);
        self.add_event(leader, heartbeat.events.sent, reason, self.sending_line(heartbeat));
    }

    /// Follows the last pre-vote of the server with the best log, among those that a majority answers.
    /// Returns whether there is one.
    pub(super) fn follow_pre_votes(&mut self, group: GroupIndex) -> bool {
        let since = self.at.saturating_sub(TIMEOUT_MAX);
        let quorum = self.quorum(group);
        let is_pre_vote = |it: &Call| it.rpc == Rpc::PreVote && it.from.group() == Some(group);
        let answered = self.calls().filter(|it| is_pre_vote(it) && Some(since) < it.delivered);
        let best = answered
            .clone()
            .filter(|it| quorum.is_reached_by(1 + self.repliers(it.from, since, is_pre_vote)))
            .max_by_key(|it| {
                [Field::LastLogTerm, Field::LastLogIndex]
                    .map(|field| Fields::parse(&it.request).number(field))
            });
        let Some(best) = best else { return false };
        let server = best.from;
        let name = self.name(best.from);
        let has_won = quorum.is_reached_by(1 + self.repliers(server, since, is_granted));
        let mut own = answered.clone().filter(|it| it.from == server);
        let Some(shown) = own.rfind(|it| is_granted(it) == has_won) else { return false };
        self.add_exchange(
            &format!("{name} has recently asked for no real vote; its pre-votes include"),
            shown,
        );
        let Some(reply) = shown.pre_vote_reply().filter(|it| it.vote_granted.is_some()) else {
            return true;
        };

        let voter = self.name(shown.to);
        let [own_term, its_term] = [server, shown.to].map(|it| self.term_before(it, self.at));
        let asked_term = Fields::parse(&shown.request).number(Field::Term);
        if has_won {
            let text =
                format!("{name} has received `vote_granted` from enough servers for a majority");
            self.add_timeless_sentence(server, text, self.resuming_line(shown));
        } else if own_term < its_term
            && asked_term <= Some(its_term)
            && reply.term == Some(its_term)
        {
            let text =
                format!("{voter} has shown term {its_term}, and {name} asks for no later one");
            self.add_timeless_sentence(server, text, self.resuming_line(shown));
        }
        true
    }

    /// The number of servers whose replies to `wanted` calls have reached `server` after `since`.
    pub(super) fn repliers(
        &self,
        server: Party,
        since: Duration,
        wanted: impl Fn(&Call) -> bool,
    ) -> usize {
        let calls = self.calls().filter(|it| it.from == server && Some(since) <= it.delivered);
        calls.filter(|call| wanted(call)).map(|call| call.to).collect::<BTreeSet<_>>().len()
    }

    /// The time from the last sign of a leader on `server` to `at`, if that is shorter than any
    /// sensible election timeout.
    fn had_leader(&self, server: Party, at: Option<Duration>) -> Option<Duration> {
        let moment = |it: &Call| match it.rpc {
            Rpc::Append { .. } if it.from == server => Some(it.sent),
            Rpc::Append { .. } if it.to == server && it.is_accepted() => it.arrived,
            _ => None,
        };
        let times = self.calls().filter_map(moment).filter_map(|moment| at?.checked_sub(moment));
        times.min().filter(|time| *time < TIMEOUT_MIN)
    }
}

fn is_granted(call: &Call) -> bool {
    call.pre_vote_reply().is_some_and(|reply| reply.vote_granted == Some(true))
}
