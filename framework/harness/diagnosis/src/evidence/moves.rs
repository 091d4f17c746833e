//! Follows the move of a shard to the first step that did not happen. Both groups must get its
//! configuration, and then one must call the other.

use std::time::Duration;

use lab_messages::{GroupIndex, Label, Party};
use lab_report::EventId;
use lab_rules::{counted, seconds};
use lab_trace::{Call, Fields, Operation, Query, line_of};
use labapi::{Config, GroupId, NO_GROUP, shard_of};

use super::failed_run::{FailedRun, Strength};
use crate::rule_id::RuleId::*;

/// Calls between two groups count as ongoing if the last one is at most this old.
const RECENTLY: Duration = Duration::from_secs(2);

#[derive(Clone, Copy, PartialEq, Eq)]
struct Move {
    at: Duration,
    event: EventId,
    number: u64,
    shard: usize,
    from: GroupIndex,
    to: GroupIndex,
}

impl<'a> FailedRun<'a> {
    pub(super) fn group_with(&self, id: GroupId) -> Option<GroupIndex> {
        Some(self.findings.groups.iter().find(|it| it.label == Some(Label::Shards(id)))?.group)
    }

    /// The group that owns the key of `operation` in the latest configuration.
    pub(super) fn owner_of(&self, operation: &Operation) -> Option<GroupIndex> {
        let (_, config) = self.trace.configs.last()?;
        self.group_with(config.shards[shard_of(&operation.input()?.key)])
    }

    /// All moves between two groups, in order.
    fn moves(&self) -> Vec<Move> {
        let mut moves = Vec::new();
        let mut before = &Config::default();
        for &(event, ref config) in &self.trace.configs {
            let at = self.trace.time_of(event);
            for (shard, (from, to)) in before.shards.iter().zip(&config.shards).enumerate() {
                if from != to
                    && *from != NO_GROUP
                    && let (Some(from), Some(to)) = (self.group_with(*from), self.group_with(*to))
                {
                    moves.push(Move { at, event, number: config.number, shard, from, to });
                }
            }
            before = config;
        }
        moves
    }

    /// The first query that gave a server of `group` the highest configuration that the group has.
    /// Queries by number take priority, because a query for the latest configuration does not show
    /// the group's progress.
    fn newest_config(&self, group: GroupIndex) -> Option<&'a Query> {
        let queries = self.trace.queries.iter().filter(|query| query.by.group() == Some(group));
        queries.rev().max_by_key(|query| (query.asked.is_some(), query.got))
    }

    fn config_number(&self, group: GroupIndex) -> u64 {
        self.newest_config(group).map_or(0, |query| query.got)
    }

    /// Reports a clerk that has not asked the controller since the latest configuration was made.
    /// Returns whether that is the case.
    pub(super) fn add_stale_clerk(&mut self, operation: &Operation) -> bool {
        let client = Party::Client(operation.client);
        let last = self.trace.queries.iter().rfind(|query| query.by == client);
        let Some((last, (made, latest))) = last.zip(self.trace.configs.last()) else {
            return false;
        };
        let is_stale = last.event < *made;
        if is_stale {
            let text = format!(
                "client {} last asked the controller at {}, and got configuration {}; the latest is {}",
                operation.client,
                seconds(last.at),
                last.got,
                latest.number
            );
            self.add_event(client, last.event, text, None);
        }
        is_stale
    }

    /// Explains why the owner does not serve the key of `operation`. Returns `false` if the service
    /// has no shards.
    pub(super) fn follow_move(&mut self, operation: &Operation) -> bool {
        let (Some(owner), Some(input)) = (self.owner_of(operation), operation.input()) else {
            return false;
        };
        let moves = self.moves();
        let own = moves.iter().rfind(|it| it.shard == shard_of(&input.key) && it.to == owner);
        // A group that is behind waits for a move of its present configuration, and its partner in
        // that move may be behind, too.
        let mut group = owner;
        let mut number = own.map_or(u64::MAX, |it| it.number);
        for _ in 0..self.findings.groups.len() {
            number = number.min(self.config_number(group));
            let partners = moves
                .iter()
                .filter(|shard_move| shard_move.number == number)
                .filter_map(|shard_move| shard_move.partner_of(group));
            match partners.min_by_key(|partner| self.config_number(*partner)) {
                Some(partner) if self.config_number(partner) < number => group = partner,
                _ => break,
            }
        }
        let open = moves.iter().filter(|it| it.number == number && it.partner_of(group).is_some());
        // The calls of a finished move have ended some time ago.
        let rank = |it: &&Move| {
            let last = self.calls_between(it).last().map(|call| call.sent);
            (last.is_none_or(|at| self.at < at + RECENTLY), own == Some(*it))
        };
        match open.max_by_key(rank) {
            Some(stuck) => self.explain_move(stuck),
            None => self.explain_idle_group(group),
        }
        let focus = self.timeline.focus();
        self.add_adoption(group);
        self.timeline.focus_on(focus);
        true
    }

    /// Adds the step in which the newest configuration entered the state of the group's leader. A state
    /// has a configuration if it has its list of owners.
    fn add_adoption(&mut self, group: GroupIndex) -> Option<()> {
        let (leader, _) = self.leader(group)?;
        let lists: Vec<_> =
            self.trace.configs.iter().map(|(_, it)| format!("{:?}", it.shards)).collect();
        let sections =
            self.service_sections(leader, |text| lists.iter().any(|it| text.contains(it)))?;
        let newest = |fields: &Fields| {
            lists.iter().rposition(|list| fields.iter().any(|(_, text)| text.contains(list)))
        };
        let turns =
            self.search.turns(self.trace.states.as_ref()?, sections.get(&leader)?, None, newest)?;
        let turn = turns.last()?;
        let (id, list) = self.search.locate(turn).zip(turn.after.map(|it| &lists[it]))?;
        let (field, _) = self.section(id).after()?.iter().find(|(_, text)| text.contains(list))?;
        let at = self.section(id).began;
        let text = format!("at {}, {} adopted the owners {list}", seconds(at), self.name(leader));
        self.add_sentence(leader, at, text, self.line_of_change(id, |it| it.overlaps(field)));
        Some(())
    }

    fn add_config(&mut self, group: GroupIndex) {
        let name = self.group_name(group);
        let latest = self.trace.configs.last();
        let latest = latest.map_or(0, |(_, config)| config.number);
        let Some(query) = self.newest_config(group) else {
            return self.add_timeless_sentence(
                Party::Test,
                format!("{name} has received no configuration"),
                None,
            );
        };
        let later =
            if query.got < latest { format!("; the latest is {latest}") } else { String::new() };
        let text =
            format!("{name} got configuration {} at {}{later}", query.got, seconds(query.at));
        self.add_event(query.by, query.event, text, None);
    }

    /// Explains a stuck group if no shard move accounts for it.
    fn explain_idle_group(&mut self, group: GroupIndex) {
        self.add_config(group);
        let name = self.group_name(group);
        let number = self.config_number(group);
        let reason = format!(
            "{name} has received configuration {number}, which moves no shard between it and another group"
        );
        self.clue(&[M10, M2], Strength::Sign, &reason);
        self.add_new_leader(group, Duration::ZERO);
    }

    /// Whether `group` lacks the configuration of one of its moves, or still calls its partner.
    pub(super) fn has_open_move(&self, group: GroupIndex) -> bool {
        let is_recent = |call: &&Call| self.at < call.sent + RECENTLY;
        let mut own = self.moves().into_iter().filter(|step| step.partner_of(group).is_some());
        own.any(|step| {
            self.config_number(group) < step.number
                || self.calls_between(&step).last().is_some_and(is_recent)
        })
    }

    fn calls_between(&self, step: &Move) -> Vec<&'a Call> {
        let is_it = |call: &&Call| {
            let partner = call.from.group().and_then(|group| step.partner_of(group));
            step.at <= call.sent && partner.is_some() && partner == call.to.group()
        };
        self.calls().filter(is_it).collect()
    }

    fn explain_move(&mut self, step: &Move) {
        let from = self.group_name(step.from);
        let to = self.group_name(step.to);
        let Move { number, shard, at, .. } = *step;
        let text = format!(
            "configuration {number} moves shard {shard} from {from} to {to}, at {}",
            seconds(at)
        );
        self.add_event(Party::Test, step.event, text, None);
        for group in [step.from, step.to] {
            self.add_config(group);
            self.add_new_leader(group, at);
        }
        let calls = self.calls_between(step);
        let Some(last) = calls.last() else { return self.explain_missing_calls(step) };
        let is_of_leader = |call: &&&Call| {
            call.reply.is_some()
                && call
                    .to
                    .group()
                    .and_then(|it| self.leader(it))
                    .is_some_and(|(it, _)| it == call.to)
        };
        let shown = calls.iter().rfind(is_of_leader).unwrap_or(last);
        let text = format!(
            "since configuration {number}, {from} and {to} have made {} to each other",
            counted(calls.len(), "call", "calls")
        );
        self.add_exchange(&format!("{text}; one of the last is"), shown);
        if self.at <= last.sent + RECENTLY {
            return;
        }
        let thread = last.sender.and_then(|it| self.trace.threads.all.get(&it.thread));
        if let Some(line) = thread.and_then(|thread| line_of(thread.spawned_at)) {
            let text = "the thread that made the last call was started here".to_owned();
            self.add_timeless_sentence(last.from, text, Some(line));
        }
    }

    fn explain_missing_calls(&mut self, step: &Move) {
        let from = self.group_name(step.from);
        let to = self.group_name(step.to);
        let text = format!(
            "{from} and {to} have not called each other since configuration {}",
            step.number
        );
        self.clue(&[M2], Strength::Sign, &text);
        self.add_final_sentence(Party::Test, text, None);
        let is_transfer = |call: &&Call| {
            let is_of_shards = |party: Party| {
                let label = party.group().and_then(|it| self.findings.groups[it.0].label);
                matches!(label, Some(Label::Shards(_)))
            };
            is_of_shards(call.from) && is_of_shards(call.to) && call.from.group() != call.to.group()
        };
        let Some(other) = self.calls().rfind(is_transfer) else { return };
        let thread = other.sender.and_then(|it| self.trace.threads.all.get(&it.thread));
        let text = format!(
            "for another move, {} called {} at {}, in a thread that was started here",
            self.name(other.from),
            other.method,
            seconds(other.sent)
        );
        if let Some(line) = thread.and_then(|thread| line_of(thread.spawned_at)) {
            self.add_event(other.from, other.events.sent, text, Some(line));
        }
    }

    /// Reports a leader that was elected after `since`, and has sent no entry of its own term.
    fn add_new_leader(&mut self, group: GroupIndex, since: Duration) {
        let Some((leader, term)) = self.leader(group) else { return };
        let leads = |call: &&Call| {
            call.from == leader && call.rpc.last().is_some() && call.rpc.term() == Some(term)
        };
        let Some(elected) = self.calls().find(leads).filter(|first| since < first.sent && term > 1)
        else {
            return;
        };
        let name = self.name(leader);
        let at = seconds(elected.sent);
        if self.trace.entries.keys().all(|(of, _, own)| (*of, *own) != (group, term)) {
            let text = format!(
                "{name} has acted as the leader since {at}, and has sent no entry of its own term"
            );
            self.clue(&[M8], Strength::Sign, &text);
            self.add_event(leader, elected.events.sent, text, None);
        }
    }
}

impl Move {
    fn partner_of(&self, group: GroupIndex) -> Option<GroupIndex> {
        match group {
            _ if group == self.from => Some(self.to),
            _ if group == self.to => Some(self.from),
            _ => None,
        }
    }
}
