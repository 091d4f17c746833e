//! The trail of an election that a pre-vote should have prevented, and of pre-votes that lead to none.

use std::collections::BTreeSet;
use std::time::Duration;

use lab_messages::{Field, Fields, GroupIndex, Party, Rpc};
use lab_rules::{counted, seconds};
use lab_trace::{Call, Stimulus};

use super::elections::{TIMEOUT_MAX, TIMEOUT_MIN};
use super::scene::{Scene, Strength};
use super::words::span;

impl<'a> Scene<'a> {
    /// `server` has raised its term without a majority, or has lost its office to a server that has.
    pub(super) fn explain_disruption(&mut self, group: GroupIndex, server: Option<Party>) {
        let Some(server) = server else { return };
        let last_own = self.calls().rfind(|it| it.from == server && it.rpc.term().is_some());
        let Some(last_own) = last_own else { return };
        let is_cause = |call: &&Call| match last_own.rpc {
            Rpc::Vote { .. } => call.from == server,
            _ => last_own.rpc.term() < call.rpc.term(),
        };
        match self.candidacies(group).rfind(is_cause) {
            Some(stood) => self.explain_permission(group, stood),
            None => self.explain_resignation(last_own),
        }
    }

    /// Tells which pre-votes came before the vote request `stood`.
    fn explain_permission(&mut self, group: GroupIndex, stood: &Call) {
        let (server, name) = (stood.from, self.name(stood.from));
        let is_earlier = |it: &&Call| it.from == server && it.rpc.term() < stood.rpc.term();
        let since = self.candidacies(group).rfind(is_earlier).map(|it| it.sent).unwrap_or_default();
        let is_grant = |it: &&Call| {
            it.from == server
                && it.delivered.is_some_and(|at| since < at && at <= stood.sent)
                && is_granted(it)
        };
        let last_grant = self.calls().filter(is_grant).max_by_key(|it| it.delivered);
        let stimulus = stood.sender.map(|it| it.stimulus);
        if let Some(stimulus) = stimulus {
            self.tell_stimulus(server, stimulus);
        }
        let term = stood.rpc.term().unwrap_or_default();
        let words = format!("at {}, {name} asked for votes in term {term}", seconds(stood.sent));
        self.tell(server, stood.sent, words, self.sending_line(stood));

        if let Some(Stimulus::Request(order)) = stimulus
            && self.record.calls[order].is_copy()
        {
            let reason =
                format!("{name} stood for election after an old request had arrived again");
            self.clue(&["T1"], Strength::Strong, &reason);
            self.advise("T1", "ignore the order to stand if its term is over");
        } else if self.calls().all(|it| it.rpc != Rpc::PreVote) {
            self.clue(&["Q1"], Strength::Strong, "no request of this run is a pre-vote");
        } else if let Some(grant) =
            last_grant.filter(|it| Some(stood.sent.saturating_sub(TIMEOUT_MIN)) < it.delivered)
        {
            self.explain_grant(grant);
        } else {
            let reason = format!("no pre-vote had just brought {name} `vote_granted`");
            self.clue(&["Q1"], Strength::Sign, &reason);
        }
    }

    /// The granted pre-vote came from a server with a leader, or reached one.
    fn explain_grant(&mut self, grant: &Call) {
        self.tell_exchange("its last granted pre-vote is", grant);
        let had_leader = |server, at: Option<Duration>| {
            self.time_without_leader(server, at?).filter(|time| *time < TIMEOUT_MIN)
        };
        if let Some(time) = had_leader(grant.to, grant.arrived) {
            let (voter, time) = (self.name(grant.to), span(time));
            let reason =
                format!("{voter} granted it {time} after it had sent or taken AppendEntries");
            self.clue(&["Q2"], Strength::Strong, &reason);
        } else if let Some(time) = had_leader(grant.from, grant.delivered) {
            let (name, time) = (self.name(grant.from), span(time));
            let reason =
                format!("{name} got that reply {time} after it had sent or taken AppendEntries");
            self.clue(&["Q2"], Strength::Strong, &reason);
            self.advise("Q2", "a pre-vote ends when you hear a leader; ignore its later replies");
        }
    }

    /// The sender of `last` has lost its office, and nobody has stood for a later term.
    fn explain_resignation(&mut self, last: &Call) {
        let name = self.name(last.from);
        let is_asked = |it: &Call| {
            it.rpc == Rpc::PreVote && Some(self.at.saturating_sub(TIMEOUT_MIN)) < it.arrived
        };
        let rule = match self.record.calls.iter().rposition(is_asked) {
            Some(place) => {
                self.tell_stimulus(self.record.calls[place].to, Stimulus::Request(place));
                "Q1"
            }
            None => {
                self.tell_exchange(&format!("the last request of {name} with a term is"), last);
                "Q4"
            }
        };
        self.clue(&[rule], Strength::Sign, "no server has asked for votes in a later term");
    }

    /// A majority is connected, and has applied nothing new.
    pub(super) fn explain_stuck_majority(&mut self, group: GroupIndex) {
        let is_recent = |it: &&Call| self.at < it.sent + TIMEOUT_MAX;
        let is_heard = |it: &&Call| it.rpc.last().is_some() && it.is_accepted();
        let Some(heartbeat) = self.calls().filter(is_recent).rfind(is_heard) else {
            if self.calls().any(|it| it.rpc.term().is_some()) {
                self.follow_election(group, None);
            }
            return;
        };
        let (leader, time) = (heartbeat.from, 2 * TIMEOUT_MAX);
        let count = self.repliers(leader, self.at.saturating_sub(time), |_| true);
        if self.quorum(group).is_reached_by(1 + count) {
            if !self.explain_endless_transfer(group) {
                self.follow_entry(group);
            }
            return;
        }
        let reason = format!(
            "{} has got replies from {} in the last {}, and {} still takes its requests",
            self.name(leader),
            counted(count, "peer", "peers"),
            span(time),
            self.name(heartbeat.to)
        );
        self.clue(&["Q4"], Strength::Strong, &reason);
        self.tell(leader, heartbeat.sent, reason, self.sending_line(heartbeat));
    }

    /// Follows the last pre-vote of the server with the best log, among those that a majority answers.
    /// Returns whether there is one.
    pub(super) fn follow_pre_votes(&mut self, group: GroupIndex) -> bool {
        let (since, quorum) = (self.at.saturating_sub(TIMEOUT_MAX), self.quorum(group));
        let is_pre_vote = |it: &Call| it.rpc == Rpc::PreVote && it.from.group() == Some(group);
        let answered = self.calls().filter(|it| is_pre_vote(it) && Some(since) < it.delivered);
        let best = answered
            .clone()
            .filter(|it| quorum.is_reached_by(1 + self.repliers(it.from, since, is_pre_vote)))
            .max_by_key(|it| {
                [Field::LastLogTerm, Field::LastLogIndex]
                    .map(|field| Fields::of(&it.request).number(field))
            });
        let Some(best) = best else { return false };
        let (server, name) = (best.from, self.name(best.from));
        let has_won = quorum.is_reached_by(1 + self.repliers(server, since, is_granted));
        let mut own = answered.filter(|it| it.from == server);
        let Some(shown) = own.rfind(|it| is_granted(it) == has_won) else { return false };
        self.tell_exchange(
            &format!("{name} has lately asked for no real vote; one of its pre-votes is"),
            shown,
        );
        let Some(reply) = shown.pre_vote_reply().filter(|it| it.vote_granted.is_some()) else {
            return true;
        };

        let voter = self.name(shown.to);
        let [own_term, its_term] = [server, shown.to].map(|it| self.term_before(it, self.at));
        let asked_term = Fields::of(&shown.request).number(Field::Term);
        let silence = self.time_without_leader(shown.to, shown.sent).unwrap_or(shown.sent);
        if has_won {
            let reason =
                format!("{name} has got `vote_granted` from enough servers for a majority");
            self.clue(&[if its_term == own_term { "Q1" } else { "Q3" }], Strength::Strong, &reason);
            self.tell_timeless(server, reason, self.resuming_line(shown));
        } else if own_term < its_term && asked_term <= Some(its_term) {
            let reason =
                format!("{voter} has shown term {its_term}, and {name} asks for no later one");
            self.clue(&["Q3"], Strength::Strong, &reason);
            if reply.term == Some(its_term) {
                self.tell_timeless(server, reason, self.resuming_line(shown));
            }
        } else if TIMEOUT_MAX < silence {
            let reason = format!(
                "{voter} refused, and had sent or taken no AppendEntries for {}",
                span(silence)
            );
            self.clue(&["Q2"], Strength::Strong, &reason);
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
        calls.filter(|it| wanted(it)).map(|it| it.to).collect::<BTreeSet<_>>().len()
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
