//! Tests the checkers with histories written by hand. Each checker must accept unusual histories of
//! correct Rafts, and must name wrong ones.

mod acks;
mod applies;
mod commits;
mod coverage;
mod entries;
mod harmless;
mod held;
mod snapshots;
mod terms;
mod unsaved;
mod voters;
mod votes;

use std::time::Duration;

use lab_messages::{EntryId, Reply, Request};
use labapi::{SaveChange, State};
use serde::Serialize;

use super::observations::{Observations, ServerIncarnation};
use super::{Breach, Check, SnapshotSource, Violation};

#[derive(Serialize)]
struct VoteArgs {
    term: u64,
    candidate_id: usize,
    last_log_index: u64,
    last_log_term: u64,
}

#[derive(Serialize)]
struct VoteReply {
    term: u64,
    vote_granted: bool,
}

#[derive(Serialize)]
struct AppendArgs {
    term: u64,
    leader_id: usize,
    prev_log_index: u64,
    prev_log_term: u64,
    entries: Vec<Entry>,
    leader_commit: u64,
}

#[derive(Serialize)]
struct Entry {
    term: u64,
    command: Vec<u8>,
}

#[derive(Serialize)]
struct AppendReply {
    term: u64,
    success: bool,
}

#[derive(Serialize)]
struct SnapshotArgs {
    term: u64,
    leader_id: usize,
    last_included_index: u64,
    last_included_term: u64,
    data: Vec<u8>,
}

/// All fields of Figure 13.
#[derive(Serialize)]
struct PieceArgs {
    term: u64,
    leader_id: usize,
    last_included_index: u64,
    last_included_term: u64,
    offset: u64,
    data: Vec<u8>,
    done: bool,
}

#[derive(Serialize)]
struct TermReply {
    term: u64,
}

/// A cluster that consists only of messages. There is a millisecond between two steps. The first
/// violation is kept, and ends the checks.
struct History {
    known: Observations,
    millis: u64,
    call: u64,
    /// The last snapshot that each server saved.
    snapshots: Vec<Vec<u8>>,
    found: Option<Violation>,
}

/// A call that is not over yet.
#[derive(Clone, Copy)]
struct Sent {
    call: u64,
    term: u64,
}

impl History {
    /// A cluster without snapshots. All servers are in their first incarnations.
    fn new(servers: usize) -> Self {
        Self::with(servers, SnapshotSource::Battery)
    }

    fn with(servers: usize, snapshots: SnapshotSource) -> Self {
        let mut known = Observations::new(servers, snapshots);
        (0..servers).for_each(|server| {
            known.begin_incarnation(server);
        });
        Self { known, millis: 0, call: 0, snapshots: vec![Vec::new(); servers], found: None }
    }

    fn step(&mut self, event: impl FnOnce(&mut Observations) -> Check) {
        self.millis += 1;
        self.known.at = Duration::from_millis(self.millis);
        if self.found.is_none() {
            self.found = event(&mut self.known).err();
        }
    }

    fn who(&self, server: usize) -> ServerIncarnation {
        self.known.present(server)
    }

    fn send(
        &mut self,
        from: usize,
        method: &'static str,
        term: u64,
        args: &impl Serialize,
    ) -> Sent {
        self.call += 1;
        let call = self.call;
        let who = self.who(from);
        let bytes = labgob::to_bytes(args).expect("arguments can be encoded");
        self.step(|known| known.sent(who, call, &Request::read(method, &bytes)));
        Sent { call, term }
    }

    fn arrive(&mut self, sent: Sent, to: usize) {
        self.step(|known| {
            known.dispatched(to, sent.call);
            Ok(())
        });
    }

    fn reply(&mut self, sent: Sent, from: usize, reply: &impl Serialize) {
        let who = self.who(from);
        let bytes = labgob::to_bytes(reply).expect("a reply can be encoded");
        self.step(|known| known.replied(who, sent.call, || Reply::read(&bytes)));
    }

    fn deliver(&mut self, sent: Sent) {
        self.step(|known| {
            known.delivered(sent.call);
            Ok(())
        });
    }

    /// A scenario asks `to` for its vote in the name of `candidate`.
    fn ask_for_scenario(&mut self, candidate_id: usize, term: u64, to: usize) -> Sent {
        self.call += 1;
        let call = self.call;
        let args = VoteArgs { term, candidate_id, last_log_index: 0, last_log_term: 0 };
        let bytes = labgob::to_bytes(&args).expect("arguments can be encoded");
        let request = Request::read("request_vote", &bytes);
        self.step(|known| {
            known.duplicate(to, candidate_id, call, &request);
            Ok(())
        });
        Sent { call, term }
    }

    fn save(&mut self, server: usize) {
        let snapshot = self.snapshots[server].clone();
        self.save_with(server, &snapshot);
    }

    fn save_with(&mut self, server: usize, snapshot: &[u8]) {
        let is_same = self.snapshots[server] == snapshot;
        let change = if is_same { SaveChange::RaftState } else { SaveChange::Snapshot };
        self.known.servers[server].saved.record(change);
        self.snapshots[server] = snapshot.to_vec();
        self.step(|known| known.saved(server, snapshot));
    }

    /// `server` crashes, and starts again.
    fn restart(&mut self, server: usize) {
        self.known.begin_incarnation(server);
    }

    /// `server` asks for votes. Its log ends at `last`, an index and a term.
    fn request_votes(&mut self, server: usize, term: u64, last: (u64, u64)) -> Sent {
        let (last_log_index, last_log_term) = last;
        let args = VoteArgs { term, candidate_id: server, last_log_index, last_log_term };
        self.send(server, "request_vote", term, &args)
    }

    fn vote(&mut self, asked: Sent, voter: usize, vote_granted: bool) {
        self.reply(asked, voter, &VoteReply { term: asked.term, vote_granted });
    }

    /// `server` asks `voter` for its vote. The voter saves its vote, and the reply is on its way.
    fn ask_and_vote(&mut self, server: usize, term: u64, last: (u64, u64), voter: usize) -> Sent {
        let asked = self.request_votes(server, term, last);
        self.arrive(asked, voter);
        self.save(voter);
        self.vote(asked, voter, true);
        asked
    }

    /// `server` votes for itself and wins the votes of `voters`. All save their votes.
    fn elect(&mut self, server: usize, term: u64, last: (u64, u64), voters: &[usize]) {
        self.save(server);
        for voter in voters {
            let voted = self.ask_and_vote(server, term, last, *voter);
            self.deliver(voted);
        }
    }

    /// The leader `from` sends entries with these terms after `prev`, an index and a term. The
    /// command of each entry is its index and term.
    fn append(
        &mut self,
        from: usize,
        term: u64,
        prev: (u64, u64),
        terms: &[u64],
        leader_commit: u64,
    ) -> Sent {
        let entries = (prev.0 + 1..)
            .zip(terms)
            .map(|(index, &term)| Entry { term, command: command(index, term) })
            .collect();
        let args = AppendArgs {
            term,
            leader_id: from,
            prev_log_index: prev.0,
            prev_log_term: prev.1,
            entries,
            leader_commit,
        };
        self.send(from, "append_entries", term, &args)
    }

    fn accept(&mut self, sent: Sent, server: usize) {
        self.reply(sent, server, &AppendReply { term: sent.term, success: true });
    }

    fn refuse(&mut self, sent: Sent, server: usize, term: u64) {
        self.reply(sent, server, &AppendReply { term, success: false });
    }

    /// Sends entries. Each server in `to` receives, saves and acknowledges them.
    fn replicate(
        &mut self,
        from: usize,
        term: u64,
        prev: (u64, u64),
        terms: &[u64],
        commit: u64,
        to: &[usize],
    ) {
        for server in to {
            let sent = self.append(from, term, prev, terms, commit);
            self.arrive(sent, *server);
            self.save(*server);
            self.accept(sent, *server);
            self.deliver(sent);
        }
    }

    fn install(&mut self, from: usize, term: u64, last: (u64, u64), data: &[u8]) -> Sent {
        let (last_included_index, last_included_term) = last;
        let args = SnapshotArgs {
            term,
            leader_id: from,
            last_included_index,
            last_included_term,
            data: data.to_vec(),
        };
        self.send(from, "install_snapshot", term, &args)
    }

    /// Sends a snapshot in two pieces, and `to` answers `count` of them.
    fn install_pieces(&mut self, from: usize, term: u64, last: (u64, u64), to: usize, count: u64) {
        let (last_included_index, last_included_term) = last;
        for offset in 0..count {
            let args = PieceArgs {
                term,
                leader_id: from,
                last_included_index,
                last_included_term,
                offset,
                data: vec![0],
                done: offset == 1,
            };
            let sent = self.send(from, "install_snapshot", term, &args);
            self.arrive(sent, to);
            self.installed(sent, to);
            self.deliver(sent);
        }
    }

    fn installed(&mut self, sent: Sent, server: usize) {
        self.reply(sent, server, &TermReply { term: sent.term });
    }

    fn make_snapshot(&mut self, server: usize, index: u64, data: &[u8]) {
        self.known.snapshot_made(server, index, data);
    }

    fn start(&mut self, server: usize, command: &[u8]) {
        self.step(|known| known.starting(server, &command.into()));
    }

    fn started(&mut self, server: usize, place: (u64, u64), command: &[u8]) {
        let place = EntryId { index: place.0, term: place.1 };
        self.step(|known| known.check_place(server, place, command));
    }

    fn apply(&mut self, server: usize, index: u64, command: &[u8]) {
        let who = self.who(server);
        self.step(|known| known.applied(who, index, command));
    }

    fn return_state(&mut self, server: usize, term: u64, is_leader: bool) {
        let now = Duration::from_millis(self.millis);
        let who = self.who(server);
        let terms = self.known.servers[server].terms;
        let state = State { term, is_leader };
        self.step(|known| known.state_returned(who, state, terms.returned_min(now)));
    }

    #[track_caller]
    fn is_accepted(&self) {
        assert_eq!(self.found, None, "a correct Raft can do this");
    }

    #[track_caller]
    fn breaks(self, broken: Breach) -> Violation {
        let found = self.found.expect("a checker must name this");
        assert_eq!(found.breach, broken, "{found}");
        assert!(broken.is_safety(), "a late machine is no excuse for it");
        found
    }
}

fn command(index: u64, term: u64) -> Vec<u8> {
    format!("{index} of term {term}").into_bytes()
}
