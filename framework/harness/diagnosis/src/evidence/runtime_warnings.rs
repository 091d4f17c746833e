//! Adds the runtime's warnings to the trail: a forgotten notify, and a wait under a lock.

use lab_messages::Party;
use lab_rules::seconds;
use lab_trace::line_of;
use labrt_host::{Operation, WarningKind};

use super::failed_run::FailedRun;

impl FailedRun<'_> {
    /// Adds the runtime's warnings. Each of them can explain any missed limit.
    pub(super) fn add_runtime_warnings(&mut self) {
        for warning in self.runtime_warnings {
            let machine = warning.machine.as_deref().unwrap_or("the test");
            let mut servers = self.findings.groups.iter().flat_map(|it| self.servers(it.group));
            let party = servers.find(|it| self.name(*it) == machine).unwrap_or(Party::Test);
            match warning.kind {
                WarningKind::ForgottenNotify { waits_at, changed_at, since } => {
                    let [Some(waits), Some(changed)] = [waits_at, changed_at].map(line_of) else {
                        continue;
                    };
                    let text = format!(
                        "at {}, {machine} made the condition of the wait at {waits} true, and notified nobody",
                        seconds(since)
                    );
                    self.add_sentence(party, since, text, Some(changed));
                }
                WarningKind::WaitUnderLock { operation, waits_at, locked_at } => {
                    let [Some(waits), Some(locked)] = [waits_at, locked_at].map(line_of) else {
                        continue;
                    };
                    // A send takes no time if the receiver is ready, so only a blocked one explains a delay.
                    let mut waits_now =
                        self.failure.threads.iter().filter_map(|it| it.waits.as_ref());
                    if operation == Operation::Send && !waits_now.any(|it| it.place == waits_at) {
                        continue;
                    }
                    let verb = operation.verb_at(waits_at);
                    let text = format!(
                        "a thread of {machine} {verb} while it holds the lock taken at {locked}"
                    );
                    self.add_final_sentence(party, text, Some(waits));
                }
                WarningKind::ForeignCall { .. } | WarningKind::BusyLoop { .. } => {}
            }
        }
    }
}
