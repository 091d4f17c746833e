//! The trail of a server that names or counts the wrong voters, and of a premature configuration
//! change.

use lab_cluster::AskedFor;
use lab_messages::{GroupIndex, Party, Rpc};
use lab_rules::voters::ServerSet;
use lab_rules::{Act, VotersAnswer, seconds};
use lab_trace::{ActionKind, Call, ServerAction, Trigger};
use labapi::SaveChange;

use super::failed_run::{FailedRun, Strength};
use crate::rule_id::RuleId::*;

impl<'a> FailedRun<'a> {
    pub(super) fn explain_wrong_voters(&mut self, group: GroupIndex, act: Option<Act>) {
        let Some((act, number)) = act.and_then(|act| Some((act, act.server()?))) else { return };
        let server = self.servers(group)[number];
        match (self.findings.voters.get(&group).and_then(|it| it.wrong_answer()), act) {
            (Some(wrong), _) => self.explain_named_voters(group, server, wrong),
            (None, Act::Election(_)) => {
                self.explain_won_election(server, self.term_before(server, self.at))
            }
            (None, Act::Applied { index, .. }) => self.explain_lone_commit(group, index),
            (None, _) => {
                self.action_of(server, act).into_iter().for_each(|action| self.add_action(action))
            }
        }
    }

    /// The answers of `server` to `voters_at`.
    pub(super) fn named_voters(
        &self,
        server: Party,
    ) -> impl DoubleEndedIterator<Item = (&'a ServerAction, &'a VotersAnswer, AskedFor)> + use<'a>
    {
        let trace = self.trace;
        self.actions(server).filter_map(|action| match action.kind {
            ActionKind::NamesVoters(place, asked_for) => {
                Some((action, &trace.voters[place], asked_for))
            }
            _ => None,
        })
    }

    /// The last target configuration that `server` has accepted.
    pub(super) fn last_target(&self, server: Party) -> Option<(&'a ServerAction, &'a ServerSet)> {
        self.actions(server).rev().find_map(|action| match action.kind {
            ActionKind::AnswersTarget(place, Ok(())) => Some((action, &self.trace.targets[place])),
            _ => None,
        })
    }

    /// Explains two conflicting answers of `voters_at`. Either one can be wrong, so the trail shows
    /// where both came from.
    fn explain_named_voters(&mut self, group: GroupIndex, server: Party, wrong: &VotersAnswer) {
        let Some((action, _, asked_for)) = self.named_voters(server).next_back() else { return };
        let all = self.servers(group).into_iter().flat_map(|it| self.named_voters(it));
        let other = all
            .filter(|(_, it, _)| it.index == wrong.index && it.voters != wrong.voters)
            .min_by_key(|(action, ..)| action.at);
        let name = self.name(server);
        if let Some((first, ..)) = other {
            self.add_action(first);
        }
        match asked_for {
            AskedFor::OwnSnapshot => {
                if let Some(save) = self
                    .actions(server)
                    .rfind(|it| it.kind == ActionKind::Saves(SaveChange::Snapshot))
                {
                    self.add_action(save);
                }
                let text = format!("the answer of {name} changed when its service made a snapshot");
                self.add_timeless_sentence(server, text, None);
            }
            AskedFor::Snapshot => {
                self.add_last_reset(server);
                self.clue(
                    &[J4],
                    Strength::Strong,
                    &format!("{name} named these voters for a snapshot"),
                );
            }
            AskedFor::Entry { has_command } => {
                self.add_last_reset(server);
                if has_command || other.is_some() {
                    let reason = format!("{name} named these voters for an entry of its log");
                    self.clue(&[J3], Strength::Sign, &reason);
                } else if let Some((target, _)) = self.last_target(server)
                    && self.last_restart(server) < Some(target.at)
                {
                    self.add_action(target);
                }
            }
        }
        self.add_action(action);
    }

    /// Reports the last event after which `server` had to recompute its voters: a restart, a
    /// leader's snapshot, or entries that replace some of its own.
    fn add_last_reset(&mut self, server: Party) {
        let replaces_own_entry = |call: &Call| {
            let Rpc::Append { term, prev, last, .. } = call.rpc else { return false };
            let Some(group) = server.group() else { return false };
            if last <= prev {
                return false;
            }
            let mut sent = self.trace.entries.range((group, prev + 1, 0)..=(group, last, term));
            sent.any(|(_, entry)| entry.by == server && entry.latest_term < term)
        };
        let is_reset =
            |action: &&ServerAction| match (action.kind, action.context.map(|it| it.trigger)) {
                (ActionKind::Restarts, _) => true,
                (ActionKind::Saves(_), Some(Trigger::Request(place))) => {
                    let call = &self.trace.calls[place];
                    matches!(call.rpc, Rpc::Snapshot { .. }) || replaces_own_entry(call)
                }
                _ => false,
            };
        let Some(reset) = self.actions(server).rfind(is_reset) else { return };
        if let Some(context) = reset.context {
            self.add_trigger(server, context.trigger);
        }
        if reset.kind == ActionKind::Saves(SaveChange::Snapshot) {
            let reason =
                format!("{} installed a snapshot at {}", self.name(server), seconds(reset.at));
            self.clue(&[J4], Strength::Sign, &reason);
        }
        self.add_action(reset);
    }

    /// Explains how `server` won `term`, which it should not have.
    pub(super) fn explain_won_election(&mut self, server: Party, term: u64) {
        let name = self.name(server);
        self.add_last_reset(server);
        let votes = self.votes_for(server, term);
        if let Some(last) = votes.iter().max_by_key(|it| it.delivered) {
            let peers = numbers(votes.iter().map(|it| it.to));
            let text = format!("{name} got votes in term {term} from {peers:?}");
            self.add_timeless_sentence(server, text, self.resuming_line(last));
        }
    }

    /// Explains how a leader without a quorum committed the command at `index`.
    fn explain_lone_commit(&mut self, group: GroupIndex, index: u64) {
        let is_start = |action: &&ServerAction| {
            action.by.group() == Some(group) && action.kind == ActionKind::Accepts(index)
        };
        let Some(start) = self.trace.actions.iter().rfind(is_start) else { return };
        let leader = start.by;
        let name = self.name(start.by);
        if let Some((target, _)) = self.last_target(leader) {
            self.add_action(target);
        }
        let acknowledges = |it: &&Call| {
            it.from == leader
                && Some(start.at) <= it.delivered
                && Some(index) <= it.rpc.last()
                && it.is_accepted()
        };
        let applied = self.actions(leader).rfind(|it| it.kind == ActionKind::Delivers(index));
        self.add_action(start);
        self.add_step(leader, applied.and_then(|it| Some(it.context?.trigger)), applied);
        let peers = numbers(self.calls().filter(acknowledges).map(|it| it.to));
        if let Some(first) = self.calls().find(acknowledges) {
            let text = format!("{name} got acknowledgements of index {index} from {peers:?}");
            self.add_timeless_sentence(leader, text, self.resuming_line(first));
        }
    }

    /// Reports a recent configuration change that its leader sent too early, as the commit index in
    /// the request shows.
    pub(super) fn add_early_steps(&mut self, group: GroupIndex) {
        const RECENT_COUNT: usize = 3;
        let Some(history) = self.findings.voters.get(&group) else { return };
        for (place, step) in history.steps().iter().enumerate().rev().take(RECENT_COUNT) {
            let index = step.index;
            let Some((call, term)) = self.first_request_with(group, step) else { continue };
            let Rpc::Append { commit, .. } = call.rpc else { continue };
            let is_committed_own =
                |key: &(GroupIndex, u64, u64)| (key.0, key.2) == (group, term) && key.1 <= commit;
            // A single voter commits entries without sending them.
            let names_own_entry = call.entry.term == term
                && !self.trace.entries.contains_key(&(group, call.entry.index, term));
            let is_joint = history.at(index - 1).sets.len().max(step.voters.sets.len()) > 1;
            let (rule, fact) = match history.steps()[..place].last() {
                Some(last) if commit < last.index => {
                    (J1, format!("the previous change has index {}", last.index))
                }
                _ if is_joint
                    || names_own_entry
                    || self.trace.entries.keys().any(is_committed_own) =>
                {
                    continue;
                }
                _ => (J2, format!("that commit index covers no sent entry of its term {term}")),
            };
            let at = seconds(call.sent);
            let name = self.name(call.from);
            let text = format!(
                "at {at}, {name} sent the configuration change at index {index} with commit index {commit}; {fact}"
            );
            self.clue(&[rule], Strength::Strong, &text);
            return self.add_event(call.from, call.events.sent, text, None);
        }
    }

    /// The request in which the author of `step` first sent it, and its term.
    fn first_request_with(
        &self,
        group: GroupIndex,
        step: &VotersAnswer,
    ) -> Option<(&'a Call, u64)> {
        // Several entries may have had this index. Only the server that first applied the change
        // shows which one it is.
        let author = self.servers(group)[step.server];
        let term = self.term_before(author, step.at);
        // A Raft that hides no-op entries has other indexes in its messages.
        self.trace.entries.get(&(group, step.index, term)).filter(|it| it.command.is_empty())?;
        let has_it = |call: &&Call| matches!(call.rpc, Rpc::Append { term: sent, prev, last, .. } if sent == term && prev < step.index && step.index <= last);
        Some((self.calls().filter(|it| it.from == author).find(has_it)?, term))
    }
}

/// The numbers of these servers in their group.
pub(super) fn numbers(servers: impl IntoIterator<Item = Party>) -> ServerSet {
    let number = |party| if let Party::Server(id) = party { Some(id.number) } else { None };
    servers.into_iter().filter_map(number).collect()
}
