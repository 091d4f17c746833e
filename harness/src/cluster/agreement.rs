//! Agreement: gives commands to the cluster, and waits until enough servers have applied them.

use labapi::Started;
use labrt::time::{Duration, Instant};
use labrt_host::now;

use crate::cluster::{Cluster, Command, Committed};
use crate::role::Role;
use crate::rules::{
    Act, Breach, KnownState, Observations, Refusals, Violation, seconds, servers, shown,
};

const AGREEMENT_LIMIT: Duration = Duration::from_secs(10);
/// How long one attempt waits before the command is submitted again.
const ATTEMPT_LIMIT: Duration = Duration::from_secs(2);
/// After one server has accepted a command, the others are asked only for this time. It must be
/// shorter than an election: a new leader may already have the command, and would commit it twice.
const OTHERS_LIMIT: Duration = Duration::from_millis(20);
const WAIT_LIMIT: Duration = Duration::from_secs(30);

impl Cluster {
    /// The command at `index`, and the servers that have applied it.
    pub fn committed(&self, index: u64) -> Committed {
        self.applied().committed(index)
    }

    /// No server may have applied `index`; `why` gives the reason.
    pub fn check_not_committed(&self, index: u64, why: &str) {
        let Committed { servers: by, command } = self.committed(index);
        if let Some(command) = command {
            self.fail_by(
                Act::Applied { server: by[0], index },
                Breach::COMMITTED_BY_MINORITY,
                format!("nothing applied at index {index}: {why}"),
                format!("{} applied {} there", servers(&by), shown(&command)),
            );
        }
    }

    /// Gives `command` to the cluster, and waits until at least `expected` servers have applied it.
    /// Returns its index. If no server accepts the command, it is submitted again.
    pub fn one(&self, command: &Command, expected: usize) -> u64 {
        self.submit_until_applied(command, expected, false)
    }

    /// Like [`Cluster::one`], but submits the command again if it is not committed after two
    /// seconds. So the cluster may commit it more than once.
    pub fn one_with_retry(&self, command: &Command, expected: usize) -> u64 {
        self.submit_until_applied(command, expected, true)
    }

    /// Like [`Cluster::one_with_retry`], with a random command.
    pub fn agree(&self, expected: usize) -> u64 {
        self.one_with_retry(&self.random_command(), expected)
    }

    /// Calls [`Cluster::agree`] this number of times, and returns the last index.
    pub fn agree_times(&self, times: u64, expected: usize) -> u64 {
        (0..times).fold(0, |_, _| self.agree(expected))
    }

    /// Like [`Cluster::one`], and checks that the index is `index`.
    pub fn one_at(&self, index: u64, command: &Command, expected: usize) {
        let got = self.one(command, expected);
        if got != index {
            self.fail(
                Breach::WRONG_INDEX,
                format!("command {} committed at index {index}", shown(command)),
                format!("it was applied at index {got}"),
            );
        }
    }

    /// A command that was submitted after `earlier` was applied must have a later index.
    pub fn check_follows(&self, later: u64, earlier: u64) {
        if later <= earlier {
            self.fail(
                Breach::WRONG_INDEX,
                format!("a command given after index {earlier} was applied to have a later index"),
                format!("it was applied at index {later}"),
            );
        }
    }

    fn submit_until_applied(&self, command: &Command, expected: usize, retries: bool) -> u64 {
        let begin = Instant::now();
        let mut all: Vec<(usize, Started)> = Vec::new();
        while begin.elapsed() < AGREEMENT_LIMIT {
            let accepted = self.submit(command);
            if accepted.is_empty() {
                self.sleep_ms(50);
                continue;
            }
            let attempt = Instant::now();
            while attempt.elapsed() < ATTEMPT_LIMIT {
                let agreed = accepted.iter().map(|(_, started)| started.index).find(|index| {
                    let committed = self.committed(*index);
                    expected.max(1) <= committed.servers.len()
                        && committed.command.as_ref() == Some(command)
                });
                if let Some(index) = agreed {
                    return index;
                }
                self.sleep_ms(20);
            }
            all.extend(accepted);
            if !retries {
                break;
            }
        }
        self.no_agreement(command, expected, begin.elapsed(), &all)
    }

    /// Gives `command` to all connected servers, and returns those that accepted it. An old leader
    /// may accept it too, so the order means nothing.
    fn submit(&self, command: &Command) -> Vec<(usize, Started)> {
        let mut accepted = Vec::new();
        let mut first_asked = now();
        for server in (1..=self.len()).map(|steps| self.after(0, steps)) {
            if accepted.is_empty() {
                first_asked = now();
            } else if first_asked + OTHERS_LIMIT < now() {
                break; // The machine is late.
            }
            if self.is_connected(server)
                && let Some(started) = self.start(server, command)
            {
                accepted.push((server, started));
            }
        }
        accepted
    }

    fn no_agreement(
        &self,
        command: &Command,
        expected: usize,
        waited: Duration,
        accepted: &[(usize, Started)],
    ) -> ! {
        let (given, limit) = (shown(command), seconds(waited));
        let expectation = format!("{expected} servers to apply command {given} in under {limit}");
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
                    let breach = match all_answer {
                        true => Breach::LEADER_REPLACED,
                        false => Breach::LEADER_LOST_WITH_PEER,
                    };
                    let but = if all_answer { "" } else { ". Not all servers are connected" };
                    (breach, format!("by now, server {server} is in term {later}{but}"))
                }
                (None, ..) if expected <= knowing.len() => {
                    let fact =
                        format!("{} know that it is committed, none applied it", servers(&knowing));
                    match self.silent_since_restart(&knowing) {
                        Some((breach, why)) => (breach, format!("{fact}\n{why}")),
                        None => (Breach::NOT_APPLIED_IN_SILENCE, fact),
                    }
                }
                (None, ..) => {
                    let holders =
                        |known: &Observations| known.committed.holders(*leader, term, index);
                    let breach = match self.checkers().look_up(holders).len() {
                        1 => Breach::NEVER_SENT,
                        holders if self.quorum().is_reached_by(holders) => {
                            Breach::HELD_AND_NOT_COMMITTED
                        }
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
    fn cause_of(&self, breach: Breach, index: u64, fact: String) -> (Breach, String) {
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
        let is_silent = |server: &usize| {
            let delivered = self.status(*server).applied;
            delivered.is_none() && 0 < self.known_state(*server).snapshot
        };
        let server = among.iter().copied().find(is_silent)?;
        let fact = format!(
            "server {server} has delivered nothing since its restart with a snapshot up to index {}",
            self.known_state(server).snapshot
        );
        Some((Breach::SILENT_AFTER_RESTART, fact))
    }

    /// The breach if a connected server misses entries that exist only in another server's
    /// snapshot, and has no such snapshot.
    fn without_snapshot(&self) -> Option<(Breach, String)> {
        let connected = self.connected();
        let snapshot = |server: usize| self.known_state(server).snapshot;
        let sender = connected.iter().copied().max_by_key(|server| snapshot(*server))?;
        let covered = snapshot(sender);
        let lacks = |server: &usize| {
            snapshot(*server) < covered && self.applied().last_applied(*server) < covered
        };
        let server = connected.into_iter().find(lacks)?;
        let fact = format!(
            "server {server} needs the snapshot of server {sender}, which covers index {covered}"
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
            "server {server} acts as the leader of term {}, although server {other} is in term {}",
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
        let (breach, why) = if after < snapshot {
            (Breach::REFUSED_BEHIND_SNAPSHOT, ", which its own snapshot covers")
        } else if self.all().any(|other| after <= self.known_state(other).snapshot) {
            (Breach::SNAPSHOT_WITHHELD, ", which the snapshot of another server covers")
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

    /// Waits until at least `expected` servers have applied `index`, and returns the command there.
    /// If `in_term` names a term, the wait ends with `None` when a server is in another one.
    pub fn wait(&self, index: u64, expected: usize, in_term: Option<u64>) -> Option<Command> {
        let is_over = || in_term.is_some_and(|term| self.has_left_term(term));
        let is_applied = || expected <= self.committed(index).servers.len();
        if !self.wait_until(WAIT_LIMIT, 20, || is_applied() || is_over()) {
            let (breach, seen) = self.cause_of(Breach::NOT_APPLIED_BY_ALL, index, self.positions());
            let expected = format!("{expected} servers to apply index {index}");
            self.fail_after(WAIT_LIMIT, breach, expected, seen);
        }
        self.committed(index).command.filter(|_| is_applied())
    }

    /// The last applied index of each server, in words.
    fn positions(&self) -> String {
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
