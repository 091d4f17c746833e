//! Part 3R: randomized tests of the key/value service. The seed chooses the cluster, the clients
//! and the faults. The history of each run must be linearizable.
//!
//! A `Nemesis` injects the faults of a `Plan`, step by step. To shrink a failure, the runner leaves
//! steps out; `begin_step` returns `None` for a step that must run.

use lab_harness::random::wide::dimensions::SERVERS;
use lab_harness::random::{Features, Plan, Random, Workload, check_service_logs, pick};
use lab_harness::rules::seconds;
use rand::{RngExt, SeedableRng};

use super::*;

const STEPS: usize = 30;
/// No step begins after this time.
const FAULTS_END: Duration = Duration::from_secs(15);
/// The time limit for all operations after all faults have ended.
const AFTER_HEALING: Duration = Duration::from_secs(15);

/// Goal: no fault lets a client read a wrong value, and all operations end when the faults do.
pub(crate) fn faults(lab: &Lab) {
    run(lab, None);
}

/// Goal: the same while the servers make snapshots.
pub(crate) fn faults_with_snapshots(lab: &Lab) {
    run(lab, Some(lab.with_random(|random| pick(random, &[1, 100, 300, 1000]))));
}

/// Goal: the service works with all sizes, rates and durations, also while a fault lasts.
pub(crate) fn wide_world(lab: &Lab) {
    lab_harness::random::wide::run_service(lab);
}

fn run(lab: &Lab, snapshot_above: Option<usize>) {
    let random = &mut Random::seed_from_u64(lab.random(0..u64::MAX));
    let servers = pick(random, &[1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7]);
    let workload = Workload::draw(random, &["a", "b", "c"]);
    let plan =
        Plan::draw(random, Features { snapshots: snapshot_above.is_some(), clients: true }, STEPS);
    let above = snapshot_above
        .map_or(String::new(), |it| format!(", snapshots above {}", counted(it, "byte", "bytes")));
    lab.note_parameter(&SERVERS, servers as u64);
    lab.describe_setup(format!(
        "this run has {}{above}, and {workload}",
        counted(servers, "server", "servers")
    ));

    let cluster = lab.kv_cluster(KvSetup { servers, snapshot_above, ..KvSetup::BASIC });
    cluster.network().set_crashed_traffic_arrives(random.random_bool(0.5));
    let everyone = cluster.everyone();
    if servers == 1 {
        // If a lone server cannot commit, only `2R::single_server` fails: one penalty for one bug.
        let first = Background::start(cluster.client(&everyone), "a put", |it| it.put("first", ""));
        if !cluster.wait_until(Duration::from_secs(5), 50, || first.is_done()) {
            cluster.not_reached("a single server to answer");
        }
    }
    let stop = Flag::default();
    let clients = workload.start(random, &stop, || cluster.client(&everyone));
    let visited = cluster.clone();
    let visitors =
        workload.start_visitors(random, &stop, move || visited.client(&visited.everyone()));

    if servers > 1 && random.random_bool(0.04) {
        long_outage(&cluster, random);
    }
    plan.inject(&cluster, &Vec::from_iter(clients.iter().map(|it| it.client)), FAULTS_END);
    let [loses_leader, is_crash, restarts] = [0.35, 0.4, 0.5].map(|odds| random.random_bool(odds));
    if servers >= 3 && loses_leader && cluster.begin_step().is_none() {
        let leader = cluster.leader_within(AFTER_HEALING, &everyone);
        let fate = if is_crash { "crashes" } else { "is cut off from the other servers" };
        cluster.describe_step(&format!("all faults have ended; then leader {leader} {fate}"));
        if is_crash {
            cluster.crash(leader);
        } else {
            cut_off_leader(&cluster, leader, &clients, &stop);
        }
    }
    stop.set();
    let visitors = visitors.join().expect("the visitors stop coming");
    clients.iter().chain(&visitors).for_each(|client| client.check_ends(AFTER_HEALING));

    if restarts && lab.allows_restarts() && cluster.begin_step().is_none() {
        cluster.describe_step("all faults have ended; then all servers restart");
        cluster.all().for_each(|server| cluster.start_server(server));
        cluster.connect_all();
    }
    let keys = workload.keys().to_vec();
    let read_all = move |client: &mut Client| keys.iter().for_each(|key| drop(client.get(key)));
    Background::start(cluster.client(&everyone), "the last reads", read_all)
        .check_ends(AFTER_HEALING);
    if let Some(above) = snapshot_above {
        // A read need not go through the log, so only a write replaces the entries of former leaders.
        Background::start(cluster.client(&everyone), "the last put", |it| it.put("last", ""))
            .check_ends(AFTER_HEALING);
        let running: Vec<_> = cluster.all().filter(|it| cluster.is_running(*it)).collect();
        check_service_logs(&cluster, &running, above, AFTER_HEALING);
    }
    let is_complete = cluster.all().all(|server| cluster.is_running(server));
    if !restarts && is_complete && random.random_bool(0.5) && cluster.begin_step().is_none() {
        cluster.describe_step("all faults have ended; then each server must show that it works");
        serve_in_turn(&cluster, workload.keys());
    }
}

/// Each server must lead, and answer a new client from its own copy of the `keys`.
fn serve_in_turn(cluster: &KvCluster, keys: &[&'static str]) {
    cluster.lead_in_turn(|majority| {
        let keys = keys.to_vec();
        let work = move |client: &mut Client| {
            client.put("turn", &marker(client.number as u32, 0));
            keys.iter().for_each(|key| drop(client.get(key)));
        };
        Background::start(cluster.client(majority), "a put and some reads", work)
            .check_ends(AFTER_HEALING);
    });
}

/// The leader is cut off for a long time, while the clients reach all servers.
fn cut_off_leader(cluster: &KvCluster, leader: usize, clients: &[Background], stop: &Flag) {
    cluster.divide(&[&[leader], &cluster.all_but(leader)]);
    cluster.sleep_ms(300);
    stop.set();
    cluster.check_clients_move_on(leader, || clients.iter().all(Background::is_done));
    cluster.connect_all();
}

/// Cuts all servers off from each other for 6 to 16 s, which is longer than a clerk may expect.
fn long_outage(cluster: &KvCluster, random: &mut Random) {
    let before_ms = random.random_range(0..2000);
    let time = Duration::from_secs(random.random_range(6..=16));
    if cluster.begin_step().is_none() {
        cluster.sleep_ms(before_ms);
        cluster.describe_step(&format!("all servers are cut off for {}", seconds(time)));
        let alone: Vec<[usize; 1]> = cluster.all().map(|server| [server]).collect();
        cluster.divide(&alone.iter().map(|side| &side[..]).collect::<Vec<_>>());
        thread::sleep(time);
        cluster.connect_all();
    }
}
