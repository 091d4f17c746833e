//! Chooses the violation if no leader is elected in time.

use std::time::Duration;

use crate::{Breach, Observations, seconds, servers};

impl Observations {
    /// Chooses the violation when no server has led from `begin` to `end`. Also returns the fact
    /// that shows it.
    pub fn why_no_leader(
        &self,
        begin: Duration,
        end: Duration,
        has_pre_votes: bool,
    ) -> (Breach, String) {
        let but = if has_pre_votes { ", except for pre-votes" } else { "" };
        let why = self.late_candidacy(begin, end).or_else(|| self.why_nobody_won());
        why.unwrap_or_else(|| match self.last_candidacy() {
            Some(last) => (Breach::NO_LEADER, last),
            None => (Breach::NOBODY_STANDS, format!("no vote request has reached a server{but}")),
        })
    }

    /// The reason why the last elections had no winner, with the fact that shows it. `None` if the
    /// votes do not show a reason.
    pub(crate) fn why_nobody_won(&self) -> Option<(Breach, String)> {
        /// How many elections must have failed. A single one can fail by chance.
        const ELECTIONS: usize = 3;
        let elections: Vec<_> = self.elections.last().take(ELECTIONS).collect();
        if elections.len() < ELECTIONS {
            return None;
        }
        let (last, latest) = elections[0];
        if let Some(fact) = self.votes_asked_in_turn(ELECTIONS - 1) {
            return Some((Breach::VOTES_ASKED_IN_TURN, fact));
        }
        if elections.iter().all(|(_, election)| election.losers().len() > 1) {
            let fact = format!(
                "{} started an election in term {last}, and the two elections before had several \
                 candidates too",
                servers(&latest.candidates())
            );
            return Some((Breach::VOTES_SPLIT, fact));
        }
        let log_end = |server: usize| self.servers[server].log_end.last().map(|held| held.entry);
        let kept = elections.iter().map(|(_, election)| {
            let [candidate] = election.losers()[..] else { return None };
            let is_good_for = |voter: &usize| match (log_end(candidate), log_end(*voter)) {
                (Some(candidates), Some(voters)) => !candidates.is_behind(voters),
                (_, voters) => voters.is_none(),
            };
            Some((candidate, election.silent_voters(candidate).find(is_good_for)?))
        });
        let (candidate, voter) = *kept.collect::<Option<Vec<_>>>()?.first()?;
        let fact = format!(
            "server {voter} gave no vote in term {last}, though only server {candidate} asked it, \
             and no message shows that its own log is more up to date"
        );
        Some((Breach::VOTES_KEPT, fact))
    }

    /// The violation if the first election after `begin` started only in the second half of the
    /// time until `end`. `None` if it started earlier, or if no election started.
    pub(crate) fn late_candidacy(
        &self,
        begin: Duration,
        end: Duration,
    ) -> Option<(Breach, String)> {
        let first = self.elections.first_candidacy_after(begin)?;
        let is_late = begin + (end - begin) / 2 < first;
        let fact = format!(
            "nobody asked for a vote of a new term from {} to {}",
            seconds(begin),
            seconds(first)
        );
        is_late.then_some((Breach::NOBODY_STANDS, fact))
    }

    /// Describes the last candidate that began a new term. `None` if no vote request has reached a
    /// server.
    fn last_candidacy(&self) -> Option<String> {
        let (term, election) = self.elections.last().next()?;
        let stood = |server: usize| Some((election.votes.get(&server)?.at, server));
        let (at, server) = election.candidates().into_iter().filter_map(stood).max()?;
        let at = seconds(at);
        Some(format!(
            "server {server} started an election in term {term} at {at}; no later candidate has reached a server"
        ))
    }

    /// Checks S3 when nobody wins. Returns the fact if a candidate did not ask all its peers, in each
    /// of the last `count` elections that are over.
    fn votes_asked_in_turn(&self, count: usize) -> Option<String> {
        // The last candidate may still be sending its requests.
        let mut in_turn = self.elections.last().skip(1).take(count).map(|(term, election)| {
            Some((term, election.incomplete_candidacy(self.servers.len())?))
        });
        let (term, (candidate, asked)) = in_turn.next()??;
        in_turn.all(|earlier| earlier.is_some()).then(|| {
            format!(
                "server {candidate} asked only {asked} of {} servers for their votes in term {term}, \
                 before the next election began. Does it wait for each answer?",
                self.servers.len() - 1
            )
        })
    }
}
