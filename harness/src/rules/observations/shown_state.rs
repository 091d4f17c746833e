//! The state of a server, as its own messages and answers show it. The text of a failure and its
//! picture both use this, so they say the same.

use super::calls::{Call, Content};
use crate::messages::{Reply, Request};
use crate::role::Role;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ShownState {
    pub(crate) role: Role,
    pub(crate) term: u64,
    pub(crate) commit: u64,
}

/// The part of a request that shows something of the server that answers it.
#[derive(Clone, Copy)]
pub(crate) struct Question {
    pub(super) term: u64,
    /// The commit index that the request confirms. `None` if it asks for a vote.
    pub(super) commit: Option<u64>,
}

impl ShownState {
    /// The server acts as `role` in `term`. A message of an earlier term may come later.
    pub(crate) fn act(&mut self, role: Role, term: u64) {
        if self.term <= term {
            (self.role, self.term) = (role, term);
        }
    }

    /// The server shows `term`. It follows in each new term, until it does something else.
    pub(crate) fn show_term(&mut self, term: u64) {
        if self.term < term {
            self.act(Role::Follower, term);
        }
    }

    /// The server has returned this state to the harness.
    pub(crate) fn tell(&mut self, state: labapi::State) {
        if state.is_leader {
            self.act(Role::Leader, state.term)
        } else {
            self.show_term(state.term)
        }
    }

    /// The server starts again, with a snapshot up to `snapshot`.
    pub(crate) fn restart(&mut self, snapshot: u64) {
        (self.role, self.commit) = (Role::Follower, snapshot);
    }

    /// The server sends this request.
    pub(crate) fn ask(&mut self, request: &Request<'_>) {
        match request {
            Request::Vote { term, .. } => self.act(Role::Candidate, *term),
            Request::Append(args) => {
                self.act(Role::Leader, args.term);
                self.commit = self.commit.max(args.leader_commit);
            }
            Request::Snapshot(args) => self.act(Role::Leader, args.term),
            Request::PreVote { .. } | Request::Other(_) => {}
        }
    }

    /// The server sends this reply.
    pub(crate) fn answer(&mut self, question: Question, reply: &Reply) {
        let term = reply.term.unwrap_or(question.term);
        self.show_term(term);
        let is_refusal = reply.success == Some(false);
        // A server that refuses a leader of a later term, and stays in its own, does not follow it.
        let follows = if is_refusal { term == question.term } else { term <= question.term };
        if !follows {
            return;
        }
        let Some(commit) = question.commit else { return };
        self.act(Role::Follower, term);
        if !is_refusal {
            self.commit = self.commit.max(commit);
        }
    }
}

impl Call {
    /// The part of the request that shows something of the server that answers it.
    pub(super) fn question(&self) -> Option<Question> {
        let confirmed = self.confirmed_entry().map(|last| last.index);
        let commit = match &self.content {
            Content::PreVote | Content::Other { .. } => return None,
            Content::Vote { .. } => None,
            Content::Append { prev, leader_commit, .. } => {
                Some(confirmed.unwrap_or(prev.index).min(*leader_commit))
            }
            Content::Snapshot { last, .. } => Some(last.index),
        };
        Some(Question { term: self.term, commit })
    }
}

impl Question {
    /// `None` if the paper has no such request.
    pub(crate) fn of(request: &Request<'_>) -> Option<Self> {
        Call::new(0, request).question()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reply(term: u64, success: bool) -> Reply {
        Reply { term: Some(term), success: Some(success), ..Reply::default() }
    }

    #[test]
    fn a_server_follows_in_a_new_term_until_it_acts() {
        let mut shown = ShownState::default();
        shown.act(Role::Leader, 3);
        shown.act(Role::Candidate, 2);
        assert_eq!((shown.role, shown.term), (Role::Leader, 3), "an old request left late");
        shown.answer(Question { term: 2, commit: Some(9) }, &reply(4, false));
        assert_eq!((shown.role, shown.term), (Role::Follower, 4), "its reply has a higher term");
        assert_eq!(shown.commit, 0, "it refused the request");
    }

    #[test]
    fn a_leader_that_ignores_a_later_leader_still_leads() {
        let mut shown = ShownState::default();
        shown.act(Role::Leader, 2);
        shown.answer(Question { term: 3, commit: Some(9) }, &reply(2, false));
        assert_eq!((shown.role, shown.term), (Role::Leader, 2));
    }

    #[test]
    fn a_server_that_accepts_entries_follows_their_leader() {
        let mut shown = ShownState::default();
        shown.act(Role::Candidate, 3);
        shown.answer(Question { term: 3, commit: None }, &reply(3, false));
        assert_eq!(shown.role, Role::Candidate, "it only refused its vote");
        shown.answer(Question { term: 3, commit: Some(5) }, &reply(3, true));
        assert_eq!((shown.role, shown.commit), (Role::Follower, 5));
        shown.restart(2);
        assert_eq!((shown.term, shown.commit), (3, 2), "the commit index is not saved");
    }
}
