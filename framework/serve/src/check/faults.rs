//! The faults of the check. After each fault, the cluster is healed and must make progress.

use std::time::Duration;

use rand::rngs::ChaCha8Rng;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use tokio::time::{Instant, sleep};

use super::clients::ClientHistory;
use crate::cluster::Cluster;
use crate::error::Error;
use crate::output::say;

/// A healed cluster must answer an operation within this time.
pub(super) const PROGRESS_TIMEOUT: Duration = Duration::from_secs(30);
/// How many operations get an answer between two faults.
const ANSWERS_BETWEEN_FAULTS: usize = 40;

#[derive(Clone, Copy, Debug)]
enum Fault {
    /// Clerks then repeat requests that may be in the log already.
    KillLeader,
    KillAny,
    /// Only persisted state survives this fault.
    KillAll,
    /// The old leader still has clients, and must not answer them.
    CutOffLeader,
    /// A server misses writes, and comes back when the leader is gone.
    CutOffFollowerAndKillLeader,
}

/// Each round has these faults, in a random order. So a short check has all kinds too.
const ROUND: [Fault; 7] = [
    Fault::KillLeader,
    Fault::KillLeader,
    Fault::KillLeader,
    Fault::KillAny,
    Fault::KillAll,
    Fault::CutOffLeader,
    Fault::CutOffFollowerAndKillLeader,
];

#[derive(Debug)]
pub(super) struct Faults<'a> {
    cluster: &'a Cluster,
    record: &'a ClientHistory,
    rng: ChaCha8Rng,
    pub(super) kill_count: u32,
    pub(super) cut_count: u32,
}

impl<'a> Faults<'a> {
    pub(super) fn new(cluster: &'a Cluster, record: &'a ClientHistory, seed: u64) -> Self {
        Self { cluster, record, rng: ChaCha8Rng::seed_from_u64(seed), kill_count: 0, cut_count: 0 }
    }

    /// Injects faults until at least `kills` processes have been killed, and leaves the cluster
    /// healed.
    pub(super) async fn run(&mut self, kills: u32) -> Result<(), Error> {
        self.await_progress().await?;
        let mut round = Vec::new();
        while self.kill_count < kills {
            let Some(fault) = round.pop() else {
                round.extend(ROUND);
                round.shuffle(&mut self.rng);
                continue;
            };
            self.inflict(fault).await;
            self.repair()?;
            self.await_progress().await?;
        }
        Ok(())
    }

    async fn inflict(&mut self, fault: Fault) {
        let servers = self.cluster.servers();
        let any = self.rng.random_range(servers.clone());
        let leader = self.cluster.leader().await.unwrap_or(any);
        match fault {
            Fault::KillLeader => self.kill(&[leader]),
            Fault::KillAny => self.kill(&[any]),
            Fault::KillAll => self.kill(&servers.collect::<Vec<_>>()),
            Fault::CutOffLeader => {
                self.cut_off(leader);
                sleep(Duration::from_secs(1)).await;
            }
            Fault::CutOffFollowerAndKillLeader => {
                let follower = (leader + 1) % servers.len();
                self.cut_off(follower);
                self.pause().await;
                self.kill(&[leader]);
                self.cluster.reconnect(follower);
            }
        }
        self.pause().await;
    }

    /// Sleeps for a random time, which may be shorter or longer than an election.
    async fn pause(&mut self) {
        sleep(Duration::from_millis(self.rng.random_range(0..1000))).await;
    }

    fn kill(&mut self, servers: &[usize]) {
        let killed = servers.iter().filter(|server| self.cluster.kill(**server));
        let killed: Vec<String> = killed.map(usize::to_string).collect();
        if !killed.is_empty() {
            self.kill_count += killed.len() as u32;
            self.record_fault(&format!("kill server {}", killed.join(", ")));
        }
    }

    fn cut_off(&mut self, server: usize) {
        self.cluster.cut_off(server);
        self.cut_count += 1;
        self.record_fault(&format!("cut off server {server}"));
    }

    /// Prints a fault with its time on the history's clock, so that a reader can match it with the
    /// evidence of a failure.
    fn record_fault(&self, fault: &str) {
        let seconds = self.record.now().as_secs_f64();
        let answer_count = self.record.answer_count();
        say(format_args!("{seconds:>7.3} s  {fault}, after {answer_count} answers"));
    }

    fn repair(&self) -> Result<(), Error> {
        self.cluster.check_processes()?;
        for server in self.cluster.servers() {
            self.cluster.reconnect(server);
            self.cluster.start(server)?;
        }
        Ok(())
    }

    async fn await_progress(&self) -> Result<(), Error> {
        let mut answer_count = self.record.answer_count();
        let goal = answer_count + ANSWERS_BETWEEN_FAULTS;
        let mut last_answer = Instant::now();
        while answer_count < goal {
            sleep(Duration::from_millis(20)).await;
            self.cluster.check_processes()?;
            if answer_count < self.record.answer_count() {
                answer_count = self.record.answer_count();
                last_answer = Instant::now();
            } else if last_answer.elapsed() > PROGRESS_TIMEOUT {
                return Err(no_progress("no operation got an answer", self.cluster).await);
            }
        }
        Ok(())
    }
}

pub(super) async fn no_progress(fact: &str, cluster: &Cluster) -> Error {
    let leader = match cluster.leader().await {
        Some(leader) => format!("server {leader} says that it leads"),
        None => "no server says that it leads".to_owned(),
    };
    Error::CheckFailed(format!(
        "{fact} for {PROGRESS_TIMEOUT:?}, while all servers were running and connected; {leader}"
    ))
}
