//! Part 4R: randomized tests of the controller and of the sharded service. The seed chooses the
//! groups, the clients, the configurations and the faults. Each history must be linearizable.
//!
//! A `Nemesis` injects the faults, step by step. To shrink a failure, the runner leaves steps out;
//! `begin_step` returns `None` for a step that must run.

use lab_harness::random::{
    Features, MoveStep, Nemesis, Plan, Random, ShardNemesis, Workload, check_service_logs, pick,
};
use labapi::{GroupId, SHARD_COUNT};
use rand::{RngExt, SeedableRng};

use super::*;

const STEPS: usize = 30;
/// No step begins after this time.
const FAULTS_END: Duration = Duration::from_secs(12);
/// The time limit for all moves and operations after all faults have ended.
const AFTER_HEALING: Duration = Duration::from_secs(25);

fn new_random(lab: &Lab) -> Random {
    Random::seed_from_u64(lab.random(0..u64::MAX))
}

/// Goal: no fault lets the controller lose, repeat or change a configuration.
pub(crate) fn controller(lab: &Lab) {
    let random = &mut new_random(lab);
    // At least two servers: only `2R::single_server` penalises a Raft that cannot commit alone.
    let servers = pick(random, &[2, 3, 3, 3, 3, 5]);
    let admin_count = random.random_range(1..=4);
    let plan = Plan::draw(random, Features { snapshots: false, clients: true }, STEPS);
    lab.describe_setup(format!(
        "this run has {servers} servers, and {}",
        counted(admin_count, "client", "clients")
    ));

    let cluster = lab.ctrler_cluster(servers, Net::Reliable);
    let stop = Flag::default();
    let mut start = |number: GroupId| {
        let mut admin = cluster.admin();
        let stop = stop.clone();
        let mut random = Random::seed_from_u64(random.random());
        let own: Vec<GroupId> = (1..=5).map(|group| 10 * group + number).collect();
        (
            admin.number,
            thread::spawn(move || change_own_groups(&mut admin, &own, &mut random, &stop)),
        )
    };
    let (clients, threads): (Vec<_>, Vec<_>) = (0..admin_count).map(&mut start).unzip();

    let mut nemesis = Nemesis::new(&cluster);
    nemesis.impose(&plan.conditions);
    for step in plan.steps.iter().take_while(|_| now() < FAULTS_END) {
        nemesis.take(step, |target, random| {
            let client = pick(random, &clients);
            let reached = if random.random_bool(0.6) { vec![target] } else { cluster.everyone() };
            cluster.describe_step(&format!(
                "client {client} reaches {}",
                lab_harness::rules::servers(&reached)
            ));
            cluster.connect_admin(client, &reached);
        });
    }
    clients.iter().for_each(|client| cluster.connect_admin(*client, &cluster.everyone()));
    nemesis.recover(&plan.conditions);
    nemesis.heal();
    stop.set();
    join_all(threads);
    cluster.leader_within(AFTER_HEALING, &cluster.everyone());
    cluster.check_configs();
    if cluster.begin_step().is_none() {
        cluster.describe_step("all faults have ended; then all servers restart");
        cluster.restart_servers(&cluster.everyone());
        cluster.check_configs();
    }
}

/// Joins, leaves, moves and queries at random. Each client has its `own` groups, so it knows which
/// of them are members.
fn change_own_groups(admin: &mut Admin, own: &[GroupId], random: &mut Random, stop: &Flag) {
    const REQUESTS_MAX: usize = 30;
    let mut members = Vec::new();
    let mut strangers = own.to_vec();
    let pause_ms = pick(random, &[200, 800, 1500]);
    for _ in 0..REQUESTS_MAX {
        match random.random_range(0..5) {
            0 | 1 if !strangers.is_empty() => {
                let groups = strangers.split_off(random.random_range(0..strangers.len()));
                admin.join(&groups);
                members.extend(groups);
            }
            0 | 2 if !members.is_empty() => {
                let groups: Vec<_> =
                    members.drain(..=random.random_range(0..members.len())).collect();
                admin.leave(&groups);
                strangers.extend(groups);
            }
            3 if !members.is_empty() => {
                admin.move_shard(random.random_range(0..SHARD_COUNT), pick(random, &members));
            }
            _ => drop(admin.query(random.random_bool(0.3).then(|| random.random_range(0..20)))),
        }
        thread::sleep(Duration::from_millis(random.random_range(0..pause_ms)));
        if stop.is_set() {
            break;
        }
    }
}

/// Goal: no move and no fault lets a client read a wrong value, and all moves end when the faults do.
pub(crate) fn moves(lab: &Lab) {
    run(lab, None);
}

/// Goal: the same while the servers make snapshots.
pub(crate) fn moves_with_snapshots(lab: &Lab) {
    run(lab, Some(lab.with_random(|random| pick(random, &[1, 1, 300, 1000]))));
}

/// Chooses the workload, and describes the run's setup. The keys are in three shards, so that most
/// moves matter.
fn draw_workload(lab: &Lab, random: &mut Random, setup: ShardedSetup) -> Workload {
    let workload = Workload::draw(random, &[KEYS[4], KEYS[5], "h4 too", KEYS[9]]);
    let ShardedSetup { groups, servers, snapshot_above, .. } = setup;
    let above = snapshot_above
        .map_or(String::new(), |it| format!(", snapshots above {}", counted(it, "byte", "bytes")));
    lab.describe_setup(format!(
        "this run has {groups} groups of {servers} servers{above}, and {workload}"
    ));
    workload
}

fn run(lab: &Lab, snapshot_above: Option<usize>) {
    let random = &mut new_random(lab);
    let (groups, servers) = pick(random, &[(2, 3), (2, 3), (2, 3), (3, 3), (3, 3), (4, 3), (3, 2)]);
    let setup = ShardedSetup { groups, servers, snapshot_above, net: Net::Reliable };
    let workload = draw_workload(lab, random, setup);
    let features = Features { snapshots: snapshot_above.is_some(), clients: true };
    let steps = MoveStep::draw(random, features, STEPS);

    let cluster = lab.sharded_cluster(setup);
    let stop = Flag::default();
    cluster.network().set_crashed_traffic_arrives(random.random_bool(0.5));
    cluster.join(pick(random, &[&[A][..], &[A, B]]));
    let clients = workload.start(random, &stop, || cluster.client());
    let numbers = clients.iter().map(|it| it.client).collect();
    let mut nemesis = ShardNemesis::new(&cluster, numbers, workload.keys());
    cluster.sleep_ms(1000); // The shards get their first values.
    steps.iter().take_while(|_| now() < FAULTS_END).for_each(|step| nemesis.take(step));
    nemesis.heal();
    stop.set();
    clients.iter().for_each(|client| client.check_ends(AFTER_HEALING));

    let restarts = random.random_bool(0.5);
    if restarts && cluster.begin_step().is_none() {
        cluster.describe_step("all faults have ended; then all servers restart");
        cluster.restart_all();
    }
    read_keys(&cluster, &workload);
    // A group that is stuck in an old move cannot take part in this one.
    let next = |owner: GroupId| A + (owner - A + 1) % groups as GroupId;
    if cluster.begin_step().is_none() {
        cluster.describe_step("all faults have ended; then every shard moves to the next group");
        cluster.configure(cluster.config().shards.map(next));
        read_keys(&cluster, &workload);
        snapshot_above.into_iter().for_each(|above| check_logs(&cluster, above));
    }
    let id = A + random.random_range(0..groups) as GroupId;
    if !restarts && random.random_bool(0.5) && cluster.begin_step().is_none() {
        let step = format!("all faults have ended; then each server of group {id} must lead");
        cluster.describe_step(&step);
        move_in_turn(&cluster, id, next(id));
    }
}

/// Each server of group `id` must lead, and give a shard to the group `other` and get it back.
fn move_in_turn(cluster: &ShardedCluster, id: GroupId, other: GroupId) {
    const SHARD: usize = 4;
    let group = cluster.group(id);
    group.lead_in_turn(|majority| {
        let minority: Vec<_> = group.all().filter(|it| !majority.contains(it)).collect();
        cluster.hide(id, &minority);
        for owner in [other, id] {
            cluster.move_shard(SHARD, owner);
            cluster.start_append(cluster.client(), KEYS[SHARD]).check_ends(AFTER_HEALING);
        }
        cluster.mend_links();
    });
}

/// Checks that the logs become small. Call it after a new configuration, which gives each leader an
/// entry of its own term.
fn check_logs(cluster: &ShardedCluster, above: usize) {
    for group in cluster.groups() {
        check_service_logs(group, &group.everyone(), above, AFTER_HEALING);
    }
}

/// A new client reads the keys of the workload.
fn read_keys(cluster: &ShardedCluster, workload: &Workload) {
    let keys = workload.keys().to_vec();
    let read = move |client: &mut Client| keys.iter().for_each(|key| drop(client.get(key)));
    Background::start(cluster.client(), "the last reads", read).check_ends(AFTER_HEALING);
}

/// Goal: the submission's controller and its groups work together, while all of them have faults.
/// This is the only test that needs both crates.
pub(crate) fn whole_system(lab: &Lab) {
    let random = &mut new_random(lab);
    const SNAPSHOT_ABOVE: usize = 1000;
    let setup = ShardedSetup::THREE.with_snapshots(SNAPSHOT_ABOVE);
    let workload = draw_workload(lab, random, setup);
    let mut steps = MoveStep::draw(random, Features { snapshots: true, clients: true }, STEPS);
    steps.retain(|step| !step.needs_played_controller());
    let plan = Plan::draw(random, Features { snapshots: false, clients: true }, steps.len());

    let (ctrler, cluster) = lab.whole_system(setup);
    let stop = Flag::default();
    let changes = {
        let mut admin = ctrler.admin();
        let cluster = cluster.clone();
        let stop = stop.clone();
        thread::spawn(move || change_members(&mut admin, &cluster, &stop))
    };
    let clients = workload.start(random, &stop, || cluster.client());
    let numbers = clients.iter().map(|it| it.client).collect();
    let mut group_nemesis = ShardNemesis::new(&cluster, numbers, workload.keys());
    let mut ctrler_nemesis = Nemesis::new(&ctrler);
    cluster.sleep_ms(2000);
    if lab.supports(Capability::ProgressInPartitions) {
        for (step, other) in steps.iter().zip(&plan.steps).take_while(|_| now() < FAULTS_END) {
            group_nemesis.take(step);
            ctrler_nemesis.take(other, |_, _| {});
        }
    } else {
        // A constructor may wait for the controller, so that has no fault while servers restart.
        steps.retain(|step| !step.cuts_off_controller());
        for step in steps.iter().take_while(|_| now() < FAULTS_END * 2 / 3) {
            group_nemesis.take(step);
        }
        group_nemesis.heal();
        for step in plan.steps.iter().take_while(|_| now() < FAULTS_END) {
            ctrler_nemesis.take(step, |_, _| {});
        }
    }
    group_nemesis.heal();
    ctrler_nemesis.heal();
    stop.set();
    changes.join().expect("a client ends");
    ctrler.check_configs();
    clients.iter().for_each(|client| client.check_ends(AFTER_HEALING));
    read_keys(&cluster, &workload);
    if cluster.begin_step().is_none() {
        cluster.describe_step("all faults have ended; then a new configuration moves no shard");
        let mut admin = ctrler.admin();
        let owner = admin.query(None).shards[0];
        admin.move_shard(0, owner);
        cluster.note_config(&admin.query(None));
        check_logs(&cluster, SNAPSHOT_ABOVE);
    }
}

/// Lets groups join and leave, and moves shards, until `stop` is set. One group always remains.
fn change_members(admin: &mut Admin, cluster: &ShardedCluster, stop: &Flag) {
    let mut members = Vec::new();
    while !stop.is_set() {
        let group = cluster.random(A..=C);
        if !members.contains(&group) {
            admin.join_with(cluster.with_names(&[group]));
            members.push(group);
        } else if members.len() > 1 && cluster.chance(600) {
            admin.leave(&[group]);
            members.retain(|member| *member != group);
        } else {
            admin.move_shard(cluster.random(4..=5), group);
        }
        cluster.note_config(&admin.query(None));
        cluster.sleep_ms(cluster.random(0..2000));
    }
}

/// Goal: the controller works with all sizes, rates and durations, also while a fault lasts.
pub(crate) fn wide_controller(lab: &Lab) {
    lab_harness::random::wide::run_controller(lab);
}

/// Goal: the same for the groups and their moves.
pub(crate) fn wide_world(lab: &Lab) {
    lab_harness::random::wide::run_shards(lab);
}
