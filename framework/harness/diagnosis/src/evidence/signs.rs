//! The clues on the trail of a wrong step: the kind of message that led to it, and threads that
//! overtook each other.

use std::time::Duration;

use lab_messages::{Party, Rpc};
use lab_report::places::are_of_one_crate;
use lab_rules::{Breach, Violation, seconds};
use lab_trace::{ActionKind, Call, ServerAction, Trigger, line_of};
use labapi::SaveChange;

use super::acts::RECENTLY;
use super::failed_run::{FailedRun, Strength};
use crate::rule_id::RuleId::*;

impl FailedRun<'_> {
    /// Adds clues for the rules about the request that triggered `action`.
    pub(super) fn add_request_clues(&mut self, call: &Call, action: &ServerAction) {
        use Strength::{Sign, Strong};
        let (Some(term), Some(at)) = (call.rpc.term(), call.arrived) else { return };
        let own = self.term_before(action.by, at);
        let answered_in = call.raft_reply().and_then(|reply| reply.term);
        let is_refused = call.reply.is_some() && !call.is_accepted();
        let delivers = matches!(action.kind, ActionKind::Delivers(_));
        let changes = delivers || matches!(action.kind, ActionKind::Saves(_));
        let (rules, strength, what): (&[_], _, _) = match (call.rpc, action.kind) {
            _ if term < own && is_refused && changes => (
                &[A6],
                Strong,
                format!("refused a request of the earlier term {term}, but acted on it"),
            ),
            _ if term < own => return,
            (Rpc::Vote { .. }, _) => return,
            // Many servers fill in the reply before they adopt the term. That explains no applied entry.
            _ if !delivers
                && answered_in.is_some_and(|answered| 0 < answered && answered < term) =>
            {
                (&[E3], Sign, format!("answered a leader of term {term} with an earlier term"))
            }
            (Rpc::Snapshot { .. }, _) => {
                (&[N4, N5, N8], Sign, "got a snapshot from its leader".to_owned())
            }
            (rpc, _) if is_refused && delivers => {
                let rules: &[_] = if rpc.is_heartbeat() { &[A1, A6] } else { &[A6] };
                (rules, Strong, "refused a request, and then applied an entry".to_owned())
            }
            (rpc, _) if rpc.is_heartbeat() => (&[A1, A5], Sign, "got a heartbeat".to_owned()),
            (Rpc::Append { prev, last, .. }, ActionKind::Delivers(index))
                if prev < index && index <= last =>
            {
                (
                    &[A2],
                    Sign,
                    format!("got an entry for index {index}, and then applied that index"),
                )
            }
            _ => return,
        };
        self.clue(rules, strength, &format!("at {}, {} {what}", seconds(at), self.name(action.by)));
    }

    /// Notes the clues in what `server` has applied since its restart.
    pub(super) fn add_delivery_clues(&mut self, server: Party, violation: &Violation) {
        let name = self.name(server);
        let restart = self.last_restart(server);
        let is_delivery = |action: &&ServerAction| {
            restart < Some(action.at)
                && matches!(action.kind, ActionKind::Delivers(_) | ActionKind::DeliversSnapshot(_))
        };
        let deliveries: Vec<&ServerAction> = self.actions(server).filter(is_delivery).collect();
        self.add_snapshot_before_repetition(server, &deliveries);
        let has_got_one =
            |call: &Call| call.to == server && call.rpc.is_snapshot() && restart < call.arrived;
        if violation.breach == Breach::WRONG_SNAPSHOT
            && restart.is_some()
            && deliveries.len() <= 1
            && !self.calls().any(has_got_one)
        {
            let reason = format!("{name} has received no snapshot from a leader since its restart");
            self.clue(&[N2], Strength::Strong, &reason);
        }
    }

    /// Reports a snapshot of the service after which the applied index in `deliveries` went back.
    fn add_snapshot_before_repetition(&mut self, server: Party, deliveries: &[&ServerAction]) {
        let [.., earlier, before, last] = deliveries else { return };
        let (ActionKind::Delivers(expected), ActionKind::Delivers(index)) =
            (before.kind, last.kind)
        else {
            return;
        };
        let is_of_leader = |trigger| matches!(trigger, Trigger::Request(call) if self.trace.calls[call].rpc.is_snapshot());
        let is_of_service = |action: &&ServerAction| {
            action.kind == ActionKind::Saves(SaveChange::Snapshot)
                && earlier.at <= action.at
                && !action.context.is_some_and(|it| is_of_leader(it.trigger))
        };
        if index <= expected
            && let Some(save) = self.actions(server).rfind(is_of_service)
        {
            self.add_action(save);
            let reason =
                format!("the service of {} had just handed over a snapshot", self.name(server));
            // The Go runner also needs N9 among the suspects, to recognise a late snapshot as the
            // cause.
            self.clue(&[N9], Strength::Strong, &reason);
        }
    }

    /// Reports a race: another thread ran between two critical sections of one of `threads`.
    pub(super) fn add_race(&mut self, server: Party, until: Duration, threads: &[u64]) {
        let trace = self.trace;
        let name = self.name(server);
        let is_recent = |at: Duration| at <= until && until <= at + RECENTLY;

        for gap in trace.threads.gaps.iter().rev() {
            if is_recent(gap.at)
                && threads.contains(&gap.thread)
                && trace.party_on(gap.machine) == Some(server)
                && let [Some(first), Some(second), Some(other)] =
                    [gap.first, gap.second, gap.other].map(line_of)
                && are_of_one_crate(&first, &second)
            {
                let text = format!(
                    "a thread of {name} took a lock at {first}, and at {} again at {second}; another \
                     thread took one at {other} in between",
                    seconds(gap.at)
                );
                let rule = match trace.threads.all.get(&gap.thread).map(|thread| thread.trigger) {
                    _ if self.findings.groups.iter().all(|group| !group.has_raft) => V3,
                    Some(Trigger::Reply(_)) => L5,
                    Some(Trigger::Timer(..)) => L2,
                    _ => L3,
                };
                self.clue(&[rule], Strength::Strong, &text);
                self.add_sentence(server, gap.at, text, Some(first));
                return;
            }
        }
    }
}
