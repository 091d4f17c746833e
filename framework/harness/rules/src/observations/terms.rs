//! The terms that a server has shown to others, received, and returned to the harness.

use std::time::Duration;

use labrt_host::{Clock, clock};

/// Whether other servers depend on the term in a message.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Binding {
    /// A request, a vote, or an acknowledgement that the leader can count for a commit.
    Promise,
    /// Any other reply. If its server forgets the term, the request might as well have been lost.
    Mention,
}

#[derive(Clone, Copy, Default)]
pub(crate) struct Terms {
    /// The highest term that the server has shown, in a message or to the test. The next two fields
    /// give when and how.
    pub(crate) shown: u64,
    pub(crate) shown_at: Duration,
    pub(crate) how: &'static str,
    /// The highest term that the server has sent in a `Binding::Promise`, and when and how.
    promised: (u64, Duration, &'static str),
    /// The highest term of its promises before its current incarnation.
    pub(crate) before_this_incarnation: u64,
    /// The highest term that it has sent in any incarnation.
    sent: u64,
    /// How many different terms it has sent to others, each higher than the one before.
    sent_count: u64,
    /// How many of these it first sent in a promise.
    promised_count: u64,
    /// The highest term that the server has received, and its number of saves before that.
    heard: (u64, u64),
    /// The highest term of any server that this server has heard from, whatever term their messages
    /// carried.
    pub(crate) met: u64,
    /// The highest term that it returned to the harness.
    returned: u64,
}

impl Terms {
    pub(super) fn begin_incarnation(&mut self) {
        // A crash may lose a term on which no other server depends.
        (self.shown, self.shown_at, self.how) = self.promised;
        self.returned = self.returned.min(self.shown);
        self.before_this_incarnation = self.shown;
    }

    /// Records that the server receives a term. `saves` is the number of its saves so far.
    pub(super) fn hear(&mut self, term: u64, saves: u64) {
        self.met = self.met.max(term);
        if self.heard.0 < term {
            self.heard = (term, saves);
        }
    }

    /// Records that the server sends `term` to others. If the term is new, returns how many saves
    /// the server must have made by now. Returns `None` if no further save is needed: one save may
    /// be enough for several requests.
    pub(crate) fn show(
        &mut self,
        term: u64,
        how: &'static str,
        binding: Binding,
        saves: u64,
        at: Duration,
    ) -> Option<u64> {
        if binding == Binding::Promise && self.promised.0 < term {
            self.promised = (term, at, how);
        }
        let is_new = self.sent < term;
        self.sent = self.sent.max(term);
        if term <= self.shown {
            return None;
        }
        self.shown = term;
        self.shown_at = at;
        self.how = how;
        let (heard, saves_then) = self.heard;
        if !is_new || (term <= heard && saves_then < saves) {
            return None;
        }
        self.sent_count += 1;
        if binding == Binding::Mention {
            return Some(self.sent_count);
        }
        self.promised_count += 1;
        Some(self.promised_count)
    }

    /// The lowest term that the server may return to the harness now. Some servers return a copy
    /// that they update later. Under the real clock, the updating thread may have to wait for a
    /// core.
    pub(crate) fn returned_min(&self, now: Duration) -> u64 {
        let lag = Duration::from_millis(if clock() == Some(Clock::Real) { 1000 } else { 100 });
        if self.shown_at + lag < now { self.shown } else { self.returned }
    }

    /// Records that the server has returned `term` to the harness.
    pub(super) fn record_returned(&mut self, term: u64, at: Duration) {
        self.returned = self.returned.max(term);
        if self.shown < term {
            // No save is required: a server may return an unsaved term, because the harness is not
            // a peer.
            self.shown = term;
            self.shown_at = at;
            self.how = "what it told the test";
        }
    }
}
