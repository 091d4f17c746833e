//! Submits commands to the cluster, and waits until enough servers have applied them.

use lab_rules::applied::{Command, Committed};
use lab_rules::{Act, Breach, Standstill, Violation, counted, servers, shown};
use labapi::Started;
use labrt::time::{Duration, Instant};
use labrt_host::now;

use super::cluster::Cluster;
use crate::core::findings::Findings;

const AGREEMENT_LIMIT: Duration = Duration::from_secs(10);
/// How long one attempt waits before the command is submitted again.
const ATTEMPT_LIMIT: Duration = Duration::from_secs(2);
/// After one server has accepted a command, the others are asked only for this time. It must be
/// shorter than an election: a new leader may already have the command, and would commit it twice.
const OTHERS_LIMIT: Duration = Duration::from_millis(20);
const WAIT_LIMIT: Duration = Duration::from_secs(30);

/// Whether a command is submitted again after a server has accepted it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Retries {
    No,
    Yes,
}

impl Cluster {
    /// The command at `index`, and the servers that have applied it.
    pub fn committed(&self, index: u64) -> Committed {
        self.applied().committed(index)
    }

    /// Checks that no server has applied a command at `index` or later; `why` gives the reason.
    /// No-op entries do not count.
    pub fn check_not_committed(&self, index: u64, why: &str) {
        for index in index..=self.applied().max_index() {
            let Committed { servers: by, command } = self.committed(index);
            if let Some(command) = command.filter(|command| !command.is_empty()) {
                self.fail_by(
                    Act::Applied { server: by[0], index },
                    Breach::COMMITTED_BY_MINORITY,
                    format!("nothing applied at index {index}: {why}"),
                    format!("{} applied {} there", servers(&by), shown(&command)),
                );
            }
        }
    }

    /// Gives `command` to the cluster, and waits until at least `expected` servers have applied it.
    /// Returns its index. If no server accepts the command, it is submitted again.
    pub fn one(&self, command: &Command, expected: usize) -> u64 {
        self.submit_until_applied(command, expected, Retries::No, AGREEMENT_LIMIT)
    }

    /// Like [`Cluster::one`], but submits the command again if it is not committed after two
    /// seconds. So the cluster may commit it more than once.
    pub fn one_with_retry(&self, command: &Command, expected: usize) -> u64 {
        self.submit_until_applied(command, expected, Retries::Yes, AGREEMENT_LIMIT)
    }

    /// Like [`Cluster::one_with_retry`], with a random command.
    pub fn agree(&self, expected: usize) -> u64 {
        self.one_with_retry(&self.random_command(), expected)
    }

    /// Like [`Cluster::agree`], but waits for `limit` instead of ten seconds.
    pub fn agree_within(&self, limit: Duration, expected: usize) -> u64 {
        self.one_within(limit, &self.random_command(), expected)
    }

    /// Like [`Cluster::one_with_retry`], but waits for `limit` instead of ten seconds.
    pub fn one_within(&self, limit: Duration, command: &Command, expected: usize) -> u64 {
        self.submit_until_applied(command, expected, Retries::Yes, limit)
    }

    /// Fails if a leader keeps its term for `limit`, and a server still lacks an entry that this
    /// leader had applied before. The check submits no command, because a new entry or snapshot can
    /// hide that a follower is stuck. All servers must be up and connected.
    pub fn check_catches_up_in_silence(&self, limit: Duration) {
        // Try several leaders: right after a fault, the first one may be about to be replaced.
        const LEADERS_MAX: usize = 3;
        // Skip the check after one such wait has timed out. More could take the test beyond its
        // time limit.
        let has_waited =
            |findings: &Findings| findings.warnings.iter().any(Violation::is_while_idle);
        if self
            .referee()
            .with_findings(|findings| !findings.setup.has_own_limits && has_waited(findings))
        {
            return;
        }
        for _ in 0..LEADERS_MAX {
            if self.catches_up_under_one_leader(limit) {
                break;
            }
        }
    }

    /// Runs the check under the current leader. Returns `false` if that leader was replaced first.
    fn catches_up_under_one_leader(&self, limit: Duration) -> bool {
        let leader = self.leader_within(limit, &self.everyone());
        let state = self.state(leader);
        let index = self.applied().last_applied(leader);
        let behind = || self.all().find(|server| self.applied().last_applied(*server) < index);
        let is_replaced = || self.state(leader) != state || !state.is_some_and(|it| it.is_leader);
        if self.wait_until(limit, 50, || behind().is_none() || is_replaced()) {
            return behind().is_none();
        }
        let Some(server) = behind() else { return true };
        // A new leader may announce a commit index below its last applied index, until it commits
        // an entry of its own term.
        if let Some((term, announced)) =
            self.checkers().look_up(|known| known.announced_by_new_leader(leader))
            && state.is_some_and(|it| it.term == term)
            && self.all().all(|server| announced <= self.applied().last_applied(server))
        {
            return true;
        }
        let reached = self.applied().last_applied(server);
        let fact = format!("server {server} has applied only up to index {reached}");
        let (breach, fact) =
            self.at_standstill(|it| it.cause_of(Breach::NOT_APPLIED_BY_ALL, index, fact));
        let expected = format!("all servers to apply index {index}, as leader {leader} has");
        self.report(Violation::new(breach, expected, fact).within(limit).while_idle());
        true
    }

    /// Checks that each server can still win an election, replicate a command and apply it. All
    /// servers must be up. They end connected.
    pub fn check_each_leads(&self) {
        self.lead_in_turn(|majority| {
            self.agree_within(2 * AGREEMENT_LIMIT, majority.len());
        });
    }

    /// Calls [`Cluster::agree`] this number of times, and returns the last index.
    pub fn agree_times(&self, times: u64, expected: usize) -> u64 {
        (0..times).fold(0, |_, _| self.agree(expected))
    }

    /// Like [`Cluster::one`], and checks that this is command `number` of the log, from 1. Only no-op
    /// entries may move it to a later index.
    pub fn one_at(&self, number: u64, command: &Command, expected: usize) -> u64 {
        let got = self.one(command, expected);
        let index = number + self.applied().blanks_before(got);
        if got != index {
            self.fail(
                Breach::WRONG_INDEX,
                format!("command {} committed at index {index}", shown(command)),
                format!("it was applied at index {got}"),
            );
        }
        got
    }

    /// Checks that index `later` is above `earlier`. Its command was submitted after `earlier` was
    /// applied.
    pub fn check_follows(&self, later: u64, earlier: u64) {
        if later <= earlier {
            self.fail(
                Breach::WRONG_INDEX,
                format!("a command given after index {earlier} was applied to have a later index"),
                format!("it was applied at index {later}"),
            );
        }
    }

    fn submit_until_applied(
        &self,
        command: &Command,
        expected: usize,
        retries: Retries,
        limit: Duration,
    ) -> u64 {
        let begin = Instant::now();
        let mut all: Vec<(usize, Started)> = Vec::new();
        while begin.elapsed() < limit {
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
            if retries == Retries::No {
                break;
            }
        }
        let waited = begin.elapsed();
        self.fail_with(self.at_standstill(|it| it.no_agreement(command, expected, waited, &all)))
    }

    fn at_standstill<T>(&self, judge: impl FnOnce(Standstill<'_>) -> T) -> T {
        let up = self.all().filter(|server| self.is_up(*server)).collect();
        let silent = self.all().filter(|server| self.status(*server).applied.is_none()).collect();
        let applied = self.applied();
        let connected = self.connected();
        self.checkers().look_up(|known| judge(Standstill { known, applied, up, connected, silent }))
    }

    /// Gives `command` to all connected servers, and returns those that accepted it. A deposed
    /// leader may accept it too, so the order of the result means nothing.
    fn submit(&self, command: &Command) -> Vec<(usize, Started)> {
        let mut accepted = Vec::new();
        let mut first_asked = now();
        for server in (1..=self.len()).map(|steps| self.after(0, steps)) {
            if accepted.is_empty() {
                first_asked = now();
            } else if first_asked + OTHERS_LIMIT < now() {
                break; // The machine is overloaded, and an election may have happened.
            }
            if self.is_connected(server)
                && let Some(started) = self.start(server, command)
            {
                accepted.push((server, started));
            }
        }
        accepted
    }

    /// Waits until at least `expected` servers have applied `index`, and returns the command there.
    /// If `in_term` names a term, returns `None` as soon as a server is in another term.
    pub fn wait(&self, index: u64, expected: usize, in_term: Option<u64>) -> Option<Command> {
        let is_over = || in_term.is_some_and(|term| self.has_left_term(term));
        let is_applied = || expected <= self.committed(index).servers.len();
        if !self.wait_until(WAIT_LIMIT, 20, || is_applied() || is_over()) {
            let is_committed = self.committed(index).command.is_some();
            let breach =
                if is_committed { Breach::NOT_APPLIED_BY_ALL } else { Breach::NEVER_COMMITTED };
            let (breach, seen) =
                self.at_standstill(|it| it.cause_of(breach, index, it.positions()));
            let expected =
                format!("{} to apply index {index}", counted(expected, "server", "servers"));
            let catches_up = || {
                let leader = self.leader_now(&self.committed(index).servers);
                leader.and_then(|leader| self.start(leader, &self.random_command())).is_some()
                    && self.wait_until(ATTEMPT_LIMIT, 20, is_applied)
            };
            let violation = Violation::new(breach, expected, seen).within(WAIT_LIMIT);
            self.fail_with(self.referee().classify_lag(violation, catches_up));
        }
        if is_applied() { self.committed(index).command } else { None }
    }
}
