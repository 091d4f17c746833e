//! The state of a server, as its own messages and answers show it. The role is only inferred, so
//! the text of a failure prints only the field `seen`.

use lab_messages::{Reply, Rpc};

use super::last_seen::LastSeen;
use crate::role::Role;

/// A server's state, as far as it has shown it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ShownState {
    /// The role in which it last acted.
    pub role: Role,
    /// The highest term that it has shown.
    pub term: u64,
    /// The highest commit index that it has sent or accepted.
    pub commit: u64,
    /// Its actions since it last started.
    pub seen: LastSeen,
}

impl ShownState {
    /// Records that the server acts as `role` in `term`. An earlier term is ignored, because its
    /// messages may leave late.
    pub fn act(&mut self, role: Role, term: u64) {
        if self.term <= term {
            self.role = role;
            self.term = term;
        }
    }

    /// Records that the server shows `term`. In each new term it counts as a follower, until it
    /// acts otherwise.
    pub(crate) fn show_term(&mut self, term: u64) {
        if self.term < term {
            self.act(Role::Follower, term);
        }
    }

    /// Records that the server does not lead. In lab 5, a leader can step down within its term.
    pub fn deny_leading(&mut self) {
        if self.role == Role::Leader {
            self.role = Role::Follower;
        }
    }

    /// Records that the server has returned this state to the harness.
    pub fn record_state(&mut self, state: labapi::State) {
        self.seen.record_state(state);
        if state.is_leader {
            self.act(Role::Leader, state.term)
        } else {
            self.show_term(state.term)
        }
    }

    /// Records that the server restarts, with a snapshot up to index `snapshot`.
    pub fn restart(&mut self, snapshot: u64) {
        self.seen = LastSeen::default();
        self.role = Role::Follower;
        self.commit = snapshot;
    }

    /// Records that the server sends this request.
    pub fn record_request(&mut self, request: Rpc) {
        self.seen.record_request(request);
        match request {
            Rpc::Vote { term } => self.act(Role::Candidate, term),
            Rpc::Append { term, commit, .. } => {
                self.act(Role::Leader, term);
                self.commit = self.commit.max(commit);
            }
            Rpc::Snapshot { term, .. } => self.act(Role::Leader, term),
            Rpc::PreVote | Rpc::Other => {}
        }
    }

    /// Records that the server sends this reply.
    pub fn record_reply(&mut self, request: Rpc, reply: &Reply) {
        self.seen.record_reply(request, reply);
        let Some(asked) = request.term() else { return };
        let term = reply.term.unwrap_or(asked);
        self.show_term(term);
        let is_refusal = reply.success == Some(false);
        // A server that refuses a leader of a later term, and stays in its own, does not follow it.
        let follows = if is_refusal { term == asked } else { term <= asked };
        if !follows || request.is_vote() {
            return;
        }
        self.act(Role::Follower, term);
        if !is_refusal {
            self.commit = self.commit.max(request.confirmed());
        }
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
        shown.record_reply(Rpc::Append { term: 2, prev: 9, last: 9, commit: 9 }, &reply(4, false));
        assert_eq!((shown.role, shown.term), (Role::Follower, 4), "its reply has a higher term");
        assert_eq!(shown.commit, 0, "it refused the request");
    }

    #[test]
    fn a_leader_that_ignores_a_later_leader_still_leads() {
        let mut shown = ShownState::default();
        shown.act(Role::Leader, 2);
        shown.record_reply(Rpc::Append { term: 3, prev: 9, last: 9, commit: 9 }, &reply(2, false));
        assert_eq!((shown.role, shown.term), (Role::Leader, 2));
    }

    #[test]
    fn a_server_that_accepts_entries_follows_their_leader() {
        let mut shown = ShownState::default();
        shown.act(Role::Candidate, 3);
        shown.record_reply(Rpc::Vote { term: 3 }, &reply(3, false));
        assert_eq!(shown.role, Role::Candidate, "it only refused its vote");
        shown.record_reply(Rpc::Append { term: 3, prev: 9, last: 9, commit: 5 }, &reply(3, true));
        assert_eq!((shown.role, shown.commit), (Role::Follower, 5));
        shown.restart(2);
        assert_eq!((shown.term, shown.commit), (3, 2), "the commit index is not saved");
    }
}
