//! Handles requests: checks what each shows about its sender, and records what its receiver learns.

use lab_messages::{AppendArgs, EntryId, Fields, Reach, Request, Rpc, SnapshotArgs};

use super::calls::{Arrival, Content, OpenCall};
use super::cluster::Observations;
use super::commit_index::Heartbeat;
use super::log_end::Reason;
use super::occasions::Occasion;
use super::server::ServerIncarnation;
use crate::role::Role;
use crate::{Act, Breach, Check};

impl Observations {
    /// Records that a request from outside the group reaches `server`.
    pub(crate) fn client_called(&mut self, server: usize) {
        if self.servers[server].shown.role == Role::Leader {
            self.occasions.notice(Occasion::HandlerWaits, server);
        }
    }

    /// Records and checks a request that `who` sends to another server.
    pub(crate) fn sent(
        &mut self,
        who: ServerIncarnation,
        number: u64,
        request: &Request<'_>,
    ) -> Check {
        self.coverage.request(request);
        self.servers[who.server].shown.record_request(Rpc::from_request(request));
        let check = match request {
            Request::Vote { term, last } => self.sent_vote(who, *term, *last),
            Request::Append(args) => self.sent_append(who, args),
            Request::Snapshot(args) => self.sent_snapshot(who, args),
            Request::PreVote { may_be_vote } => {
                let unsure = &mut self.elections.unsure_up_to;
                *unsure = may_be_vote.map_or(0, |(term, _)| term).max(*unsure);
                Ok(())
            }
            Request::Other(args) => {
                self.elections.has_unreadable_votes |= args.reach == Reach::Votes;
                self.may_acknowledge(who.server, args.term.unwrap_or_default(), args.index_max);
                Ok(())
            }
        };
        let mut call = OpenCall::new(who.server, request);
        if let (Content::Snapshot { is_whole, .. }, Request::Snapshot(args)) =
            (&mut call.content, request)
        {
            *is_whole = self.whole_data(who.server, args).is_some();
        }
        self.calls.insert(number, Box::new(call));
        self.with_side_finding(check).map_err(|violation| violation.by(Act::Now(who.server)))
    }

    fn sent_vote(&mut self, who: ServerIncarnation, term: u64, last: EntryId) -> Check {
        self.occasions.notice(Occasion::Candidacy, who.server);
        self.servers[who.server].known_state.act(Role::Candidate, term);
        let known = &mut self.servers[who.server];
        if who.incarnation > 1 && term == known.terms.before_this_incarnation {
            known.stood_again = Some(term);
        }
        self.check_sender(who.server, term, "a request for votes");
        self.elections.record_candidacy(term, who);
        self.check_one_vote(term, who, who.server)?;
        self.check_term_known(who.server, last)?;
        self.check_candidacy(who.server, term, last)
    }

    fn sent_append(&mut self, who: ServerIncarnation, args: &AppendArgs<'_>) -> Check {
        let server = who.server;
        let term = args.term;
        let commit = args.leader_commit;
        let known_state = &mut self.servers[server].known_state;
        known_state.act(Role::Leader, term);
        known_state.commit = known_state.commit.max(Some(commit));
        self.servers[server].announced = (term, commit);
        self.check_sender(server, term, "AppendEntries");
        self.check_leader(term, who, "it sent AppendEntries")?;
        let has_stand_in = args.entries.is_empty() && self.check_stand_in(server, term, args.prev);
        if !has_stand_in {
            self.check_term_known(server, args.prev)?;
            self.sent_entries(server, args).map_err(|violation| {
                // A leader that has seen a later term may have received another log since.
                let is_deposed = term < self.servers[server].terms.shown;
                if is_deposed {
                    violation.seen_as(Breach::DEPOSED_LEADER_SPEAKS)
                } else {
                    violation
                }
            })?;
        }
        if self.coverage.is_whole() {
            self.check_commit_index(server, term, commit, "commit index")?;
            if self.committed.counts_itself(term, commit) {
                self.hold(server, EntryId { index: commit, term }, term, Reason::Counted);
            }
        }
        Ok(())
    }

    fn sent_entries(&mut self, server: usize, args: &AppendArgs<'_>) -> Check {
        let term = args.term;
        let end = EntryId { index: args.prev.index + args.entries.len() as u64, term };
        if !args.entries.is_empty() && self.entries.get(end).is_none() {
            self.occasions.notice(Occasion::NewEntry, server);
        }
        let mut last = args.prev;
        self.check_complete(server, term, last)?;
        if last.index > 0 {
            self.check_leader_appends(server, term, last)?;
        }
        let mut has_own = false;
        for entry in &args.entries {
            let Some(entry) = entry else {
                self.coverage.has_unreadable_entries = true;
                return Ok(());
            };
            self.coverage.has_blank_entries |= entry.command.is_blank();
            let id = EntryId { index: last.index + 1, term: entry.term };
            self.check_complete(server, term, id)?;
            self.check_same_entry(server, id, entry, last.term)?;
            self.check_leader_appends(server, term, id)?;
            if entry.term == term && !has_own {
                has_own = true;
                self.committed.add_own_entry(term, id.index);
            }
            last = id;
        }
        self.hold(server, last, term, Reason::Sent);
        Ok(())
    }

    fn sent_snapshot(&mut self, who: ServerIncarnation, args: &SnapshotArgs<'_>) -> Check {
        let server = who.server;
        let term = args.term;
        self.servers[server].known_state.act(Role::Leader, term);
        self.check_sender(server, term, "InstallSnapshot");
        self.check_leader(term, who, "it sent InstallSnapshot")?;
        self.check_sent_snapshot(server, args)?;
        if self.coverage.is_whole() {
            // This proves no rule: the commit index may be right, and only the index of the
            // snapshot wrong.
            self.check_commit_index(server, term, args.last.index, "a snapshot up to index")
                .map_err(|violation| violation.unproven_if(true))
        } else {
            Ok(())
        }
    }

    /// The snapshot in a request of `server`, unless it may be only a piece.
    pub(crate) fn whole_data<'a>(
        &self,
        server: usize,
        args: &SnapshotArgs<'a>,
    ) -> Option<&'a [u8]> {
        let data = args.data?;
        let is_known =
            || self.has_saved(server, data) || self.snapshots.indexes_of(data).next().is_some();
        args.is_whole.unwrap_or_else(is_known).then_some(data)
    }

    /// Records that `server` holds the log of the leader of `leader_term` up to `entry`. The server
    /// may be that leader itself.
    pub(super) fn hold(&mut self, server: usize, entry: EntryId, leader_term: u64, reason: Reason) {
        let at = self.at;
        let known = &mut self.servers[server];
        known.log_end.hold(entry, leader_term, reason, known.incarnation, at);
    }

    /// Records that a request arrives at `server`, for the first time or again.
    pub(crate) fn dispatched(&mut self, server: usize, number: u64) {
        let Some(call) = self.calls.get_mut(&number) else { return };
        call.running += 1;
        call.to = server;
        let is_repeated = std::mem::replace(&mut call.was_dispatched, true);
        let known = &mut self.servers[server];
        let is_first = call.running == 1 && !call.is_over;
        if is_first {
            call.arrival = Arrival {
                shown_term: known.terms.shown,
                met_term: known.terms.met,
                log_end: known.log_end,
                ..Arrival::default()
            };
        }
        let saves = known.saved.count;
        known.terms.hear(call.term, saves);
        match &call.content {
            Content::PreVote => {}
            &Content::Other { index_max } => {
                known.commit.has_no_leader_since_restart = false;
                self.learn_commit_index(server, index_max);
            }
            Content::Vote { .. } => {
                self.elections.record_vote_request(call.term, server, call.from, saves)
            }
            Content::Append { prev, leader_commit, extra_number, entries } => {
                if let Some(number) = extra_number {
                    call.arrival.is_repeated = is_repeated || !is_first;
                    known.newest_extra_number = known.newest_extra_number.max((call.term, *number));
                }
                let verified = call.confirmed_entry().map_or(prev.index, |last| last.index);
                let has_entries = entries.as_ref().is_some_and(|entries| !entries.is_empty());
                let first_entry = has_entries.then_some(prev.index + 1);
                known.log_end.hear(call.term, verified, first_entry, self.at);
                let term = call.term;
                let leader_commit = *leader_commit;
                let heartbeat =
                    Heartbeat { call: number, term, verified, leader_commit, has_entries };
                known.commit.hear(heartbeat, known.terms.shown);
                if let Some(short) = known.short_log.filter(|short| short.leader_term == term)
                    && prev.index + 1 < short.end
                {
                    known.sent_too_much = Some((short.end, prev.index));
                }
                let mut is_new = false;
                for (index, term) in (prev.index + 1..).zip(entries.iter().flatten()) {
                    is_new = self.entries.receive(EntryId { index, term: *term }, server);
                }
                if is_new && is_first {
                    call.arrival.saves = Some(known.saved);
                }
            }
            Content::Snapshot { last, .. } => {
                let may_hold = last.index <= known.snapshot_sent_max()
                    || self.entries.has_reached(*last, server)
                    || self.elections.leader(last.term) == Some(server);
                known.log_end.hear(call.term, last.index, None, self.at);
                known.commit.raise(last.index);
                self.occasions.notice(Occasion::SnapshotArrives, server);
                known.snapshots_received.insert(last.index);
                if is_first && !may_hold {
                    call.arrival.saves = Some(known.saved);
                }
            }
        }
    }

    /// Records a commit index that a vote request may tell `server` in an additional field. A Raft
    /// whose configuration changes take effect when they are applied needs that to elect a leader.
    pub(crate) fn learn_from_candidate(&mut self, server: usize, number: u64, request: &[u8]) {
        let content = self.calls.get(&number).map(|call| &call.content);
        if let Some(Content::Vote { .. } | Content::PreVote) = content {
            self.learn_commit_index(server, Fields::parse(request).extra_number_max());
        }
    }

    /// Records a request that arrives again, or that a scenario sends in the name of server `from`.
    /// The original call may already be forgotten.
    pub(crate) fn duplicate(&mut self, to: usize, from: usize, number: u64, request: &Request<'_>) {
        if self.calls.contains_key(&number) {
            return self.dispatched(to, number);
        }
        self.calls.insert(number, OpenCall::new(from, request).into());
        self.dispatched(to, number);
        if let Some(call) = self.calls.get_mut(&number) {
            call.arrival.is_repeated = true;
        }
        // No server waits for its reply.
        self.over(number);
    }
}
