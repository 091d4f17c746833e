//! Explains a wrong read by its own request: a group has answered for a shard that it no longer owns.

use lab_trace::{Call, Operation, Query};
use labapi::shard_of;

use super::failed_run::{FailedRun, Strength};
use crate::rule_id::RuleId::*;

impl FailedRun<'_> {
    /// Reports a read that a former owner of its key has answered. Returns whether that is the case.
    pub(super) fn add_former_owner(&mut self, read: &Operation, call: &Call) -> bool {
        let Some(number) = self.config_without(read, call) else { return false };
        let text = format!(
            "{} answered after its group had received configuration {number}, which gives the shard to another",
            self.name(call.to)
        );
        // A snapshot that is merged into the old state leaves the old shards there.
        let is_snapshot =
            |it: &Call| it.to == call.to && it.rpc.is_snapshot() && it.reply.is_some();
        let rules: &[_] = if self.calls().any(is_snapshot) { &[M3, M9] } else { &[M3] };
        self.clue(rules, Strength::Strong, &text);
        self.add_timeless_sentence(call.to, text, None);
        true
    }

    /// The number of the latest configuration at the time of the answer, if the group that answered had
    /// got it, and does not own the key in it.
    fn config_without(&self, read: &Operation, call: &Call) -> Option<u64> {
        let group = call.to.group()?;
        let at = call.answered()?;
        let (_, config) =
            self.trace.configs.iter().rfind(|(made, _)| Some(*made) < call.events.answered)?;
        let owner = self.group_with(config.shards[shard_of(&read.input()?.key)]);
        let has_got =
            |it: &Query| it.by.group() == Some(group) && it.got == config.number && it.at < at;
        (owner != Some(group) && self.trace.queries.iter().any(has_got)).then_some(config.number)
    }
}
