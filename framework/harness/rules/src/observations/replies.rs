//! Handles replies: checks what each shows about its sender, and records what its receiver learns.

use lab_messages::{EntryId, Reply};

use super::calls::{Content, OpenCall};
use super::cluster::Observations;
use super::log_end::Reason;
use super::occasions::Occasion;
use super::server::{LateReply, Refusals, ServerIncarnation, ShortLog};
use super::terms::Binding;
use crate::role::Role;
use crate::{Act, Breach, Check, Violation, term_in_reply};

impl Observations {
    pub(crate) fn replied(
        &mut self,
        who: ServerIncarnation,
        number: u64,
        read: impl FnOnce() -> Reply,
    ) -> Check {
        let Some(mut call) = self.calls.remove(&number) else { return Ok(()) };
        let reply = read();
        self.servers[who.server].shown.record_reply(call.rpc, &reply);
        call.running = call.running.saturating_sub(1);
        call.granted |= reply.vote_granted == Some(true);
        call.succeeded |= reply.success == Some(true);
        call.index_max = call.index_max.max(reply.index_max);
        let check = self.check_reply(who, number, &call, &reply);
        call.answered_in = self.servers[who.server].terms.shown;
        // Only a refused pre-vote shows the voter's term. A granted one may just echo the term of
        // its request.
        if matches!(call.content, Content::PreVote) && reply.vote_granted == Some(false) {
            call.answered_in = call.answered_in.max(reply.term.unwrap_or_default());
        }
        if call.running > 0 || !call.is_over {
            self.calls.insert(number, call);
        }
        self.with_side_finding(check).map_err(|violation| violation.by(Act::Now(who.server)))
    }

    fn check_reply(
        &mut self,
        who: ServerIncarnation,
        number: u64,
        call: &OpenCall,
        reply: &Reply,
    ) -> Check {
        let server = who.server;
        if let Content::Other { .. } = call.content {
            self.elections.has_unreadable_votes |= reply.vote_granted.is_some();
            self.may_acknowledge(server, reply.term.unwrap_or(call.term), reply.index_max);
            return Ok(());
        }
        if !self.coverage.reply(call, reply) {
            self.servers[server].commit.answer(number, true);
            if matches!(call.content, Content::Vote { .. }) {
                self.elections.has_unreadable_votes = true;
            }
            return Ok(());
        }
        if reply.success == Some(false) && reply.term == Some(call.term) {
            self.servers[server].commit.mismatches(number);
        }
        self.servers[server].commit.answer(number, reply.success == Some(true));
        let is_yes = reply.vote_granted.or(reply.success) == Some(true);
        if self.servers[server].is_killed && !is_yes {
            return Ok(()); // A killed server may refuse everything, with any term.
        }
        let mut term = reply.term.unwrap_or_default();
        if self.hides_term(server, call, term, is_yes) {
            if !is_yes {
                return Ok(()); // The caller learns as much as from a lost reply.
            }
            term = call.term.max(call.arrival.shown_term);
        }
        self.check_term(server, term, call.arrival.shown_term, "a reply")?;
        let can_count = call.confirmed_entry().is_none_or(|last| last.term == call.term);
        let binding = if is_yes && can_count { Binding::Promise } else { Binding::Mention };
        let saved = self.check_term_saved(server, term, "a reply", binding);
        self.check_aside(saved);
        match &call.content {
            Content::Vote { last } if reply.vote_granted == Some(true) => {
                self.granted(who, call, *last)
            }
            Content::Vote { last } => {
                let held = call.arrival.log_end.last();
                let is_older = held.is_some_and(|held| last.is_behind(held.entry));
                if is_older && term == call.term && !self.elections.has_voted(term, server) {
                    self.servers[server].has_refused_older_log = true;
                }
                Ok(())
            }
            Content::PreVote | Content::Other { .. } => Ok(()),
            // Some leaders send themselves heartbeats, only to restart their timers.
            Content::Append { .. } if call.from == server => Ok(()),
            Content::Append { prev, .. } if reply.success == Some(true) => {
                self.accepted(server, call, *prev)
            }
            Content::Append { prev, .. } => self.refused(server, call, *prev, term),
            // Some servers reply with the term that they had before they adopted the leader's.
            Content::Snapshot { .. } if call.term < term => Ok(()),
            Content::Snapshot { is_whole, .. } => {
                self.servers[server].known_state.act(Role::Follower, call.term);
                // The reply to one piece does not show whether the earlier pieces have arrived. A
                // reply with the old term may mean that the server has only adopted the new one.
                if !is_whole || term < call.term || reply.success == Some(false) {
                    return Ok(());
                }
                self.check_aside(self.check_snapshot_saved(server, call));
                self.acknowledged(server, call)
            }
        }
    }

    /// Checks for a deviation from E10. Returns whether the reply has term 0, or is a refusal that only
    /// repeats the term of its request.
    fn hides_term(&mut self, server: usize, call: &OpenCall, term: u64, is_yes: bool) -> bool {
        let known = call.arrival.shown_term;
        let is_echo = !is_yes && term == call.term;
        if known <= term || (term != 0 && !is_echo) {
            return false;
        }
        self.check_aside(Err(Violation::new(
            Breach::TERM_HIDDEN,
            format!(
                "term {known} or more in each reply of server {server}, which had shown that term"
            ),
            format!("it replied to server {} with {}", call.from, term_in_reply(term)),
        )));
        true
    }

    fn granted(&mut self, who: ServerIncarnation, call: &OpenCall, last: EntryId) -> Check {
        self.servers[who.server].known_state.act(Role::Follower, call.term);
        self.occasions.notice(Occasion::Vote, who.server);
        self.check_term_not_over(who.server, call, Breach::VOTE_IN_OLD_TERM, "the candidacy")?;
        // The voter may have got entries from this term's leader since the candidate asked.
        let is_settled = call.term <= call.arrival.log_end.last_leader
            && self.servers[call.from].stood_again != Some(call.term)
            && self.elections.is_needless(call.term, who.server, call.from);
        self.check_one_vote(call.term, who, call.from)?;
        let saved = self.check_vote_saved(who.server, call);
        self.check_aside(saved);
        if is_settled { Ok(()) } else { self.check_vote_for_log(who.server, call, last) }
    }

    fn accepted(&mut self, server: usize, call: &OpenCall, prev: EntryId) -> Check {
        let known = &mut self.servers[server];
        known.known_state.act(Role::Follower, call.term);
        known.known_state.refusals = Refusals::default();
        self.check_term_not_over(server, call, Breach::STALE_LEADER_ACCEPTED, "the entries")?;
        if call.term < call.arrival.log_end.last_leader && self.servers[server].incarnation > 1 {
            // The server has forgotten a later term in which it had promised nothing, so this
            // leader may replace its entries.
            self.servers[server].log_end.release_after(call.term);
        }
        if self.coverage.is_whole() {
            self.check_success(server, call, prev)?;
        }
        let Some(last) = call.confirmed_entry() else { return Ok(()) };
        let begins_before_commit = prev.index < self.servers[server].commit.possible();
        if begins_before_commit && (prev.index + 1..last.index).contains(&call.index_max) {
            // Some servers store nothing from a message that begins before their commit index. They
            // reply success up to that index.
            return self.counted(server, call, last.index);
        }
        let is_known = last.index <= self.servers[server].snapshot_sent_max()
            || self.elections.leader(last.term) == Some(server);
        if !is_known {
            self.check_aside(self.check_entries_saved(server, call));
        }
        self.acknowledged(server, call)?;
        // The reply may contain the last index that the follower has from this leader, also from
        // earlier messages.
        let named = call.index_max.min(self.servers[server].commit.verified(call.term));
        self.counted(server, call, named)
    }

    /// Records that `server` has acknowledged the entries or the snapshot of `call`.
    fn acknowledged(&mut self, server: usize, call: &OpenCall) -> Check {
        let Some(last) = call.confirmed_entry() else { return Ok(()) };
        if call.arrival.saves.is_some() {
            self.occasions.notice(Occasion::Acknowledgement, server);
        }
        // A server may answer a snapshot first, and install it when its service has taken it.
        let may_be_pending = matches!(call.content, Content::Snapshot { .. })
            && self.servers[server].saved.snapshot_index < last.index;
        if !may_be_pending && !self.is_after_unsent(call) {
            self.hold(server, last, call.term, Reason::Acknowledged);
        }
        self.counted(server, call, last.index)
    }

    /// Records that the leader may count `server` as a holder of its log up to `index`.
    fn counted(&mut self, server: usize, call: &OpenCall, index: u64) -> Check {
        if !self.has_fixed_voters {
            return Ok(());
        }
        let before = self.committed.max;
        self.committed.acknowledge(call, server, index, &self.entries, self.at)?;
        if before < self.committed.max {
            self.occasions.notice(Occasion::Commit, call.from);
        }
        self.servers[call.from].commit.raise(self.committed.by_leader_of(call.term));
        Ok(())
    }

    /// Treats a message that the paper does not have as a possible acknowledgement: `server` may
    /// use its numbers, up to `index_max`, to tell the leader how much of the log it holds. `term`
    /// is 0 if the message has none.
    pub(super) fn may_acknowledge(&mut self, server: usize, term: u64, index_max: u64) {
        let commit = &self.servers[server].commit;
        let leader_term = commit.leader_term();
        let index = index_max.min(commit.verified(leader_term));
        if term <= leader_term
            && let Some(leader) = self.elections.leader(leader_term)
        {
            // Ignore a violation: it would only show that the message was not an acknowledgement.
            let _ = self.counted(server, &OpenCall::from_leader(leader, leader_term), index);
        }
    }

    fn refused(&mut self, server: usize, call: &OpenCall, prev: EntryId, term: u64) -> Check {
        if term != call.term {
            return Ok(());
        }
        let known = &mut self.servers[server];
        known.known_state.act(Role::Follower, term);
        known.known_state.refuse(prev.index);
        let is_short = !self.entries.has_reached_index(prev.index, server);
        self.refuses_entries[usize::from(!is_short)] |= !call.is_heartbeat();
        let end = &mut known.reached_min;
        *end = self.entries.tail(*end, server).map_or(*end, |last| last.index);
        known.short_log = is_short.then_some(ShortLog { leader_term: term, end: *end });
        // An additional field may be a sequence number. Then a server may refuse an outdated request.
        let may_be_outdated = match call.content {
            Content::Append { extra_number: Some(number), .. } => {
                call.arrival.is_repeated
                    || number == u64::MAX
                    || (call.term, number) < known.newest_extra_number
            }
            _ => false,
        };
        if may_be_outdated { Ok(()) } else { self.check_refusal(server, call, prev) }
    }

    /// Records that a reply has reached its caller.
    pub(crate) fn delivered(&mut self, number: u64) {
        if let Some(call) = self.calls.get(&number) {
            let caller = call.from;
            let index_max = call.index_max;
            let known = &mut self.servers[caller];
            if known.terms.shown < call.answered_in {
                self.elections.record_term_seen(call.answered_in, caller, known.saved.count);
            }
            known.terms.met = known.terms.met.max(call.answered_in);
            known.successes += u64::from(call.succeeded);
            if call.granted && matches!(call.content, Content::Vote { .. }) {
                self.elections.receive(call.term, call.to, caller);
                let led = self.servers[caller].shown.term;
                if call.term < led {
                    let from = call.to;
                    let term = call.term;
                    let at = self.at;
                    self.servers[caller].late_vote =
                        Some(LateReply { led, from, index: 0, term, at });
                }
            }
            self.record_late_reply(number);
            self.learn_commit_index(caller, index_max);
        }
        self.over(number);
    }

    /// Notes the reply as late if it is a success for an earlier term, and the caller leads again.
    fn record_late_reply(&mut self, number: u64) {
        let Some(call) = self.calls.get(&number) else { return };
        let caller = &mut self.servers[call.from];
        let led = caller.shown.term;
        if let Some(last) = call.confirmed_entry()
            && call.succeeded
            && caller.shown.role == Role::Leader
            && call.term < led
        {
            let LateReply { led: known, index, .. } = caller.late_reply.unwrap_or_default();
            if known < led || index < last.index {
                let from = call.to;
                let term = call.term;
                let at = self.at;
                caller.late_reply = Some(LateReply { led, from, index: last.index, term, at });
            }
        }
    }

    /// Records that a message may have told `server` a commit index up to `index_max`. For example,
    /// some servers send theirs to candidates that they refuse.
    pub(super) fn learn_commit_index(&mut self, server: usize, index_max: u64) {
        let index_max = index_max.min(self.committed.max);
        // Two logs are the same up to each entry that both have.
        let is_common = |index: &u64| {
            let entry = self.committed.entry_at(*index);
            entry.is_some_and(|entry| self.entries.has_reached(entry, server))
        };
        let known = self.servers[server].commit.known;
        let common = (known + 1..=index_max).rev().find(is_common);
        let commit = &mut self.servers[server].commit;
        commit.from_leader = commit.from_leader.max(index_max);
        commit.raise(common.unwrap_or_default());
    }

    /// Records that the caller has its reply, or will never get one.
    pub(crate) fn over(&mut self, number: u64) {
        if let Some(call) = self.calls.get_mut(&number) {
            call.is_over = true;
            if call.running == 0 {
                self.calls.remove(&number);
            }
        }
    }

    /// Forgets a call that is over, if none of its handlers still runs.
    pub(crate) fn settle(&mut self, number: u64) {
        if self.calls.get(&number).is_some_and(|call| call.is_over && call.running == 0) {
            self.calls.remove(&number);
        }
    }
}
