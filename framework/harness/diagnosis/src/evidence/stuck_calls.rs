//! The trail of a method that the test has called, and that does not return.

use std::time::Duration;

use lab_messages::Party;
use lab_rules::seconds;
use lab_trace::line_of;
use labrt_host::watch::ThreadReport;

use super::failed_run::FailedRun;

/// No method may wait for this long, unless it waits for its leadership to end.
const STUCK: Duration = Duration::from_secs(5);
/// These threads of the test run as long as their server.
const LASTING: [&str; 2] = ["service", "wait_while_leader"];

impl<'a> FailedRun<'a> {
    /// Reports the line at which the oldest stuck call waits, and then the thread that it waits
    /// for.
    pub(super) fn explain_stuck_call(&mut self) {
        let calls = self.failure.threads.iter().filter_map(|report| {
            let wait = report.waits.as_ref()?;
            let thread = self.trace.threads.all.get(&report.number)?;
            let server = self.trace.party_on(thread.machine?)?;
            let is_stuck_method = matches!(server, Party::Server(_))
                && !LASTING.contains(&report.name.as_str())
                && wait.since + STUCK < self.at;
            // The scenario waits for each constructor, even for one that retries in a loop.
            let is_stuck_call = thread.is_of_test && (is_stuck_method || report.name == "make");
            is_stuck_call.then_some((server, report, wait, line_of(wait.place)?))
        });
        let Some((server, call, wait, line)) = calls.min_by_key(|(.., wait, _)| wait.since) else {
            return;
        };
        self.evidence.has_wrong_step = true;
        let text = format!(
            "`{}` of {} {} since {}",
            call.name,
            self.name(server),
            wait.verb(),
            seconds(wait.since)
        );
        self.add_first_sentence(server, text, Some(line));
        if let Some(needed) = self.needed_thread(call) {
            // That thread has the bug, so its line is quoted first.
            self.add_needed_thread(server, needed);
        }
    }

    /// The last thread in the chain of those that `waiting` needs.
    fn needed_thread(&self, waiting: &'a ThreadReport) -> Option<&'a ThreadReport> {
        let next = |thread: &&'a ThreadReport| {
            let needed = thread.waits.as_ref()?.needs_threads.first()?;
            self.failure.threads.iter().find(|it| it.number == *needed)
        };
        // The threads may wait in a cycle, so the length of the chain needs a limit.
        std::iter::successors(next(&waiting), next).take(self.failure.threads.len()).last()
    }

    fn add_needed_thread(&mut self, server: Party, needed: &ThreadReport) {
        let Some(wait) = &needed.waits else { return };
        let text = format!(
            "it needs thread '{}', which {} since {}",
            needed.name,
            wait.verb(),
            seconds(wait.since)
        );
        self.add_final_sentence(server, text, line_of(wait.place));
    }
}
