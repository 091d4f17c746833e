//! The trail of a server that sends too much.

use std::collections::BTreeMap;

use lab_trace::Call;

use super::failed_run::FailedRun;
use super::text::span;

impl FailedRun<'_> {
    /// Reports the line that has sent the most bytes in recent requests, and what triggered the
    /// largest of its requests.
    pub(super) fn explain_traffic(&mut self) {
        const RECENT_COUNT: usize = 200;
        let mut lines: BTreeMap<String, Vec<&Call>> = BTreeMap::new();
        let recent: Vec<&Call> = self.calls().rev().take(RECENT_COUNT).collect();
        for call in &recent {
            if let Some(line) = self.sending_line(call) {
                lines.entry(line).or_default().push(call);
            }
        }
        let bytes =
            |calls: &Vec<&Call>| calls.iter().map(|it| it.request.byte_count).sum::<usize>();
        let Some(calls) = lines.into_values().max_by_key(bytes) else { return };
        let Some(largest) = calls.iter().rev().max_by_key(|call| call.request.byte_count) else {
            return;
        };
        if let Some(sender) = largest.sender {
            self.add_trigger(largest.from, sender.trigger);
        }
        let time = span(calls[0].sent.saturating_sub(calls[calls.len() - 1].sent));
        let text = format!(
            "one line sent {} of the last {} requests within {time}",
            calls.len(),
            recent.len()
        );
        self.add_exchange("a large one of the last requests is", largest);
        self.add_timeless_sentence(largest.from, text, self.sending_line(largest));
    }
}
