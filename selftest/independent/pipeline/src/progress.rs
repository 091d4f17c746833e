//! The leader's knowledge about one follower, and how much it may send.
//!
//! If the leader knows that a follower's log agrees with its own, it *streams*: new entries leave
//! at once, even if earlier messages have no answer yet. Otherwise it first sends heartbeats
//! without entries, until an answer shows where the logs agree.

use crate::log::{Entry, Log};

/// How many messages a follower may get without an answer. After that it only gets heartbeats.
const PIPELINE_DEPTH: usize = 16;
/// How many entries fit into a message. The next message can follow at once.
const ENTRIES_PER_MESSAGE: usize = 500;

#[derive(Clone, Debug)]
pub(crate) struct Progress {
    /// Match index: a success has shown that the server has saved everything up to here (C5).
    pub(crate) matched: u64,
    /// Next index: the first entry of the next message. While streaming, all earlier entries have
    /// been sent.
    next: u64,
    is_streaming: bool,
    /// Messages sent since the last answer.
    unanswered: usize,
    /// Counts how often `next` was set again. A refusal of an earlier attempt says nothing about
    /// this one (S4).
    pub(crate) attempt: u64,
}

impl Progress {
    /// Figure 2, "Reinitialized after election" (E12).
    pub(crate) fn new(last_index: u64) -> Self {
        Self { matched: 0, next: last_index + 1, is_streaming: false, unanswered: 0, attempt: 0 }
    }

    /// Whether entries should leave now, before the next heartbeat.
    pub(crate) fn has_news(&self, last_index: u64) -> bool {
        self.is_streaming && self.next <= last_index && self.unanswered < PIPELINE_DEPTH
    }

    pub(crate) fn continue_at(&mut self, next: u64) {
        self.next = next;
        self.attempt += 1;
    }

    /// Entries without an acknowledgement may be lost, so a heartbeat sends them again (R3).
    pub(crate) fn on_heartbeat(&mut self) {
        if self.is_streaming {
            self.continue_at(self.matched + 1);
        }
    }

    /// The entries of the next message, and the index before them.
    pub(crate) fn next_entries(&mut self, log: &Log) -> (u64, Vec<Entry>) {
        if self.next <= log.base_index() {
            // The log no longer has these entries. But the follower may have them, so ask before
            // sending a snapshot.
            self.is_streaming = false;
            self.continue_at(log.base_index() + 1);
        }
        let previous = self.next - 1;
        let mut entries = Vec::new();
        // A question needs no entries, unless the follower will certainly accept them.
        if self.is_streaming || previous == self.matched {
            entries.extend(log.after(previous).iter().take(ENTRIES_PER_MESSAGE).cloned());
        }
        if self.is_streaming {
            self.next += entries.len() as u64;
        }
        self.unanswered += 1;
        (previous, entries)
    }

    pub(crate) fn on_answer(&mut self) {
        self.unanswered = 0;
    }

    /// The server has saved its log up to `index`, and it agrees with the leader's.
    pub(crate) fn on_success(&mut self, index: u64) {
        self.matched = self.matched.max(index);
        if !self.is_streaming {
            self.is_streaming = true;
            self.continue_at(self.matched + 1);
        }
        self.next = self.next.max(self.matched + 1);
    }

    /// The server lacks the entry at `previous`. Returns whether the reason is an earlier message
    /// that was lost or overtaken. This is so while streaming, because then the logs agree (thesis
    /// 10.2.2).
    pub(crate) fn was_overtaken(&mut self, previous: u64) -> bool {
        let was_streaming = self.is_streaming;
        if was_streaming {
            // If the other message has arrived in the meantime, continue after it. Otherwise wait
            // for its answer, or for the heartbeat.
            self.is_streaming = previous <= self.matched;
            self.continue_at(self.matched + 1);
        }
        was_streaming
    }
}
