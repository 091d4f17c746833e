//! Tests of the reference solution on simulated disks that lose all unsynced data when the power
//! fails.
//!
//! The servers run in this process, and call each other directly. A seed chooses the crash point: just
//! before or after a sync, a request, a reply or an answer to a client.

use std::pin::pin;
use std::sync::atomic::{AtomicU32, Ordering::SeqCst};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use labapi::extensions::with_prefix_observer;
use labapi::{Persister, SaveObserver};
use labrpc::{ClientEnd, MethodName, Place, Transport};
use labrt_host::RunConfig;
use parking_lot::Mutex;
use raft::{RaftClient, RequestVoteArgs};
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};
use tokio::time::timeout;

use super::incarnation::Server;
use super::saves::{Saves, Storage};
use super::service::{Operation, Service};
use super::surroundings::Surroundings;
use crate::disk::{DiskStatistics, Tail};
use crate::rpc::{Handler, Request};

const SEEDS: std::ops::Range<u64> = 0..20;
/// The first few seeds cut the power just after an answer, where a late save loses that write. At
/// a random crash point, it depends on the scheduling of the threads whether a write is lost.
const AIMED_SEED_COUNT: u64 = 4;
/// Only a broken program takes this long.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The number of crash points that the servers, taken together, may still pass before the power
/// fails.
struct Power(AtomicU32);

impl Power {
    fn until(points: u32) -> Arc<Self> {
        Arc::new(Self(AtomicU32::new(points)))
    }

    /// Passes a crash point, and returns whether the power is still on. After a `false`, no step
    /// affects a disk or another party.
    fn lasts(&self) -> bool {
        self.0.try_update(SeqCst, SeqCst, |left| left.checked_sub(1)).is_ok()
    }
}

/// The Raft state and the snapshot that a disk has synced.
type Platter = Arc<Mutex<(Vec<u8>, Vec<u8>)>>;

impl Storage for (Platter, Arc<Power>) {
    fn store(&mut self, raft_state: &Tail, snapshot: Option<&[u8]>) -> DiskStatistics {
        let (platter, power) = self;
        std::thread::sleep(Duration::from_millis(1));
        if power.lasts() {
            let mut platter = platter.lock();
            platter.0.truncate(raft_state.offset);
            platter.0.extend(&raft_state.bytes);
            snapshot.inspect(|snapshot| platter.1 = snapshot.to_vec());
        }
        DiskStatistics::default()
    }
}

struct Wire {
    from: u8,
    to: Arc<OnceLock<Arc<Server>>>,
    power: Arc<Power>,
}

impl Transport for Wire {
    fn call(&self, method: MethodName, args: Vec<u8>, _: Place) -> Option<Vec<u8>> {
        labrt::thread::sleep(Duration::from_millis(1));
        let to = self.to.get()?;
        if !self.power.lasts() {
            return None;
        }
        let request = Request { service: method.service, method: method.method, args: &args };
        let reply = to.current().answer(self.from, &request).ok()?;
        self.power.lasts().then_some(reply)
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Saving {
    BeforeReplies,
    /// Each save is delayed until the next one, so replies leave before their save.
    Late,
}

struct Late {
    held: Mutex<Option<(Vec<u8>, Vec<u8>)>>,
    real: Persister,
}

impl SaveObserver for Late {
    fn saved(&self, raft_state: &[u8], snapshot: &[u8]) {
        let before = self.held.lock().replace((raft_state.to_vec(), snapshot.to_vec()));
        before.inspect(|(raft_state, snapshot)| self.real.save(raft_state, snapshot));
    }
}

/// The disks of a cluster, and how its servers save.
#[derive(Clone)]
struct Site {
    platters: Vec<Platter>,
    saving: Saving,
}

/// A cluster between two power failures.
struct Life {
    site: Site,
    power: Arc<Power>,
    servers: Vec<Arc<OnceLock<Arc<Server>>>>,
}

impl Site {
    fn new(server_count: usize, saving: Saving) -> Self {
        Self { platters: (0..server_count).map(|_| Platter::default()).collect(), saving }
    }

    fn live<T: Send + 'static>(
        &self,
        points: u32,
        body: impl FnOnce(&Life) -> T + Send + 'static,
    ) -> T {
        let servers = self.platters.iter().map(|_| Arc::default()).collect();
        let life = Life { site: self.clone(), power: Power::until(points), servers };
        labrt_host::run(&RunConfig::real_time(rand::random()), move || body(&life)).unwrap()
    }
}

impl Life {
    fn wire(&self, from: u8, to: usize) -> Wire {
        Wire { from, to: Arc::clone(&self.servers[to]), power: Arc::clone(&self.power) }
    }

    fn start(&self, me: u8) -> Arc<Service> {
        let platter = &self.site.platters[usize::from(me)];
        let saves = Arc::new(Saves::new((Arc::clone(platter), Arc::clone(&self.power))));
        let (raft_state, snapshot) = platter.lock().clone();
        let mut persister =
            with_prefix_observer(Persister::with(&raft_state, &snapshot), saves.clone());
        if self.site.saving == Saving::Late {
            let late = Arc::new(Late { held: Mutex::default(), real: persister });
            persister = Persister::with(&raft_state, &snapshot).observed_by(late);
        }
        let peers = (0..self.servers.len()).map(|to| Box::new(self.wire(me, to)) as _).collect();
        let surroundings = Arc::new(Surroundings { me, peers, saves, recorder: None });
        let server = Arc::new(Server::start(&surroundings, persister, Some(500)));
        self.servers[usize::from(me)].get_or_init(|| Arc::clone(&server));
        Arc::new(Service::new(server, surroundings, TIMEOUT))
    }

    fn start_all(&self) -> Vec<Arc<Service>> {
        (0..).take(self.servers.len()).map(|me| self.start(me)).collect()
    }

    /// Appends numbers until the power fails, and returns how many were acknowledged. It cuts the
    /// power itself after `count_max` of them.
    async fn append(&self, services: &[Arc<Service>], count_max: usize) -> usize {
        for (count, service) in services.iter().cycle().take(count_max).enumerate() {
            let append = Operation::Append(format!("{count},"));
            let mut answer = pin!(service.operate("k".to_owned(), append));
            // Without power, the clerk would try for a long time.
            while timeout(Duration::from_millis(5), &mut answer)
                .await
                .map(|it| it.expect("an answer"))
                .is_err()
            {
                if self.power.0.load(SeqCst) == 0 {
                    return count;
                }
            }
            if !self.power.lasts() {
                return count;
            }
        }
        self.power.0.store(0, SeqCst);
        count_max
    }

    /// Whether server 1 grants its vote. `None` if the power has failed.
    fn gets_vote(&self, candidate_id: usize, term: u64) -> Option<bool> {
        let client = RaftClient::new(ClientEnd::new(Arc::new(self.wire(0, 1))));
        let args = RequestVoteArgs { term, candidate_id, last_log_index: 0, last_log_term: 0 };
        Some(client.request_vote(&args).ok()?.vote_granted)
    }
}

fn block_on<T>(future: impl Future<Output = T>) -> T {
    crate::http::runtime().expect("a runtime").block_on(future)
}

fn loses_a_write(seed: u64, server_count: usize, saving: Saving) -> bool {
    let site = Site::new(server_count, saving);
    let points = ChaCha8Rng::seed_from_u64(seed).random_range(100..400) * server_count as u32;
    let count_max = if seed < AIMED_SEED_COUNT { seed as usize + 1 } else { usize::MAX };
    let count = site.live(points, move |life| block_on(life.append(&life.start_all(), count_max)));
    let value = site.live(u32::MAX, |life| {
        block_on(life.start_all()[0].operate("k".to_owned(), Operation::Get))
    });
    let acknowledged: String = (0..count).map(|number| format!("{number},")).collect();
    !value.expect("an answer").expect("a value").starts_with(&acknowledged)
}

fn votes_twice(seed: u64, saving: Saving) -> bool {
    let site = Site::new(3, saving);
    let points = ChaCha8Rng::seed_from_u64(seed).random_range(10..40);
    let last_term = site.live(points, |life| {
        life.start(1);
        let votes = (1..).map_while(|term| Some((term, life.gets_vote(0, term)?)));
        votes.filter(|(_, is_granted)| *is_granted).last().expect("a vote").0
    });
    site.live(u32::MAX, move |life| {
        life.start(1);
        life.gets_vote(2, last_term).expect("a reply")
    })
}

/// The seeds for which `is_harmed` is true. They run concurrently, because they mostly wait for
/// elections.
fn harmful_seeds(is_harmed: impl Fn(u64) -> bool + Sync) -> Vec<u64> {
    std::thread::scope(|scope| {
        let is_harmed = &is_harmed;
        let runs: Vec<_> =
            SEEDS.map(|it| scope.spawn(move || is_harmed(it).then_some(it))).collect();
        runs.into_iter().filter_map(|run| run.join().expect("no panic")).collect()
    })
}

#[test]
fn an_acknowledged_write_is_lost_only_if_raft_replies_before_it_saves() {
    for count in [1, 3] {
        let seeds = |saving| harmful_seeds(|seed| loses_a_write(seed, count, saving));
        assert_eq!(seeds(Saving::BeforeReplies), [0; 0], "{count} servers");
        assert_ne!(seeds(Saving::Late), [0; 0], "{count} servers");
    }
}

#[test]
fn a_granted_vote_is_lost_only_if_raft_replies_before_it_saves() {
    assert_eq!(harmful_seeds(|seed| votes_twice(seed, Saving::BeforeReplies)), [0; 0]);
    assert_ne!(harmful_seeds(|seed| votes_twice(seed, Saving::Late)), [0; 0]);
}

#[test]
fn a_request_leaves_only_when_the_disk_has_the_saves_before_it() {
    /// A peer that looks at the caller's disk.
    struct Witness(Platter);
    impl Transport for Witness {
        fn call(&self, _: MethodName, _: Vec<u8>, _: Place) -> Option<Vec<u8>> {
            assert_eq!(self.0.lock().0, b"term 1, and its own vote");
            None
        }
    }
    let platter = Platter::default();
    let saves = Arc::new(Saves::new((Arc::clone(&platter), Power::until(u32::MAX))));
    Persister::default().observed_by(saves.clone()).save(b"term 1, and its own vote", b"");
    let surroundings =
        Surroundings { me: 1, peers: vec![Box::new(Witness(platter))], saves, recorder: None };
    let args = RequestVoteArgs { term: 1, candidate_id: 1, last_log_index: 0, last_log_term: 0 };
    let end = Arc::new(surroundings).ends().remove(0);
    assert!(RaftClient::new(end).request_vote(&args).is_err(), "the witness does not reply");
}
