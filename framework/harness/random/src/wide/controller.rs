//! The shard controller under extreme parameters.

use std::time::Duration;

use lab_cluster::{Admin, Capability, Ctrler, CtrlerCluster, Flag, Lab, Net};
use labapi::{GroupId, SHARD_COUNT};
use labrt::thread::{self, JoinHandle};
use rand::{RngExt, SeedableRng};

use super::dimensions::{CONFIGURATIONS, FIRST_ID, MEMBERS, SERVERS};
use super::lasting::OUTAGE_MAX;
use super::limits::{has_budget, patience, set_latency};
use super::steps::say;
use super::subject::{Clerk, Request, Subject, Work};
use super::trial::TrialKind;
use crate::Features;
use crate::draw::{Random, millis_up_to, pick};

const WORK_REQUESTS_MAX: u32 = 6;
/// A limit on the number of requests times the number of groups, because each configuration holds a
/// copy of all groups.
const REQUESTS_MAX: u64 = 1200;

/// Runs one trial of a shard controller.
pub fn run_controller(lab: &Lab) {
    run_controller_as(lab, TrialKind::draw(lab));
}

/// Runs one trial of a shard controller, of the given kind.
pub fn run_controller_as(lab: &Lab, trial: TrialKind) {
    let cluster = lab.ctrler_cluster(trial.size(lab, &SERVERS) as usize, Net::Reliable);
    set_latency(lab);
    trial.size(lab, &MEMBERS);
    let first = Owner::new(&cluster, 0);
    let resting = Some(Owner::new(&cluster, 1));
    let (working, stop, guests, busy_guests) = Default::default();
    trial.run(lab, &mut Controller { cluster, first, resting, working, stop, guests, busy_guests });
}

/// A client with its own set of group IDs, so it knows which of them have joined (`members`) and
/// which have not (`strangers`).
struct Owner {
    admin: Admin,
    members: Vec<GroupId>,
    strangers: Vec<GroupId>,
    request_count: u64,
}

impl Owner {
    /// Creates client `number`. Its group IDs interleave with those of the other clients, and are
    /// 128 apart, so that they share their low bits.
    fn new(cluster: &CtrlerCluster, number: u64) -> Self {
        let level_max = if cluster.supports(Capability::LargeNumbers) { usize::MAX } else { 0 };
        let id = |group| cluster.draw_up_to(&FIRST_ID, level_max) + 128 * group + number;
        let strangers = (0..cluster.draw(&MEMBERS)).map(id).collect();
        Self { admin: cluster.admin(), members: Vec::new(), strangers, request_count: 0 }
    }

    /// Makes a join, a leave or a move.
    fn change(&mut self, random: &mut Random) {
        let Self { admin, members, strangers, .. } = self;
        match random.random_range(0..3) {
            0 if !members.is_empty() => {
                admin.move_shard(random.random_range(0..SHARD_COUNT), pick(random, members));
            }
            kind if members.is_empty() || (kind == 1 && !strangers.is_empty()) => {
                admin.join(&transfer(strangers, members, random));
            }
            _ => admin.leave(&transfer(members, strangers, random)),
        }
    }

    fn request(&mut self, random: &mut Random) {
        let Self { admin, members, strangers, request_count } = self;
        *request_count += 1;
        match random.random_range(0..6) {
            0..3 if !strangers.is_empty() => admin.join(&transfer(strangers, members, random)),
            0..4 if !members.is_empty() => admin.leave(&transfer(members, strangers, random)),
            4 if !members.is_empty() => {
                admin.move_shard(random.random_range(0..SHARD_COUNT), pick(random, members));
            }
            _ => drop(admin.query(pick(random, &[None, Some(0), Some(3), Some(u64::MAX)]))),
        }
    }
}

/// Moves one group or several from one list to the other, and returns them.
fn transfer(from: &mut Vec<GroupId>, to: &mut Vec<GroupId>, random: &mut Random) -> Vec<GroupId> {
    let count = if random.random_bool(0.5) { 1 } else { random.random_range(1..=from.len()) };
    let take = |_| from.swap_remove(random.random_range(0..from.len()));
    let groups: Vec<GroupId> = (0..count).map(take).collect();
    to.extend(&groups);
    groups
}

struct Controller {
    cluster: CtrlerCluster,
    /// The client whose requests must succeed. The second client is either `resting` or `working`
    /// in the background.
    first: Owner,
    resting: Option<Owner>,
    working: Option<JoinHandle<Owner>>,
    stop: Flag,
    /// The clients of the fault schedules: the idle ones here, and the working ones in
    /// `busy_guests`.
    guests: Vec<Owner>,
    busy_guests: Vec<(Flag, JoinHandle<Owner>)>,
}

impl Subject for Controller {
    type Kind = Ctrler;

    fn choose_group(&self, _: &mut Random) -> CtrlerCluster {
        self.cluster.clone()
    }

    fn features(&self) -> Features {
        Features { snapshots: false, clients: true }
    }

    fn begin_work(&mut self, random: &mut Random) {
        let Some(mut owner) = self.resting.take() else { return };
        // A request may wait through a whole outage, or through a fault that repeats.
        owner.admin.limit = patience(&self.cluster) + 5 * OUTAGE_MAX;
        self.stop = Flag::default();
        let stop = self.stop.clone();
        let mut random = Random::seed_from_u64(random.random());
        self.working = Some(thread::spawn(move || {
            for _ in (0..WORK_REQUESTS_MAX).take_while(|_| !stop.is_set()) {
                owner.request(&mut random);
                thread::sleep(millis_up_to(&mut random, 1000));
            }
            owner
        }));
    }

    fn end_work(&mut self) {
        self.stop.set();
        if let Some(working) = self.working.take() {
            self.resting = Some(working.join().expect("a client ends"));
        }
        let ended = self.busy_guests.drain(..).map(|(_, it)| it.join().expect("a client ends"));
        self.guests.extend(ended);
    }

    fn check_progress(&mut self, cluster: &CtrlerCluster, _: &[usize], random: &mut Random) {
        let mut visitor = cluster.admin();
        self.first.admin.limit = patience(cluster);
        visitor.limit = patience(cluster);
        if self.first.request_count < REQUESTS_MAX / cluster.draw(&MEMBERS) {
            self.first.request(random);
        }
        visitor.query(None);
    }

    fn check_batch(&mut self, cluster: &CtrlerCluster, _: &[usize], random: &mut Random) {
        let left = (REQUESTS_MAX / cluster.draw(&MEMBERS)).saturating_sub(self.first.request_count);
        let count = cluster.draw(&CONFIGURATIONS).min(left.max(2));
        say(cluster, format!("a batch of {count} requests begins"));
        for _ in (0..count).take_while(|_| has_budget(cluster)) {
            self.first.request(random);
        }
    }

    /// Drops all replies to one client, whose request still takes effect, while the other client
    /// continues.
    fn own_phase(&mut self, cluster: &CtrlerCluster, random: &mut Random) {
        let Some(number) = self.resting.as_ref().map(|owner| owner.admin.number) else { return };
        let name = format!("client {number}");
        say(cluster, format!("all replies to {name} are lost"));
        cluster.all().for_each(|server| cluster.network().cut(cluster.name(server), &name));
        self.begin_work(random);
        thread::sleep(Duration::from_secs(1));
        self.check_batch(cluster, &cluster.everyone(), random);
        say(cluster, format!("the replies to {name} arrive again"));
        cluster.network().mend_all();
    }

    fn start_client(&mut self, clerk: Clerk, work: Work) -> Option<usize> {
        let cluster = &self.cluster;
        let number = 2 + self.busy_guests.len() as u64;
        let mut owner = self.guests.pop().unwrap_or_else(|| Owner::new(cluster, number));
        if clerk == Clerk::New {
            owner.admin = cluster.admin();
        }
        owner.admin.limit = patience(cluster) + OUTAGE_MAX;
        let client = owner.admin.number;
        let is_done = Flag::default();
        let mut random = Random::seed_from_u64(cluster.random(0..u64::MAX));
        let done = is_done.clone();
        let working = thread::spawn(move || {
            work(&mut |request| match request {
                Request::Read => drop(owner.admin.query(None)),
                Request::Write => owner.change(&mut random),
            });
            done.set();
            owner
        });
        self.busy_guests.push((is_done, working));
        Some(client)
    }

    fn busy_count(&mut self) -> usize {
        let done = self.busy_guests.extract_if(.., |(is_done, _)| is_done.is_set());
        self.guests.extend(done.map(|(_, it)| it.join().expect("a client ends")));
        self.busy_guests.len()
    }

    fn check_all(&mut self, _: &mut Random) {
        self.cluster.check_configs();
    }
}
