//! The trail of a client's operation that hangs, or that got a wrong answer.

use std::time::Duration;

use lab_cluster::ClientRequest;
use lab_history::Action;
use lab_history::versions::Request;
use lab_messages::{GroupIndex, Party};
use lab_report::places::are_of_one_crate;
use lab_rules::{Act, Breach, Violation, counted, seconds};
use lab_trace::{Call, Operation, ServerAction, line_of};
use labrt_host::Operation as Wait;

use super::failed_run::{FailedRun, Strength};
use super::steps::Line;
use super::text::{AT_ONCE, span};
use crate::rule_id::RuleId::*;

/// A handler or a clerk that has done nothing for this long is stuck.
const TIMEOUT: Duration = Duration::from_secs(2);

impl<'a> FailedRun<'a> {
    /// The operation that has missed the limit.
    pub(super) fn waiting_operation(&self, violation: &Violation) -> Option<&'a Operation> {
        violation.limit?;
        let client = violation.waiting_client();
        let mut open = self.trace.operations.iter().filter(|it| it.returned.is_none());
        let oldest = open.find(|it| client.is_none_or(|client| client == it.client))?;
        (oldest.called + TIMEOUT / 2 < self.at).then_some(oldest)
    }

    /// The operation whose answer shows the violation.
    pub(super) fn wrong_answer(&self, violation: &Violation) -> Option<&'a Operation> {
        let (client, until) = match (violation.act.as_deref(), &self.findings.evidence) {
            (Some(Act::Answer { client, until }), _) => (*client, *until),
            (None, Some(evidence)) => {
                let blocked = evidence.operations.get(evidence.blocked)?;
                (blocked.client, Duration::from_micros(blocked.to? + 1))
            }
            (None, None) if violation.breach.is_safety() => {
                // A scenario checks an answer as soon as it has it.
                let last = self.trace.operations.iter().max_by_key(|it| it.returned)?;
                let is_just_now = self.at < last.returned? + Duration::from_millis(1);
                (is_just_now.then_some(last.client)?, self.at)
            }
            _ => return None,
        };
        // In lab 1, a later get shows that the outcome of a put was wrong.
        let is_about_put = violation.breach == Breach::REFUSED_BUT_APPLIED;
        let is_it = |it: &&Operation| {
            it.client == client
                && it.returned.is_some_and(|at| at <= until)
                && (!is_about_put
                    || matches!(it.request, ClientRequest::Versioned(_, Request::Put { .. })))
        };
        self.trace.operations.iter().filter(is_it).max_by_key(|it| it.returned)
    }

    pub(super) fn calls_of(&self, operation: &Operation) -> Vec<&'a Call> {
        self.calls().filter(|call| operation.has(call)).collect()
    }

    /// The index of the first entry that the called server sent while it handled `call`.
    pub(super) fn entry_during(&self, call: &Call) -> Option<u64> {
        let time = call.arrived?..call.answered().unwrap_or(self.at);
        let entries = self.trace.entries.iter();
        let mut during = entries.filter(|(_, it)| it.by == call.to && time.contains(&it.at));
        during.next().map(|((_, index, _), _)| *index)
    }

    /// Whether the messages of this group show its log.
    pub(super) fn shows_log(&self, group: GroupIndex) -> bool {
        self.trace.entries.keys().any(|(of, ..)| *of == group)
    }

    pub(super) fn explain_answer(&mut self, operation: &'a Operation, violation: &Violation) {
        // A history is judged when the test is over, and later events explain nothing.
        self.at = operation.returned.unwrap_or(self.at);
        let calls = self.calls_of(operation);
        let last = calls.iter().rfind(|call| call.delivered.is_some());
        let is_read = match operation.input() {
            Some(input) => input.action == Action::Get,
            None => matches!(operation.request, ClientRequest::Query(_)),
        };
        let is_without_log = last.is_some_and(|call| {
            call.to.group().is_some_and(|it| self.shows_log(it))
                && self.entry_during(call).is_none()
        });
        let has_given_up = operation.input().is_some() && self.add_giving_up(&calls);
        let is_without_log = is_without_log
            && !has_given_up
            && last.is_some_and(|call| self.may_be_behind(call.to, violation));
        let is_open = is_read && !is_without_log && !has_given_up;
        if is_open
            && !last.is_some_and(|call| self.add_former_owner(operation, call))
            && self.follow_write(operation, violation)
        {
            return;
        }
        let Some(call) = last else { return };
        if violation.breach == Breach::REFUSED_BUT_APPLIED && operation.input().is_some() {
            return self.explain_refusal(operation, call);
        }
        let is_query = matches!(operation.request, ClientRequest::Query(_));
        if is_query && !is_without_log && self.explain_history(call.to).is_some() {
            return;
        }
        let lost = calls.iter().filter(|call| call.delivered.is_none() && !call.is_copy()).count();
        let client = operation.client;
        let text = operation.request.to_string().replace('`', "");
        let opening = match calls.iter().filter(|call| !call.is_copy()).count() {
            1 => format!("the request of client {client} for `{text}` is"),
            count => format!(
                "client {client} sent {count} requests for `{text}`, {lost} without a reply; the last answered one is"
            ),
        };
        self.add_exchange(&opening, call);
        self.add_application(call);
        if is_without_log {
            let text =
                format!("{} sent no new entry while it handled this request", self.name(call.to));
            self.add_timeless_sentence(call.to, text.clone(), None);
            let is_its_save = |action: &ServerAction| {
                matches!(action.kind, lab_trace::ActionKind::Saves(_))
                    && action.context.map(|it| it.thread) == call.handler
            };
            let has_started = self.actions(call.to).any(is_its_save);
            let rules: &[_] = match (is_read && !has_started, operation.input().is_some()) {
                (true, true) => &[K1],
                (true, false) => &[G3],
                (false, _) => &[K9],
            };
            let is_prompt = call.answered() < call.arrived.map(|at| at + AT_ONCE);
            if is_read || is_prompt {
                self.clue(rules, Strength::Strong, &text);
            }
        }
        if !self.findings.groups.iter().any(|group| group.has_raft) {
            self.add_race(call.to, call.answered().unwrap_or(self.at), call.handler.as_slice());
        }
    }

    /// Whether a stale state on `server` can explain its wrong answer. A stale state cannot
    /// duplicate a write, or lack one that this incarnation has acknowledged.
    fn may_be_behind(&self, server: Party, violation: &Violation) -> bool {
        if [Breach::APPLIED_TWICE, Breach::APPENDS_REORDERED, Breach::FOREIGN_VALUE]
            .contains(&violation.breach)
        {
            return false;
        }
        let is_missing = |it: &&Operation| {
            it.called < self.at
                && it.written().is_some_and(|(_, text)| Some(text) == violation.write())
        };
        let Some(write) = self.trace.operations.iter().rfind(is_missing) else { return true };
        let acknowledged = self.calls_of(write).into_iter().rfind(|call| call.delivered.is_some());
        acknowledged
            .is_none_or(|call| call.to != server || call.answered() < self.last_restart(server))
    }

    /// Adds a clue if the clerk returned after a reply that it had earlier treated as a refusal.
    /// Returns whether it did. `calls` are those of one operation.
    pub(super) fn add_giving_up(&mut self, calls: &[&Call]) -> bool {
        let Some(last) = calls.iter().rfind(|call| call.delivered.is_some()) else { return false };
        let has_same_reply = |call: &&Call| {
            call.delivered.is_some_and(|at| at < last.sent)
                && call.method == last.method
                && call.has_reply_of(last)
        };
        let has_given_up = calls.iter().any(has_same_reply);
        if has_given_up {
            let reason = "the clerk returned after a reply like an earlier one, after which it had asked again";
            self.clue(&[K7], Strength::Strong, reason);
        }
        has_given_up
    }

    /// Follows an operation to the first step that did not happen.
    pub(super) fn follow_operation(&mut self, operation: &'a Operation) {
        let client = Party::Client(operation.client);
        let calls = self.calls_of(operation);
        let Some(last) = calls.iter().rfind(|call| !call.is_copy()) else {
            if !self.trace.configs.is_empty() {
                self.add_stale_clerk(operation);
            }
            return self.add_waits(client);
        };
        if last.sent + TIMEOUT < self.at {
            return self.explain_last_call(operation, last);
        }
        let Some(group) = self.owner_of(operation).or(last.to.group()) else { return };
        if !self.findings.groups[group.0].has_raft {
            let answered = calls.iter().rfind(|call| call.reply.is_some()).unwrap_or(last);
            return self
                .add_exchange("the client goes on asking; its last answered request is", answered);
        }
        let recent = calls.iter().filter(|call| self.at < call.sent + 2 * TIMEOUT);
        let recent: Vec<&Call> =
            recent.copied().filter(|it| it.to.group() == Some(group)).collect();
        if recent.is_empty() {
            // A test may keep a clerk from the latest configuration until a move is over.
            if !self.add_stale_clerk(operation) && self.follow_move(operation) {
                return;
            }
            let opening = format!(
                "the client does not ask {}, which owns the shard; it sends",
                self.group_name(group)
            );
            return self.add_exchange(&opening, last);
        }
        let Some((leader, _)) = self.leader(group) else {
            return self.follow_election(group, None);
        };
        let name = self.name(leader);
        if recent.iter().all(|call| call.to != leader) {
            // During a move, the leader may lack the shard too.
            if self.has_open_move(group) && self.follow_move(operation) {
                return;
            }
            let text = format!(
                "{name} acts as the leader, and client {} has not asked it recently",
                operation.client
            );
            let is_sharded = !self.trace.configs.is_empty();
            self.clue(if is_sharded { &[M11] } else { &[K7] }, Strength::Strong, &text);
            return self.add_exchange(&format!("{text}; it sends"), recent[recent.len() - 1]);
        }
        let answered =
            calls.iter().copied().filter(|call| call.to == leader && call.reply.is_some());
        self.explain_refusals_of_leader(operation, group, &answered.collect::<Vec<_>>());
    }

    /// Explains a clerk that keeps sending its request to the leader, and accepts none of the
    /// replies.
    fn explain_refusals_of_leader(
        &mut self,
        operation: &Operation,
        group: GroupIndex,
        answered: &[&Call],
    ) {
        let Some(last) = answered.last() else { return };
        if self.explain_impatience(group, answered) {
            return;
        }
        let name = self.name(last.to);
        let has_same_reply = |call: &&&Call| call.has_reply_of(last);
        let count = answered.iter().rev().take_while(has_same_reply).count();
        let opening = format!(
            "{name} acts as the leader, and gave the same answer {}, last to",
            counted(count, "time", "times")
        );
        self.add_idle_threads(last.to);
        self.add_exchange(&opening, last);
        self.add_end_of_wait(last);
        let entry = self.entry_during(last);
        if entry.is_some_and(|index| self.commit_of(group) + 1 < index) {
            return self.follow_entry(group);
        }
        if self.follow_move(operation) {
            return;
        }
        let took = span(last.answered().unwrap_or_default() - last.arrived.unwrap_or_default());
        if let Some(index) = entry {
            let text = format!(
                "{name} sent index {index} while it handled this request, which took {took}"
            );
            return self.add_timeless_sentence(last.to, text, None);
        }
        let mut text = format!("that took {took}, and {name} sent no new entry meanwhile");
        if let Some(first) = answered.iter().find(|call| self.entry_during(call).is_some()) {
            let at = seconds(first.arrived.unwrap_or_default());
            text += &format!("; it did when it got this operation at {at}");
        }
        self.add_timeless_sentence(last.to, text, Line::passed(self.last_line_of_handler(last)));
    }

    /// Reports it if the last handlers all gave up on entries that were committed later. Returns
    /// whether they did.
    fn explain_impatience(&mut self, group: GroupIndex, answered: &[&Call]) -> bool {
        const TRIES: usize = 3;
        let commit = self.commit_of(group);
        let logged =
            answered.iter().rev().filter_map(|call| Some((*call, self.entry_during(call)?)));
        let tries: Vec<_> = logged.filter(|(_, index)| *index <= commit).take(TRIES).collect();
        let is_early = |(call, index): &(&Call, u64)| {
            let holders = self.holder_count(call.to, *index, call.answered().unwrap_or_default());
            !self.quorum(group).is_reached_by(holders)
        };
        if tries.len() < TRIES || !tries.iter().all(is_early) {
            return false;
        }
        let (call, index) = tries[0];
        self.add_exchange("one of the last requests to the leader is", call);
        let text = format!(
            "{} sent index {index} meanwhile, and a majority acknowledged it only after that answer",
            self.name(call.to)
        );
        self.add_timeless_sentence(call.to, text, None);
        self.add_end_of_wait(call);
        self.blame_line(
            "HANDLER_GIVES_UP",
            "a handler must wait longer than a commit takes; allow for several slow round trips",
        );
        true
    }

    /// The handler's deepest known line in the crate in which it began.
    fn last_line_of_handler(&self, call: &Call) -> Option<String> {
        let first = self.handling_line(call).source?;
        let places = &self.trace.threads.all.get(&call.handler?)?.places;
        let mut lines = places.iter().filter_map(|place| line_of(*place));
        lines.rfind(|line| are_of_one_crate(line, &first))
    }

    /// Explains why the clerk has sent nothing since its request `last`.
    fn explain_last_call(&mut self, operation: &Operation, last: &Call) {
        self.add_exchange(&format!("the last request of client {} is", operation.client), last);
        let is_handler = |it: &&&labrt_host::watch::ThreadReport| Some(it.number) == last.handler;
        let threads = self.waiting_threads(last.to);
        let Some(wait) = threads.iter().find(is_handler).and_then(|it| it.waits.as_ref()) else {
            return self.add_waits(Party::Client(operation.client));
        };
        self.add_idle_threads(last.to);
        let name = self.name(last.to);
        let verb = wait.verb();
        let waits = format!(
            "the handler of client {}'s request on {name} has not returned: it {verb} since {}",
            operation.client,
            seconds(wait.since)
        );
        let group = last.to.group().filter(|group| self.shows_log(*group));
        if let Some(group) = group
            && wait.operation != Wait::Lock
        {
            let term = self.term_before(last.to, last.arrived.unwrap_or_default());
            let later = self.term_before(last.to, self.at);
            let text = match self.entry_during(last) {
                _ if term < later => format!(
                    "{name} had shown term {term} when it got the request, and has shown term {later} since"
                ),
                Some(index) if self.commit_of(group) < index => return self.follow_entry(group),
                Some(index) => {
                    format!("{name} has sent and committed index {index} since the request came")
                }
                None => format!("{name} has sent no new entry since the request came"),
            };
            self.add_timeless_sentence(last.to, text, None);
        }
        self.add_first_sentence(last.to, waits, line_of(wait.place));
    }
}
