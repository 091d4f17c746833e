//! The trail of a wrong configuration: the request for its change, and the step that applied it.

use lab_rules::{Violation, seconds};
use lab_trace::{Call, WaitEnd};

use super::failed_run::FailedRun;

impl FailedRun<'_> {
    pub(super) fn follow_change(&mut self, violation: &Violation) {
        let Some(operation) = self.wrong_answer(violation) else { return };
        // A history is judged when the test is over, and later events explain nothing.
        self.at = operation.returned.unwrap_or(self.at);
        // The later copies of a request change nothing.
        let Some(call) = self.calls_of(operation).into_iter().find(|call| self.was_woken(call))
        else {
            return self.explain_answer(operation, violation);
        };
        let text = format!(
            "client {} asked {} for `{}` at {}",
            operation.client,
            self.name(call.to),
            operation.request,
            seconds(call.sent)
        );
        self.add_sentence(call.from, call.sent, text, None);
        self.add_end_of_wait(call);
    }

    fn was_woken(&self, call: &Call) -> bool {
        let handler = call.handler.and_then(|number| self.trace.threads.all.get(&number));
        handler.is_some_and(|thread| matches!(thread.wait_end, Some(WaitEnd::Woken(..))))
    }
}
