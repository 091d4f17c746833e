//! Chooses the violation when a cluster does not agree in time, from what its messages show.

use std::time::Duration;

use labapi::Started;

use crate::applied::{AppliedLog, Command};
use crate::observations::{KnownState, Observations, Refusals};
use crate::role::Role;
use crate::{Act, Breach, Violation, counted, seconds, servers, shown};

/// A cluster that has missed the limit for an agreement.
pub struct Standstill<'a> {
    /// The observed messages and saves.
    pub known: &'a Observations,
    /// The entries that the servers have applied.
    pub applied: &'a AppliedLog,
    /// The servers that are up.
    pub up: Vec<usize>,
    /// The servers that are connected.
    pub connected: Vec<usize>,
    /// The servers that have applied nothing in their incarnation.
    pub silent: Vec<usize>,
}

impl Standstill<'_> {
    /// Chooses the violation when fewer than `expected` servers have applied `command`. `accepted`
    /// has the leaders that accepted the command.
    pub fn no_agreement(
        &self,
        command: &Command,
        expected: usize,
        waited: Duration,
        accepted: &[(usize, Started)],
    ) -> Violation {
        let given = shown(command);
        let limit = seconds(waited);
        let appliers = counted(expected, "server", "servers");
        let expectation = format!("{appliers} to apply command {given} in under {limit}");
        let Some((leader, started)) = accepted.last() else {
            let seen = format!("none of the connected servers accepts it; {}", self.positions());
            return Violation::new(Breach::NOBODY_ACCEPTS, expectation, seen).within(waited);
        };
        let committed = self.applied.committed(started.index);
        let Started { index, term } = *started;
        let put = format!("server {leader} put it at index {index} in term {term}");
        // `start` may have returned an index that is off by one, so look at the neighbours too.
        let neighbours = [started.index.wrapping_sub(1), started.index + 1];
        let misplaced = neighbours.into_iter().find(|index| {
            self.applied.committed(*index).command.as_ref() == Some(command)
                && !accepted.iter().any(|(_, started)| started.index == *index)
        });
        if let Some(index) = misplaced {
            let seen = format!("{put}; it was applied at index {index}");
            return Violation::new(Breach::WRONG_INDEX, expectation, seen);
        }
        // Whether a server has received or sent a message that commits this index.
        let knows =
            |server: &usize| self.known.known_state(*server).commit.is_some_and(|it| index <= it);
        let knowing: Vec<usize> = (0..self.known.servers.len()).filter(knows).collect();
        let (breach, fact) =
            match (&committed.command, self.leader_not_deposed(), self.later_term(term)) {
                (Some(other), ..) if other != command => {
                    (Breach::NEVER_COMMITTED, format!("{} was applied there", shown(other)))
                }
                (_, Some((server, fact)), _) => {
                    let seen = format!("{put}; {fact}");
                    let violation = Violation::new(Breach::LEADER_NOT_DEPOSED, expectation, seen);
                    return violation.within(waited).by(Act::Request(server));
                }
                (.., Some((server, later))) => {
                    let all_answer = self.connected.len() == self.known.servers.len();
                    let breach = if all_answer {
                        Breach::LEADER_REPLACED
                    } else {
                        Breach::LEADER_LOST_WITH_PEER
                    };
                    let but = if all_answer { "" } else { ". Not all servers are connected" };
                    (breach, format!("by now, server {server} has shown term {later}{but}"))
                }
                (None, ..) if expected <= knowing.len() => {
                    let fact = format!(
                        "it is committed, as {} can tell from messages, but nobody has applied it",
                        servers(&knowing)
                    );
                    match self.silent_since_restart(&knowing) {
                        Some((breach, why)) => (breach, format!("{fact}\n{why}")),
                        None => (Breach::NOT_APPLIED_IN_SILENCE, fact),
                    }
                }
                (None, ..) => {
                    let breach = match self.known.committed.holders(*leader, term, index).len() {
                        _ if !self.known.has_fixed_voters => Breach::QUORUM_STUCK,
                        holders if self.known.quorum().is_reached_by(holders) => {
                            Breach::HELD_AND_NOT_COMMITTED
                        }
                        1 if self.known.coverage.is_whole() => Breach::NEVER_SENT,
                        _ => Breach::NEVER_COMMITTED,
                    };
                    self.cause_of(breach, index, "no server has applied that index".to_owned())
                }
                (Some(_), ..) => self.cause_of(Breach::NOT_APPLIED_BY_ALL, index, self.positions()),
            };
        Violation::new(breach, expectation, format!("{put}; {fact}")).within(waited)
    }

    /// The cause if too few servers have applied the entry at `index`. It is `breach`, unless the
    /// messages of the connected servers show another one.
    pub fn cause_of(&self, breach: Breach, index: u64, fact: String) -> (Breach, String) {
        let cause = self.refusing().or_else(|| self.without_snapshot());
        match cause.or_else(|| self.not_delivering(index)) {
            Some((breach, why)) => (breach, format!("{fact}\n{why}")),
            None => (breach, fact),
        }
    }

    /// The violation if all connected servers that have not applied `index` know that it is committed.
    fn not_delivering(&self, index: u64) -> Option<(Breach, String)> {
        let mut late = self.connected.clone();
        late.retain(|server| self.applied.last_applied(*server) < index);
        let knows =
            |server: &usize| self.known.known_state(*server).commit.is_some_and(|it| index <= it);
        if late.is_empty() || !late.iter().all(knows) {
            return None;
        }
        let fact =
            format!("index {index} is committed, as {} can tell from messages", servers(&late));
        let restarted = self.silent_since_restart(&late);
        restarted.or(Some((Breach::NOT_APPLIED_IN_SILENCE, fact)))
    }

    /// The violation if one of these servers began its incarnation with a snapshot, and has applied
    /// nothing since.
    fn silent_since_restart(&self, among: &[usize]) -> Option<(Breach, String)> {
        let first_snapshot = |server: usize| self.known.servers[server].first_snapshot;
        let is_silent =
            |server: &usize| self.silent.contains(server) && first_snapshot(*server) > 0;
        let server = among.iter().copied().find(is_silent)?;
        let fact = format!(
            "server {server} has applied nothing since its restart with a snapshot up to index {}",
            first_snapshot(server)
        );
        Some((Breach::SILENT_AFTER_RESTART, fact))
    }

    /// The violation if a connected server never got the last entry of its leader's snapshot.
    fn without_snapshot(&self) -> Option<(Breach, String)> {
        let (leader, covered) = self.known.snapshot_of_leader()?;
        let lacks = |server: &usize| {
            self.applied.last_applied(*server) < covered && self.known.never_got(*server, covered)
        };
        let server = self.connected.iter().copied().find(lacks)?;
        let fact = format!(
            "server {server} never got index {covered}, which the snapshot of leader {leader} covers"
        );
        Some((Breach::SNAPSHOT_WITHHELD, fact))
    }

    /// Finds a connected server that leads a term, although it has heard from a server of a later
    /// one. Returns this server and the facts.
    fn leader_not_deposed(&self) -> Option<(usize, String)> {
        let seen = |server: usize| (server, self.known.servers[server].shown);
        let seen: Vec<_> = self.connected.iter().copied().map(seen).collect();
        let (other, latest) = seen.iter().max_by_key(|(_, shown)| shown.term)?;
        let (server, leader) = seen.iter().find(|(server, shown)| {
            let met = self.known.known_state(*server).met;
            shown.role == Role::Leader && shown.term < latest.term.min(met)
        })?;
        let fact = format!(
            "server {server} last acted as the leader of term {}, although server {other} has shown term {}",
            leader.term, latest.term
        );
        Some((*server, fact))
    }

    /// The violation and the fact if a connected server always refuses the entries after some index.
    fn refusing(&self) -> Option<(Breach, String)> {
        /// After this many refusals, a leader should have found the index at which the logs differ.
        const TIMES: u32 = 8;
        let refuses = |server: &usize| self.known.known_state(*server).refusals.count >= TIMES;
        let server = self.connected.iter().copied().find(refuses)?;
        let KnownState { refusals, snapshot, .. } = self.known.known_state(server);
        let Refusals { after, count } = refusals;
        let leader_snapshot = self.known.snapshot_of_leader();
        let (breach, why) = if snapshot > 0 && after <= snapshot {
            (Breach::REFUSED_BEHIND_SNAPSHOT, ", which its own snapshot covers")
        } else if leader_snapshot.is_some_and(|(_, covered)| after <= covered) {
            (Breach::SNAPSHOT_WITHHELD, ", which the leader's snapshot covers")
        } else {
            (Breach::REFUSED_AGAIN, "")
        };
        let fact = format!(
            "server {server} has refused {count} AppendEntries in a row; their lowest previous index is {after}{why}"
        );
        Some((breach, fact))
    }

    /// A connected server in a later term than `term`, with that term.
    fn later_term(&self, term: u64) -> Option<(usize, u64)> {
        let terms = self
            .connected
            .iter()
            .copied()
            .map(|server| (server, self.known.known_state(server).term));
        terms.max_by_key(|(_, term)| *term).filter(|(_, later)| term < *later)
    }

    /// Describes the last applied index of each server.
    pub fn positions(&self) -> String {
        let each = (0..self.known.servers.len()).map(|server| {
            let standing = match (self.up.contains(&server), self.connected.contains(&server)) {
                (false, _) => " (crashed)",
                (true, false) => " (cut off)",
                (true, true) => "",
            };
            let index = self.applied.last_applied(server);
            format!("server {server}{standing} has applied up to {index}")
        });
        each.collect::<Vec<_>>().join(", ")
    }
}
