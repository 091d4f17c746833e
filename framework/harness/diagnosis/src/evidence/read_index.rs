//! The trail of a ReadIndex read that is stale, or that gets no index.

use lab_messages::{GroupIndex, Party};
use lab_rules::{Breach, OpenRead, counted, seconds};
use lab_trace::{ActionKind, Call};

use super::failed_run::{FailedRun, Strength};
use crate::rule_id::RuleId::*;

impl FailedRun<'_> {
    pub(super) fn explain_read(
        &mut self,
        group: GroupIndex,
        server: Option<Party>,
        breach: Breach,
    ) {
        if breach == Breach::READ_HANGS {
            return self.explain_stuck_call();
        }
        let Some(server) = server else { return };
        let last = self.actions(server).rev().find_map(|action| match action.kind {
            ActionKind::Reads(_, Ok(_)) if breach == Breach::READS_DECLINED => None,
            ActionKind::Reads(read, _) => Some((action, read)),
            _ => None,
        });
        let Some((action, read)) = last else { return };
        if breach == Breach::STALE_READ_INDEX {
            self.explain_stale_index(group, server, read);
        }
        if let Some(context) = action.context {
            self.add_trigger(server, context.trigger);
        }
        self.add_action(action);
    }

    /// Explains a read index that misses a committed command. Either a later leader committed that
    /// command (F2), or `server` could have known of it (F1).
    fn explain_stale_index(&mut self, group: GroupIndex, server: Party, read: OpenRead) {
        let Some((index, by)) = read.newest else { return };
        let mut actions = self.actions(self.servers(group)[by]);
        let Some(delivery) = actions.find(|action| action.kind == ActionKind::Delivers(index))
        else {
            return;
        };
        let name = self.name(server);
        let leading = self.calls().filter(|it| it.rpc.last().is_some());
        let Some(newest) = leading.rev().max_by_key(|it| it.rpc.term()) else { return };
        let leader = self.name(newest.from);
        let term = newest.rpc.term().unwrap_or_default();
        let text = format!(
            "at {}, {leader} first sent as the leader of term {term}",
            seconds(newest.sent)
        );
        self.add_event(newest.from, newest.events.sent, text, None);
        let text = format!("index {index} was first applied at {}", seconds(delivery.at));
        self.add_event(delivery.by, delivery.event, text, None);

        let own_term = self.term_before(server, self.at);
        // A leader that is the only voter may send nothing, so only its commands show it.
        let accepted = self
            .trace
            .actions
            .iter()
            .rfind(|it| it.kind == ActionKind::Accepts(index) && it.at <= delivery.at);
        let is_replaced = own_term < term
            || newest.from == server
                && accepted.is_some_and(|it| it.by != server && newest.sent < it.at);
        if is_replaced && newest.sent <= delivery.at {
            accepted.into_iter().for_each(|it| self.add_action(it));
            let is_later = |it: &Call| read.called <= it.sent && it.is_accepted();
            let peers = counted(self.repliers(server, read.called, is_later), "peer", "peers");
            let reason = format!(
                "{name} has shown no later term than {own_term}; its requests since the call have brought a success from {peers}"
            );
            self.clue(&[F2], Strength::Strong, &reason);
            self.add_final_sentence(server, reason, None);
        }
    }
}
