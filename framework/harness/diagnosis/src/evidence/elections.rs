//! The trail of an election that does not end, or that nobody needed.

use std::time::Duration;

use lab_messages::{GroupIndex, Party, Rpc};
use lab_rules::{counted, seconds};
use lab_trace::{ActionKind, Call, Section, ServerAction, Trigger, line_of};

use super::failed_run::{FailedRun, Strength};
use super::text::span;
use crate::rule_id::RuleId::*;

/// Every sensible election timeout is between these two.
pub(super) const TIMEOUT_MIN: Duration = Duration::from_millis(150);
pub(super) const TIMEOUT_MAX: Duration = Duration::from_secs(2);

impl<'a> FailedRun<'a> {
    pub(super) fn candidacies(
        &self,
        group: GroupIndex,
    ) -> impl DoubleEndedIterator<Item = &'a Call> + use<'a> {
        self.calls().filter(move |call| call.rpc.is_vote() && call.from.group() == Some(group))
    }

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

    /// Follows the last election to the step that did not happen. `silent` is a server that should
    /// have started an election.
    pub(super) fn follow_election(&mut self, group: GroupIndex, silent: Option<Party>) {
        let matters = |server: Party| silent.map_or(self.is_connected(server), |it| it == server);
        let last = self.candidacies(group).rfind(|call| matters(call.from));
        if let Some(last) =
            last.filter(|last| silent.is_none() && self.at < last.sent + TIMEOUT_MAX)
        {
            return self.follow_votes(group, last);
        }
        let mut servers = self.servers(group);
        servers.retain(|server| matters(*server));
        if silent.is_none() && self.follow_pre_votes(group) {
            return;
        }
        let last_request =
            |server: &Party| self.calls().rfind(|call| call.from == *server).map(|call| call.sent);
        if let Some(server) = servers.into_iter().max_by_key(last_request) {
            self.explain_silence(server);
        }
    }

    /// Explains why repeated elections have no winner. `last` is the last vote request.
    fn follow_votes(&mut self, group: GroupIndex, last: &Call) {
        // The very last requests may still be on their way.
        let is_answered = |call: &&Call| call.reply.is_some() && self.is_connected(call.from);
        let last = self.candidacies(group).rfind(is_answered).unwrap_or(last);
        let name = self.name(last.from);
        let term = last.rpc.term().unwrap_or_default();
        let is_of_it =
            |call: &&Call| call.from == last.from && call.rpc == last.rpc && !call.is_copy();
        let requests: Vec<&Call> = self.candidacies(group).filter(is_of_it).collect();
        let votes = self.votes_for(last.from, term);
        let text = format!(
            "{name} sent {} for term {term}, and got {}",
            counted(requests.len(), "request", "requests"),
            counted(votes.len(), "vote", "votes")
        );
        self.add_timeless_sentence(last.from, text, None);
        if self.quorum(group).is_reached_by(votes.len() + 1) {
            let Some(vote) = votes.iter().max_by_key(|it| it.delivered) else { return };
            let text =
                format!("{name} got the last of them, and has sent no AppendEntries in that term");
            let has_led = |it: &Call| {
                it.from == last.from && it.rpc.last().is_some() && it.rpc.term() == Some(term)
            };
            if !self.calls().any(has_led) {
                self.add_timeless_sentence(last.from, text, self.resuming_line(vote));
            }
        } else if let Some(refusal) =
            requests.iter().rfind(|it| it.reply.is_some() && !it.is_accepted())
        {
            self.add_exchange("the last refused vote request is", refusal);
        } else {
            self.add_exchange("the last vote request is", last);
        }
    }

    /// Explains a stuck cluster of one server. It sends no messages, so only its saves show its
    /// elections.
    fn explain_lone_server(&mut self, server: Party) {
        let name = self.name(server);
        let is_save = |action: &&ServerAction| matches!(action.kind, ActionKind::Saves(_));
        if let Some(save) = self.actions(server).rfind(is_save)
            && let Some(context) = save.context
        {
            self.add_action(&ServerAction { context: None, ..*save });
            self.add_trigger(server, context.trigger);
        }
        // Once it has accepted a command, its election is not the problem.
        let has_led =
            self.actions(server).any(|action| matches!(action.kind, ActionKind::Accepts(_)));
        let commits = |(_, section): (_, &Section)| {
            section.changes().iter().any(|it| it.name.to_lowercase().contains("commit"))
        };
        if self.sections().any(commits) {
            return self.add_waits(server);
        }
        let rule = if has_led { C2 } else { E7 };
        self.clue(
            &[rule],
            Strength::Strong,
            &format!("{name} has no peers, so it gets no reply that it could count"),
        );
        self.advise(rule, "a single server is a majority: count its own vote and its own entries at once, not only when a reply arrives");
    }

    /// Explains why `server` asks for no votes although it has no leader.
    fn explain_silence(&mut self, server: Party) {
        if server.group().is_some_and(|group| self.servers(group).len() == 1) {
            return self.explain_lone_server(server);
        }
        let name = self.name(server);
        let last = self.calls().rfind(|call| call.from == server);
        let since = last.map(|call| call.sent).max(self.last_restart(server)).unwrap_or_default();
        match last {
            Some(last) => self.add_exchange(&format!("the last request of {name} is"), last),
            None => {
                self.add_timeless_sentence(server, format!("{name} has never sent a request"), None)
            }
        }
        let is_futile = |call: &&Call| {
            call.to == server
                && call.rpc.term().is_some()
                && call.reply.is_some()
                && !call.is_accepted()
                && self.at < call.sent + 2 * TIMEOUT_MAX
                && since < call.sent
        };
        let refused: Vec<&Call> = self.calls().filter(is_futile).collect();
        if let [_, _, .., last] = refused[..] {
            let text = format!(
                "{name} has refused at least {} requests since {}",
                refused.len(),
                seconds(since)
            );
            return self.add_exchange(&format!("{text}; the last one is"), last);
        }
        if last.is_some_and(|last| last.sent == since && last.rpc.is_vote()) {
            let reason = format!(
                "{name} asked for votes at {}, and has sent no request since",
                seconds(since)
            );
            self.clue(&[E2], Strength::Sign, &reason);
        }
        self.add_waits(server);
        // All servers run the same code, so any election shows where the timer waits.
        let mut triggers = self.calls().filter(|it| it.rpc.is_vote()).filter_map(|it| it.sender);
        if let Some(Trigger::Timer(place, _)) = triggers.next_back().map(|it| it.trigger) {
            self.timeline.focus_on(line_of(place));
        }
    }

    /// Explains why a server started an election although it had a leader.
    pub(super) fn explain_candidacy(&mut self, group: GroupIndex) {
        let is_heard =
            |call: &&Call| self.is_connected(call.from) || self.findings.setup.is_scripted;
        let Some(last) = self.candidacies(group).rfind(is_heard) else { return };
        let is_same = |call: &&Call| call.from == last.from && call.rpc == last.rpc;
        let stood = self.candidacies(group).find(is_same).unwrap_or(last);
        let server = stood.from;
        let name = self.name(stood.from);
        let is_reason_to_wait = |(_, call): &(usize, &Call)| {
            call.to == server
                && call.arrived.is_some_and(|at| at < stood.sent)
                && call.raft_reply().is_some_and(|reply| reply.term <= call.rpc.term())
                && (call.rpc.last().is_some() || call.is_accepted())
        };
        let heard = self.trace.calls.iter().enumerate().filter(is_reason_to_wait);
        let Some((place, heard)) = heard.max_by_key(|(_, call)| call.arrived) else { return };
        let silence = stood.sent - heard.arrived.unwrap_or_default();
        self.add_trigger(server, Trigger::Request(place));
        let text =
            format!("{} later, at {}, {name} asked for votes", span(silence), seconds(stood.sent));
        self.add_event(server, stood.events.sent, text, self.sending_line(stood));
        let reason = format!(
            "{name} asked for votes {} after a request that must restart its timer",
            span(silence)
        );
        if silence < TIMEOUT_MIN {
            self.evidence.has_wrong_step = true;
            self.timeline.focus_on(self.handling_line(heard).source);
            let was_candidate = self
                .candidacies(group)
                .any(|it| it.from == server && it.rpc.term() == heard.rpc.term());
            self.advise(E1, "restart the timer for each granted vote and for each request of the current leader, even if the logs do not match");
            self.clue(
                if was_candidate && heard.is_accepted() && heard.rpc.last().is_some() {
                    &[E11]
                } else {
                    &[E1]
                },
                Strength::Strong,
                &reason,
            );
        } else if heard.from.group().is_some() && !heard.rpc.is_vote() {
            self.explain_pause(heard, stood.sent);
        }
    }

    /// Explains why the leader that sent `heard` sent nothing more to that follower before `until`.
    fn explain_pause(&mut self, heard: &Call, until: Duration) {
        let leader = self.name(heard.from);
        let follower = self.name(heard.to);
        let is_later =
            |call: &&Call| call.from == heard.from && heard.sent < call.sent && call.sent < until;
        if self.calls().filter(is_later).any(|call| call.to == heard.to)
            || !self.is_connected(heard.from)
        {
            return;
        }
        let reason =
            format!("{leader} sent nothing to {follower} for {}", span(until - heard.sent));
        let thread = |call: &Call| call.sender.map(|it| it.thread);
        let is_stuck = |call: &&Call| {
            call.to != heard.to
                && call.sent < until
                && thread(call) == thread(heard)
                && call.delivered.is_none()
        };
        match self.calls().rfind(is_stuck) {
            Some(stuck) => {
                let text = format!(
                    "the thread of {leader} that sends to {follower} also called {} at {}, and has received no reply",
                    self.name(stuck.to),
                    seconds(stuck.sent)
                );
                self.add_event(heard.from, stuck.events.sent, text, self.sending_line(stuck));
            }
            None => {
                if heard.delivered.is_some() {
                    self.clue(
                        &[E9],
                        Strength::Strong,
                        &format!("{reason}, although it had received the reply"),
                    );
                }
                self.add_timeless_sentence(heard.from, reason, self.sending_line(heard));
            }
        }
    }
}
