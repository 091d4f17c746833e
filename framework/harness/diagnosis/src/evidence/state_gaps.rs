//! The state that a replay has not recorded, and the plan for the next one.

use lab_messages::{GroupIndex, Rpc};
use lab_rules::Violation;
use lab_trace::{Section, Trigger, line_of};
use labrt_host::watch::{DESCRIPTION_BYTES_MAX, Undescribed};

use super::failed_run::FailedRun;
use super::paper_state::PaperState;
use crate::link::Harm;

impl FailedRun<'_> {
    /// Notes which state the report lacks, and what the next replay should record.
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
            // The trail of a service has searched for the state that it needs.
            if !self.findings.setup.has_clients || self.search.is_open() {
                let recorded = states.counting().filter(|(_, section)| section.after().is_some());
                self.evidence.state_gaps.push(format!(
                    "too large to record in full: {} of {} critical sections were read",
                    recorded.count(),
                    states.counting().count()
                ));
            }
            let related = harm.index.map_or(Vec::new(), |index| self.sections_about(index));
            self.evidence.state_to_record =
                Some(states.plan(&self.told_sections, &self.search, &related, self.at));
            self.evidence.is_searching = self.search.is_open();
        }
    }

    /// Names the fields of Figure 2 that the invariants lack, if they could have explained `violation`.
    pub(super) fn suggest_names(&mut self, violation: Option<&Violation>) {
        /// Some fields exist only in a leader, so the search goes on beyond the first election.
        const SECTIONS_MAX: usize = 300;
        let is_of_raft = violation
            .is_some_and(|it| it.breach.is_safety() && !it.breach.is_own_limit)
            && self.findings.groups.iter().all(|group| group.has_raft)
            && !self.findings.setup.has_clients;
        if !is_of_raft || !self.has_shown_state() || self.evidence.wrong_write.is_some() {
            return;
        }
        let mut missing = vec!["current_term", "voted_for"];
        if !self.trace.entries.is_empty() {
            missing.extend(["log", "commit_index"]);
        }
        if self.calls().any(|call| call.from.group().is_some() && call.rpc.confirmed() > 0) {
            missing.push("match_index");
        }
        let server_count = self.servers(GroupIndex(0)).len();
        for fields in self.sections().filter_map(|(_, it)| it.after()).take(SECTIONS_MAX) {
            let state = PaperState::new(fields);
            missing.retain(|name| !state.has(name, server_count));
        }
        if !missing.is_empty() {
            self.evidence.state_gaps.push(format!(
                "no field has the name `{}`; with the names of Figure 2, the trail can begin at the \
                 step that wrote a wrong value",
                missing.join("` or `")
            ));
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
