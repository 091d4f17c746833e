//! The common part of all clusters: starts, crashes and links servers, and makes random choices.
//! The network itself is in `labrpc/host`.

use std::sync::Arc;

use lab_picture::Standing;
use lab_record::Figures;
use labapi::{Persister, State};
use labrpc::ClientEnd;
use labrpc_host::{Delay, Event, Message, Network, Server, Stage};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Clock, Machine, Stalls, clock, now, random};
use parking_lot::Mutex;
use rand::RngExt;
use rand::distr::uniform::{SampleRange, SampleUniform};
use rand::rngs::ChaCha8Rng;

use super::referee::{Referee, ServerStatus};
use super::server::{Incarnation, ServerParts, keep};
use crate::messages::server_name;
use crate::rules::{
    Act, Breach, Check, Checkers, ServerIncarnation, SnapshotSource, Violation, seconds,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Net {
    /// No message is lost, and all are fast.
    Reliable,
    /// Requests take up to 26 ms. A tenth of the requests and a tenth of the replies are lost.
    Unreliable,
}

/// The servers of a test. Each is an `S`; `K` has the data of one kind of cluster. Clones are the
/// same cluster.
pub struct ClusterOf<S: ?Sized, K> {
    pub(super) shared: Arc<Shared<S, K>>,
}

impl<S: ?Sized, K> Clone for ClusterOf<S, K> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

pub(super) struct Shared<S: ?Sized, K> {
    pub(super) kind: K,
    pub(super) checkers: Checkers,
    referee: Arc<Referee>,
    network: Network,
    random: Mutex<ChaCha8Rng>,
    slots: Mutex<Vec<Slot<S>>>,
}

struct Slot<S: ?Sized> {
    incarnation: Option<Arc<Incarnation<S>>>,
    /// The number of the current or last incarnation, from 1.
    incarnations: u32,
    /// The saved state of the last incarnation, while the server is down.
    saved: Persister,
}

/// The name of the end through which server `from` sends to server `to` in this `incarnation`.
///
/// Each incarnation has new ends, so a message of an earlier incarnation cannot be sent again.
fn end_name(from: usize, to: usize, incarnation: u32) -> String {
    format!("server {from} -> server {to}, incarnation {incarnation}")
}

impl<S: ?Sized + Send + Sync + 'static, K> ClusterOf<S, K> {
    /// A cluster of this many servers. None of them has started yet.
    ///
    /// Messages take `latency` under the virtual clock. Under the real clock, the threads
    /// themselves take time.
    pub(super) fn of(
        kind: K,
        servers: usize,
        net: Net,
        latency: Delay,
        snapshots: SnapshotSource,
        referee: Arc<Referee>,
    ) -> Self {
        let network = Network::new();
        network.set_reliable(net == Net::Reliable);
        if clock() == Some(Clock::Virtual) {
            network.set_latency(latency);
        }
        referee.note(|notes| notes.servers = vec![ServerStatus::default(); servers]);
        // The recorder comes before the checkers, so that the message that breaks a rule is in the
        // trace.
        referee.record(|recorder| recorder.attach(&network, servers));
        let reports_to = referee.clone();
        let report = move |violation| reports_to.report(violation);
        let checkers = Checkers::attach(&network, servers, snapshots, report);
        referee.ask_checkers(&checkers);
        let random = Mutex::new(random::stream("scenario"));
        let slot = |_| Slot { incarnation: None, incarnations: 0, saved: Persister::default() };
        let slots = Mutex::new((0..servers).map(slot).collect());
        let shared = Shared { kind, checkers, referee, network, random, slots };
        Self { shared: Arc::new(shared) }
    }

    pub fn len(&self) -> usize {
        self.shared.slots.lock().len()
    }

    pub fn all(&self) -> std::ops::Range<usize> {
        0..self.len()
    }

    pub fn everyone(&self) -> Vec<usize> {
        self.all().collect()
    }

    pub fn network(&self) -> &Network {
        &self.shared.network
    }

    pub(crate) fn referee(&self) -> &Referee {
        &self.shared.referee
    }

    pub(crate) fn checkers(&self) -> &Checkers {
        &self.shared.checkers
    }

    /// Adds a note to the result of the run. It does not change the verdict.
    pub fn warn(&self, note: String) {
        self.referee().warn(note);
    }

    /// Ends the test if the check has found a violation.
    pub fn check(&self, check: Check) {
        check.unwrap_or_else(|violation| self.referee().fail(violation));
    }

    /// Ends the test, because the servers broke a rule.
    pub fn fail(&self, breach: Breach, expected: impl Into<String>, seen: impl Into<String>) -> ! {
        self.referee().fail(Violation::new(breach, expected, seen))
    }

    /// Like [`fail`](Self::fail), if it is known which act broke the rule.
    pub fn fail_by(
        &self,
        act: Act,
        breach: Breach,
        expected: impl Into<String>,
        seen: impl Into<String>,
    ) -> ! {
        self.referee().fail(Violation::new(breach, expected, seen).by(act))
    }

    /// Like [`fail`](Self::fail), if something did not happen within `limit`.
    pub fn fail_after(
        &self,
        limit: Duration,
        breach: Breach,
        expected: impl Into<String>,
        seen: impl Into<String>,
    ) -> ! {
        self.referee().fail(Violation::new(breach, expected, seen).within(limit))
    }

    /// Notes that this scenario stalls threads to find a breach of `rule`.
    pub fn suspect(&self, rule: &'static str) {
        self.referee().note(|notes| notes.suspect = Some(rule));
    }

    /// Crashes `server`: disconnects it and ends its threads at once, but keeps its saved state.
    /// Does nothing if the server is down.
    pub fn crash(&self, server: usize) {
        self.link(&[server], &self.everyone(), false);
        let incarnation = self.shared.slots.lock()[server].incarnation.take();
        let Some(incarnation) = incarnation else { return };
        incarnation.machine.crash();
        // Threads of this incarnation may still run, but they can no longer change the saved state.
        self.shared.slots.lock()[server].saved = incarnation.persister.hand_over();
        self.referee().update(server, |status| status.standing = Standing::Crashed);
    }

    /// Starts `server` with the state that it last saved, without connecting it. If it still runs,
    /// it crashes first. `prepare` gets the new incarnation and the saved state. It returns the function
    /// that makes the server on its machine.
    pub(super) fn begin_incarnation<M>(
        &self,
        server: usize,
        prepare: impl FnOnce(ServerIncarnation, &Persister) -> M,
    ) where
        M: FnOnce(Vec<ClientEnd>, Arc<Persister>) -> ServerParts<S> + Send + 'static,
    {
        self.crash(server);
        let (saved, incarnation) = {
            let slot = &mut self.shared.slots.lock()[server];
            slot.incarnations += 1;
            (slot.saved.hand_over(), slot.incarnations)
        };
        self.referee().update(server, |status| {
            *status = ServerStatus { standing: Standing::CutOff, ..ServerStatus::default() };
        });
        let make = prepare(ServerIncarnation { server, incarnation }, &saved);

        let (network, machine) = (self.network(), Machine::new(server_name(server)));
        let end = |to| {
            network.make_end_on(&machine, &end_name(server, to, incarnation), &server_name(to))
        };
        let peers = self.all().map(end).collect();
        let persister = Arc::new(self.checkers().begin_incarnation(server, &machine, saved));
        self.referee().record(|recorder| recorder.begins_incarnation(server, &machine));
        let given = persister.clone();
        let made = machine.call("make", move || keep(make(peers, given)));
        let (made, services) = made.expect("a machine that was just made has not crashed");
        // From now on, others can reach the server.
        network.add_server(&server_name(server), Server::new(&machine, services));
        let referee = self.shared.referee.clone();
        let incarnation =
            Incarnation { machine, server: made, persister, referee, unanswered: Mutex::default() };
        self.shared.slots.lock()[server].incarnation = Some(Arc::new(incarnation));
    }

    pub(super) fn incarnation(&self, server: usize) -> Option<Arc<Incarnation<S>>> {
        self.shared.slots.lock()[server].incarnation.clone()
    }

    /// Calls `state` of `server`; `None` if the server is down.
    pub(super) fn ask_state(&self, server: usize, state: fn(&S) -> State) -> Option<State> {
        let incarnation = self.incarnation(server)?;
        let asked = self.checkers().ask(server);
        let state = incarnation.ask("state", state)?;
        self.state_returned(asked, state);
        Some(state)
    }

    /// An incarnation of a server has told its state; `term_min` is the lowest term that it could tell.
    pub(super) fn state_returned(&self, (who, term_min): (ServerIncarnation, u64), state: State) {
        self.referee().tell(|trace| trace.state_returned(who.server, state));
        self.checkers().judge(who.server, |known| known.state_returned(who, state, term_min));
    }

    pub fn is_up(&self, server: usize) -> bool {
        self.incarnation(server).is_some()
    }

    /// Enables or disables all ends between two groups, in both directions.
    pub(super) fn link(&self, group: &[usize], others: &[usize], enabled: bool) {
        for &one in group {
            for &other in others {
                self.enable(one, other, enabled);
                self.enable(other, one, enabled);
            }
        }
    }

    fn enable(&self, from: usize, to: usize, enabled: bool) {
        let incarnation = {
            let slot = &self.shared.slots.lock()[from];
            slot.incarnation.is_some().then_some(slot.incarnations)
        };
        if let Some(incarnation) = incarnation {
            self.referee().record(|recorder| recorder.links(from, to, enabled));
            self.network().enable(&end_name(from, to, incarnation), enabled);
        }
    }

    /// Makes an end to `server` for the test itself.
    pub fn make_extra_end(&self, name: &str, server: usize) {
        self.network().make_end(name, &server_name(server));
        self.network().enable(name, true);
    }

    /// Sets the time that messages between these two take.
    pub fn set_latency(&self, one: &str, other: &str, latency: Delay) {
        self.network().set_link_latency(one, other, latency);
        self.network().set_link_latency(other, one, latency);
    }

    /// Stops the checkers. Then calls `kill` on every server, one after the other.
    pub(super) fn end_with(&self, kill: fn(&S)) {
        self.checkers().close();
        for incarnation in self.all().filter_map(|server| self.incarnation(server)) {
            incarnation.ask("kill", kill);
        }
    }

    /// No call may wait for its server forever.
    pub fn check_all_answer(&self) {
        const HANGS: Duration = Duration::from_secs(20);
        for server in self.all() {
            let Some(incarnation) = self.incarnation(server) else { continue };
            let longest =
                incarnation.unanswered.lock().iter().min_by_key(|(_, asked)| *asked).copied();
            if let Some((call, asked)) = longest.filter(|(_, asked)| *asked + HANGS < now()) {
                self.fail_after(
                    now() - asked,
                    Breach::CALL_HANGS,
                    format!("`{call}` of server {server} to return at once"),
                    format!("it was called at {}, and has not returned", seconds(asked)),
                );
            }
        }
    }

    /// The cost since the run began, with this number of commands.
    pub(super) fn cost(&self, command_count: u64) -> Figures {
        let (rpc_count, byte_count) = (self.network().total_count(), self.network().total_bytes());
        Figures { time: now(), peer_count: self.len() as u32, rpc_count, byte_count, command_count }
    }

    /// The largest size of the saved data, in bytes, and its server. Includes servers that are
    /// down.
    pub fn saved_bytes_max(&self, of: impl Fn(&Persister) -> usize) -> (usize, usize) {
        let slots = self.shared.slots.lock();
        let sizes = slots.iter().map(|slot| match &slot.incarnation {
            Some(incarnation) => of(&incarnation.persister),
            None => of(&slot.saved),
        });
        sizes.enumerate().map(|(server, bytes)| (bytes, server)).max().unwrap_or_default()
    }

    /// No server may have saved more than `most` bytes of Raft state. The servers get some time,
    /// because they can only remove entries that they have applied.
    pub fn check_raft_state_bytes(&self, most: usize, breach: Breach, expected: &str) {
        const SETTLED_AFTER: Duration = Duration::from_secs(3);
        let largest = || self.saved_bytes_max(Persister::raft_state_bytes);
        if !self.wait_until(SETTLED_AFTER, 20, || largest().0 <= most) {
            let (bytes, server) = largest();
            let seen = format!("server {server} has saved {bytes} bytes");
            self.fail_after(SETTLED_AFTER, breach, expected, seen);
        }
    }

    /// Stalls the threads of `server` from now on, until its incarnation ends; `None` lets them run freely
    /// again. Does nothing under the real clock.
    pub fn stall(&self, server: usize, stalls: Option<Stalls>) {
        if let Some(incarnation) = self.incarnation(server) {
            self.referee().tell(|trace| trace.stalls(server, stalls));
            incarnation.machine.stall(stalls);
        }
    }

    pub fn stall_all(&self, stalls: Option<Stalls>) {
        self.all().for_each(|server| self.stall(server, stalls));
    }

    /// Calls `see` with every request that is sent from now on.
    pub fn watch(&self, see: impl Fn(&Message<'_>) + Send + Sync + 'static) {
        self.network().tap(move |event: &Event<'_>| {
            if event.stage == Stage::RequestSent {
                see(&event.message);
            }
        });
    }

    /// Calls the function again and again until it returns a value, or until `limit` is over.
    pub fn wait_for<T>(
        &self,
        limit: Duration,
        pause_ms: u64,
        look: impl Fn() -> Option<T>,
    ) -> Option<T> {
        let begin = now();
        loop {
            let found = look();
            if found.is_some() || limit <= now() - begin {
                return found;
            }
            self.sleep_ms(pause_ms);
        }
    }

    /// Like [`wait_for`](Self::wait_for), with a condition. Returns whether it became true.
    pub fn wait_until(&self, limit: Duration, pause_ms: u64, is_so: impl Fn() -> bool) -> bool {
        self.wait_for(limit, pause_ms, || is_so().then_some(())).is_some()
    }

    pub fn sleep_ms(&self, millis: u64) {
        let due = now() + Duration::from_millis(millis);
        thread::sleep(Duration::from_millis(millis));
        self.referee().overload.lock().waited(due, now());
    }

    pub fn random<T: SampleUniform>(&self, range: impl SampleRange<T>) -> T {
        self.with_random(|random| random.random_range(range))
    }

    /// Draws from the random numbers of the run's seed.
    pub fn with_random<T>(&self, draw: impl FnOnce(&mut ChaCha8Rng) -> T) -> T {
        draw(&mut self.shared.random.lock())
    }

    /// True with a probability of `of_1000` in a thousand.
    pub fn chance(&self, of_1000: u32) -> bool {
        self.random(0..1000) < of_1000
    }

    /// Stops messages from one server to another.
    pub fn cut(&self, from: usize, to: usize) {
        self.network().cut(&server_name(from), &server_name(to));
    }
}
