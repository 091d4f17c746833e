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
use super::server::{Life, ServerParts, keep};
use crate::messages::server_name;
use crate::rules::{Breach, Check, Checkers, Deed, ServerLife, SnapshotSource, Violation, seconds};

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
    life: Option<Arc<Life<S>>>,
    /// The number of the current or last life, from 1.
    lives: u32,
    /// The saved state of the last life, while the server is down.
    saved: Persister,
}

/// The name of the end through which server `from` sends to server `to` in this `life`.
///
/// Each life has new ends, so a message of an earlier life cannot be sent again.
fn end_name(from: usize, to: usize, life: u32) -> String {
    format!("server {from} -> server {to}, life {life}")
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
        // story.
        referee.record(|recorder| recorder.attach(&network, servers));
        let reports_to = referee.clone();
        let report = move |violation| reports_to.report(violation);
        let checkers = Checkers::attach(&network, servers, snapshots, report);
        referee.ask_checkers(&checkers);
        let random = Mutex::new(random::stream("scenario"));
        let slot = |_| Slot { life: None, lives: 0, saved: Persister::default() };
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
        deed: Deed,
        breach: Breach,
        expected: impl Into<String>,
        seen: impl Into<String>,
    ) -> ! {
        self.referee().fail(Violation::new(breach, expected, seen).by(deed))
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
        let life = self.shared.slots.lock()[server].life.take();
        let Some(life) = life else { return };
        life.machine.crash();
        // Threads of this life may still run, but they can no longer change the saved state.
        self.shared.slots.lock()[server].saved = life.persister.hand_over();
        self.referee().update(server, |status| status.standing = Standing::Crashed);
    }

    /// Starts `server` with the state that it last saved, without connecting it. If it still runs,
    /// it crashes first. `prepare` gets the new life and the saved state. It returns the function
    /// that makes the server on its machine.
    pub(super) fn begin_life<M>(
        &self,
        server: usize,
        prepare: impl FnOnce(ServerLife, &Persister) -> M,
    ) where
        M: FnOnce(Vec<ClientEnd>, Arc<Persister>) -> ServerParts<S> + Send + 'static,
    {
        self.crash(server);
        let (saved, life) = {
            let slot = &mut self.shared.slots.lock()[server];
            slot.lives += 1;
            (slot.saved.hand_over(), slot.lives)
        };
        self.referee().update(server, |status| {
            *status = ServerStatus { standing: Standing::CutOff, ..ServerStatus::default() };
        });
        let make = prepare(ServerLife { server, life }, &saved);

        let (network, machine) = (self.network(), Machine::new(server_name(server)));
        let end = |to| network.make_end_on(&machine, &end_name(server, to, life), &server_name(to));
        let peers = self.all().map(end).collect();
        let persister = Arc::new(self.checkers().begin_life(server, &machine, saved));
        self.referee().record(|recorder| recorder.begins_life(server, &machine));
        let given = persister.clone();
        let made = machine.call("make", move || keep(make(peers, given)));
        let (made, services) = made.expect("a machine that was just made has not crashed");
        // From now on, others can reach the server.
        network.add_server(&server_name(server), Server::new(&machine, services));
        let referee = self.shared.referee.clone();
        let life = Life { machine, server: made, persister, referee, unanswered: Mutex::default() };
        self.shared.slots.lock()[server].life = Some(Arc::new(life));
    }

    pub(super) fn life(&self, server: usize) -> Option<Arc<Life<S>>> {
        self.shared.slots.lock()[server].life.clone()
    }

    /// Calls `state` of `server`; `None` if the server is down.
    pub(super) fn ask_state(&self, server: usize, state: fn(&S) -> State) -> Option<State> {
        let life = self.life(server)?;
        let asked = self.checkers().ask(server);
        let state = life.ask("state", state)?;
        self.state_returned(asked, state);
        Some(state)
    }

    /// A life of a server has told its state; `term_min` is the lowest term that it could tell.
    pub(super) fn state_returned(&self, (who, term_min): (ServerLife, u64), state: State) {
        self.referee().tell(|story| story.state_returned(who.server, state));
        self.checkers().judge(who.server, |known| known.state_returned(who, state, term_min));
    }

    pub fn is_up(&self, server: usize) -> bool {
        self.life(server).is_some()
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
        let life = {
            let slot = &self.shared.slots.lock()[from];
            slot.life.is_some().then_some(slot.lives)
        };
        if let Some(life) = life {
            self.referee().record(|recorder| recorder.links(from, to, enabled));
            self.network().enable(&end_name(from, to, life), enabled);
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
        for life in self.all().filter_map(|server| self.life(server)) {
            life.ask("kill", kill);
        }
    }

    /// No call may wait for its server forever.
    pub fn check_all_answer(&self) {
        const HANGS: Duration = Duration::from_secs(20);
        for server in self.all() {
            let Some(life) = self.life(server) else { continue };
            let longest = life.unanswered.lock().iter().min_by_key(|(_, asked)| *asked).copied();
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
        let sizes = slots.iter().map(|slot| match &slot.life {
            Some(life) => of(&life.persister),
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

    /// Stalls the threads of `server` from now on, until its life ends; `None` lets them run freely
    /// again. Does nothing under the real clock.
    pub fn stall(&self, server: usize, stalls: Option<Stalls>) {
        if let Some(life) = self.life(server) {
            self.referee().tell(|story| story.stalls(server, stalls));
            life.machine.stall(stalls);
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
        self.referee().lateness.lock().waited(due, now());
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
