//! The trail of a transfer of the leadership that fails, or that does not end.

use lab_messages::{GroupIndex, Rpc};
use lab_rules::{counted, seconds};
use lab_trace::{ActionKind, Call, ServerAction, Trigger};

use super::elections::TIMEOUT_MAX;
use super::failed_run::{FailedRun, Line};

impl FailedRun<'_> {
    /// Follows the last transfer to the step that did not happen.
    pub(super) fn follow_transfer(&mut self) {
        let with_target = |action: &ServerAction| match action.kind {
            ActionKind::Transfers(to) => {
                Some((*action, *self.servers(action.by.group()?).get(to)?))
            }
            _ => None,
        };
        let Some((asked, target)) = self.trace.actions.iter().rev().find_map(with_target) else {
            return;
        };
        self.add_transfer(&asked);
        let leader = asked.by;
        let name = self.name(target);
        let accepted_count = self.accepted_since(&asked);
        if accepted_count > 0 {
            let commands = counted(accepted_count, "command", "commands");
            self.add_timeless_sentence(
                leader,
                format!("it has accepted {commands} since then"),
                None,
            );
        }
        if self.calls().all(|it| !it.rpc.is_vote()) {
            return; // The submission's vote requests cannot be read.
        }
        let mut later = self.calls().filter(|it| asked.at <= it.sent && it.from == target);
        let Some(first) = later.clone().find(|it| it.rpc.is_vote() || it.rpc == Rpc::PreVote)
        else {
            let is_to_target =
                |it: &&Call| it.from == leader && it.to == target && asked.at <= it.sent;
            let last = self.calls().filter(is_to_target).max_by_key(|it| it.rpc == Rpc::Other);
            if let Some(last) = last {
                self.add_exchange(
                    &format!("{name} has asked for no vote since; one request to it is"),
                    last,
                );
            }
            return;
        };
        if let Some(sender) = first.sender {
            if let Trigger::Request(order) = sender.trigger {
                self.add_order(&self.trace.calls[order]);
            }
            self.add_trigger(target, sender.trigger);
        }
        if first.rpc == Rpc::PreVote {
            let text = format!("at {}, {name} began with a pre-vote", seconds(first.sent));
            self.add_sentence(target, first.sent, text, self.sending_line(first));
        } else if let Some(refused) =
            later.find(|it| it.rpc == first.rpc && it.reply.is_some() && !it.is_accepted())
        {
            self.add_exchange(&format!("the first refused request of {name} is"), refused);
        }
    }

    /// Reports it if the leader sent `order`, its request to start an election, before the target
    /// had acknowledged the leader's last command.
    fn add_order(&mut self, order: &Call) {
        let accepted = self.actions(order.from).rev().find_map(|action| match action.kind {
            ActionKind::Accepts(index) if action.at <= order.sent => Some(index),
            _ => None,
        });
        let is_acknowledged = |it: &&Call| {
            (it.from, it.to) == (order.from, order.to)
                && it.is_accepted()
                && it.delivered.is_some_and(|at| at <= order.sent)
        };
        let held = self.calls().filter(is_acknowledged).filter_map(|it| it.rpc.last()).max();
        if let (Some(accepted), Some(held)) = (accepted, held)
            && held < accepted
        {
            let text = format!(
                "{} had accepted index {accepted}, and sent {} when the replies of {} covered only index {held}",
                self.name(order.from),
                order.method,
                self.name(order.to)
            );
            self.add_sentence(order.from, order.sent, text, self.sending_line(order));
        }
    }

    /// Reports a leader that still sends requests, but has accepted no command since it was asked
    /// to transfer its leadership. Returns whether there is one.
    pub(super) fn explain_endless_transfer(&mut self, group: GroupIndex) -> bool {
        let Some((leader, _)) = self.leader(group) else { return false };
        let asked =
            self.actions(leader).rfind(|action| matches!(action.kind, ActionKind::Transfers(_)));
        let still_sends = |it: &Call| {
            it.from == leader && it.rpc.last().is_some() && self.at < it.sent + TIMEOUT_MAX
        };
        let Some(asked) =
            asked.filter(|it| self.accepted_since(it) == 0 && self.calls().any(still_sends))
        else {
            return false;
        };
        self.add_transfer(asked);
        let text = format!(
            "{} still sends as a leader, and has accepted no command since that call",
            self.name(leader)
        );
        self.add_timeless_sentence(leader, text, None);
        true
    }

    fn add_transfer(&mut self, asked: &ServerAction) {
        let line = asked.context.and_then(|it| self.trace.line_of_thread(it.thread));
        let text = format!(
            "at {}, the test called `transfer_leadership` of {}",
            seconds(asked.at),
            self.name(asked.by)
        );
        self.add_sentence(asked.by, asked.at, text, Line::passed(line));
    }

    fn accepted_since(&self, asked: &ServerAction) -> usize {
        let later = self.actions(asked.by).filter(|action| asked.at < action.at);
        later.filter(|action| matches!(action.kind, ActionKind::Accepts(_))).count()
    }
}
