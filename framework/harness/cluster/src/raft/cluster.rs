//! Makes and controls a cluster of Rafts. On top of each Raft, the harness runs a service of its
//! own, which reads the apply channel and makes snapshots.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use lab_messages::INDEX_LIMIT;
use lab_report::evidence::Standing;
use lab_rules::applied::AppliedLog;
use lab_rules::voters::ServerSet;
use lab_rules::{
    Act, Breach, Check, Proposals, ServerIncarnation, SnapshotSource, Violation, shown,
};
use labapi::{ApplyMsg, Raft, State};
use labrpc_host::Delay;
use labrt::thread;
use labrt::time::Duration;
use labrt_host::now;
use parking_lot::Mutex;

use crate::capability::Capability;
use crate::core::events::{AskedFor, ServerEvent};
use crate::core::group::{Group, GroupKind};
use crate::core::lab::{Lab, Net};
use crate::core::state_size::StateSize;
use crate::submission::{ApplyStream, Submission};

/// The delay of a message under the virtual clock. Without a delay, a command would commit at the
/// moment of its submission, and a client that never sleeps would keep the clock from advancing.
const LATENCY_MIN: Duration = Duration::from_micros(100);
const LATENCY_MAX: Duration = Duration::from_millis(2);

/// A group of Rafts. The harness is the service on top of each.
pub type Cluster = Group<Rafts>;

/// The kind of a [`Cluster`].
pub struct Rafts {
    submission: Submission,
    /// The interval of the service's snapshots. `None`: it makes none, and ignores those on the
    /// apply channel.
    snapshots: Option<Interval>,
    /// The voters at index 0. `None`: all servers vote, for the whole run.
    pub(crate) initial_voters: Option<ServerSet>,
    /// The highest index up to which a service has made a snapshot.
    pub(crate) snapshot_max: AtomicU64,
    applied: AppliedLog,
    pub(super) proposals: Mutex<Proposals>,
    /// For each server, the time until which its service pauses after the next apply message.
    busy_until: Mutex<Vec<Duration>>,
    lag: Mutex<ServiceLag>,
}

/// How far the services of the harness are behind their Rafts.
#[derive(Clone, Copy, Debug, Default)]
pub struct ServiceLag {
    /// The time that a service needs for each apply message.
    pub delivery_time: Duration,
    /// A service takes this many more entries before it hands a snapshot to its Raft (rule N9).
    pub snapshot_entries: u64,
}

impl GroupKind for Rafts {
    type Server = dyn Raft;

    fn start(group: &Cluster, server: usize) {
        group.begin_incarnation(server, |who, saved| {
            group.check(group.applied().begin_incarnation(who, &saved.snapshot()));
            let cluster = group.clone();
            move |peers, persister| {
                let make_raft = cluster.shared.kind.submission.make_raft();
                let initial_voters = cluster.shared.kind.initial_voters.clone();
                let Some((raft, deliveries)) = make_raft(peers, server, initial_voters, persister)
                else {
                    let expected = "a server whose voters can change";
                    cluster.fail(
                        Breach::NOT_WRITTEN,
                        expected,
                        "`make_with_voters` returned `None`",
                    )
                };
                let services = raft.services();
                let applier = Applier {
                    cluster,
                    who,
                    raft: raft.clone(),
                    has_delivered: false,
                    due_snapshots: VecDeque::new(),
                };
                (raft, services, Box::new(move || applier.run(deliveries)))
            }
        });
    }

    fn state(raft: &dyn Raft) -> State {
        raft.state()
    }

    fn kill(raft: &dyn Raft) {
        raft.kill();
    }

    fn applied_count(&self) -> u64 {
        self.applied.max_index()
    }
}

impl Lab {
    /// A cluster without snapshots. All servers are connected.
    pub fn cluster(&self, servers: usize, net: Net) -> Cluster {
        self.cluster_with(servers, net, None)
    }

    /// A cluster with a snapshot every ten entries. All servers are connected.
    pub fn snapshotting_cluster(&self, servers: usize, net: Net) -> Cluster {
        self.cluster_with(servers, net, Some(Interval { entries: 10, only: None }))
    }

    /// A cluster whose services make these snapshots. All servers are connected.
    pub fn cluster_with(&self, servers: usize, net: Net, snapshots: Option<Interval>) -> Cluster {
        Cluster::new(self, servers, net, snapshots, None)
    }

    /// A cluster of part 5C, in which only the `initial_voters` vote at first. All servers are connected.
    pub fn cluster_with_voters(
        &self,
        servers: usize,
        initial_voters: ServerSet,
        snapshots: Option<Interval>,
    ) -> Cluster {
        Cluster::new(self, servers, Net::Reliable, snapshots, Some(initial_voters))
    }
}

impl Cluster {
    /// Makes a cluster, starts all servers and connects them. Long delays are on: a call to a
    /// server that cannot be reached fails after up to 7 s.
    pub(crate) fn new(
        lab: &Lab,
        servers: usize,
        net: Net,
        snapshots: Option<Interval>,
        initial_voters: Option<ServerSet>,
    ) -> Self {
        let snapshots = if lab.supports(Capability::Snapshots) { snapshots } else { None };
        let rafts = Rafts {
            submission: lab.submission,
            snapshots,
            initial_voters: initial_voters.clone(),
            snapshot_max: AtomicU64::new(0),
            applied: AppliedLog::new(servers),
            proposals: Mutex::default(),
            busy_until: Mutex::new(vec![Duration::ZERO; servers]),
            lag: Mutex::default(),
        };
        lab.set_network(net, Delay::uniform(LATENCY_MIN, LATENCY_MAX));
        lab.network().set_long_delays(true);
        let cluster = lab.add_group(rafts, None, servers, SnapshotSource::Battery);
        if let Some(initial_voters) = initial_voters {
            cluster.begin_history(initial_voters);
        }
        cluster.all().for_each(|server| cluster.start_server(server));
        cluster.all().for_each(|server| cluster.connect(server));
        cluster
    }

    /// The server that comes `steps` after `server`. The numbers wrap around.
    pub fn after(&self, server: usize, steps: usize) -> usize {
        (server + steps) % self.len()
    }

    /// The next `COUNT` servers after `server`. The numbers wrap around.
    pub fn next_servers<const COUNT: usize>(&self, server: usize) -> [usize; COUNT] {
        std::array::from_fn(|place| self.after(server, place + 1))
    }

    /// The entries that each server has applied.
    pub fn applied(&self) -> &AppliedLog {
        &self.shared.kind.applied
    }

    /// Crashes `server` if it runs, starts it again, and connects it.
    pub fn restart(&self, server: usize) {
        self.start_server(server);
        self.connect(server);
    }

    /// Connects `server` with all connected servers, in both directions.
    pub fn connect(&self, server: usize) {
        self.update(server, |status| status.standing = Standing::Connected);
        self.link(&[server], &self.connected(), true);
    }

    /// Disconnects `server` from all servers, in both directions.
    pub fn disconnect(&self, server: usize) {
        self.link(&[server], &self.everyone(), false);
        self.update(server, |status| {
            if status.standing == Standing::Connected {
                status.standing = Standing::CutOff;
            }
        });
    }

    /// The servers that are connected.
    pub fn connected(&self) -> Vec<usize> {
        self.all().filter(|server| self.is_connected(*server)).collect()
    }

    /// Whether `server` is up and connected.
    pub fn is_connected(&self, server: usize) -> bool {
        self.status(server).standing == Standing::Connected
    }

    /// Makes the service of `server` take one more apply message, and then none until `time` from
    /// now.
    pub fn keep_service_busy(&self, server: usize, time: Duration) {
        self.shared.kind.busy_until.lock()[server] = now() + time;
    }

    /// Lets all services lag from now on.
    pub fn set_service_lag(&self, lag: ServiceLag) {
        *self.shared.kind.lag.lock() = lag;
    }

    /// Checks that the leader has used at most `most` bytes to repair the log of `follower`. It has
    /// used `bytes`, and `what` describes them in the failure message.
    pub fn check_repair(&self, follower: usize, most: u64, bytes: u64, what: &str) {
        self.check(self.checkers().look_up(|it| it.check_repair(follower, most, bytes, what)));
    }

    /// Checks that the saved Raft state stays small in a cluster with snapshots.
    pub fn check_saved_state_bytes(&self) {
        const BYTES_MAX: usize = 2000;
        let expected = format!("a saved log of less than {BYTES_MAX} bytes, with snapshots");
        let measure = StateSize::without_snapshot;
        self.check_size(measure, BYTES_MAX - 1, Breach::LOG_TOO_LARGE, &expected);
    }

    /// Crashes all servers, and then restarts them.
    pub fn crash_and_restart_all(&self) {
        self.all().for_each(|server| self.crash(server));
        self.all().for_each(|server| self.restart(server));
    }
}

/// When a service makes snapshots. It makes them in its apply loop, and does not receive from the
/// apply channel meanwhile (rule N9).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Interval {
    /// The number of entries between two snapshots. 10 means at the indexes 9, 19, 29 and so on.
    pub entries: u64,
    /// The only server whose service makes snapshots; `None`: all do.
    pub only: Option<usize>,
}

/// The harness's service on top of one incarnation of a Raft. It checks each apply message.
struct Applier {
    cluster: Cluster,
    who: ServerIncarnation,
    raft: Arc<dyn Raft>,
    /// Whether the Raft has applied anything in this incarnation.
    has_delivered: bool,
    /// The indexes of the snapshots that the service has not handed over yet.
    due_snapshots: VecDeque<u64>,
}

impl Applier {
    /// Handles apply messages until the Raft closes the channel.
    fn run(mut self, deliveries: ApplyStream) {
        for message in deliveries {
            let applied = self.apply(message);
            self.cluster.check(applied);
            self.has_delivered = true;
            let busy_until = self.cluster.shared.kind.busy_until.lock()[self.who.server];
            let delivery_time = self.cluster.shared.kind.lag.lock().delivery_time;
            let rest = busy_until.saturating_sub(now()).max(delivery_time);
            if !rest.is_zero() {
                thread::sleep(rest);
            }
        }
    }

    /// Hands over each due snapshot that is far enough behind the index `applied`.
    fn hand_over_snapshots(&mut self, applied: u64) {
        let Self { cluster, who, raft, due_snapshots, .. } = self;
        let lag = cluster.shared.kind.lag.lock().snapshot_entries;
        while let Some(&index) = due_snapshots.front()
            && index + lag <= applied
        {
            due_snapshots.pop_front();
            let snapshot = cluster.applied().snapshot(index);
            cluster.emit(who.server, || ServerEvent::Snapshots(index));
            cluster.checkers().snapshot_made(who.server, index, &snapshot);
            cluster.shared.kind.snapshot_max.fetch_max(index, Ordering::SeqCst);
            raft.snapshot(index, snapshot);
            // Check the snapshot's voters now. Otherwise wrong voters would show only if the server
            // crashed before its next snapshot.
            if index == applied {
                cluster.check(cluster.check_voters(&**raft, *who, index, AskedFor::OwnSnapshot));
            }
        }
    }

    fn apply(&mut self, message: ApplyMsg) -> Check {
        let Self { cluster, who, .. } = &*self;
        let server = who.server;
        let snapshots = cluster.shared.kind.snapshots;
        match message {
            ApplyMsg::Snapshot { .. } if snapshots.is_none() => {}
            // MIT's tests accept a log's dummy entry at index 0, except in tests with snapshots.
            ApplyMsg::Command { index: 0, command }
                if snapshots.is_none() && command.is_empty() => {}
            ApplyMsg::Command { index: index @ (0 | INDEX_LIMIT..), .. }
            | ApplyMsg::Snapshot { index: index @ INDEX_LIMIT.., .. } => {
                cluster.emit(server, || ServerEvent::DeliversNoEntry(index));
                return Err(Violation::new(
                    Breach::NO_SUCH_INDEX,
                    format!("server {server} to apply entries of its log; the first index is 1"),
                    format!("it applied index {index}"),
                )
                .by(Act::Now(server)));
            }
            ApplyMsg::Snapshot { index, data, .. } => {
                cluster.update(server, |status| status.applied = Some(index));
                cluster.emit(server, || ServerEvent::DeliversSnapshot(index));
                // As in MIT's tests, the service goes back to an old snapshot, and continues from there.
                if let Err(stale) = cluster.applied().check_not_stale(*who, index) {
                    cluster.referee().report(stale.in_group(&cluster.shared.members));
                }
                cluster.applied().install(*who, index, &data)?;
                cluster.checkers().judge(server, |known| known.applied_snapshot(*who, index));
                cluster.check_voters(&*self.raft, *who, index, AskedFor::Snapshot)?;
                self.due_snapshots.retain(|due| *due <= index);
            }
            ApplyMsg::Command { index, command } => {
                cluster.update(server, |status| status.applied = Some(index));
                cluster.emit(server, || ServerEvent::Delivers(index, shown(&command)));
                cluster.checkers().judge(server, |known| known.applied(*who, index, &command));
                // Record the voters before the entry, so that they are known for each applied
                // index, even after a crash.
                cluster.check_voters(
                    &*self.raft,
                    *who,
                    index,
                    AskedFor::Entry { has_command: !command.is_empty() },
                )?;
                let is_new = cluster.applied().max_index() < index;
                let proposed = is_new.then(|| cluster.check_proposed(server, index, &command));
                let recorded = cluster.applied().record(*who, index, command);
                recorded.map_err(|violation| {
                    let last = cluster.applied().last_applied_in(*who).unwrap_or_default();
                    let is_first = !self.has_delivered;
                    cluster
                        .checkers()
                        .look_up(|it| it.why_out_of_order(violation, *who, last, index, is_first))
                })?;
                // A gap in the order explains a wrong command better, so it is reported first.
                proposed.transpose()?;
                let is_due = |snapshots: &Interval| {
                    (index + 1).is_multiple_of(snapshots.entries)
                        && snapshots.only.is_none_or(|only| only == server)
                };
                if snapshots.as_ref().is_some_and(is_due) {
                    self.due_snapshots.push_back(index);
                }
                self.hand_over_snapshots(index);
            }
        }
        Ok(())
    }
}
