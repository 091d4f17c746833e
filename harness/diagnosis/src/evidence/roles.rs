//! A commit with too few copies, and a snapshot that is saved in two steps.

use std::time::Duration;

use lab_messages::Party;
use lab_trace::{ActionKind, Call, ServerAction, line_of};
use labapi::SaveChange;

use super::failed_run::{FailedRun, Strength};
use super::text::AT_ONCE;
use crate::rule_id::RuleId::*;

impl FailedRun<'_> {
    pub(super) fn note_role(&mut self, action: &ServerAction) {
        if let ActionKind::Delivers(index) = action.kind {
            self.note_half(action, index);
        }
        self.tell_split_save(action.by);
    }

    /// Tells of a crash right after the save of a snapshot, if the code always saves its state after that.
    fn tell_split_save(&mut self, server: Party) {
        let before_restart =
            self.actions(server).rev().skip_while(|action| action.kind != ActionKind::Restarts);
        let last_save =
            before_restart.map(|action| action.kind).find(|it| matches!(it, ActionKind::Saves(_)));
        let Some(group) =
            server.group().filter(|_| last_save == Some(ActionKind::Saves(SaveChange::Snapshot)))
        else {
            return;
        };
        let thread = |action: &ServerAction| action.context.map(|it| it.thread);
        for other in self.servers(group) {
            let actions: Vec<&ServerAction> = self.actions(other).collect();
            let mut pairs = actions
                .windows(2)
                .filter(|it| it[0].kind == ActionKind::Saves(SaveChange::Snapshot));
            let is_split = |it: &[&ServerAction]| {
                it[1].kind == ActionKind::Saves(SaveChange::RaftState)
                    && thread(it[0]) == thread(it[1])
                    && it[1].at < it[0].at + AT_ONCE
            };
            if let Some(first) = pairs.clone().next().filter(|_| pairs.all(is_split)) {
                let same = if other == server { "" } else { ", which runs the same code," };
                let words = format!(
                    "{}{same} saves each snapshot and its state one after the other",
                    self.name(other)
                );
                return self.tell_timeless(
                    other,
                    words,
                    first[0].context.and_then(|it| line_of(it.place)),
                );
            }
        }
    }

    /// Notes a leader that applies an entry which exactly half of the servers hold.
    fn note_half(&mut self, action: &ServerAction, index: u64) {
        let Some(group) = action.by.group().filter(|it| self.has_fixed_voters(*it)) else { return };
        let brings_it = |call: &Call| call.to == action.by && Some(index) <= call.rpc.last();
        let (holders, all) =
            (self.holder_count(action.by, index, action.at), self.servers(group).len());
        if self.quorum(group).is_tied_by(holders) && !self.calls().any(brings_it) {
            let reason = format!(
                "{} can count {holders} of {all} servers for index {index}, which is exactly half",
                self.name(action.by)
            );
            self.clue(&[C2], Strength::Strong, &reason);
        }
    }

    /// The number of servers that have acknowledged `index` to `leader` by this time, with itself.
    pub(super) fn holder_count(&self, leader: Party, index: u64, until: Duration) -> usize {
        let acknowledges = |call: &&Call| {
            call.from == leader
                && Some(index) <= call.rpc.last()
                && call.delivered.is_some_and(|at| at <= until)
                && call.is_accepted()
        };
        let mut holders: Vec<Party> = self.calls().filter(acknowledges).map(|it| it.to).collect();
        holders.sort();
        holders.dedup();
        holders.len() + 1
    }
}
