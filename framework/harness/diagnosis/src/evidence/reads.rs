//! Explains a wrong read if the log has each write once: the answer belongs to another request, or the
//! state of the service has skipped or lost the write.

use std::ops::Range;
use std::time::Duration;

use lab_messages::{GroupIndex, Party};
use lab_rules::{Breach, seconds};
use lab_trace::{ActionKind, Call, Operation, Query, ServerAction};
use labapi::shard_of;
use labgob::Value;

use super::failed_run::{FailedRun, Line, Strength};
use super::text::span;
use super::writes::{Logged, contains, written};
use crate::rule_id::RuleId::*;

impl FailedRun<'_> {
    /// Reports a read that was answered too early, without a value, or by a group that no longer
    /// owns the key. Returns whether that is the case.
    pub(super) fn add_early_answer(&mut self, read: &Operation, call: &Call) -> bool {
        let (Some(group), Some(at)) = (call.to.group(), call.answered()) else { return false };
        let name = self.name(call.to);
        // The entry of an earlier try may have brought the answer.
        let is_first_try = self
            .calls_of(read)
            .iter()
            .all(|it| call.sent <= it.sent || self.entry_during(it).is_none());
        let is_minority = |index: &u64| {
            is_first_try
                && !self.quorum(group).is_reached_by(self.holder_count(call.to, *index, at))
        };
        let (rules, text): (&[_], _) = if let Some(index) =
            self.entry_during(call).filter(is_minority)
        {
            (
                &[K9, K2],
                format!(
                    "{name} answered before a majority had acknowledged index {index}, and the clerk took that answer"
                ),
            )
        } else if let Some(waited) = wait_for_bare_reply(call) {
            (
                &[K9],
                format!(
                    "{name} answered with a single word after {}, and the clerk took that for the value",
                    span(waited)
                ),
            )
        } else if let Some(number) = self.config_without(read, call) {
            let is_snapshot =
                |it: &Call| it.to == call.to && it.rpc.is_snapshot() && it.reply.is_some();
            (
                // A snapshot that is merged into the old state leaves the old shards there.
                if self.calls().any(is_snapshot) { &[M3, M9] } else { &[M3] },
                format!(
                    "{name} answered after its group had received configuration {number}, which gives the shard to another"
                ),
            )
        } else {
            return false;
        };
        self.clue(rules, Strength::Strong, &text);
        self.add_timeless_sentence(call.to, text, None);
        true
    }

    /// The number of the latest configuration at the time of the answer, if the group that answered had
    /// got it, and does not own the key in it.
    fn config_without(&self, read: &Operation, call: &Call) -> Option<u64> {
        let group = call.to.group()?;
        let at = call.answered()?;
        let (_, config) = self.trace.configs.iter().rfind(|(made, _)| *made < at)?;
        let owner = self.group_with(config.shards[shard_of(&read.input()?.key)]);
        let has_got =
            |it: &Query| it.by.group() == Some(group) && it.got == config.number && it.at < at;
        (owner != Some(group) && self.trace.queries.iter().any(has_got)).then_some(config.number)
    }

    /// Reports a reply to a read that contains a value of another key, and so answers another
    /// request. Returns whether that is the case.
    pub(super) fn add_reply_to_read(&mut self, read: &Operation, call: &Call) -> bool {
        let (Some(input), Some((_, reply))) = (read.input(), &call.reply) else { return false };
        let writes = || self.trace.operations.iter().filter_map(written);
        let is_foreign = |(key, text): &(&str, &str)| {
            // A shorter text may be a part of any reply.
            *key != input.key
                && text.len() > 6
                && contains(reply, text.as_bytes())
                && !writes().any(|(key, own)| key == input.key && own.contains(text))
        };
        if let Some((key, text)) = writes().find(is_foreign) {
            let message = format!("the reply has `{text}`, which was written to key `{key}`");
            self.clue(&[K2], Strength::Strong, &message);
            self.add_timeless_sentence(call.to, message, None);
            return true;
        }

        false
    }

    /// Explains a wrong read by what happened after `copy`, the only committed entry with `write`.
    pub(super) fn explain_later_events(
        &mut self,
        write: &Operation,
        copy: Logged<'_>,
        read: &Operation,
        breach: Breach,
    ) {
        let time = copy.entry.at..read.returned.unwrap_or(self.at);
        // If no read has ever returned the write, it may never have been in the state.
        let was_never_read = [Breach::APPEND_LOST, Breach::APPEND_SKIPPED].contains(&breach);
        if !was_never_read {
            self.add_restore(copy.group, time.clone());
        }
        self.explain_moves(write, copy, time.end);
        self.add_early_write(write, copy);
        if let Some(call) = self.calls_of(read).iter().rfind(|call| call.delivered.is_some()) {
            self.add_exchange("the read is", call);
            self.add_end_of_wait(call);
        }
    }

    /// Reports a write that a group logged before it knew that it owns the key.
    fn add_early_write(&mut self, write: &Operation, copy: Logged<'_>) {
        if self.trace.configs.is_empty() {
            return;
        }
        let Some((key, _)) = written(write) else { return };
        let gives_key = |query: &Query| {
            let mut configs = self.trace.configs.iter().map(|(_, config)| config);
            let config = configs.find(|config| config.number == query.got);
            query.by.group() == Some(copy.group)
                && query.at <= copy.entry.at
                && config
                    .is_some_and(|it| self.group_with(it.shards[shard_of(key)]) == Some(copy.group))
        };
        let is_seen = |query: &Query| query.by.group() == Some(copy.group);
        if self.trace.queries.iter().any(is_seen) && !self.trace.queries.iter().any(gives_key) {
            let text = format!(
                "{} logged the write before it had received a configuration that gives it the shard",
                self.group_name(copy.group)
            );
            self.add_timeless_sentence(copy.entry.by, text, None);
        }
    }

    /// Reports a move of the written shard from or to the group that logged the write.
    fn explain_moves(&mut self, write: &Operation, copy: Logged<'_>, until: Duration) {
        let Some((key, _)) = written(write) else { return };
        let got =
            self.trace.queries.iter().filter(|it| it.by == copy.entry.by && it.at < copy.entry.at);
        let known = got.map(|query| query.got).max().unwrap_or(0);
        let mut moves = self.moves();
        moves.retain(|it| it.shard == shard_of(key) && it.at < until);
        let arrival = moves.iter().rfind(|it| it.to == copy.group && it.number <= known);
        let leaves = moves.iter().find(|departure| {
            departure.from == copy.group
                && arrival.map(|arrival| arrival.number) < Some(departure.number)
        });
        let Some(step) = leaves.or(arrival) else { return };
        let name = self.name(copy.entry.by);
        let number = step.number;
        let from = self.group_name(step.from);
        let to = self.group_name(step.to);
        let moved = format!(
            "configuration {number} moved the shard from {from} to {to}, at {}",
            seconds(step.at)
        );
        if leaves.is_some() && number <= known {
            let text = format!(
                "{name} logged the write after it had received configuration {number}, which takes the shard away"
            );
            self.add_timeless_sentence(copy.entry.by, text, None);
        }
        self.add_sentence(Party::Test, step.at, moved, None);
    }

    /// Reports a server of `group` that restored its state from a snapshot during `time`, and later
    /// became leader. Returns whether there is one.
    pub(super) fn add_restore(&mut self, group: GroupIndex, time: Range<Duration>) -> bool {
        let has_led = |action: &ServerAction| {
            self.calls().any(|call| {
                call.from == action.by && action.at < call.sent && call.rpc.last().is_some()
            })
        };
        let restores = |action: &&ServerAction| {
            let is_restore = match action.kind {
                ActionKind::Restarts => self.findings.has_snapshots,
                ActionKind::Answers(call) => self.trace.calls[call].rpc.is_snapshot(),
                _ => false,
            };
            is_restore
                && action.by.group() == Some(group)
                && time.contains(&action.at)
                && has_led(action)
        };
        let Some(action) = self.trace.actions.iter().find(restores) else { return false };
        let how = if action.kind == ActionKind::Restarts { "restarted" } else { "got a snapshot" };
        let text = format!(
            "{} {how} after that write, at {}, and acted as a leader later",
            self.name(action.by),
            seconds(action.at)
        );
        self.clue(&[K8, M9], Strength::Sign, &text);
        let mut line = Line::default();
        if let ActionKind::Answers(call) = action.kind {
            line = self.line_in(self.section_of_service(call), line);
        }
        self.add_sentence(action.by, action.at, text, line);
        true
    }
}

/// The time that the handler took, if that is as long as a timeout and the reply is a single word
/// instead of a value.
fn wait_for_bare_reply(call: &Call) -> Option<Duration> {
    const TIMEOUT_MIN: Duration = Duration::from_millis(200);
    let (at, reply) = call.reply.as_ref()?;
    let word = Value::new(reply).as_str()?;
    let waited = *at - call.arrived?;
    (waited >= TIMEOUT_MIN && word.chars().all(char::is_alphabetic)).then_some(waited)
}
