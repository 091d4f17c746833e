//! The diagnosis when a cluster does not agree in time: what its messages show of the cause.

use labapi::Started;
use labrt::time::Duration;

use crate::cluster::{Cluster, Command};
use crate::role::Role;
use crate::rules::{
    Act, Breach, KnownState, Observations, Refusals, Violation, counted, seconds, servers, shown,
};

impl Cluster {
    pub(crate) fn no_agreement(
        &self,
        command: &Command,
        expected: usize,
        waited: Duration,
        accepted: &[(usize, Started)],
    ) -> ! {
        let (given, limit) = (shown(command), seconds(waited));
        let appliers = counted(expected, "server", "servers");
        let expectation = format!("{appliers} to apply command {given} in under {limit}");
        let Some((leader, started)) = accepted.last() else {
            let seen = format!("none of the connected servers accepts it; {}", self.positions());
            self.fail_after(waited, Breach::NOBODY_ACCEPTS, expectation, seen);
        };
        let committed = self.committed(started.index);
        let Started { index, term } = *started;
        let put = format!("server {leader} put it at index {index} in term {term}");
        // The index may be off by one. Then the command is next to its place.
        let neighbours = [started.index.wrapping_sub(1), started.index + 1];
        let misplaced = neighbours.into_iter().find(|index| {
            self.committed(*index).command.as_ref() == Some(command)
                && !accepted.iter().any(|(_, started)| started.index == *index)
        });
        if let Some(index) = misplaced {
            let seen = format!("{put}; it was applied at index {index}");
            self.fail(Breach::WRONG_INDEX, expectation, seen);
        }
        // Whether a server has received or sent a message that commits this index.
        let knows = |server: &usize| self.known_state(*server).commit.is_some_and(|it| index <= it);
        let knowing: Vec<usize> = self.all().filter(knows).collect();
        let (breach, fact) =
            match (&committed.command, self.leader_not_deposed(), self.later_term(term)) {
                (Some(other), ..) if other != command => {
                    (Breach::NEVER_COMMITTED, format!("{} was applied there", shown(other)))
                }
                (_, Some((server, fact)), _) => {
                    let seen = format!("{put}; {fact}");
                    let violation = Violation::new(Breach::LEADER_NOT_DEPOSED, expectation, seen);
                    self.fail_with(violation.within(waited).by(Act::Request(server)))
                }
                (.., Some((server, later))) => {
                    let all_answer = self.connected().len() == self.len();
                    let breach = if all_answer {
                        Breach::LEADER_REPLACED
                    } else {
                        Breach::LEADER_LOST_WITH_PEER
                    };
                    let but = if all_answer { "" } else { ". Not all servers are connected" };
                    (breach, format!("by now, server {server} is in term {later}{but}"))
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
                    let holders =
                        |known: &Observations| known.committed.holders(*leader, term, index);
                    let reads_all = self.checkers().look_up(|known| known.coverage.is_whole());
                    let breach = match self.checkers().look_up(holders).len() {
                        holders if self.quorum().is_reached_by(holders) => {
                            Breach::HELD_AND_NOT_COMMITTED
                        }
                        1 if reads_all => Breach::NEVER_SENT,
                        _ => Breach::NEVER_COMMITTED,
                    };
                    self.cause_of(breach, index, "no server has applied that index".to_owned())
                }
                (Some(_), ..) => self.cause_of(Breach::NOT_APPLIED_BY_ALL, index, self.positions()),
            };
        self.fail_after(waited, breach, expectation, format!("{put}; {fact}"))
    }

    /// The cause if too few servers have applied the entry at `index`. It is `breach`, unless the
    /// messages of the connected servers show another one.
    pub(crate) fn cause_of(&self, breach: Breach, index: u64, fact: String) -> (Breach, String) {
        let cause = self.refusing().or_else(|| self.without_snapshot());
        match cause.or_else(|| self.not_delivering(index)) {
            Some((breach, why)) => (breach, format!("{fact}\n{why}")),
            None => (breach, fact),
        }
    }

    /// The breach if all connected servers that have not applied `index` know that it is committed.
    fn not_delivering(&self, index: u64) -> Option<(Breach, String)> {
        let mut late = self.connected();
        late.retain(|server| self.applied().last_applied(*server) < index);
        let knows = |server: &usize| self.known_state(*server).commit.is_some_and(|it| index <= it);
        if late.is_empty() || !late.iter().all(knows) {
            return None;
        }
        let fact =
            format!("index {index} is committed, as {} can tell from messages", servers(&late));
        let restarted = self.silent_since_restart(&late);
        restarted.or(Some((Breach::NOT_APPLIED_IN_SILENCE, fact)))
    }

    /// The breach if one of these servers began its incarnation with a snapshot, and has delivered nothing
    /// since.
    fn silent_since_restart(&self, among: &[usize]) -> Option<(Breach, String)> {
        let first_snapshot =
            |server: usize| self.checkers().look_up(|known| known.servers[server].first_snapshot);
        let is_silent =
            |server: &usize| self.status(*server).applied.is_none() && 0 < first_snapshot(*server);
        let server = among.iter().copied().find(is_silent)?;
        let fact = format!(
            "server {server} has delivered nothing since its restart with a snapshot up to index {}",
            first_snapshot(server)
        );
        Some((Breach::SILENT_AFTER_RESTART, fact))
    }

    /// The breach if a connected server never got the last entry of its leader's snapshot.
    fn without_snapshot(&self) -> Option<(Breach, String)> {
        let (leader, covered) = self.checkers().look_up(Observations::snapshot_of_leader)?;
        let lacks = |server: &usize| {
            self.applied().last_applied(*server) < covered
                && self.checkers().look_up(|known| known.never_got(*server, covered))
        };
        let server = self.connected().into_iter().find(lacks)?;
        let fact = format!(
            "server {server} never got index {covered}, which the snapshot of leader {leader} covers"
        );
        Some((Breach::SNAPSHOT_WITHHELD, fact))
    }

    /// Finds a connected server that leads a term, although it has heard from a server of a later
    /// one. Returns this server and the facts.
    fn leader_not_deposed(&self) -> Option<(usize, String)> {
        let seen = |server| (server, self.checkers().shown(server));
        let seen: Vec<_> = self.connected().into_iter().map(seen).collect();
        let (other, latest) = seen.iter().max_by_key(|(_, shown)| shown.term)?;
        let (server, leader) = seen.iter().find(|(server, shown)| {
            let met = self.known_state(*server).met;
            shown.role == Role::Leader && shown.term < latest.term.min(met)
        })?;
        let fact = format!(
            "server {server} last acted as the leader of term {}, although server {other} is in term {}",
            leader.term, latest.term
        );
        Some((*server, fact))
    }

    /// The breach and the fact if a connected server always refuses the entries after some index.
    fn refusing(&self) -> Option<(Breach, String)> {
        /// After so many tries, a leader should have found the index at which the logs differ.
        const TIMES: u32 = 8;
        let refuses = |server: &usize| TIMES <= self.known_state(*server).refusals.count;
        let server = self.connected().into_iter().find(refuses)?;
        let KnownState { refusals, snapshot, .. } = self.known_state(server);
        let Refusals { after, count } = refusals;
        let of_leader = self.checkers().look_up(Observations::snapshot_of_leader);
        let (breach, why) = if 0 < snapshot && after <= snapshot {
            (Breach::REFUSED_BEHIND_SNAPSHOT, ", which its own snapshot covers")
        } else if of_leader.is_some_and(|(_, covered)| after <= covered) {
            (Breach::SNAPSHOT_WITHHELD, ", which the leader's snapshot covers")
        } else {
            (Breach::REFUSED_AGAIN, "")
        };
        let fact = format!(
            "server {server} has refused entries {count} times: the leader went back to index {after}{why}"
        );
        Some((breach, fact))
    }

    /// A connected server in a later term than `term`, with that term.
    fn later_term(&self, term: u64) -> Option<(usize, u64)> {
        let terms =
            self.connected().into_iter().map(|server| (server, self.known_state(server).term));
        terms.max_by_key(|(_, term)| *term).filter(|(_, later)| term < *later)
    }

    /// The last applied index of each server, in words.
    pub(crate) fn positions(&self) -> String {
        let each = self.all().map(|server| {
            let standing = match (self.is_up(server), self.is_connected(server)) {
                (false, _) => " (crashed)",
                (true, false) => " (cut off)",
                (true, true) => "",
            };
            let index = self.applied().last_applied(server);
            format!("server {server}{standing} has applied up to {index}")
        });
        each.collect::<Vec<_>>().join(", ")
    }
}
