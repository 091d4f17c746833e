//! The trail of a transfer of the leadership that fails.

use lab_messages::Rpc;
use lab_rules::seconds;
use lab_trace::{ActionKind, Call, ServerAction};

use super::failed_run::FailedRun;
use super::steps::Line;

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
        let leader = asked.by;
        let name = self.name(target);
        let line = asked.context.and_then(|it| self.trace.line_of_thread(it.thread));
        let at = seconds(asked.at);
        let text =
            format!("at {at}, the test called `transfer_leadership` of {}", self.name(leader));
        self.add_event(leader, asked.event, text, Line::passed(line));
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
            self.add_trigger(target, sender.trigger);
        }
        if first.rpc == Rpc::PreVote {
            let text = format!("at {}, {name} began with a pre-vote", seconds(first.sent));
            self.add_event(target, first.events.sent, text, self.sending_line(first));
        } else if let Some(refused) =
            later.find(|it| it.rpc == first.rpc && it.reply.is_some() && !it.is_accepted())
        {
            self.add_exchange(&format!("the first refused request of {name} is"), refused);
        }
    }
}
