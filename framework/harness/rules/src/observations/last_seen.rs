//! The last informative action of a server, for the text of a failure. The text names no role,
//! because a broken server may send AppendEntries as a candidate, and a lone server starts
//! elections without a message.

use std::fmt;

use lab_messages::{Reply, Rpc};

/// The last observed action of one incarnation of a server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LastSeen {
    /// The server's highest term, and an action in that term. The action is a phrase that "term N"
    /// completes.
    action: Option<(u64, &'static str)>,
    /// The highest commit index that it has sent, or accepted for entries that it has confirmed.
    commit: u64,
}

impl LastSeen {
    pub(super) fn record_request(&mut self, request: Rpc) {
        match request {
            Rpc::Vote { term } => self.act(term, "asked for votes in"),
            Rpc::Append { term, commit, .. } => {
                self.act(term, "sent AppendEntries in");
                self.commit = self.commit.max(commit);
            }
            Rpc::Snapshot { term, .. } => self.act(term, "sent a snapshot in"),
            Rpc::PreVote | Rpc::Other => {}
        }
    }

    pub(super) fn record_reply(&mut self, request: Rpc, reply: &Reply) {
        let (Some(asked), Some(term)) = (request.term(), reply.term) else { return };
        match (request, reply.success) {
            (Rpc::Append { .. }, Some(true)) if asked == term => {
                self.act(term, "accepted AppendEntries in");
                self.commit = self.commit.max(request.confirmed());
            }
            (Rpc::Append { .. }, Some(false)) if asked == term => {
                self.act(term, "refused AppendEntries in");
            }
            // Some servers leave the term of a reply unset, or set it before they adopt a new one.
            (Rpc::Append { .. }, Some(true)) if term < asked => {
                self.act(asked, "accepted AppendEntries of");
                self.commit = self.commit.max(request.confirmed());
            }
            (Rpc::Append { .. }, Some(false)) if term < asked => {
                self.act(asked, "refused AppendEntries of");
            }
            _ => self.show_term(term, "answered with"),
        }
    }

    pub(super) fn record_state(&mut self, state: labapi::State) {
        if state.is_leader {
            self.act(state.term, "claimed to lead");
        } else {
            self.show_term(state.term, "said that it is in");
        }
    }

    fn act(&mut self, term: u64, text: &'static str) {
        if self.action.is_none_or(|(known, _)| known <= term) {
            self.action = Some((term, text));
        }
    }

    /// Like `act`, for an action that only shows a term. It reveals little, so it replaces no other
    /// action of the same term.
    fn show_term(&mut self, term: u64, text: &'static str) {
        if self.action.is_none_or(|(known, _)| known < term) {
            self.action = Some((term, text));
        }
    }
}

impl fmt::Display for LastSeen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.action {
            Some((term, text)) => write!(f, "{text} term {term}")?,
            None => write!(f, "has shown no term since it last started")?,
        }
        if self.commit > 0 {
            write!(f, ", its messages show commit index {}", self.commit)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silence_shows_no_role_and_no_commit_index() {
        assert_eq!(LastSeen::default().to_string(), "has shown no term since it last started");
    }

    #[test]
    fn a_reply_without_its_term_counts_but_a_refusal_of_an_old_leader_does_not() {
        let mut seen = LastSeen::default();
        let mut answer = |asked, term, success| {
            let reply = Reply { term: Some(term), success: Some(success), ..Reply::default() };
            seen.record_reply(Rpc::Append { term: asked, prev: 0, last: 0, commit: 0 }, &reply);
            seen.to_string()
        };
        assert_eq!(answer(5, 5, true), "accepted AppendEntries in term 5");
        assert_eq!(answer(4, 5, false), "accepted AppendEntries in term 5");
        assert_eq!(answer(5, 0, false), "refused AppendEntries of term 5");
        assert_eq!(answer(5, 0, true), "accepted AppendEntries of term 5");
    }

    #[test]
    fn the_action_of_the_highest_term_is_shown() {
        let mut seen = LastSeen::default();
        seen.record_request(Rpc::Append { term: 3, prev: 9, last: 9, commit: 5 });
        seen.record_request(Rpc::Vote { term: 2 });
        seen.record_state(labapi::State { term: 3, is_leader: false });
        assert_eq!(
            seen.to_string(),
            "sent AppendEntries in term 3, its messages show commit index 5"
        );
        seen.record_reply(Rpc::Vote { term: 4 }, &Reply { term: Some(4), ..Reply::default() });
        assert_eq!(seen.to_string(), "answered with term 4, its messages show commit index 5");
    }
}
