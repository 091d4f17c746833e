//! The state that a replay has not recorded, and the plan for a second one.

use lab_messages::Rpc;
use lab_trace::{Section, Trigger, line_of};
use labrt_host::watch::{DESCRIPTION_BYTES_MAX, Undescribed};

use super::failed_run::FailedRun;
use crate::link::Harm;

impl FailedRun<'_> {
    /// Notes which state the report lacks, and what a second replay should record.
    pub(super) fn record_state_gaps(&mut self, harm: &Harm) {
        let Some(states) = &self.trace.states else { return };
        for (place, failures) in &states.failures {
            let why = if failures.contains(&Undescribed::Fails) {
                "its `Debug` panics or waits".to_owned()
            } else {
                format!("its text has more than {} MB", DESCRIPTION_BYTES_MAX >> 20)
            };
            let place = line_of(*place).unwrap_or_default();
            self.evidence.state_gaps.push(format!("the state of {place} is left out where {why}"));
        }
        if states.has_skipped() {
            let recorded = states.counting().filter(|(_, section)| section.after().is_some());
            self.evidence.state_gaps.push(format!(
                "too large to record in full: {} of {} critical sections were read",
                recorded.count(),
                states.counting().count()
            ));
            let related = harm.index.map_or(Vec::new(), |index| self.sections_about(index));
            self.evidence.state_to_record =
                Some(states.plan(&self.told_sections, &related, self.at));
        }
    }

    /// The sections that can have stored, counted or truncated the entry at `index`: those that
    /// handle an accepted AppendEntries that begins before it, or its reply, once the entry has
    /// first been sent.
    fn sections_about(&self, index: u64) -> Vec<usize> {
        let entries = self.trace.entries.iter().filter(|((_, at, _), _)| *at == index);
        let Some(first_sent) = entries.map(|(_, entry)| entry.at).min() else { return Vec::new() };
        let is_about_it = |(_, section): &(usize, &Section)| match section.trigger {
            Some(Trigger::Request(call) | Trigger::Reply(call)) => {
                first_sent <= section.began
                    && self.trace.calls[call].is_accepted()
                    && matches!(self.trace.calls[call].rpc, Rpc::Append { prev, .. } if prev < index)
            }
            _ => false,
        };
        self.sections().filter(is_about_it).map(|(place, _)| place).collect()
    }
}
