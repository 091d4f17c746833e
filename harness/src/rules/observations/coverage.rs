//! Messages that cannot be read, and the checks that are off because of them.

use std::collections::BTreeSet;

use super::calls::{Call, Content};
use crate::messages::{Reply, Request};

#[derive(Default)]
pub(crate) struct Coverage {
    requests: u64,
    votes: u64,
    pre_votes: u64,
    appends: u64,
    /// The number of AppendEntries with entries that could not be read.
    pub(super) appends_without_entries: u64,
    /// Whether AppendEntries has additional fields. A server may refuse because of them, for example if
    /// a sequence number is old.
    pub(super) has_more_fields: bool,
    /// The methods of requests that are not in the paper, sorted.
    unread: Vec<String>,
    unread_replies: BTreeSet<&'static str>,
}

impl Coverage {
    pub(super) fn request(&mut self, request: &Request<'_>) {
        self.requests += 1;
        match request {
            Request::Vote { .. } => self.votes += 1,
            Request::PreVote(_) => self.pre_votes += 1,
            Request::Append(_) => self.appends += 1,
            Request::Snapshot(_) => {}
            Request::Other(method) => {
                if let Err(place) = self.unread.binary_search_by_key(method, String::as_str) {
                    self.unread.insert(place, (*method).to_owned());
                }
            }
        }
    }

    /// Notes a reply. Returns whether it has the fields of Figure 2.
    pub(super) fn reply(&mut self, call: &Call, reply: &Reply) -> bool {
        let (is_whole, kind) = match call.content {
            Content::PreVote => return false,
            Content::Vote { .. } => (reply.vote_granted.is_some(), "RequestVote"),
            Content::Append { .. } => (reply.success.is_some(), "AppendEntries"),
            Content::Snapshot { .. } => (true, "InstallSnapshot"),
        };
        let is_whole = is_whole && reply.term.is_some();
        if !is_whole {
            self.unread_replies.insert(kind);
        }
        is_whole
    }

    /// Whether all messages could be read. If not, no check may claim that a server never received
    /// something: an unread message may have brought it.
    pub(crate) fn is_whole(&self) -> bool {
        self.unread.is_empty()
            && self.unread_replies.is_empty()
            && self.appends_without_entries == 0
    }

    /// The messages of the paper that were not seen with its field names, each with the rules that
    /// are not checked. If all messages could be read, none is missing: nobody sent it.
    fn missing(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        let is_one_unread = !self.unread.is_empty();
        let messages = [
            (
                is_one_unread && self.votes + self.pre_votes == 0,
                "RequestVote (term, candidate_id, last_log_index, last_log_term)",
                "E5, E6, E7, E8, E10",
            ),
            (
                is_one_unread && self.appends == 0,
                "AppendEntries (term, prev_log_index, prev_log_term, entries, leader_commit)",
                "A1, A2, A3, A4, A5, A6, C1, C2, C3, N5, P1",
            ),
            (
                0 < self.appends_without_entries,
                "an entry (term, command)",
                "A2, A4, C1, C2, C3, P1",
            ),
            (
                self.unread_replies.contains("RequestVote"),
                "the reply to RequestVote (term, vote_granted)",
                "E5, E6, E7, E8, E10",
            ),
            (
                self.unread_replies.contains("AppendEntries"),
                "the reply to AppendEntries (term, success)",
                "A1, A3, A4, C1, C2, C3, P1",
            ),
        ];
        let missing = messages.into_iter().filter(|(is_missing, ..)| *is_missing);
        missing.map(|(_, message, rules)| (message, rules))
    }

    /// The messages whose fields were renamed: some messages cannot be read, and none has these
    /// names. Additional fields and messages do not matter.
    pub(crate) fn renamed(&self) -> Option<String> {
        let missing = self.missing();
        let messages: Vec<_> = missing.map(|(message, _)| message).collect();
        (!messages.is_empty()).then(|| messages.join("; "))
    }

    /// One line for each reason why checks are off, with their rules.
    pub(crate) fn gaps(&self) -> Vec<String> {
        if self.requests == 0 {
            return Vec::new();
        }
        let gap = |(message, rules)| format!("checks off: {rules}: no message is {message}");
        let mut gaps: Vec<_> = self.missing().map(gap).collect();
        if self.votes == 0 && 0 < self.pre_votes {
            let gap =
                "checks off: E5, E6, E7, E8: requests for votes have more fields than Figure 2";
            gaps.push(gap.to_owned());
        }
        if self.has_more_fields {
            gaps.push(
                "checks off: A2 for refusals: AppendEntries has more fields than Figure 2".into(),
            );
        }
        if !self.unread.is_empty() {
            let methods = self.unread.join(", ");
            gaps.push(format!(
                "checks off: A1, A3, A4, C1, C2, C3, P1: the checkers cannot read {methods}"
            ));
        }
        if self.unread_replies.contains("InstallSnapshot") {
            gaps.push("checks off: N5, P1: replies to InstallSnapshot have no term".to_owned());
        }
        gaps
    }
}
