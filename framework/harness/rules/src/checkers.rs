//! Attaches the checks to a cluster. Every event of the cluster enters through `Checkers`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lab_messages::{GroupIndex, Members, Party, Transit, sender};
use labapi::{Persister, SaveChange, SaveObserver, State};
use labrpc_host::{Cause, Stage};
use labrt_host::oneshot::oneshot;
use labrt_host::{Machine, Operation, Place, now};
use parking_lot::Mutex;

use crate::claims::LeaderClaims;
use crate::observations::{Observations, Occasion, ServerIncarnation, ShownState, SnapshotSource};
use crate::{Act, Breach, Check, Severity, Violation};

/// All checks of one cluster. Clones share them.
#[derive(Clone)]
pub struct Checkers {
    shared: Arc<Shared>,
}

struct Shared {
    cluster: Mutex<WatchedCluster>,
    report: Box<dyn Fn(Violation) + Send + Sync>,
}

struct WatchedCluster {
    group: GroupIndex,
    observations: Observations,
    claims: LeaderClaims,
    /// The server that runs on each machine, by the number of the machine.
    machines: Vec<Option<ServerIncarnation>>,
    /// The servers that [`Checkers::crash_at_new_snapshot`] will crash, with their machines.
    crash_at_snapshot: BTreeMap<usize, Machine>,
    /// For each server: whether its service has made a snapshot since its last save.
    handed_in: Vec<bool>,
    /// Whether checking has ended. The text of a later failure still needs the observations.
    is_closed: bool,
    /// Whether the observations are unreliable, after a latent violation or because indexes may be
    /// misread. Further latent violations may be mere consequences of that, so only harm is
    /// reported.
    is_spoilt: bool,
    /// The servers that have missed a save, each with its number of saves at that time. A restart
    /// before a further save loses state.
    unsaved: BTreeMap<usize, u64>,
    has_lost_state: bool,
    /// The latent violation that has made the observations unreliable, and how often it has
    /// recurred.
    repeats: Option<(Breach, u32)>,
}

impl Checkers {
    /// Makes the checks for a new group. They see only the messages between its servers, and those
    /// that the scenario sends to them. Violations go to `report`. Each server must be announced
    /// with [`Checkers::begin_incarnation`].
    pub fn new(
        members: &Members,
        snapshots: SnapshotSource,
        report: impl Fn(Violation) + Send + Sync + 'static,
    ) -> Self {
        let servers = members.len();
        let cluster = Mutex::new(WatchedCluster {
            group: members.group,
            observations: Observations::new(servers, snapshots),
            claims: LeaderClaims::default(),
            machines: Vec::new(),
            crash_at_snapshot: BTreeMap::new(),
            handed_in: vec![false; servers],
            is_closed: false,
            is_spoilt: false,
            unsaved: BTreeMap::new(),
            has_lost_state: false,
            repeats: None,
        });
        Self { shared: Arc::new(Shared { cluster, report: Box::new(report) }) }
    }

    /// Checks a message that has reached a stage of its delivery. The message may belong to any
    /// group.
    pub fn see(&self, transit: &Transit<'_>) {
        self.watch(|cluster| cluster.see(transit));
    }

    /// Records that `server` starts on `machine`, with the saved state in `persister`. This ends
    /// its earlier incarnation. The server must use the returned persister. `on_change` sees each
    /// save that changes something, with the new Raft state and snapshot.
    pub fn begin_incarnation(
        &self,
        server: usize,
        machine: &Machine,
        persister: Persister,
        on_change: impl Fn(SaveChange, &[u8], &[u8]) + Send + Sync + 'static,
    ) -> Persister {
        {
            let mut cluster = self.shared.cluster.lock();
            let who = cluster.observations.begin_incarnation(server);
            cluster.crash_at_snapshot.remove(&server);
            let saves = cluster.observations.servers[server].saved.count;
            if cluster.unsaved.remove(&server).is_some_and(|until| saves <= until) {
                cluster.has_lost_state = true;
                cluster.is_spoilt = true;
            }
            let machines = &mut cluster.machines;
            let number = machine.id() as usize;
            machines.resize(machines.len().max(number + 1), None);
            machines[number] = Some(who);
        }
        persister.observed_by(Arc::new(Saves {
            checkers: self.clone(),
            server,
            change: Mutex::default(),
            on_change: Box::new(on_change),
        }))
    }

    /// Declares that the voters of this group can change. Turns off the checks that count a
    /// majority of all servers.
    pub fn let_voters_change(&self) {
        self.shared.cluster.lock().observations.has_fixed_voters = false;
    }

    /// Whether a server has missed a save, and has restarted before its next one.
    pub fn has_lost_state(&self) -> bool {
        self.shared.cluster.lock().has_lost_state
    }

    /// The first latent violation, if the group has survived it many times. It may then be harmless.
    pub fn frequent_latent(&self) -> Option<Breach> {
        const REPEATS_MIN: u32 = 10;
        let (breach, count) = self.shared.cluster.lock().repeats?;
        (count >= REPEATS_MIN).then_some(breach)
    }

    /// Ends the checks when the test is over.
    pub fn close(&self) {
        self.shared.cluster.lock().is_closed = true;
    }

    /// Crashes `machine` after `server` has saved a new snapshot, or has saved for the first time
    /// since its service made one. The crash comes at the next step of the server.
    pub fn crash_at_new_snapshot(&self, server: usize, machine: &Machine) {
        self.shared.cluster.lock().crash_at_snapshot.insert(server, machine.clone());
    }

    /// Waits for the next such trigger, at most for `limit`. Returns its server.
    #[track_caller]
    pub fn wait_for(
        &self,
        occasion: Occasion,
        server: Option<usize>,
        limit: Duration,
    ) -> Option<usize> {
        let (completer, completion) = oneshot();
        let number = self
            .shared
            .cluster
            .lock()
            .observations
            .occasions
            .begin_wait(occasion, server, completer);
        let checkers = self.clone();
        labrt_host::event::after(limit, move || {
            checkers.shared.cluster.lock().observations.occasions.end_wait(number)
        });
        completion.wait(Operation::Host, Place::caller())
    }

    /// Records that the scenario is about to call `kill` of `server`.
    pub fn kills(&self, server: usize) {
        self.shared.cluster.lock().observations.servers[server].is_killed = true;
    }

    /// Reads the observations under their lock.
    pub fn look_up<T>(&self, question: impl FnOnce(&Observations) -> T) -> T {
        question(&self.shared.cluster.lock().observations)
    }

    /// The current incarnation of `server`, and the lowest term that it may return now.
    pub fn incarnation_and_term(&self, server: usize) -> (ServerIncarnation, u64) {
        self.look_up(|it| (it.present(server), it.servers[server].terms.returned_min(now())))
    }

    /// Checks the state that `who` has returned. `term_min` comes from [`Checkers::incarnation_and_term`].
    pub fn state_returned(&self, who: ServerIncarnation, state: State, term_min: u64) {
        self.judge(who.server, |known| known.state_returned(who, state, term_min));
        let mut cluster = self.shared.cluster.lock();
        if state.is_leader
            && !cluster.is_closed
            && let Err(violation) = cluster.claims.check(who.server, state.term, now())
        {
            drop(cluster);
            (self.shared.report)(violation);
        }
    }

    /// Records that the service of `server` is about to give a snapshot to its Raft.
    pub fn snapshot_made(&self, server: usize, index: u64, data: &[u8]) {
        self.watch(|cluster| {
            cluster.handed_in[server] = true;
            cluster.observations.snapshot_made(server, index, data);
            Ok(())
        });
    }

    /// Passes an event of `server` to the observations, and reports the violation if there is one.
    pub fn judge(&self, server: usize, event: impl FnOnce(&mut Observations) -> Check) {
        self.watch(|cluster| {
            cluster.observations.at = now();
            event(&mut cluster.observations).map_err(|violation| violation.by(Act::Now(server)))
        });
    }

    /// The state of `server`, as its messages show it.
    pub fn shown(&self, server: usize) -> ShownState {
        self.look_up(|known| known.servers[server].shown)
    }

    fn watch(&self, event: impl FnOnce(&mut WatchedCluster) -> Check) {
        let mut cluster = self.shared.cluster.lock();
        if let Err(violation) = event(&mut cluster)
            && cluster.admit(&violation)
        {
            let violation = cluster.observations.with_progress(violation);
            drop(cluster);
            (self.shared.report)(violation);
        }
    }
}

impl WatchedCluster {
    /// Decides whether to report this violation, and notes whether it makes the observations
    /// unreliable.
    fn admit(&mut self, violation: &Violation) -> bool {
        let breach = violation.breach;
        if self.is_closed || self.observations.coverage.is_misleading() {
            return false;
        }
        if breach.severity == Severity::Harm {
            return true;
        }
        if self.is_spoilt {
            if let Some((first, count)) = &mut self.repeats {
                *count += u32::from(*first == breach);
            }
            return false;
        }
        self.is_spoilt = !breach.keeps_facts();
        self.repeats = self.is_spoilt.then_some((breach, 0));
        if breach.is_missing_save
            && breach.severity == Severity::Latent
            && let Some(server) = violation.act.as_deref().and_then(|act| act.server())
        {
            // A later save makes up for a missed one, but cannot bring a lost snapshot back.
            let saves = self.observations.servers[server].saved.count;
            let is_lasting = breach == Breach::SNAPSHOT_LOST;
            self.unsaved.insert(server, if is_lasting { u64::MAX } else { saves });
        }
        true
    }

    fn saved(&mut self, server: usize, snapshot: &[u8]) -> Check {
        let is_handed_in = std::mem::take(&mut self.handed_in[server]);
        if (is_handed_in || !self.observations.has_saved(server, snapshot))
            && let Some(machine) = self.crash_at_snapshot.remove(&server)
        {
            labrt_host::event::after(Duration::ZERO, move || machine.crash());
        }
        self.observations.at = now();
        self.observations.saved(server, snapshot)
    }

    fn see(&mut self, transit: &Transit<'_>) -> Check {
        let event = transit.event;
        let message = &event.message;
        let number = event.message.call().0;
        let runs_on = |machine: Option<u32>| *self.machines.get(machine? as usize)?;
        let from = runs_on(message.caller_machine());
        let to = runs_on(message.called_machine());
        let known = &mut self.observations;
        known.at = event.at;
        match (event.stage, from, to) {
            (Stage::RequestSent, Some(from), _) => {
                if transit.parties().1.group() == Some(self.group)
                    && let Some(request) = transit.request()
                {
                    self.is_spoilt |= transit.has_unsure_indexes();
                    let check = known.sent(from, number, request);
                    known.coverage.inspect(message.bytes());
                    return check;
                }
            }
            (Stage::RequestDispatched, Some(_), Some(to)) => {
                known.dispatched(to.server, number);
                known.learn_from_candidate(to.server, number, message.bytes());
            }
            (Stage::RequestDispatched, None, Some(to)) if transit.parties().0 == Party::Test => {
                // A scenario may send a request in the name of a server, or repeat one.
                let from = sender(message.bytes());
                if let Some(from) = from.filter(|from| *from < known.servers.len())
                    && let Some(request) = transit.request()
                {
                    known.duplicate(to.server, from, number, request);
                }
            }
            (Stage::DuplicateDispatched, Some(from), Some(to)) => {
                if let Some(request) = transit.request() {
                    known.duplicate(to.server, from.server, number, request);
                    known.learn_from_candidate(to.server, number, message.bytes());
                }
            }
            (Stage::RequestDispatched | Stage::DuplicateDispatched, None, Some(to)) => {
                known.client_called(to.server);
            }
            (Stage::ReplySent, _, Some(to)) => {
                let check = known.replied(to, number, || transit.reply());
                known.coverage.inspect(message.bytes());
                return check;
            }
            (Stage::ReplyDelivered, ..) => known.delivered(number),
            // The call is not over when a duplicate's reply is dropped: the original reply may
            // still arrive.
            (Stage::ReplyDropped(Cause::Duplicate), ..) => known.settle(number),
            (Stage::RequestDropped(_) | Stage::ReplyDropped(_), ..) => known.over(number),
            _ => {}
        }
        Ok(())
    }
}

type OnChange = dyn Fn(SaveChange, &[u8], &[u8]) + Send + Sync;

struct Saves {
    checkers: Checkers,
    server: usize,
    /// The changes of the current save. `changed` stores them here, until `saved` brings the bytes.
    change: Mutex<Option<SaveChange>>,
    on_change: Box<OnChange>,
}

impl SaveObserver for Saves {
    fn saved(&self, raft_state: &[u8], snapshot: &[u8]) {
        let change = self.change.lock().take();
        if let Some(change) = change {
            (self.on_change)(change, raft_state, snapshot);
        }
        self.checkers.watch(|cluster| cluster.saved(self.server, snapshot));
    }

    fn changed(&self, change: SaveChange) {
        *self.change.lock() = Some(change);
        self.checkers.shared.cluster.lock().observations.servers[self.server].saved.record(change);
    }
}
