//! The trail of an election that a pre-vote should have prevented, and of pre-votes that never lead
//! to an election.

use std::collections::BTreeSet;
use std::time::Duration;

use lab_messages::{Field, Fields, GroupIndex, Party, Rpc};
use lab_rules::{counted, seconds};
use lab_trace::{ActionKind, Call, ServerAction, Trigger};
use labapi::State;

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
            None => self.explain_resignation(last_own),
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
        let trigger = stood.sender.map(|it| it.trigger);
        if let Some(trigger) = trigger {
            self.add_trigger(server, trigger);
        }
        let term = stood.rpc.term().unwrap_or_default();
        let text = format!("at {}, {name} asked for votes in term {term}", seconds(stood.sent));
        self.add_sentence(server, stood.sent, text, self.sending_line(stood));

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
        } else if let Some(Trigger::Request(order)) = trigger
            && self.trace.calls[order].is_copy()
        {
            let text = format!("{name} started an election after an old request had arrived again");
            self.add_timeless_sentence(server, text, None);
            self.advise(T1, "ignore a TimeoutNow request from an earlier term");
        } else if self.calls().all(|it| it.rpc != Rpc::PreVote) {
            self.clue(&[Q1], Strength::Strong, "no request of this run is named as a pre-vote");
        } else if let Some(grant) =
            last_grant.filter(|it| Some(stood.sent.saturating_sub(TIMEOUT_MIN)) < it.delivered)
        {
            self.explain_answer_to_pre_vote(grant);
            let count = self.repliers(server, stood.sent.saturating_sub(TIMEOUT_MAX), |it| {
                is_granted(it) && it.delivered <= Some(stood.sent)
            });
            if self.has_fixed_voters(group) && !self.quorum(group).is_reached_by(1 + count) {
                let peers = counted(count, "peer", "peers");
                let time = span(TIMEOUT_MAX);
                let text =
                    format!("only {peers} had granted {name} a pre-vote in the {time} before");
                self.add_timeless_sentence(server, text, None);
            }
        }
    }

    /// Reports the pre-vote `call`, and whether it changed the voter's state or one of the two
    /// servers had a leader.
    fn explain_answer_to_pre_vote(&mut self, call: &Call) {
        self.add_exchange(&format!("{} asked with", self.name(call.from)), call);
        if self.has_changed_voter(call) {
            let text =
                format!("{} saved a new state while it handled a pre-vote", self.name(call.to));
            self.add_timeless_sentence(call.to, text, None);
        } else if let Some(time) = self.had_leader(call.to, call.arrived) {
            let voter = self.name(call.to);
            let time = span(time);
            let reason =
                format!("{voter} granted it {time} after it had sent or accepted AppendEntries");
            self.clue(&[Q2], Strength::Strong, &reason);
        } else if let Some(time) = self.had_leader(call.from, call.delivered) {
            let name = self.name(call.from);
            let time = span(time);
            let reason =
                format!("{name} got that reply {time} after it had sent or accepted AppendEntries");
            self.clue(&[Q2], Strength::Strong, &reason);
            self.advise(Q2, "a pre-vote ends when you hear a leader; ignore its later replies");
            self.timeline.focus_on(self.resuming_line(call).source);
        }
    }

    /// Explains why the sender of `last` lost its leadership although no server started an election
    /// in a later term.
    fn explain_resignation(&mut self, last: &Call) {
        let name = self.name(last.from);
        let term = last.rpc.term().unwrap_or_default();
        let told =
            self.actions(last.from).rfind(|action| matches!(action.kind, ActionKind::Tells(_)));
        if told.is_some_and(|action| {
            action.kind == ActionKind::Tells(State { term, is_leader: false })
        }) {
            self.add_exchange(&format!("the last request of {name} as a leader is"), last);
        } else if let Some(pre_vote) = self.calls().rfind(|it| self.has_changed_voter(it)) {
            self.explain_answer_to_pre_vote(pre_vote);
        }
    }

    /// Whether `call` is a pre-vote whose handler has saved something new.
    fn has_changed_voter(&self, call: &Call) -> bool {
        let is_of_handler = |action: &ServerAction| {
            action.context.is_some_and(|it| Some(it.thread) == call.handler)
        };
        call.rpc == Rpc::PreVote
            && self
                .actions(call.to)
                .any(|action| matches!(action.kind, ActionKind::Saves(_)) && is_of_handler(action))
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
            if !self.explain_endless_transfer(group) {
                self.follow_entry(group);
            }
            return;
        }
        let reason = format!(
            "{} has received replies from {} in the last {}, and {} still takes its requests",
            self.name(leader),
            counted(count, "peer", "peers"),
            span(time),
            self.name(heartbeat.to)
        );
        self.clue(&[Q4], Strength::Strong, &reason);
        self.add_sentence(leader, heartbeat.sent, reason, self.sending_line(heartbeat));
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
        let silence = self.time_without_leader(shown.to, shown.sent).unwrap_or(shown.sent);
        let last_of = |sender| answered.clone().rfind(|it| it.from == sender);
        if has_won {
            let text =
                format!("{name} has received `vote_granted` from enough servers for a majority");
            self.add_timeless_sentence(server, text, self.resuming_line(shown));
        } else if own_term < its_term && asked_term <= Some(its_term) {
            if reply.term == Some(its_term) {
                let text =
                    format!("{voter} has shown term {its_term}, and {name} asks for no later one");
                self.add_timeless_sentence(server, text, self.resuming_line(shown));
            }
        } else if let Some((pre_vote, held)) = [server, shown.to]
            .into_iter()
            .filter_map(last_of)
            .find_map(|it| Some((it, self.understated_term(it)?)))
        {
            let sender = self.name(pre_vote.from);
            let request = pre_vote.describe_request();
            let text =
                format!("{sender} has shown an entry of term {held}, and later sent {request}");
            self.add_timeless_sentence(pre_vote.from, text, None);
        } else if silence > TIMEOUT_MAX {
            let text = format!(
                "{voter} refused, and had sent or accepted no AppendEntries for {}",
                span(silence)
            );
            self.add_timeless_sentence(shown.to, text, None);
        }
        true
    }

    /// If `pre_vote` understates the term of its sender's last entry: the higher term that the
    /// sender's log had under its last leader.
    fn understated_term(&self, pre_vote: &Call) -> Option<u64> {
        let server = pre_vote.from;
        let shown = |it: &Call| {
            let is_held = it.from == server || it.to == server && it.is_accepted();
            let field = match it.rpc {
                _ if !is_held || pre_vote.sent <= it.arrived.unwrap_or(it.sent) => return None,
                Rpc::Append { .. } => Field::PrevLogTerm,
                Rpc::Snapshot { .. } => Field::LastIncludedTerm,
                _ => return None,
            };
            Some((it.rpc.term(), Fields::parse(&it.request).number(field)?))
        };
        let (_, held) = self.calls().filter_map(shown).max()?;
        (Fields::parse(&pre_vote.request).number(Field::LastLogTerm)? < held).then_some(held)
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
        self.time_without_leader(server, at?).filter(|time| *time < TIMEOUT_MIN)
    }

    /// The time before `at` in which `server` has neither sent nor accepted an AppendEntries.
    fn time_without_leader(&self, server: Party, at: Duration) -> Option<Duration> {
        let moment = |it: &Call| match it.rpc {
            Rpc::Append { .. } if it.from == server => Some(it.sent),
            Rpc::Append { .. } if it.to == server && it.is_accepted() => it.arrived,
            _ => None,
        };
        self.calls().filter_map(moment).filter_map(|moment| at.checked_sub(moment)).min()
    }
}

fn is_granted(call: &Call) -> bool {
    call.pre_vote_reply().is_some_and(|reply| reply.vote_granted == Some(true))
}
