//! Checks that an entry that a server has acknowledged or committed survives its restart.

use std::ops::RangeInclusive;
use std::time::Duration;

use lab_messages::{GroupIndex, Party, Rpc};
use lab_trace::{ActionKind, Trigger};

use super::step::{Broken, Damage, Origin, Step};
use crate::evidence::failed_run::FailedRun;
use crate::evidence::paper_state::PaperState;
use crate::evidence::restarts::Restored;
use crate::rule_id::RuleId::P1;

impl FailedRun<'_> {
    pub(super) fn check_saves(&self, group: GroupIndex, steps: &[Step<'_>]) -> Vec<Broken> {
        let mut all = Vec::new();
        for server in self.servers(group) {
            for restart in self.actions(server).filter(|it| it.kind == ActionKind::Restarts) {
                for restored in self.restored(server, restart.at) {
                    all.extend(self.check_restored_log(server, restart.at, &restored, steps));
                }
            }
        }
        all
    }

    /// Finds the first step after the last save that has added entries, and has let others rely on them.
    fn check_restored_log(
        &self,
        server: Party,
        restart: Duration,
        restored: &Restored<'_>,
        steps: &[Step<'_>],
    ) -> Option<Broken> {
        let (first, _) = restored.before.first()?;
        let (last, crashed) = restored.before.last()?;
        let before = PaperState::new(crashed.after()?);
        let log = PaperState::new(restored.after?.1.after()?).entries()?;
        if before.entries()?.value == log.value {
            return None;
        }
        let last_save = self.last_save(server, restart).map(|save| save.at);
        let committed = before.commit_index().map_or(0, |field| field.value);
        let own =
            steps.iter().filter(|it| it.server == server && (first..=last).contains(&&it.place));
        let mut unsaved = own.filter(|step| last_save < Some(step.section.began));
        unsaved.find_map(|step| {
            if step.before.entries() == step.after.entries() {
                return None;
            }
            let (indexes, promise) = self.promised_entries(step, committed)?;
            let text = format!(
                "{} has lost index {}, which {} had {promise}",
                log.path,
                indexes.end(),
                self.name(server)
            );
            let broken = step.broken(&log.path, text, Damage::Entries(indexes));
            Some(Broken {
                origin: Origin::Unsaved(step.place),
                at: restart,
                rule: Some(P1),
                ..broken
            })
        })
    }

    /// The indexes that `step` has added, if its server has acknowledged them or committed them.
    /// The string says which of the two. `committed` is the commit index before the crash.
    fn promised_entries(
        &self,
        step: &Step<'_>,
        committed: u64,
    ) -> Option<(RangeInclusive<u64>, &'static str)> {
        match step.section.trigger? {
            Trigger::Request(call) => {
                let call = &self.trace.calls[call];
                let Rpc::Append { prev, last, .. } = call.rpc else { return None };
                (call.is_accepted() && prev < last).then_some((prev + 1..=last, "acknowledged"))
            }
            Trigger::Test(_) => {
                let mut later = self.actions(step.server).filter(|it| step.section.began <= it.at);
                let index = later.find_map(|action| match action.kind {
                    ActionKind::Accepts(index) => Some(index),
                    _ => None,
                })?;
                (index <= committed).then_some((index..=index, "committed"))
            }
            Trigger::Reply(_) | Trigger::Timer(..) => None,
        }
    }
}
