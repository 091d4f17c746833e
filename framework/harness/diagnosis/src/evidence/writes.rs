//! Follows a write that a read shows to be lost or duplicated, through its requests and the log. An entry
//! is attributed to the write if its command contains the key and the value. `values` then follows it
//! through the states of the servers.

use lab_history::Action as Request;
use lab_messages::Party;
use lab_rules::{Breach, Violation, counted, seconds};
use lab_trace::{Call, Operation, SentEntry};

use super::failed_run::{FailedRun, Strength};
use crate::rule_id::RuleId::{self, *};

/// A service may add this many bytes to a request to make a command of it.
const WRAPPING_BYTES_MAX: usize = 24;

/// A copy of a write in a log.
#[derive(Clone, Copy)]
struct Logged<'a> {
    index: u64,
    entry: &'a SentEntry,
    is_committed: bool,
}

impl<'a> FailedRun<'a> {
    /// Follows the write that `read` is wrong about. Returns whether that write explains the answer.
    pub(super) fn follow_write(&mut self, read: &Operation, violation: &Violation) -> bool {
        let wanted = read.input().map(|input| input.key.as_str()).zip(violation.write());
        let is_it = |it: &&Operation| Some(it.called) < read.returned && it.written() == wanted;
        let writes: Vec<_> = self.trace.operations.iter().filter(is_it).collect();
        let answer = self.calls_of(read).into_iter().rfind(|call| call.delivered.is_some());
        let (&[.., write], Some(answer), Some(_)) = (&writes[..], answer, wanted) else {
            return false;
        };

        self.add_write(write);
        let copies = self.copies(write);
        let committed: Vec<_> = copies.iter().copied().filter(|it| it.is_committed).collect();
        if let Some(first) = committed.first() {
            self.add_copy("the write is committed", *first);
        }
        // Some tests write the same values again, after a put has cleared the key.
        let clears = |it: &Operation| {
            it.input().is_some_and(|it| matches!(it.action, Request::Put(_)))
                && it.written().map(|(key, _)| key) == wanted.map(|(key, _)| key)
                && it.returned.is_some_and(|at| at <= write.called)
                && writes.iter().rev().nth(1).is_some_and(|earlier| earlier.called < it.called)
        };
        let is_unique = writes.len() == 1 || self.trace.operations.iter().any(clears);
        let journey = if is_unique { self.trace_value(write, answer) } else { None };
        if violation.breach == Breach::APPLIED_TWICE {
            let rule = journey.and_then(|it| self.explain_doubling(&it));
            if rule.is_none() {
                self.add_last_application(write);
            }
            self.explain_repetition(write, &committed, rule.flatten());
            return true;
        }
        match journey {
            Some(journey) => return self.explain_loss(&journey, answer).is_some(),
            None if committed.is_empty() && !self.trace.entries.is_empty() => {
                self.explain_uncommitted_write(write, &copies)
            }
            None => {
                self.add_exchange("the read is", answer);
                self.add_last_application(write);
            }
        }
        true
    }

    /// Explains a refused put that has taken effect. The clerk has misjudged its `last` reply.
    pub(super) fn explain_refusal(&mut self, put: &Operation, last: &Call) {
        self.add_write(put);
        if let Some(copy) = self.copies(put).first() {
            self.add_copy("the put is in the log", *copy);
        }
        self.add_exchange("the clerk returned after", last);
        self.timeline.focus_on(self.sending_line(last));
    }

    /// The entries that a request for this write has made, in the order in which they were first sent.
    fn copies(&self, write: &Operation) -> Vec<Logged<'a>> {
        let Some((key, value)) = write.written() else { return Vec::new() };
        let texts = [key, value].map(|text| labgob::to_bytes(&text).unwrap_or_default());
        let calls = self.calls_of(write);
        let mut copies = Vec::new();
        for (&(group, index, _), entry) in &self.trace.entries {
            // An entry that brings in a shard has the key and the value too, and much else.
            let has_made_it = |call: &&Call| {
                call.to == entry.by
                    && call.arrived.is_some_and(|at| at <= entry.at)
                    && entry.command.len() <= 2 * call.request.len() + WRAPPING_BYTES_MAX
            };
            if write.called <= entry.at
                && texts.iter().all(|it| contains(&entry.command, it))
                && calls.iter().any(has_made_it)
            {
                let mut rivals = self.trace.entries.range((group, index, 0)..(group, index + 1, 0));
                let has_won = rivals.all(|(_, it)| it.latest_term <= entry.latest_term);
                let is_committed = has_won && index <= self.commit_of(group);
                copies.push(Logged { index, entry, is_committed });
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
        self.add_event(Party::Client(write.client), write.event, text, None);
    }

    fn add_copy(&mut self, opening: &str, copy: Logged<'_>) {
        let SentEntry { at, event, by, .. } = *copy.entry;
        let index = copy.index;
        let name = self.name(by);
        let text =
            format!("{opening} at index {index}, which {name} first sent at {}", seconds(at));
        self.add_event(by, event, text, None);
    }

    /// Adds the request after which the clerk returned from `write`, and the step that applied it.
    fn add_last_application(&mut self, write: &Operation) {
        if let Some(call) = self.calls_of(write).into_iter().rfind(|it| it.delivered.is_some()) {
            self.add_exchange("the clerk returned after", call);
            self.add_application(call);
        }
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
        self.add_end_of_wait(last);
        self.add_exchange("the clerk returned after", last);
        if last.delivered.is_none() || self.add_giving_up(&calls) {
            self.timeline.focus_on(self.sending_line(last));
        }
    }

    /// Explains how a write that took effect twice was in the log. `rule` is the one that the states
    /// point to.
    fn explain_repetition(
        &mut self,
        write: &Operation,
        committed: &[Logged<'_>],
        rule: Option<RuleId>,
    ) {
        if let [_, .., last] = committed {
            self.add_copy("the write is committed again", *last);
        }
        let calls = self.calls_of(write);
        let method = calls.last().map(|call| call.method);
        let tries: Vec<_> = calls.iter().filter(|it| Some(it.method) == method).collect();
        if let Some(other) = tries.iter().find(|call| call.request != tries[0].request) {
            let rule = if self.trace.configs.is_empty() { K7 } else { M7 };
            self.clue(&[rule], Strength::Strong, "the clerk changed its request between two tries");
            self.advise(
                rule,
                "give an operation its number once, and send that number in each try",
            );
            self.add_exchange("the clerk first sent", tries[0]);
            self.add_exchange("later, the clerk sent", other);
            self.timeline.focus_on(self.sending_line(other));
        } else if let Some(rule) = rule {
            let reason = "the second step notes the request again, so the first note was lost";
            self.clue(&[rule], Strength::Strong, reason);
            self.advise(rule, "the table of applied requests must go wherever the values go: into each snapshot, out of it, and with each shard");
        } else if committed.len() > 1 {
            self.clue(&[K3], Strength::Strong, "two entries have its key and value");
        } else if self.trace.entries.is_empty() && tries.len() > 1 {
            self.clue(&[K3], Strength::Sign, "the write was sent more than once");
        }
    }
}

pub(super) fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len().max(1)).any(|it| it == part)
}
