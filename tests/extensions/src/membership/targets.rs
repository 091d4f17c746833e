//! Gives target configurations to leaders while commands flow, and waits until one has settled.
//!
//! A *target* is the set of voters that the test passes to `change_voters`. It has *settled* when
//! `voters_at` returns only that set, and all its servers have applied a later command.

use std::time::Duration;

use lab_harness::Quorum;
use lab_harness::cluster::{Cluster, Command};
use lab_harness::random::Random;
use lab_harness::rules::voters::{ServerSet, in_words, members};
use lab_harness::rules::{Act, Breach, Violation, seconds, servers};
use labapi::extensions::{Declined, Voters};
use labrt_host::now;
use rand::seq::SliceRandom;

use crate::progress::states;
use crate::tenure::Tenure;

/// The pause between two calls of `change_voters`. The test repeats the call, so a design may make
/// only one change for each.
const CALL_GAP_MS: u64 = 20;
const COMMAND_GAP: Duration = Duration::from_millis(100);
const BURST_MAX: u32 = 10;

/// A settled configuration and its leader. The voters must not change until the next target. Each
/// voter already uses this configuration, whether changes take effect when appended or when
/// applied.
pub(crate) struct Settled {
    pub(crate) voters: ServerSet,
    pub(crate) tenure: Tenure,
}

impl Settled {
    pub(crate) fn followers(&self) -> Vec<usize> {
        Vec::from_iter(self.without(self.tenure.leader))
    }

    pub(crate) fn bare_majority(&self, random: &mut Random) -> Vec<usize> {
        let mut majority = Vec::from_iter(self.voters.clone());
        majority.shuffle(random);
        majority.truncate(Quorum::new(majority.len()).size());
        majority
    }

    /// The non-voters.
    pub(crate) fn spares(&self, cluster: &Cluster) -> Vec<usize> {
        outside_of(cluster, &Vec::from_iter(self.voters.clone()))
    }

    pub(crate) fn with(&self, server: usize) -> ServerSet {
        &self.voters | &ServerSet::from([server])
    }

    pub(crate) fn without(&self, server: usize) -> ServerSet {
        &self.voters - &ServerSet::from([server])
    }
}

pub(crate) fn outside_of(cluster: &Cluster, side: &[usize]) -> Vec<usize> {
    cluster.all().filter(|server| !side.contains(server)).collect()
}

/// A command that a leader has accepted.
pub(crate) struct Accepted {
    pub(crate) by: Tenure,
    pub(crate) index: u64,
    pub(crate) at: Duration,
    command: Command,
}

impl Accepted {
    fn start(cluster: &Cluster, leader: usize) -> Option<Self> {
        let command = cluster.random_command();
        let started = cluster.start(leader, &command)?;
        Some(Self {
            by: Tenure { leader, term: started.term },
            index: started.index,
            at: now(),
            command,
        })
    }

    /// The servers that have applied this command.
    pub(crate) fn delivered_by(&self, cluster: &Cluster) -> ServerSet {
        let committed = cluster.committed(self.index);
        if committed.command.as_ref() == Some(&self.command) {
            committed.servers.into_iter().collect()
        } else {
            ServerSet::new()
        }
    }
}

/// Acts as the cluster's operator: gives commands, and perhaps a target, to each server of `side`
/// that claims to lead.
pub(crate) struct Operator<'a> {
    cluster: &'a Cluster,
    side: Vec<usize>,
    target: Option<ServerSet>,
    /// The servers that claimed to lead at the last poll, sorted by term.
    pub(crate) leaders: Vec<Tenure>,
    /// The last result of `change_voters`, and the leader that returned it.
    answer: Option<(Tenure, Result<(), Declined>)>,
    pub(crate) commands: Vec<Accepted>,
    /// The size of the next burst of commands. Bursts and pauses grow, because one design needs
    /// many commands for a new snapshot, and another needs a pause.
    burst: u32,
    burst_due: Duration,
    look_due: Duration,
}

impl<'a> Operator<'a> {
    pub(crate) fn new(cluster: &'a Cluster, side: &[usize], target: Option<&ServerSet>) -> Self {
        let (leaders, answer, commands, burst_due, look_due) = Default::default();
        let side = side.to_vec();
        let target = target.cloned();
        Self { cluster, side, target, leaders, answer, commands, burst: 1, burst_due, look_due }
    }

    /// Gives the first command only after this `time`.
    pub(crate) fn with_commands_after(self, time: Duration) -> Self {
        Self { burst_due: now() + time, ..self }
    }

    /// Makes the calls that are due.
    pub(crate) fn call(&mut self) {
        let cluster = self.cluster;
        if self.look_due <= now() {
            self.look_due = now() + COMMAND_GAP;
            self.leaders =
                self.side.iter().filter_map(|it| Tenure::observe(cluster, *it)).collect();
            self.leaders.sort_by_key(|tenure| tenure.term);
        }
        if let Some(target) = &self.target {
            for tenure in &self.leaders {
                self.answer = cluster.change_voters(tenure.leader, target).map(|it| (*tenure, it));
            }
        }
        if self.burst_due <= now() && !self.leaders.is_empty() {
            for tenure in &self.leaders {
                self.commands.extend(
                    (0..self.burst).filter_map(|_| Accepted::start(cluster, tenure.leader)),
                );
            }
            self.burst_due = now() + COMMAND_GAP * self.burst;
            self.burst = BURST_MAX.min(self.burst + 1);
        }
    }

    /// Keeps making calls until `is_done` returns true, at most for `limit`. Returns whether it
    /// did.
    pub(crate) fn work_until(
        &mut self,
        limit: Duration,
        mut is_done: impl FnMut(&mut Self) -> bool,
    ) -> bool {
        let end = now() + limit;
        loop {
            self.call();
            self.cluster.sleep_ms(CALL_GAP_MS);
            if is_done(self) {
                return true;
            }
            if end <= now() {
                return false;
            }
        }
    }

    pub(crate) fn work_for(&mut self, time: Duration) {
        self.work_until(time, |_| false);
    }
}

/// Gives `target` to the leader until the target has settled, or fails the test. `limit` is the
/// time limit for an agreement, and each server that joins or leaves adds as much. No other thread
/// may set targets.
pub(crate) fn settle_target(cluster: &Cluster, target: &ServerSet, limit: Duration) -> Settled {
    cluster.describe_phase(&format!("the cluster must reach the target configuration {target:?}"));
    let limit = limit * (1 + (&members(&cluster.voters()) ^ target).len() as u32);
    let alone = Voters::from(target.clone());
    // `proof` is a command that the leader accepts after `target` was reached. A change toward an
    // earlier target may still be in the log, but not after this command.
    let mut proof: Option<Accepted> = None;
    let mut operator = Operator::new(cluster, &cluster.everyone(), Some(target));
    let is_settled = operator.work_until(limit, |operator| {
        let Some((tenure, answer)) = operator.answer else { return false };
        check_implemented(cluster, tenure, answer);
        let is_reached = cluster.voters() == alone && target.contains(&tenure.leader);
        proof.take_if(|it| !is_reached || it.by != tenure || cluster.voters_at(it.index) != alone);
        if proof.is_none() && is_reached && answer.is_ok() {
            proof = Accepted::start(cluster, tenure.leader).filter(|it| it.by == tenure);
        }
        proof.as_ref().is_some_and(|it| {
            it.delivered_by(cluster).is_superset(target)
                && cluster.voters_at(it.index) == alone
                && tenure.holds(cluster)
        })
    });
    match proof {
        Some(proof) if is_settled => {
            cluster.expect_voters_to_stay(target);
            Settled { voters: target.clone(), tenure: proof.by }
        }
        _ => cluster.fail_with(not_settled(&operator, target, proof, limit).within(limit)),
    }
}

/// Fails the test if the leader's `answer` shows that `change_voters` is not implemented.
fn check_implemented(cluster: &Cluster, tenure: Tenure, answer: Result<(), Declined>) {
    if answer == Err(Declined::Unsupported) && tenure.holds(cluster) {
        let expected = format!("leader {} to change the voters", tenure.leader);
        cluster.fail(Breach::NOT_WRITTEN, expected, "its `change_voters` returned `Unsupported`");
    }
}

fn not_settled(
    operator: &Operator<'_>,
    target: &ServerSet,
    proof: Option<Accepted>,
    limit: Duration,
) -> Violation {
    let cluster = operator.cluster;
    let voters = operator.cluster.voters();
    let expected = format!(
        "the cluster to reach the target configuration {target:?} in under {}",
        seconds(limit)
    );
    let reached = format!("the voters are {}", in_words(&voters));
    let Some((Tenure { leader, term }, answer)) = operator.answer.filter(|it| it.0.holds(cluster))
    else {
        return Violation::new(
            Breach::GOAL_NOT_SETTLED,
            expected,
            format!("{reached}; {}", states(cluster)),
        );
    };
    let (breach, fact) = match proof {
        _ if !members(&voters).contains(&leader) => {
            (Breach::REMOVED_LEADER_STAYS, format!("server {leader} leads term {term}"))
        }
        Some(proof) => {
            let late = servers(&Vec::from_iter(target - &proof.delivered_by(cluster)));
            (
                Breach::GOAL_NOT_SETTLED,
                format!("{late} did not apply the command at index {}", proof.index),
            )
        }
        None => (
            Breach::GOAL_NOT_SETTLED,
            format!("`change_voters` of leader {leader} last returned `{answer:?}`"),
        ),
    };
    Violation::new(breach, expected, format!("{reached}, and {fact}")).by(Act::Nothing(leader))
}
