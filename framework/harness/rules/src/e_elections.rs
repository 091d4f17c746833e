//! Rules E1, E2, E3, E4, E5, E6, E7, E8, E9, E10, E11 and E12: terms, votes and leaders.

use lab_messages::EntryId;

use crate::breach::{Rule, breaches, r};
use crate::claims::TOLD;
use crate::observations::{
    Binding, LateReply, Leader, Observations, Occasion, OpenCall, ServerIncarnation,
};
use crate::{Breach, Check, Moment, Violation, before_crash, seconds, servers};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("E1", "only a current leader, a granted vote or a new election restarts the election timer",
        "restart the timer in each of these three cases, and in no other"),
    r("E2", "a candidate whose timer runs out starts another election",
        "each time the timer runs out: new term, new vote, new requests"),
    r("E3", "a higher term in any message is adopted first",
        "adopt the term, become a follower, forget the vote, and only then handle the message"),
    r("E4", "each time the election timer restarts, the timeout is a new random one",
        "draw a new timeout each time, for example between 400 and 800 ms"),
    r("E5", "one vote per term, so one leader per term",
        "remember the vote of a term, and count each vote once"),
    r("E6", "a vote needs a log at least as up to date",
        "compare the last terms first, and the lengths only if those are equal"),
    r("E7", "an election needs a majority of all servers",
        "a majority is more than half of `peers.len()`, with the disconnected servers"),
    r("E8", "a candidate's vote for itself is its vote of the term",
        "record the candidate's own vote in voted_for, like any other vote"),
    r("E9", "a few heartbeats per second, and a new leader within five seconds",
        "send about ten heartbeats a second, and use election timeouts of a few hundred \
         milliseconds"),
    r("E10", "a request with a lower term is refused, and answered with the current one",
        "compare the terms before anything else, and put the current term into every reply"),
    r("E11", "a candidate that hears from a leader of its own term follows it",
        "on an AppendEntries of the current term, a candidate becomes a follower"),
    r("E12", "a new leader resets next index and match index",
        "reset next_index and match_index every time a server becomes leader, not only the first time"),
];

breaches! {
    TWO_LEADERS: Harm, suggests ["E5", "E7", "L5", "P1"], follows Actor,
        "two servers act as the leader of one term";
    CLAIMS_OTHER_TERM: Harm, proves ["E7", "L5", "E3"], follows Actor,
        "a server claims to lead a term that another server leads",
        hint "claim to lead only while the role is leader; read role and term in one critical \
              section, and step down in the one that raises the term";
    NO_LEADER: Limit, fits ["E2", "E1", "E3", "E4", "E9", "S1", "S3"], follows Election,
        "no leader is elected", family NO_LEADER;
    NOBODY_STANDS: Limit, suggests ["E9", "S1", "E1", "E2"], follows Election,
        "no leader is elected: nobody asks for votes in time", family NO_LEADER;
    ONLY_CANDIDATE_SILENT: Limit, suggests ["E1", "E2", "S1"], follows Election,
        "no leader is elected: the only server that can win asks for no votes", family NO_LEADER;
    VOTES_SPLIT: Limit, suggests ["E4", "E9", "E2"], follows Election,
        "no leader is elected: the votes are split again and again", family NO_LEADER;
    VOTES_KEPT: Limit, suggests ["E3", "E6", "E5"], follows Election,
        "no leader is elected: a server refuses the only candidate", family NO_LEADER;
    LEADER_NOT_DEPOSED: Limit, suggests ["E3", "R2", "E10"], follows Actor,
        "no agreement: a leader does not step down after it has heard from a server in a later term";
    LEADER_OF_MINORITY: Harm, proves ["E7"], follows Actor,
        "a minority elects a leader";
    OLD_COPIES_COUNTED: Latent of ["C2", "E12"], proves ["C2", "E12", "R1", "C5"], follows Actor,
        "a leader commits an entry that no majority has acknowledged in this term",
        hint "set each match_index to 0 whenever you win an election";
    NO_TERM: Harm, suggests ["E2"], follows Actor,
        "a leader is elected in term 0";
    IMPOSSIBLE_TERM: Harm, suggests ["E2", "E3"], follows Actor,
        "a server is in a term that no election can have reached";
    TERMS_DISAGREE: Limit, suggests ["E3", "E9", "E10"], follows Actor,
        "connected servers stay in different terms";
    TERM_CHANGES_TOO_OFTEN: Limit, suggests ["E1", "E4", "E9", "E11"], follows Candidacy,
        "the term changes or a request is refused, although nothing disturbs the leader",
        hint "restart the timer for each request of the current leader, and send heartbeats more \
              often than it runs out";
    NOBODY_ACCEPTS: Limit, fits ["E2", "E9", "C7", "E6"], follows Election,
        "no agreement: no server accepts a command";
    LEADER_REPLACED: Limit, fits ["E9", "S3", "S1", "R3", "E1", "L4"], follows Candidacy,
        "no agreement: another election begins";
    TWO_VOTES: Latent of ["E5", "E8"], proves ["E5", "E8", "L2", "L5"], follows Actor,
        "a server votes twice in one term",
        hint "record each vote, also that of a candidate for itself, and forget it only when the \
              term rises";
    SPARE_VOTE: Deviation, proves ["E5", "E8"], follows Actor,
        "a server votes again after its first candidate has lost";
    STRAY_VOTE_REQUEST: Deviation, suggests ["E5", "L5", "E8"], follows Actor,
        "a server asks for votes in a term in which it votes for another server";
    VOTE_IN_OLD_TERM: Latent of ["E3", "E10"], proves ["E10", "E3"], follows Actor,
        "a server votes in a term that it has left";
    VOTE_FOR_STALE_LOG: Latent of ["E6", "N7"], suggests ["E6", "N7"], follows Actor,
        "a server votes for a candidate whose log is behind its own acknowledged entries";
    LEADER_WITHOUT_VOTES: Latent of ["E7", "L5"], proves ["E7", "L5", "E8"], follows Actor,
        "a server acts as a leader without the votes of a majority",
        hint "send AppendEntries only after more than half of `peers.len()` have voted in this \
              term, and count each voter once";
    TERM_FELL: Latent of ["E3", "E10"], suggests ["E10", "E3", "L3"], follows Actor,
        "a server acts in an earlier term than it has seen";
    TERM_NOT_ADOPTED: Deviation, suggests ["E3", "E10"], follows Actor,
        "a server answers a request of a later term with its old term";
    // Not `lab_only`: even in MIT's tests, a follower that is still in the old term would accept
    // those entries.
    DEPOSED_LEADER_SPEAKS: Deviation of ["E3", "E10"], suggests ["E3", "E10", "R2"], follows Actor,
        "a replaced leader sends another log in its old term", lab_only(no),
        hint "step down for a later term; build each request, with a copy of its entries, while \
              you hold the lock and lead";
    CANDIDACY_CLAIMS_ENTRIES: Latent of ["A2", "N5"], suggests ["A2", "N5", "E6", "P2"],
        follows Actor, "a candidate names a last entry that cannot be in its log";
    CANDIDACY_HIDES_ENTRIES: Latent of ["A2", "E6"], suggests ["E6", "A2", "N7"], follows Actor,
        "a candidate names an older log than it has acknowledged or sent";
    COMMITTED_MISSING: Latent of ["C1", "E6"], suggests ["E6", "C1", "P1", "A2", "N7"],
        follows Actor, "a leader lacks a committed entry";
    VOTE_WITHHELD: Latent of ["E3", "E6"], suggests ["E6", "E3"], follows Actor,
        "a server refuses a candidate with an up-to-date log, and has granted no other vote",
        hint "an equal log is up to date; a new term frees the vote, and only a granted vote uses \
              it up";
    STALE_TERM_ACCEPTED: Latent of ["A6", "E10"], proves ["E10", "A6"], follows Actor,
        "a server accepts a request of an earlier term";
    TERM_HIDDEN: Deviation, proves ["E10"], follows Actor,
        "a reply does not have the current term of its server";
    HIGHER_TERM_IGNORED: Limit + own_limit, proves ["E3", "R2"], follows Reply,
        "a server ignores a later term in a reply",
        hint "compare the term of each reply too, before any early return";
    ELECTION_TIMER_RESTARTED: Limit + own_limit, suggests ["E1", "E2"], follows Election,
        "a server without a leader asks for no votes",
        hint "a refused vote, a later term alone, or an AppendEntries of an old term does not \
              restart the timer";
    VOTE_WITHOUT_WAIT: Limit + own_limit, suggests ["E1", "E5"], follows Candidacy,
        "a server starts an election right after it has voted",
        hint "restart the election timer each time you grant a vote";
    NEVER_STANDS_AGAIN: Limit + own_limit, suggests ["E1", "E2", "S1"], follows Election,
        "a former leader does not ask for votes again", lab_only(no),
        hint "the election timer must run again when a leader steps down";
    TIMER_STOPPED: Limit + own_limit, suggests ["E1", "E2", "S1"], follows Election,
        "a server that hears from nobody sends no request", lab_only(no),
        hint "the election timer must run in every role but leader: look for a path that ends \
              its thread, or does not arm it again";
    TIMEOUTS_NOT_RANDOM: Limit + own_limit, suggests ["E4", "S1"], follows Actor,
        "a server waits almost equally long before each election";
    LEADER_NOT_FOLLOWED: Limit + own_limit, suggests ["E11", "E1"], follows Candidacy,
        "a server starts an election although it hears from its leader",
        hint "on each AppendEntries of the current term, become a follower and restart the timer, \
              even if the logs do not match";
    TOO_MANY_IDLE_RPCS: Limit + own_limit (amount), suggests ["E9", "R3"], follows Traffic,
        "an idle cluster sends too many messages";
    TOO_FEW_RPCS: Harm, proves ["E7"], follows Actor,
        "a leader is elected without a message";
}

impl Observations {
    /// Checks E10 and P1 when `server` shows `term`. `known` is the lowest term that it may show
    /// here, because it had shown that term before. `how` names the message or answer that has the
    /// term.
    pub(crate) fn check_term(&self, server: usize, term: u64, known: u64, how: &str) -> Check {
        if known <= term {
            return Ok(());
        }
        let terms = &self.servers[server].terms;
        let is_forgotten = term < terms.before_this_incarnation;
        let breach = if is_forgotten { Breach::TERM_FORGOTTEN } else { Breach::TERM_FELL };
        Err(Violation::new(
            breach,
            format!(
                "term {known} or more from server {server}, which had shown term {} with {} at {}{}",
                terms.shown.max(known),
                terms.how,
                seconds(terms.shown_at),
                before_crash(is_forgotten)
            ),
            format!("it showed term {term} with {how}"),
        ).recalling([Moment::Server(server, terms.shown_at)]))
    }

    /// Checks the term of a request that `server` sends. Requests may leave late, but not in a
    /// later incarnation.
    pub(crate) fn check_sender(&mut self, server: usize, term: u64, how: &'static str) {
        let known = self.servers[server].terms.before_this_incarnation;
        // The other checks go on, because a forgotten term may have a second leader.
        let check = self.check_term(server, term, known, how);
        let check = check.and_then(|()| self.check_term_saved(server, term, how, Binding::Promise));
        self.check_aside(check);
    }

    /// Checks E10 and A6 when `server` accepts a request: before the request arrived, the server
    /// must not have shown a later term.
    pub(crate) fn check_term_not_over(
        &self,
        server: usize,
        call: &OpenCall,
        breach: Breach,
        what: &str,
    ) -> Check {
        let OpenCall { from, term, .. } = call;
        let known = call.arrival.shown_term;
        if known <= *term {
            return Ok(());
        }
        Err(Violation::new(
            breach,
            format!("server {server} to refuse {what} of server {from} in term {term}"),
            format!("it accepted, although it had shown term {known} before"),
        ))
    }

    /// Checks E6 when `voter` has voted for a candidate whose log ends with `last`.
    pub(crate) fn check_vote_for_log(&self, voter: usize, call: &OpenCall, last: EntryId) -> Check {
        let known = &self.servers[voter];
        let OpenCall { from, term, .. } = call;
        // The log may have become shorter during the vote, because of a later leader.
        let held =
            call.arrival.log_end.last().filter(|it| known.log_end.last_leader <= it.leader_term);
        let Some(held) = held.filter(|held| last.is_behind(held.entry)) else { return Ok(()) };
        let has_crashed = held.incarnation != known.incarnation;
        // If the server has refused such a candidate before, it does compare logs. Then its own log
        // is probably not what it should be.
        let is_worse = last.index < held.entry.index && last.term < held.entry.term;
        let compares_logs = is_worse && known.has_refused_older_log;
        // The voter may still have entries of an earlier leader that it should have removed. With
        // those in its log, the vote is right.
        let tail = if is_worse { self.entries.tail(held.entry.index, voter) } else { None };
        let tail = tail.filter(|tail| !last.is_behind(*tail));
        let breach = if has_crashed {
            Breach::VOTE_AFTER_CRASH
        } else if compares_logs || tail.is_some() {
            Breach::VOTE_WITH_WRONG_LOG
        } else {
            Breach::VOTE_FOR_STALE_LOG
        };
        let tail = tail
            .map_or(String::new(), |tail| format!("\nserver {voter} had received {tail} before"));
        // If the candidate has forgotten its term in a crash, the voter has probably lost its state
        // in the same way.
        let has_forgotten = has_crashed && self.servers[*from].stood_again == Some(*term);
        let forgotten = if has_forgotten {
            format!("\nserver {from} had been in term {term} before it crashed, too")
        } else {
            String::new()
        };
        Err(Violation::new(
            breach,
            format!(
                "server {voter} to vote only for a log that reaches {held}{}",
                before_crash(has_crashed)
            ),
            format!(
                "it voted in term {term} for server {from}, whose log ends at {last}{tail}{forgotten}"
            ),
        )
        .recalling(held.moments(voter))
        .suspecting(has_forgotten.then_some("P3")))
    }

    /// Checks E6, A2, P1 and P2 when `server` starts an election in `term` with a log that ends
    /// with `last`.
    pub(crate) fn check_candidacy(&self, server: usize, term: u64, last: EntryId) -> Check {
        let known = &self.servers[server];
        let held = known.log_end.last().filter(|held| held.leader_term < term);
        let Some(held) = held.filter(|held| last.is_behind(held.entry)) else { return Ok(()) };
        let has_crashed = held.incarnation != known.incarnation;
        let breach = if has_crashed && held.entry.index <= last.index {
            Breach::ENTRY_TERM_LOST
        } else if has_crashed {
            Breach::ENTRIES_FORGOTTEN
        } else if held.replaced_by_old_up_to() == Some(last.index) {
            Breach::STALE_ENTRIES_STORED
        } else if held.entry.index < last.index {
            // The terms in a log never fall, so old entries follow the new one.
            Breach::REPLACED_ENTRY_KEPT
        } else if held.older.is_some() {
            Breach::ENTRIES_LOST
        } else {
            Breach::CANDIDACY_HIDES_ENTRIES
        };
        let violation = Violation::new(
            breach,
            format!("a log of server {server} that reaches {held}{}", before_crash(has_crashed)),
            format!(
                "it asks for votes in term {term} with a log that ends at {last}{}",
                held.older_message(server)
            ),
        )
        .recalling(held.moments(server));
        Err(self.explain_kept_entries(violation, server, held.entry, last))
    }

    /// Checks E5, E7 and P2 when `who` acts as the leader of `term` or claims to be it. `how`
    /// describes that action.
    pub(crate) fn check_leader(
        &mut self,
        term: u64,
        who: ServerIncarnation,
        how: &'static str,
    ) -> Check {
        if self.elections.last_leader == Some((term, who)) {
            return Ok(());
        }
        if self.elections.leader(term).is_none() {
            self.occasions.notice(Occasion::NewLeader, who.server);
        }
        // If the voters change, any number of votes can be enough, and a single voter asks for none.
        let at = self.at;
        let has_all_votes = self.has_fixed_voters && self.elections.has_all_votes(term);
        let election = self.elections.election_mut(term);
        let first = *election.leader.get_or_insert(Leader { server: who.server, at, how });
        if first.server != who.server {
            let is_candidate = !has_all_votes || election.candidacies.contains_key(&who.server);
            return Err(Violation::new(
                if is_candidate { Breach::TWO_LEADERS } else { Breach::LEADS_OTHER_TERM },
                format!(
                    "no leader of term {term} but server {}, which acted as one at {} ({})",
                    first.server,
                    seconds(first.at),
                    first.how
                ),
                format!(
                    "server {} acts as one too ({how}){}",
                    who.server,
                    if is_candidate { "" } else { ", and has asked for no vote in it" }
                ),
            )
            .recalling([Moment::Server(first.server, first.at)]));
        }
        if has_all_votes {
            self.check_majority(term, who.server, how)?;
            let follows = self.check_follower_after_restart(term, who, how);
            self.check_aside(follows);
        }
        self.elections.last_leader = Some((term, who));
        Ok(())
    }

    /// Like `check_leader`, when `who` tells its service that it leads `term`. Peers may ignore the
    /// requests of a second leader, but its service believes it, so that is harm.
    pub(crate) fn check_claim(&mut self, term: u64, who: ServerIncarnation) -> Check {
        let has_rival = self.elections.leader(term).is_some_and(|leader| leader != who.server);
        self.check_leader(term, who, TOLD).map_err(|violation| {
            if has_rival && violation.breach == Breach::LEADS_OTHER_TERM {
                violation.seen_as(Breach::CLAIMS_OTHER_TERM)
            } else {
                violation
            }
        })
    }

    /// Checks E7: a majority must have voted for the leader `server` of `term`.
    fn check_majority(&mut self, term: u64, server: usize, how: &str) -> Check {
        let all = self.servers.len();
        let received = &self.elections.election_mut(term).received;
        let voters: Vec<_> =
            (0..all).filter(|voter| received.contains(&(*voter, server))).collect();
        if self.quorum().is_reached_by(voters.len()) {
            return Ok(());
        }
        let late = self.servers[server].late_vote.filter(|late| late.led == term);
        let has_stood = self.elections.election_mut(term).candidacies.contains_key(&server);
        let breach = match late {
            Some(_) => Breach::LATE_VOTE_COUNTED,
            None if !has_stood => Breach::LEADS_OTHER_TERM,
            None => Breach::LEADER_WITHOUT_VOTES,
        };
        let votes = if has_stood {
            format!("with the votes of {}", servers(&voters))
        } else {
            "and has asked for no vote in this term".to_owned()
        };
        let moment = late.map(|late| Moment::Server(server, late.at));
        let late = late.map_or(String::new(), |LateReply { from, term, at, .. }| {
            format!(
                "\nserver {server} got a late vote from server {from} at {}, for term {term}",
                seconds(at)
            )
        });
        Err(Violation::new(
            breach,
            format!(
                "server {server} to lead term {term} only with the votes of a majority of {all} servers"
            ),
            format!("it acts as the leader ({how}) {votes}{late}"),
        )
        .recalling(moment))
    }

    /// Checks E6 when leader `server` of `term` sends this entry: the leader must have all entries
    /// that were committed before its term. Figure 3, leader completeness.
    #[inline]
    pub(crate) fn check_complete(&self, server: usize, term: u64, entry: EntryId) -> Check {
        let Some(committed) = self.committed.missing(term, entry) else { return Ok(()) };
        Err(Violation::new(
            Breach::COMMITTED_MISSING,
            format!(
                "each later leader to have {}, committed in term {} at {}",
                EntryId { term: committed.term.unwrap_or_default(), ..entry },
                committed.leader_term,
                seconds(committed.at)
            ),
            format!("leader {server} of term {term} named term {} for that index", entry.term),
        )
        .by(crate::Act::Sent { server, index: entry.index })
        .recalling(
            self.elections.leader(committed.leader_term).map(|it| Moment::Server(it, committed.at)),
        ))
    }
}
