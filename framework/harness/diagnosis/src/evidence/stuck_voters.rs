//! The trail of a lack of progress in a group whose voters can change.
//!
//! A server may count the voters of a configuration that no server has applied yet. So no sentence
//! here claims to know that server's quorum. The sentences only report which servers have asked and
//! answered.

use lab_messages::{Field, Fields, GroupIndex, Party, Rpc};
use lab_rules::voters::{in_words, is_quorum, members};
use lab_rules::{VoterHistory, seconds};
use lab_trace::{ActionKind, Call};

use super::elections::TIMEOUT_MAX;
use super::failed_run::{FailedRun, Strength};
use super::text::span;
use super::wrong_voters::numbers;
use crate::rule_id::RuleId::*;

impl<'a> FailedRun<'a> {
    pub(super) fn explain_stuck_voters(&mut self, group: GroupIndex) {
        let Some(history) = self.findings.voters.get(&group) else { return };
        let claim = |server: Party| {
            let last = self.actions(server).rev().find_map(|action| match action.kind {
                ActionKind::Tells(state) => Some(state),
                _ => None,
            })?;
            (last.is_leader && self.is_serving(server)).then_some((last.term, server))
        };
        match self.servers(group).into_iter().filter_map(claim).max() {
            Some((_, leader)) => self.explain_stuck_leader(leader, history),
            None => self.explain_lost_elections(group, history),
        }
    }

    fn recent_calls(&self) -> impl DoubleEndedIterator<Item = &'a Call> + Clone + use<'a> {
        let since = self.at.saturating_sub(TIMEOUT_MAX);
        self.calls().filter(move |call| since <= call.sent)
    }

    fn explain_stuck_leader(&mut self, leader: Party, history: &VoterHistory) {
        let own = self.recent_calls().filter(|it| it.from == leader && it.rpc.last().is_some());
        let takes_none = |peer: Party| !own.clone().any(|it| it.to == peer && it.is_accepted());
        if let Some(refused) = own.clone().rfind(|it| it.answered().is_some() && takes_none(it.to))
        {
            let opening = format!(
                "{} has recently accepted no request from {}; the last one is",
                self.name(refused.to),
                self.name(leader)
            );
            self.add_exchange(&opening, refused);
            self.add_stranger(refused, history);
            return;
        }
        let answer = self
            .actions(leader)
            .rfind(|action| matches!(action.kind, ActionKind::AnswersTarget(..)));
        let Some(answer) = answer.filter(|action| self.at < action.at + TIMEOUT_MAX) else {
            return;
        };
        self.add_action(answer);
        if let Some(step) = history.steps().last().filter(|it| it.voters.sets.len() > 1) {
            let text = format!("the voters have been joint since {}", seconds(step.at));
            self.add_timeless_sentence(leader, text, None);
        }
    }

    /// Follows the candidate with the best log, among those that get answers.
    fn explain_lost_elections(&mut self, group: GroupIndex, history: &VoterHistory) {
        let asked = self.recent_calls().filter(|it| {
            it.from.group() == Some(group) && matches!(it.rpc, Rpc::Vote { .. } | Rpc::PreVote)
        });
        let Some(best) = asked.clone().max_by_key(|it| (is_granted(it).is_some(), log_end(it)))
        else {
            return;
        };
        let name = self.name(best.from);
        let own = asked.clone().filter(|it| it.from == best.from);
        let peers = numbers(own.clone().map(|it| it.to));
        let text = format!(
            "in the last {}, {name} has asked {peers:?} for votes or pre-votes",
            span(TIMEOUT_MAX)
        );
        self.add_timeless_sentence(best.from, text, self.sending_line(best));

        if let Some(refused) = own.clone().rfind(|it| is_granted(it) == Some(false)) {
            self.add_exchange("the last refused request is", refused);
            if !self.has_shown_newer_log(refused) {
                self.add_stranger(refused, history);
            } else if asked.clone().all(|it| it.from != refused.to) {
                let reason = format!(
                    "{} has shown a newer log, and has recently asked for no vote",
                    self.name(refused.to)
                );
                self.clue(&[J7], Strength::Strong, &reason);
            }
            return;
        }
        let granted = own.filter(|it| is_granted(it) == Some(true));
        let friends = numbers(granted.clone().map(|it| it.to).chain([best.from]));
        let voters = history.latest();
        if is_quorum(&friends, voters) {
            let reason = format!(
                "{name} and those that said yes are {friends:?}, a quorum of {}",
                in_words(voters)
            );
            self.clue(&[J3], Strength::Sign, &reason);
            let line = granted.clone().next_back().map(|it| self.resuming_line(it));
            self.add_timeless_sentence(best.from, reason, line.unwrap_or_default());
        }
    }

    /// Whether the receiver of `request` had a more up-to-date log than the candidate under its
    /// last leader.
    fn has_shown_newer_log(&self, request: &Call) -> bool {
        let is_held = |it: &&Call| {
            it.rpc.last().is_some()
                && (it.from == request.to || it.to == request.to && it.is_accepted())
        };
        let end =
            |it: &Call| [Some(it.terms.last().map_or(it.entry.term, |run| run.0)), it.rpc.last()];
        let held = self.calls().filter(is_held).max_by_key(|it| (it.rpc.term(), it.rpc.last()));
        held.is_some_and(|held| {
            log_end(request).iter().all(Option::is_some) && log_end(request) < end(held)
        })
    }

    /// Adds a clue if the receiver of the `refused` request may consider itself or the sender a
    /// non-voter.
    fn add_stranger(&mut self, refused: &Call, history: &VoterHistory) {
        let named = self.named_voters(refused.to).next_back().map(|(_, answer, _)| answer);
        let voters = named.map_or(history.at(0), |it| &it.voters);
        if let Some(stranger) =
            numbers([refused.from, refused.to]).difference(&members(voters)).next()
        {
            let source = named.map_or(
                format!(
                    "{} knows the initial configuration {}",
                    self.name(refused.to),
                    in_words(voters)
                ),
                |it| it.describe(),
            );
            self.clue(
                &[J6],
                Strength::Strong,
                &format!("{source}, and they lack server {stranger}"),
            );
        }
    }
}

/// The answer to a vote or a pre-vote, if it has arrived.
fn is_granted(call: &Call) -> Option<bool> {
    call.delivered?;
    call.pre_vote_reply().or(call.raft_reply())?.vote_granted
}

/// The term and the index of the last entry of a candidate.
fn log_end(request: &Call) -> [Option<u64>; 2] {
    [Field::LastLogTerm, Field::LastLogIndex]
        .map(|field| Fields::parse(&request.request).number(field))
}
