//! Tracks which messages the checkers cannot read, and which checks are off as a result. This has
//! nothing to do with coverage points.
//!
//! An additional field or method switches no check off, unless it can do the work of one of the
//! paper's messages.

use std::collections::BTreeSet;

use lab_messages::{Reach, Reply, Request, unreadable_value};
use lab_report::Note;

use super::calls::{Content, OpenCall};
use crate::{Breach, Violation};

/// The rules whose checks need all votes.
const VOTE_RULES: &str = "E3, E5, E6, E7, E8, E10, L5, P1, P2";
/// The rules whose checks need all entries and acknowledgements.
const LOG_RULES: &str =
    "A1, A2, A3, A4, A5, A6, C1, C2, C3, C5, C6, C7, E12, N1, N3, N5, N7, P1, R1";

#[derive(Default)]
pub struct Coverage {
    has_votes: bool,
    has_appends: bool,
    pub(super) has_unreadable_entries: bool,
    /// Whether a leader has sent a no-op entry, and whether a server has applied one.
    pub(super) has_blank_entries: bool,
    pub delivers_blank_entries: bool,
    /// The methods of requests that are not in the paper, each with what it can do.
    others: Vec<(String, Reach)>,
    unread_replies: BTreeSet<&'static str>,
    /// A description of the first field of the paper that had an unreadable value.
    unreadable_value: Option<String>,
}

impl Coverage {
    pub(super) fn request(&mut self, request: &Request<'_>) {
        match request {
            Request::Vote { .. } | Request::PreVote { .. } => self.has_votes = true,
            Request::Append(_) => self.has_appends = true,
            Request::Snapshot(_) => {}
            Request::Other(args) => {
                if !self
                    .others
                    .iter()
                    .any(|(method, reach)| method == args.method && *reach == args.reach)
                {
                    self.others.push((args.method.to_owned(), args.reach));
                }
            }
        }
    }

    /// Notes a reply. Returns whether it has the fields of Figure 2.
    pub(super) fn reply(&mut self, call: &OpenCall, reply: &Reply) -> bool {
        let (is_whole, kind) = match call.content {
            Content::PreVote | Content::Other { .. } => return false,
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

    /// If some message could not be read, searches `message` for an unreadable value that explains
    /// why.
    pub(crate) fn inspect(&mut self, message: &[u8]) {
        if self.unreadable_value.is_none() && !self.is_whole() {
            self.unreadable_value = unreadable_value(message);
        }
    }

    fn methods_with(&self, wanted: Reach) -> impl Iterator<Item = &str> {
        self.others.iter().filter(move |(_, reach)| *reach == wanted).map(|(method, _)| &**method)
    }

    /// Whether all messages that can change a log could be read. If not, no check may claim that a
    /// server never received something: an unread message may have brought it.
    pub(crate) fn is_whole(&self) -> bool {
        let is_harmless = |(_, reach): &(_, Reach)| {
            self.has_appends && matches!(reach, Reach::Numbers | Reach::Votes)
        };
        self.others.iter().all(is_harmless)
            && self.unread_replies.is_empty()
            && !self.has_unreadable_entries
    }

    /// Whether a request uses the paper's field names with another meaning. Then messages prove
    /// nothing.
    pub(crate) fn is_misleading(&self) -> bool {
        self.methods_with(Reach::Everything).next().is_some()
    }

    /// Whether the indexes of `start` and of the apply channel may leave out no-op entries. Then they
    /// cannot be compared with the indexes in messages.
    pub(crate) fn may_hide_blank_entries(&self) -> bool {
        self.has_blank_entries && !self.delivers_blank_entries
    }

    /// The messages of the paper that were not seen with its field names, each with the rules that
    /// go unchecked. If all messages could be read, an unseen message is not missing: no server has
    /// sent it.
    fn missing(&self) -> Vec<(&'static str, &'static str)> {
        let is_unread = |is_seen: bool| self.is_misleading() || !is_seen && !self.others.is_empty();
        let messages = [
            (
                is_unread(self.has_votes),
                "RequestVote (term, candidate_id, last_log_index, last_log_term)",
                VOTE_RULES,
            ),
            (
                is_unread(self.has_appends),
                "AppendEntries (term, prev_log_index, prev_log_term, entries, leader_commit)",
                LOG_RULES,
            ),
            (self.has_unreadable_entries, "an entry (term, command)", LOG_RULES),
            (
                self.unread_replies.contains("RequestVote"),
                "the reply to RequestVote (term, vote_granted)",
                VOTE_RULES,
            ),
            (
                self.unread_replies.contains("AppendEntries"),
                "the reply to AppendEntries (term, success)",
                LOG_RULES,
            ),
        ];
        let missing = messages.into_iter().filter(|(is_missing, ..)| *is_missing);
        missing.map(|(_, message, rules)| (message, rules)).collect()
    }

    /// Lists the paper's messages whose fields seem to be renamed: some messages cannot be read,
    /// and none has the paper's names. Additional fields and messages do not matter.
    pub(crate) fn renamed(&self) -> Option<String> {
        let messages: Vec<_> = self.missing().into_iter().map(|(message, _)| message).collect();
        (!messages.is_empty()).then(|| messages.join("; "))
    }

    /// The violation of a test that needs the paper's messages, if they could not be read.
    pub fn unreadable(&self) -> Option<Violation> {
        let renamed = self.renamed()?;
        Some(match &self.unreadable_value {
            Some(text) => Violation::unreadable_value(text),
            None => Violation::new(
                Breach::UNREADABLE_MESSAGE,
                "messages with the field names of Figure 2, in snake case, as this test needs",
                format!("no message has those of {renamed}"),
            ),
        })
    }

    /// One note for each reason why checks are off.
    pub fn gaps(&self) -> Vec<Note> {
        let gap = |rules: &str, why| Note::ChecksOff {
            rules: rules.split(", ").map(str::to_owned).collect(),
            why,
        };
        let why = |message| match &self.unreadable_value {
            Some(text) => format!("in a message, {text}"),
            None => format!("no message is {message}"),
        };
        let missing = self.missing().into_iter();
        let mut gaps: Vec<_> = missing.map(|(message, rules)| gap(rules, why(message))).collect();
        for (reach, rules) in [(Reach::Votes, "E5, E7, L5, P2"), (Reach::Log, LOG_RULES)] {
            let unread = self.methods_with(reach);
            gaps.extend(unread.map(|it| gap(rules, format!("the checkers cannot read {it}"))));
        }
        if self.unread_replies.contains("InstallSnapshot") {
            gaps.push(gap(LOG_RULES, "replies to InstallSnapshot have no term".to_owned()));
        }
        gaps
    }
}
