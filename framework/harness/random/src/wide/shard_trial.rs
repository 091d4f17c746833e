//! The sharded service under extreme parameters. Its own phases are in `shard_phases`.

use std::time::Duration;

use lab_cluster::{A, Capability, Lab, Net, ShardGroup, ShardKv, ShardedSetup};
use lab_rules::seconds;
use labapi::GroupId;
use rand::RngExt;

use super::clients::Clients;
use super::dimensions::{GROUP_SIZE, GROUPS, SIZE, UNEVEN_GROUPS};
use super::limits::{check_service_logs, round_trip, set_latency, snapshot_above};
use super::shard_phases::{self, leave_and_return, restart_between_moves};
use super::shards::Shards;
use super::steps::say;
use super::subject::{Clerk, Subject, Work};
use super::trial::TrialKind;
use super::{restarts, shard_schedules};
use crate::draw::{Random, millis_up_to, pick};
use crate::{Conditions, Features, MoveStep, ShardNemesis};

/// Runs one trial of a sharded service.
pub fn run_shards(lab: &Lab) {
    run_shards_as(lab, TrialKind::draw(lab));
}

/// Runs one trial of a sharded service, of the given kind.
pub fn run_shards_as(lab: &Lab, trial: TrialKind) {
    trial.size(lab, &SIZE);
    let [groups, servers, more] =
        [&GROUPS, &GROUP_SIZE, &UNEVEN_GROUPS].map(|it| trial.size(lab, it) as usize);
    let setup =
        ShardedSetup { groups, servers, snapshot_above: snapshot_above(lab), net: Net::Reliable };
    let sizes: Vec<usize> = (0..groups).map(|place| servers + more * (place % 2)).collect();
    let cluster = lab.sharded_cluster_of(setup, &sizes);
    set_latency(lab);
    let begins_empty = lab.chance(100) && lab.supports(Capability::NoGroups);
    let ends_empty = lab.chance(200) && lab.supports(Capability::NoGroups);
    if begins_empty && lab.begin_step().is_none() {
        lab.describe_phase("configuration 1 has no group");
        cluster.configure_no_groups();
    }
    let owner_count = lab.random(1..=groups);
    cluster.configure(std::array::from_fn(|shard| A + (shard % owner_count) as GroupId));

    let served = cluster.clone();
    let clients = Clients::new(lab, move || served.client());
    let nemesis = ShardNemesis::new(&cluster, Vec::new(), &clients.shared_keys());
    let mut shards = Shards { cluster, clients, nemesis, schedule: None };
    trial.run(lab, &mut shards);
    if ends_empty && lab.begin_step().is_none() {
        leave_and_return(&mut shards);
    } else if !ends_empty && let Some(random) = &mut restarts::draw(lab, trial) {
        restart_between_moves(&mut shards, random);
    }
}

impl Subject for Shards {
    type Kind = ShardKv;

    /// Usually chooses a group that owns one of the clients' keys.
    fn choose_group(&self, random: &mut Random) -> ShardGroup {
        let owner = self.owner_of(pick(random, &self.clients.shared_keys()));
        let other = self.other_than(owner, random);
        self.cluster.group(pick(random, &[owner, owner, other])).clone()
    }

    fn features(&self) -> Features {
        Features { snapshots: snapshot_above(&self.cluster).is_some(), clients: true }
    }

    fn begin_work(&mut self, random: &mut Random) {
        self.clients.begin_work(random);
    }

    fn end_work(&mut self) {
        self.clients.end_work(self.patience());
    }

    fn check_progress(&mut self, _: &ShardGroup, _: &[usize], random: &mut Random) {
        self.clients.check_progress(self.patience(), random);
    }

    fn check_batch(&mut self, _: &ShardGroup, _: &[usize], _: &mut Random) {
        // With slow links, a design that sends one key at a time could not move many in time.
        let is_slow = round_trip(&self.cluster) > Duration::from_millis(10);
        self.clients.check_batch(if is_slow { 30 } else { usize::MAX }, self.patience());
    }

    fn check_logs(&self, group: &ShardGroup, connected: &[usize]) {
        check_service_logs(group, connected);
    }

    fn stir(&mut self, group: &ShardGroup, random: &mut Random) {
        match random.random_range(0..5) {
            0 => {}
            1 => self.nemesis.reconfigure(group.gid(), random),
            _ => drop(self.move_at(group.gid(), random)),
        }
    }

    /// Begins a move just before the leader is deposed. Its successor often cannot reach the other
    /// group, and so cannot finish that move.
    fn before_comeback(&mut self, group: &ShardGroup, leader: usize, random: &mut Random) {
        let (_, partner) = self.move_at(group.gid(), random);
        if random.random_bool(0.7) {
            say(group, format!("only server {leader} reaches group {partner}"));
            self.cluster.cut_servers(group.gid(), &group.all_but(leader), partner);
        }
        self.cluster.wait_for_transfer(Duration::from_millis(300) + 4 * round_trip(group));
    }

    fn storm(&mut self, _: &ShardGroup, count: usize, random: &mut Random) {
        let steps = MoveStep::draw(random, self.features(), 2 * count);
        self.nemesis.set_clients(self.clients.working_numbers());
        self.nemesis.impose(&Conditions::draw(random));
        steps.iter().for_each(|step| self.nemesis.take(step));
        self.nemesis.heal();
    }

    fn own_phase(&mut self, group: &ShardGroup, random: &mut Random) {
        shard_phases::run_one(self, group, random);
    }

    fn start_client(&mut self, clerk: Clerk, work: Work) -> Option<usize> {
        Some(self.clients.start(clerk, work))
    }

    fn busy_count(&mut self) -> usize {
        self.clients.busy_count(self.patience())
    }

    fn disturb(&mut self, group: &ShardGroup, server: usize, random: &mut Random) {
        if random.random_bool(0.5) {
            let text = format!("the controller does not answer server {server}");
            group.describe_step(&group.with_label(&text));
            self.cluster.cut_from_controller(group.gid(), &[server]);
        } else {
            let delay = millis_up_to(random, 600);
            group.describe_step(&format!("the answers of the controller take {}", seconds(delay)));
            self.cluster.delay_controller(delay);
        }
    }

    fn open_schedule(&mut self, random: &mut Random) -> ShardGroup {
        shard_schedules::open(self, random)
    }

    fn begin_schedule_step(&mut self, random: &mut Random) {
        shard_schedules::begin_schedule_step(self, random);
    }

    fn keep_schedule(&self) {
        self.cluster.mend();
        shard_schedules::keep(self);
    }

    fn repeat_old_transfers(&self) {
        self.nemesis.repeat_old_transfers();
    }

    fn close_schedule(&mut self) {
        shard_schedules::clear(self);
    }

    /// Moves every shard once more, and then reads the keys. That exposes a group that is stuck in
    /// an old move.
    fn check_all(&mut self, random: &mut Random) {
        let count = self.cluster.groups().len() as GroupId;
        if self.cluster.begin_step().is_none() {
            self.cluster.describe_phase("every shard moves to the next group");
            self.cluster.configure(self.cluster.config().shards.map(|id| A + (id - A + 1) % count));
        }
        self.clients.check_all(self.patience(), random);
    }
}
