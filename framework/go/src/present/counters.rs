//! A cluster of `rsm` servers, each with a counter, and the clients that submit increments to them.

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};
use std::time::Duration;

use lab_cluster::{Caller, Clients, KvCluster, KvSetup, Lab, Pending};
use lab_report::places::is_submission_file;
use lab_rules::{Act, Breach, Moment, Violation, seconds};
use labapi::KvServer;
use labrpc::ClientEnd;
use labrt_host::{Place, now};
use parking_lot::Mutex;

use super::executions::{Executions, Observation};
use crate::adapter::{self, Server};

/// The limits of MIT's tester: for an increment, and for the other servers to execute it too.
pub(super) const LIMIT: Duration = Duration::from_secs(10);
const CATCH_UP_LIMIT: Duration = Duration::from_secs(25);
/// The pause after each server has refused an increment.
const PAUSE_MS: u64 = 50;

pub(super) const HAS_MAJORITY: &str = "it reaches a majority";

/// The servers. Clones are the same servers.
#[derive(Clone)]
pub(super) struct Counters {
    cluster: KvCluster,
    clients: Clients,
    records: Arc<Records>,
}

struct Records {
    lab: Lab,
    executions: Mutex<Executions>,
    refusals: Mutex<Vec<Refusal>>,
    operation_count: AtomicU64,
    last_leader: AtomicUsize,
}

/// A call of `Submit` that has returned an error.
#[derive(Clone)]
struct Refusal {
    id: u64,
    server: usize,
    client: usize,
    error: String,
    at: Duration,
}

impl Deref for Counters {
    type Target = KvCluster;

    fn deref(&self) -> &KvCluster {
        &self.cluster
    }
}

impl Counters {
    pub(super) fn start(lab: &Lab, setup: KvSetup) -> Self {
        let records = Arc::new(Records {
            lab: lab.clone(),
            executions: Mutex::default(),
            refusals: Mutex::default(),
            operation_count: AtomicU64::new(0),
            last_leader: AtomicUsize::new(0),
        });
        // The lab owns the servers, so a strong reference would be a cycle.
        let known = Arc::downgrade(&records);
        let make_server = move |peers, server, persister, snapshot_above| -> Arc<dyn KvServer> {
            let known = known.clone();
            known.upgrade().inspect(|records| records.executions.lock().start(server));
            let watcher = move |call, count, place: Place| {
                let Some(records) = known.upgrade() else { return };
                let source = is_submission_file(place.file()).then(|| place.to_string());
                let seen = Observation { server, call, count, at: now(), source };
                let check = records.executions.lock().see(seen);
                records.lab.check(check);
            };
            Arc::new(Server::rsm(peers, server, persister, snapshot_above, watcher))
        };
        let cluster = lab.kv_cluster_from(setup, Arc::new(make_server));
        Self { clients: Clients::for_group(&cluster), cluster, records }
    }

    /// Lets a new client do `work` while the scenario goes on. `what` names it in failure messages.
    pub(super) fn begin<T: Send + 'static>(
        &self,
        what: &str,
        work: impl FnOnce(&mut Submitter) -> T + Send + 'static,
    ) -> Pending<T> {
        let (client, ends) = self.add_client_with_ends();
        let number = client.0;
        self.connect_client(number, &self.everyone());
        let counters = self.clone();
        Pending::start(self.clients.clone(), number, what, Breach::SUBMIT_HANGS, move || {
            let clients = counters.clients.clone();
            let connection = move || Connection { counters, client: number, ends };
            work(&mut Submitter(Caller::new(&clients, client, Breach::SUBMIT_HANGS, connection)))
        })
    }

    /// Calls `Submit` of `server` once. The result tells whether it has returned `OK`.
    pub(super) fn begin_submit(&self, server: usize) -> Pending<bool> {
        self.begin("`Submit`", move |client| client.submit(server))
    }

    /// Lets one client make `count` increments at these servers, one after the other.
    pub(super) fn begin_increments(&self, among: &[usize], count: usize) -> Pending<()> {
        let among = among.to_vec();
        self.begin("an increment", move |client| (0..count).for_each(|_| client.increment(&among)))
    }

    /// Makes `count` increments at these servers, and waits until each has executed them.
    pub(super) fn increment(&self, among: &[usize], count: usize) {
        self.begin_increments(among, count).finish(LIMIT, HAS_MAJORITY);
        self.check_caught_up(among);
    }

    pub(super) fn count(&self, server: usize) -> u64 {
        self.records.executions.lock().count(server)
    }

    /// Waits until each of `servers` has executed every operation that any server has.
    pub(super) fn check_caught_up(&self, servers: &[usize]) {
        let total = || self.records.executions.lock().total();
        let behind = || servers.iter().copied().find(|it| self.count(*it) < total());
        let is_done = || behind().is_none();
        // A new leader learns that an entry of an earlier term is committed only with one of its own.
        while !self.wait_until(Duration::from_secs(2), 10, is_done)
            && self.count(self.leader_within(LIMIT, servers)) < total()
        {
            self.begin_increments(servers, 1).finish(LIMIT, HAS_MAJORITY);
        }
        self.wait_until(CATCH_UP_LIMIT, 10, is_done);
        if let Some(server) = behind() {
            let limit = seconds(CATCH_UP_LIMIT);
            let violation = Violation::new(
                Breach::STATE_MACHINE_BEHIND,
                format!("the counter of server {server} to reach {} in under {limit}", total()),
                format!("it is {}", self.count(server)),
            );
            self.fail_with(violation.within(CATCH_UP_LIMIT).by(Act::Nothing(server)));
        }
    }

    /// Runs `work` with the current leader. If that keeps its leadership, it must not refuse an operation
    /// that it has executed at least `grace` before. With no grace, it must refuse none that it executes.
    pub(super) fn under_one_leader(&self, grace: Option<Duration>, work: impl FnOnce(usize)) {
        let leader = self.leader();
        let state = self.state(leader);
        self.records.refusals.lock().clear();
        work(leader);
        if self.state(leader) != state {
            return;
        }
        let refusals = self.records.refusals.lock().clone();
        for refusal in refusals.iter().filter(|it| it.server == leader) {
            let executed = self.records.executions.lock().time_of(leader, refusal.id);
            if let Some(at) = executed.filter(|at| grace.is_none_or(|it| *at + it < refusal.at)) {
                self.fail_with(refusal.violation(at));
            }
        }
    }
}

impl Refusal {
    fn violation(&self, executed: Duration) -> Violation {
        let Self { id, server, client, ref error, at } = *self;
        Violation::new(
            if executed < at { Breach::RESULT_MISSED } else { Breach::SUBMIT_GIVES_UP },
            format!(
                "the result of operation {id}, which leader {server} executed at {}",
                seconds(executed)
            ),
            format!("`Submit` returned `{error}` at {}, in the same term", seconds(at)),
        )
        .by(Act::Answer { client, until: at + Duration::from_millis(1) })
        .recalling([Moment::Client(client, at)])
    }
}

/// A client of the counters.
pub(super) struct Submitter(Caller<Connection>);

/// The part of a client that runs on its machine.
struct Connection {
    counters: Counters,
    client: usize,
    ends: Vec<ClientEnd>,
}

/// Whether `Submit` has returned `OK`, or else the violation that its result shows.
type Outcome = Result<bool, Violation>;

impl Submitter {
    /// Calls `Submit` of `server` once, and returns whether it has returned `OK`.
    pub(super) fn submit(&mut self, server: usize) -> bool {
        self.call(format!("`Submit` on server {server}"), move |it| it.submit(server))
    }

    /// Tries these servers in turn, until one returns `OK`.
    pub(super) fn increment(&mut self, among: &[usize]) {
        let among = among.to_vec();
        self.call("an increment".to_owned(), move |it| it.increment(&among));
    }

    fn call(
        &mut self,
        what: String,
        work: impl FnOnce(&Connection) -> Outcome + Send + 'static,
    ) -> bool {
        let work = move |it: &mut Connection| (work(it), it.counters.clone());
        let describe = |(outcome, _): &(Outcome, Counters)| {
            if *outcome == Ok(false) { "no result" } else { "OK" }.to_owned()
        };
        let request = what.replace('`', "");
        let (outcome, counters) =
            self.0.call_and_show(request, what, Breach::SUBMIT_HANGS, work, describe);
        let answer = Act::Answer { client: self.0.number, until: now() };
        outcome.unwrap_or_else(|violation| counters.fail_with(violation.by(answer)))
    }
}

impl Connection {
    fn submit(&self, server: usize) -> Outcome {
        let records = &self.counters.records;
        let id = 1 + records.operation_count.fetch_add(1, Relaxed);
        match adapter::submit(&self.ends[server], id) {
            Some(Ok(result)) => {
                records.executions.lock().check_result(server, id, result)?;
                records.last_leader.store(server, Relaxed);
                return Ok(true);
            }
            Some(Err(error)) => {
                records.refusals.lock().push(Refusal {
                    id,
                    server,
                    client: self.client,
                    error,
                    at: now(),
                });
            }
            None => {}
        }
        Ok(false)
    }

    fn increment(&self, among: &[usize]) -> Outcome {
        loop {
            let first = self.counters.records.last_leader.load(Relaxed);
            let (earlier, later) = among.split_at(among.partition_point(|it| *it < first));
            for &server in later.iter().chain(earlier) {
                if self.submit(server)? {
                    return Ok(true);
                }
            }
            self.counters.sleep_ms(PAUSE_MS);
        }
    }
}
