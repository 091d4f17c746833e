//! Follows a write that a read shows to be lost or duplicated: through its requests, the log, and
//! the moves of its shard. An entry is attributed to the write if its command contains the key and
//! the value.

use std::time::Duration;

use lab_history::Action as Request;
use lab_messages::{GroupIndex, Party};
use lab_rules::{Breach, Violation, counted, seconds};
use lab_trace::{Call, Operation, SentEntry};

use super::failed_run::{FailedRun, Strength};
use crate::rule_id::RuleId::*;

/// A command is at most this much longer than the request that it was made of.
const WRAPPING_BYTES_MAX: usize = 24;

/// A copy of a write in a log.
#[derive(Clone, Copy)]
pub(super) struct Logged<'a> {
    pub(super) group: GroupIndex,
    index: u64,
    pub(super) entry: &'a SentEntry,
    is_committed: bool,
    /// Whether the entry brings in a shard from another group, and not a client's request.
    is_transfer: bool,
}

impl<'a> FailedRun<'a> {
    /// Follows the write that `read` is wrong about. Returns whether that write was found.
    pub(super) fn follow_writes(&mut self, read: &Operation, violation: &Violation) -> bool {
        let Some(key) = read.input().map(|input| &input.key) else { return false };
        let is_earlier = |it: &&Operation| {
            Some(it.called) < read.returned && written(it).is_some_and(|(of, _)| of == key)
        };
        let writes: Vec<&Operation> = self.trace.operations.iter().filter(is_earlier).collect();
        let is_wrong = |it: &&Operation| written(it).map(|(_, text)| text) == violation.write();
        let Some(write) = writes.iter().copied().rfind(is_wrong) else { return false };
        let is_unique = writes.iter().filter(|it| written(it) == written(write)).count() == 1;
        // A service may encode its commands in a way that hides the value.
        let is_readable = writes.iter().rev().take(20).any(|it| !self.copies(it).is_empty());
        let mut copies = self.copies(write);
        // If all copies look like transfers, none is: the service just adds many bytes to each
        // request.
        if copies.iter().any(|it| !it.is_transfer) {
            copies.retain(|it| !it.is_transfer);
        }
        if !is_unique || (copies.is_empty() && !is_readable && writes.len() > 1) {
            return false;
        }
        let committed: Vec<Logged<'_>> =
            copies.iter().copied().filter(|it| it.is_committed).collect();
        let is_doubled = violation.breach == Breach::APPLIED_TWICE;
        self.add_write(write);
        match committed[..] {
            [] => self.explain_uncommitted_write(write, &copies),
            [first, .., last] if is_doubled => self.explain_repetition(write, first, last),
            [first, ..] => {
                // A copy that came after the answer cannot be the one that took effect.
                let in_time = committed.iter().rfind(|it| Some(it.entry.at) <= write.returned);
                let last = in_time.copied().unwrap_or(first);
                self.add_copy("the write is committed", last);
                if is_doubled || !self.explain_overwriting(&writes, write, last) {
                    self.explain_later_events(write, last, read, violation.breach);
                }
            }
        }
        true
    }

    /// Reports a duplicated write request that reached the log since the key was last read. This is
    /// the fallback if the wrong write is not known.
    pub(super) fn explain_late_copy(&mut self, read: &Operation) {
        let Some(key) = read.input().map(|input| &input.key) else { return };
        let is_of_key = |it: &&Operation| it.input().is_some_and(|input| input.key == *key);
        let (writes, reads): (Vec<&Operation>, Vec<&Operation>) =
            self.trace.operations.iter().filter(is_of_key).partition(|it| written(it).is_some());
        let earlier = reads.iter().filter(|it| it.returned.is_some_and(|at| at < read.called));
        let since = earlier.map(|it| it.called).max().unwrap_or_default();
        for call in self.calls().rev().filter(|call| call.is_copy() && Some(since) < call.arrived) {
            if let Some(write) = writes.iter().find(|write| write.has(call))
                && let Some(index) = self.entry_during(call)
            {
                let arrived = call.arrived.unwrap_or_default();
                let mut text = format!(
                    "at {}, {} got `{}` of client {} again, and sent index {index} meanwhile",
                    seconds(arrived),
                    self.name(call.to),
                    write.request.to_string().replace('`', ""),
                    write.client
                );
                let is_later = |it: &Operation| {
                    it.client == write.client && write.called < it.called && it.called < arrived
                };
                if self.trace.operations.iter().any(is_later) {
                    text += "; that client had begun a later operation";
                }
                return self.add_sentence(call.to, arrived, text, None);
            }
        }
    }

    /// Adds a clue if several requests for the duplicated write have arrived. This is the fallback
    /// if the log cannot be read.
    pub(super) fn add_retries(&mut self, violation: &Violation) {
        let is_doubled =
            |it: &&Operation| written(it).is_some_and(|(_, text)| Some(text) == violation.write());
        if violation.breach == Breach::APPLIED_TWICE
            && let Some(write) = self.trace.operations.iter().rfind(is_doubled)
            && let count @ 2.. =
                self.calls_of(write).iter().filter(|it| it.arrived.is_some()).count()
        {
            let reason =
                format!("{count} requests of client {} for that write have arrived", write.client);
            self.clue(&[K3], Strength::Sign, &reason);
        }
    }

    /// The entries with this write, in the order in which they were first sent.
    fn copies(&self, write: &Operation) -> Vec<Logged<'a>> {
        let Some((key, value)) = written(write) else { return Vec::new() };
        let texts = [key, value].map(|text| labgob::to_bytes(&text).unwrap_or_default());

        let mut copies = Vec::new();
        for (&(group, index, _), entry) in &self.trace.entries {
            if write.called <= entry.at && texts.iter().all(|text| contains(&entry.command, text)) {
                let rivals = self.trace.entries.range((group, index, 0)..(group, index + 1, 0));
                let has_won = rivals.into_iter().all(|(_, it)| it.latest_term <= entry.latest_term);
                let is_committed = has_won && index <= self.commit_of(group);
                let carries = |call: &Call| {
                    call.to == entry.by
                        && call.from.group().is_none()
                        && call.arrived.is_some_and(|at| at <= entry.at)
                        && entry.command.len() <= call.request.len() + WRAPPING_BYTES_MAX
                        && contains(&call.request, &texts[1])
                };
                let is_transfer =
                    !self.trace.configs.is_empty() && !self.calls().rev().any(carries);
                copies.push(Logged { group, index, entry, is_committed, is_transfer });
            }
        }
        copies.sort_by_key(|copy| copy.entry.at);
        copies
    }

    fn add_write(&mut self, write: &Operation) {
        let count = self.calls_of(write).iter().filter(|call| !call.is_copy()).count();
        let end = write
            .returned
            .map_or("it has not ended".to_owned(), |at| format!("it ended at {}", seconds(at)));
        let text = format!(
            "client {} began `{}` at {}, and sent {}; {end}",
            write.client,
            write.request.to_string().replace('`', ""),
            seconds(write.called),
            counted(count, "request", "requests")
        );
        self.add_sentence(Party::Client(write.client), write.called, text, None);
    }

    fn add_copy(&mut self, opening: &str, copy: Logged<'_>) {
        let SentEntry { at, by, .. } = copy.entry;
        let index = copy.index;
        let text = format!(
            "{opening} at index {index}, which {} first sent at {}",
            self.name(*by),
            seconds(*at)
        );
        self.add_sentence(*by, *at, text, None);
    }

    /// Explains a write that the clerk has returned from, although no committed entry contains it.
    fn explain_uncommitted_write(&mut self, write: &Operation, copies: &[Logged<'_>]) {
        match copies.last() {
            Some(copy) => self.add_copy("no message shows a commit of the write; it was", *copy),
            None => self.add_timeless_sentence(
                Party::Test,
                "no entry in the messages shows its key and value".to_owned(),
                None,
            ),
        }
        let calls = self.calls_of(write);
        let Some(last) = calls.iter().rfind(|call| !call.is_copy()) else { return };
        self.add_exchange("the clerk returned after", last);
        self.add_end_of_wait(last);
        if last.delivered.is_some() {
            self.add_giving_up(&calls);
        }
    }

    /// Explains a write that was committed twice, and took effect twice.
    fn explain_repetition(&mut self, write: &Operation, first: Logged<'_>, last: Logged<'_>) {
        self.add_copy("the repeated write is committed", first);
        self.add_copy("the repeated write is committed again", last);
        let calls = self.calls_of(write);
        let is_sharded = !self.trace.configs.is_empty();
        let to_groups: Vec<&&Call> =
            calls.iter().filter(|it| it.method == calls[calls.len() - 1].method).collect();
        if let Some(other) = to_groups.iter().find(|call| call.request != to_groups[0].request) {
            let text = "the clerk changed its request between two tries";
            let rule = if is_sharded { M7 } else { K7 };
            self.clue(&[rule], Strength::Strong, text);
            self.advise(
                rule,
                "give an operation its number once, and send that number in each try",
            );
            self.add_exchange("the clerk first sent", to_groups[0]);
            return self.add_exchange("later, the clerk sent", other);
        }
        let between = |at: Duration| first.entry.at < at && at < last.entry.at;
        let is_later = |it: &&Operation| it.client == write.client && between(it.called);
        let mut text = "two entries have its key and value".to_owned();
        if let Some(later) = self.trace.operations.iter().find(is_later) {
            text += &format!(
                ", and its client began a later one in between, at {}",
                seconds(later.called)
            );
            let advice = "number each client's requests in order, and apply only a number above \
                          its last one; keep these numbers with the values";
            self.advise(K3, advice);
        }
        self.add_timeless_sentence(Party::Client(write.client), text.clone(), None);
        let has_brought_it = |call: &&&Call| {
            call.to == last.entry.by && call.arrived.is_some_and(|at| at <= last.entry.at)
        };
        if let Some(call) = calls.iter().filter(has_brought_it).max_by_key(|call| call.arrived) {
            self.add_end_of_wait(call);
        }
        // A snapshot or a move can lose the request table that would have detected the duplicate.
        let is_restored = self.add_restore(last.group, first.entry.at..last.entry.at);
        let moves = self.moves();
        let arrival = moves.iter().rfind(|it| it.to == last.group && it.at < last.entry.at);
        if first.group != last.group {
            return;
        }
        if let Some(step) = arrival.filter(|step| between(step.at)) {
            let moved = format!(
                "configuration {} moved a shard to that group between these two entries",
                step.number
            );
            self.add_sentence(Party::Test, step.at, moved, None);
        } else {
            let strength =
                if is_sharded && is_restored { Strength::Sign } else { Strength::Strong };
            self.clue(&[K3], strength, &text);
        }
    }

    /// Reports an earlier write that was committed again after `write`: as a repeated put, or in a
    /// shard that lacks `write`. Returns whether there is one.
    fn explain_overwriting(
        &mut self,
        writes: &[&Operation],
        write: &Operation,
        copy: Logged<'_>,
    ) -> bool {
        const WRITES_MAX: usize = 30;
        let is_earlier = |it: &&&Operation| {
            it.returned.is_some_and(|at| at < write.called)
                && writes.iter().filter(|other| written(other) == written(it)).count() == 1
        };
        let own = self.copies(write);
        for old in writes.iter().rev().filter(is_earlier).take(WRITES_MAX) {
            let is_put = old.input().is_some_and(|it| matches!(it.action, Request::Put(_)));
            let mut copies = self.copies(old);
            copies.retain(|it| {
                it.is_committed && own.iter().all(|own| !std::ptr::eq(own.entry, it.entry))
            });
            let [first, .., last] = copies[..] else { continue };
            if last.entry.at < copy.entry.at {
                continue;
            } else if last.is_transfer && !first.is_transfer {
                self.explain_old_shard(copy, last);
                return true;
            } else if is_put {
                self.add_write(old);
                self.explain_repetition(old, first, last);
                return true;
            }
        }
        false
    }

    /// Explains a write that was overwritten by an older copy of its shard.
    fn explain_old_shard(&mut self, write: Logged<'_>, shard: Logged<'_>) {
        self.add_copy("an earlier value of the key, without that write, is committed", shard);
        let name = self.group_name(shard.group);
        if write.group == shard.group {
            self.clue(
                &[M5],
                Strength::Strong,
                &format!("{name} has taken an old copy of a shard that it had"),
            );
        }
        let is_transfer = |call: &&Call| {
            call.to == shard.entry.by
                && call.from.group().is_some_and(|it| it != shard.group)
                && call.arrived.is_some_and(|at| at <= shard.entry.at)
        };
        if let Some(call) = self.calls().filter(is_transfer).max_by_key(|call| call.arrived) {
            self.add_exchange("another group called with", call);
        }
    }
}

/// The key and the value of a write.
pub(super) fn written(operation: &Operation) -> Option<(&str, &str)> {
    let input = operation.input()?;
    match &input.action {
        Request::Get => None,
        Request::Put(value) | Request::Append(value) => Some((&input.key, value)),
    }
}

pub(super) fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len().max(1)).any(|it| it == part)
}
