//! Votes and leaders, by term.

use std::collections::BTreeMap;
use std::time::Duration;

use super::server::ServerIncarnation;

#[derive(Default)]
pub(crate) struct Elections {
    by_term: BTreeMap<u64, Election>,
    /// The last leader that passed the checks, and its term. It saves checking that leader's next
    /// messages.
    pub(crate) last_leader: Option<(u64, ServerIncarnation)>,
    /// Whether a vote request has been read.
    has_votes: bool,
    /// Whether a message about votes could not be read. Then the votes of leaders are no longer
    /// checked.
    pub(super) has_unreadable_votes: bool,
    /// Requests up to this term may have been pre-votes, so their votes are not known.
    pub(super) unsure_up_to: u64,
}

#[derive(Default)]
pub(crate) struct Election {
    /// The vote of each server that has voted.
    pub(crate) votes: BTreeMap<usize, Vote>,
    /// The incarnation in which each candidate has asked for votes.
    pub(crate) candidacies: BTreeMap<usize, u32>,
    /// How many vote requests each candidate has sent.
    requests: BTreeMap<usize, usize>,
    /// The votes that have reached their candidates: voter and candidate.
    pub(crate) received: Vec<(usize, usize)>,
    /// For each voter and candidate, the voter's number of saves when the candidate first asked it.
    asked: BTreeMap<(usize, usize), u64>,
    /// The number of a server's saves when a reply first told it of this term.
    told: BTreeMap<usize, u64>,
    pub(crate) leader: Option<Leader>,
}

#[derive(Clone, Copy)]
pub(crate) struct Vote {
    pub(crate) candidate: usize,
    pub(crate) incarnation: u32,
    pub(crate) at: Duration,
    /// Whether the voter had heard from another server in this term or a later one.
    pub(crate) is_term_of_others: bool,
}

#[derive(Clone, Copy)]
pub(crate) struct Leader {
    pub(crate) server: usize,
    pub(crate) at: Duration,
    pub(crate) how: &'static str,
}

impl Elections {
    pub(crate) fn has_all_votes(&self, term: u64) -> bool {
        self.has_votes && !self.has_unreadable_votes && self.unsure_up_to < term
    }

    pub(crate) fn election_mut(&mut self, term: u64) -> &mut Election {
        self.by_term.entry(term).or_default()
    }

    /// Records that `candidate` asks for votes, and so votes for itself.
    pub(super) fn record_candidacy(&mut self, term: u64, candidate: ServerIncarnation) {
        self.has_votes = true;
        let election = self.election_mut(term);
        election.candidacies.insert(candidate.server, candidate.incarnation);
        *election.requests.entry(candidate.server).or_default() += 1;
        self.receive(term, candidate.server, candidate.server);
    }

    /// Takes back the vote that `server` was assumed to give itself when it asked for votes. Its
    /// real vote is `vote`, for another server.
    pub(crate) fn withdraw_own_vote(&mut self, term: u64, server: usize, vote: Vote) {
        let election = self.election_mut(term);
        election.received.retain(|received| *received != (server, server));
        election.votes.insert(server, vote);
    }

    /// Records that a vote request arrives at `voter`, which has made `saves` saves so far.
    pub(super) fn record_vote_request(
        &mut self,
        term: u64,
        voter: usize,
        candidate: usize,
        saves: u64,
    ) {
        self.election_mut(term).asked.entry((voter, candidate)).or_insert(saves);
    }

    /// Records that a reply tells `server` of `term`. Such a reply may also name a candidate.
    pub(super) fn record_term_seen(&mut self, term: u64, server: usize, saves: u64) {
        self.election_mut(term).told.entry(server).or_insert(saves);
    }

    /// The number of saves of `voter` when it could first know of this candidacy.
    pub(crate) fn saves_before(&self, term: u64, voter: usize, candidate: usize) -> Option<u64> {
        let election = self.by_term.get(&term)?;
        let asked = *election.asked.get(&(voter, candidate))?;
        Some(election.told.get(&voter).map_or(asked, |told| asked.min(*told)))
    }

    pub(crate) fn receive(&mut self, term: u64, voter: usize, candidate: usize) {
        self.election_mut(term).received.push((voter, candidate));
    }

    /// The elections in which a candidate reached another server, and their terms. The last one is
    /// first.
    pub(crate) fn last(&self) -> impl Iterator<Item = (u64, &Election)> {
        let stood = self.by_term.iter().rev().filter(|(_, it)| !it.asked.is_empty());
        stood.map(|(term, election)| (*term, election))
    }

    /// When a server first started an election after `begin`.
    pub(crate) fn first_candidacy_after(&self, begin: Duration) -> Option<Duration> {
        let votes = self.by_term.values().flat_map(|election| &election.votes);
        let candidacies = votes.filter(|(server, vote)| **server == vote.candidate);
        candidacies.map(|(_, vote)| vote.at).filter(|at| begin <= *at).min()
    }

    pub(super) fn has_voted(&self, term: u64, server: usize) -> bool {
        self.by_term.get(&term).is_some_and(|election| election.votes.contains_key(&server))
    }

    /// The candidate of the last vote of `voter` before `term`.
    pub(crate) fn vote_before(&self, term: u64, voter: usize) -> Option<usize> {
        self.by_term.range(..term).rev().find_map(|(_, it)| Some(it.votes.get(&voter)?.candidate))
    }

    /// Whether `term` has a leader that is neither `voter` nor its first `candidate`.
    pub(crate) fn has_won_without(&self, term: u64, voter: usize, candidate: usize) -> bool {
        self.leader(term).is_some_and(|winner| winner != voter && winner != candidate)
    }

    /// Whether a vote of `voter` gives `candidate` nothing new: the candidate already has that
    /// vote, or has won anyway.
    pub(super) fn is_needless(&self, term: u64, voter: usize, candidate: usize) -> bool {
        let first = self.by_term.get(&term).and_then(|election| election.votes.get(&voter));
        first.is_some_and(|vote| vote.candidate == candidate)
            || self.leader(term) == Some(candidate)
    }

    /// The terms that had a leader, and their leaders. The last one is first.
    pub(crate) fn leaders(&self) -> impl Iterator<Item = (u64, usize)> {
        self.by_term.iter().rev().filter_map(|(term, it)| Some((*term, it.leader?.server)))
    }

    pub(crate) fn leader(&self, term: u64) -> Option<usize> {
        match self.last_leader {
            Some((known, leader)) if known == term => Some(leader.server),
            _ => self.by_term.get(&term)?.leader.map(|leader| leader.server),
        }
    }
}

impl Election {
    /// The candidates that have reached another server.
    pub(crate) fn candidates(&self) -> Vec<usize> {
        let mut candidates: Vec<usize> = self.asked.keys().map(|(_, by)| *by).collect();
        candidates.sort_unstable();
        candidates.dedup();
        candidates
    }

    /// The candidates that have reached another server, if the term has no leader.
    pub(crate) fn losers(&self) -> Vec<usize> {
        if self.leader.is_some() { Vec::new() } else { self.candidates() }
    }

    /// A candidate that has not asked all its peers in a cluster of `servers` servers, and the
    /// number of requests that it has sent.
    pub(crate) fn incomplete_candidacy(&self, servers: usize) -> Option<(usize, usize)> {
        let mut requests = self.requests.iter().map(|(candidate, count)| (*candidate, *count));
        requests.find(|(_, count)| count + 1 < servers)
    }

    /// The servers that `candidate` has asked, and that have not voted.
    pub(crate) fn silent_voters(&self, candidate: usize) -> impl Iterator<Item = usize> {
        let asked = self.asked.keys().filter(move |(_, by)| *by == candidate);
        asked.map(|(voter, _)| *voter).filter(|voter| !self.votes.contains_key(voter))
    }
}
