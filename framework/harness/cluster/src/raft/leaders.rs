//! Waits for leaders, and checks leaders and terms.

use lab_messages::{Envelope, Kind};
use lab_rules::{Act, Breach, seconds, servers};
use labapi::State;
use labrt::time::Duration;
use labrt_host::now;

use super::cluster::Cluster;
use crate::core::group::{Group, GroupKind};

const ELECTION_LIMIT: Duration = Duration::from_secs(5);
const ROUNDS: u32 = 10;
/// Connected servers may be in different terms for this time: an election may have just ended, or
/// may follow, and the next heartbeat spreads the term.
const TERMS_AGREE_WITHIN: Duration = Duration::from_secs(1);

impl<K: GroupKind> Group<K> {
    /// Waits up to five seconds for a leader among these servers. If several claim to lead, returns
    /// the one with the highest term.
    pub fn leader_among(&self, among: &[usize]) -> usize {
        self.leader_within(ELECTION_LIMIT, among)
    }

    /// Like `leader_among`, with a custom limit, for elections that not every server can win.
    pub fn leader_within(&self, limit: Duration, among: &[usize]) -> usize {
        self.wait_for_leader(limit, among, || self.leader_now(among))
    }

    /// Like `leader_within`, for a test that holds back the winner's AppendEntries. Such a winner
    /// need not claim to lead.
    pub fn winner_within(&self, limit: Duration, among: &[usize]) -> usize {
        self.wait_for_leader(limit, among, || self.winner_now(among))
    }

    /// The server that `winner_within` waits for, if there is one already.
    pub fn winner_now(&self, among: &[usize]) -> Option<usize> {
        self.leader_now(among).or_else(|| self.held_winner(among))
    }

    fn wait_for_leader(
        &self,
        limit: Duration,
        among: &[usize],
        leader: impl Fn() -> Option<usize>,
    ) -> usize {
        self.wait_for(limit, 20, leader).unwrap_or_else(|| {
            self.fail_after(
                limit,
                Breach::NO_LEADER,
                format!("a leader among {} in under {}", servers(among), seconds(limit)),
                "none of them claims to lead",
            )
        })
    }

    /// A server of `among` whose AppendEntries of its current term the test holds. It has won, but it may
    /// claim to lead only after a majority has answered.
    fn held_winner(&self, among: &[usize]) -> Option<usize> {
        self.network().held().iter().find_map(|message| {
            let held = Envelope { message, group: self.id(), directory: &self.directory };
            let sender = held.caller().filter(|sender| among.contains(sender))?;
            let is_current = held.kind() == Some(Kind::AppendEntries)
                && held.request_term() == Some(self.state(sender)?.term);
            is_current.then_some(sender)
        })
    }

    /// The server with the highest term among those of `among` that claim to lead.
    pub fn leader_now(&self, among: &[usize]) -> Option<usize> {
        latest_leader(among, |server| self.state(server))
    }

    /// The server that led before the current leader, as far as the messages show it.
    pub fn former_leader(&self) -> Option<usize> {
        self.checkers().look_up(|known| known.former_leader())
    }

    /// Asks all servers for their state, so that a report can show it, and the checkers can find
    /// two leaders of one term.
    pub(crate) fn look_at_all(&self) {
        for server in self.all() {
            self.state(server);
        }
    }
}

impl Cluster {
    /// Waits about five seconds until a connected server claims to lead, and returns it.
    ///
    /// If several claim to lead, returns the one with the highest term. A deposed leader in a lower
    /// term does not count as a second leader. Two leaders in one term are a violation.
    pub fn check_one_leader(&self) -> usize {
        let begin = now();
        for _ in 0..ROUNDS {
            self.sleep_ms(self.random(450..=549));
            if let Some(leader) = latest_leader(&self.connected(), |server| self.state(server)) {
                return leader;
            }
        }
        let waited = now() - begin;
        let terms = describe_terms(&self.terms());
        let has_pre_votes = self.uses_pre_votes();
        let (breach, fact) = self
            .checkers()
            .look_up(|known| known.why_no_leader(begin, begin + waited, has_pre_votes));
        self.fail_after(
            waited,
            breach,
            format!("one leader among {} in under {}", servers(&self.connected()), seconds(waited)),
            format!("none of them claims to lead; {terms}\n{fact}"),
        )
    }

    /// Checks that all connected servers agree on a term within a second, and returns that term.
    pub fn check_terms(&self) -> u64 {
        let agreed = || {
            let terms = self.terms();
            let (_, first) = terms.first()?;
            terms.iter().all(|(_, term)| term == first).then_some(*first)
        };
        self.wait_for(TERMS_AGREE_WITHIN, 20, agreed).unwrap_or_else(|| {
            self.fail_after(
                TERMS_AGREE_WITHIN,
                Breach::TERMS_DISAGREE,
                "all servers that hear from one leader to be in its term within a second",
                describe_terms(&self.terms()),
            )
        })
    }

    /// Checks that no connected server has won an election since all others were disconnected.
    /// `then` is the result of [`Cluster::terms`] at that moment.
    ///
    /// A candidate may already have had its votes by then. It continues as leader, and cannot know
    /// that it is alone. The classic test fails a correct Raft for that.
    pub fn check_nobody_elected_since(&self, then: &[(usize, u64)]) {
        let connected = self.connected();
        for server in &connected {
            let Some(state) = self.state(*server) else { continue };
            let term_then = then.iter().find(|(other, _)| other == server).map_or(0, |it| it.1);
            if !is_elected_since(term_then, state) {
                continue;
            }
            self.fail_by(
                Act::Election(*server),
                Breach::LEADER_OF_MINORITY,
                format!("no election with {} of {} servers", connected.len(), self.len()),
                format!(
                    "server {server} leads term {}; it was in term {term_then} when the others \
                     were cut off",
                    state.term
                ),
            );
        }
    }

    /// Each connected server with its term.
    pub fn terms(&self) -> Vec<(usize, u64)> {
        let connected = self.connected().into_iter();
        connected.filter_map(|server| Some((server, self.state(server)?.term))).collect()
    }

    /// Whether any server is in another term than `term`, connected or not.
    pub fn has_left_term(&self, term: u64) -> bool {
        self.all().any(|server| self.state(server).is_some_and(|state| state.term != term))
    }
}

/// The server with the highest term among those of `among` that claim to lead.
fn latest_leader(among: &[usize], ask: impl Fn(usize) -> Option<State>) -> Option<usize> {
    let states = among.iter().filter_map(|server| Some((ask(*server)?, *server)));
    let leaders = states.filter(|(state, _)| state.is_leader);
    leaders.max_by_key(|(state, _)| state.term).map(|(_, leader)| leader)
}

/// Whether a server has won an election that began after it was in term `then`.
fn is_elected_since(then: u64, state: State) -> bool {
    state.is_leader && then < state.term
}

fn describe_terms(terms: &[(usize, u64)]) -> String {
    if let [(_, first), others @ ..] = terms
        && others.iter().all(|(_, term)| term == first)
    {
        return format!("all are in term {first}");
    }
    let each: Vec<_> =
        terms.iter().map(|(server, term)| format!("server {server} is in term {term}")).collect();
    each.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_election_that_was_under_way_may_still_be_won() {
        let leads = |term| State { term, is_leader: true };
        assert!(!is_elected_since(3, leads(3)), "its votes may have come before the cut");
        assert!(!is_elected_since(3, State { term: 7, is_leader: false }), "it has not won");
        assert!(is_elected_since(3, leads(4)), "it started an election when it was alone");
    }
}
