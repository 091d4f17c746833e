//! The leader's side of replication. Paper §5.3, §5.4.2, §7.
//!
//! Each peer has a replicator, a thread that sleeps unless this server leads. It makes one call to
//! its peer at a time. If the answer does not come within a heartbeat interval, it makes the next
//! call. Each call has a thread of its own, so a late answer still counts.

use labrt::sync::Arc;
use labrt::thread;
use labrt::time::{Duration, Instant};

use crate::rpc::{
    AppendEntriesArgs, AppendEntriesReply, InstallSnapshotArgs, InstallSnapshotReply, received,
};
use crate::server::Server;
use crate::state::{RaftState, Role};

/// A peer gets a call at least this often (E9).
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(120);

/// The leader's knowledge about a peer.
#[derive(Clone, Debug)]
pub(crate) struct Progress {
    /// The first entry to send. A guess (C5).
    next_index: u64,
    /// Up to here the peer's log is known to agree with the leader's.
    match_index: u64,
    /// How many calls the leader has made in this term.
    calls: u64,
    /// The latest call that has an answer.
    answered: u64,
    /// When to make the next call, even if there is nothing new or the last call has no answer.
    heartbeat_at: Instant,
}

/// A request to a peer.
struct Call {
    /// The number of this call to the peer, from 1.
    number: u64,
    request: Request,
}

enum Request {
    Append(AppendEntriesArgs),
    Install(InstallSnapshotArgs),
}

impl Server {
    /// The thread that keeps `peer` up to date while this server leads.
    pub(crate) fn run_replicator(self: &Arc<Self>, peer: usize) {
        while let Some(call) = self.next_call(peer) {
            let server = Arc::clone(self);
            thread::spawn(move || server.make_call(peer, call));
        }
    }

    /// Waits until it is time to call `peer`. `None` when the server was killed.
    fn next_call(&self, peer: usize) -> Option<Call> {
        let mut state = self.state.lock();
        while !state.killed {
            match state.call_due_at(peer) {
                None => self.wakers.replicators.wait(&mut state),
                Some(moment) if Instant::now() < moment => {
                    self.wakers.replicators.wait_until(&mut state, moment);
                }
                Some(_) => return state.begin_call(peer),
            }
        }
        None
    }

    /// Sends, waits for the answer, and handles it.
    fn make_call(&self, peer: usize, Call { number, request }: Call) {
        match request {
            Request::Append(args) => {
                if let Some(reply) = received(self.peers[peer].append_entries(&args)) {
                    self.state.lock().handle_appended(peer, number, &args, &reply);
                }
            }
            Request::Install(args) => {
                if let Some(reply) = received(self.peers[peer].install_snapshot(&args)) {
                    self.state.lock().handle_installed(peer, number, &args, &reply);
                }
            }
        }
    }
}

impl RaftState {
    /// When to call `peer` next. `None` if this server does not lead.
    fn call_due_at(&self, peer: usize) -> Option<Instant> {
        let Role::Leader { progress } = &self.role else {
            return None;
        };
        let progress = &progress[peer];
        let has_news = progress.next_index <= self.durable.log.last_index();
        let is_free = progress.answered == progress.calls;
        Some(if has_news && is_free { Instant::now() } else { progress.heartbeat_at })
    }

    /// Notes a new call to `peer`, and returns it with all entries that the peer lacks. `None` if
    /// this server does not lead.
    fn begin_call(&mut self, peer: usize) -> Option<Call> {
        let Role::Leader { progress } = &mut self.role else {
            return None;
        };
        let progress = &mut progress[peer];
        progress.calls += 1;
        progress.heartbeat_at = Instant::now() + HEARTBEAT_INTERVAL;

        let term = self.durable.current_term;
        let leader_id = self.me;
        let log = &self.durable.log;
        let prev_log_index = progress.next_index - 1;
        let request = match log.term_at(prev_log_index) {
            Some(prev_log_term) => Request::Append(AppendEntriesArgs {
                term,
                leader_id,
                prev_log_index,
                prev_log_term,
                entries: log.after(prev_log_index),
                leader_commit: self.commit_index,
            }),
            // The log no longer has these entries (N6).
            None => Request::Install(InstallSnapshotArgs {
                term,
                leader_id,
                last_included_index: log.base_index(),
                last_included_term: log.base_term(),
                data: self.snapshot.clone(),
            }),
        };
        Some(Call { number: progress.calls, request })
    }

    /// Handles the answer to an AppendEntries, which may come long after the request.
    fn handle_appended(
        &mut self,
        peer: usize,
        number: u64,
        args: &AppendEntriesArgs,
        reply: &AppendEntriesReply,
    ) {
        self.observe_term(reply.term);
        let guess = reply
            .conflict
            .map(|conflict| self.durable.log.resume_index(conflict, args.prev_log_index));
        let Some(progress) = self.progress_in(args.term, peer) else {
            return;
        };
        progress.answer_came(number);
        if let Some(guess) = guess {
            progress.conflicts_at(args.prev_log_index, guess);
        }
        if reply.success {
            progress.agrees_up_to(args.prev_log_index + args.entries.len() as u64);
            self.commit_what_a_majority_has();
        }
        self.wakers.replicators.notify_all();
    }

    /// Handles the answer to an InstallSnapshot: the peer has everything that the snapshot covers.
    fn handle_installed(
        &mut self,
        peer: usize,
        number: u64,
        args: &InstallSnapshotArgs,
        reply: &InstallSnapshotReply,
    ) {
        self.observe_term(reply.term);
        let Some(progress) = self.progress_in(args.term, peer) else {
            return;
        };
        progress.answer_came(number);
        progress.agrees_up_to(args.last_included_index);
        self.wakers.replicators.notify_all();
    }

    /// The progress of `peer`, if this server still leads `term` (R1).
    fn progress_in(&mut self, term: u64, peer: usize) -> Option<&mut Progress> {
        match &mut self.role {
            Role::Leader { progress } if self.durable.current_term == term => {
                Some(&mut progress[peer])
            }
            _ => None,
        }
    }

    /// Commits up to the last entry that a majority has, if it is from the current term (C1).
    pub(crate) fn commit_what_a_majority_has(&mut self) {
        let Role::Leader { progress } = &self.role else {
            return;
        };
        let log = &self.durable.log;
        let mut held: Vec<u64> = progress.iter().map(|progress| progress.match_index).collect();
        held[self.me] = log.last_index();
        held.sort_unstable();
        // The servers from this position on are a majority.
        let index = held[(self.servers - 1) / 2];
        if log.term_at(index) == Some(self.durable.current_term) {
            self.commit_up_to(index);
        }
    }
}

impl Progress {
    /// The progress of each peer for a new leader whose log ends at `last_index` (E12). The first
    /// call is due at once, so that the other servers learn of the leader.
    pub(crate) fn at_election(last_index: u64) -> Self {
        Self {
            next_index: last_index + 1,
            match_index: 0,
            calls: 0,
            answered: 0,
            heartbeat_at: Instant::now(),
        }
    }

    /// The peer is free again if it has answered the last call.
    fn answer_came(&mut self, number: u64) {
        self.answered = self.answered.max(number);
    }

    /// The peer does not have the entry at `prev_log_index`; the logs may agree before `guess`.
    fn conflicts_at(&mut self, prev_log_index: u64, guess: u64) {
        // If the guess has changed, an old answer says nothing about the new one.
        if self.next_index == prev_log_index + 1 {
            self.next_index = guess.min(prev_log_index).max(self.match_index + 1);
        }
    }

    fn agrees_up_to(&mut self, index: u64) {
        self.match_index = self.match_index.max(index);
        self.next_index = self.next_index.max(self.match_index + 1);
    }
}
