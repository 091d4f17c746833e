//! Part 2R: randomized tests of Raft. The seed chooses the cluster, the workload and the faults.
//!
//! A `Nemesis` injects the faults of a `Plan`, step by step. To shrink a failure, the runner leaves
//! steps out; `begin_step` returns `None` for a step that must run.

use lab_harness::random::wide::dimensions::SERVERS;
use lab_harness::random::{
    Features, LogLoad, Nemesis, Plan, Random, check_raft_logs, escalate, millis_up_to, pick,
    play_history,
};
use rand::{RngExt, SeedableRng};

use super::*;

const STEPS: usize = 30;
/// No step begins after this time.
const FAULTS_END: Duration = Duration::from_secs(15);
/// The time limit for an agreement after all faults have ended. An RPC that began earlier may still
/// take 7 s.
const AFTER_HEALING: Duration = Duration::from_secs(20);

const COMMAND_BYTES_MAX: usize = 20;

/// The time limit for a single server to elect itself, and again to commit.
const ALONE: Duration = Duration::from_secs(5);

/// Goal: no fault breaks a rule, and the cluster agrees when all faults have ended.
pub(crate) fn faults(lab: &Lab) {
    run(lab, draw_size(lab), None);
}

/// Goal: the same while the services make snapshots.
pub(crate) fn faults_with_snapshots(lab: &Lab) {
    let entries = lab.with_random(|random| pick(random, &[1, 2, 3, 5, 10]));
    run(lab, draw_size(lab), Some(Interval { entries, only: lab.chance(150).then_some(0) }));
}

/// Goal: the cluster works with all sizes, rates and durations, also while a fault lasts.
pub(crate) fn wide_world(lab: &Lab) {
    lab_harness::random::wide::run_rafts(lab);
}

/// Goal: a single server is a majority, so it elects itself and commits without a message.
pub(crate) fn single_server(lab: &Lab) {
    let cluster = lab.cluster(1, Net::Reliable);
    for _ in 0..lab.random(1..=4) {
        cluster.agree_times(lab.random(1..=3), 1);
        if cluster.allows_restarts() {
            cluster.restart(0);
        }
    }
    cluster.agree(1);
}

fn draw_size(lab: &Lab) -> usize {
    lab.with_random(|random| {
        pick(random, &[1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7])
    })
}

fn run(lab: &Lab, servers: usize, snapshots: Option<Interval>) {
    let faults_end = now() + FAULTS_END;
    let random = &mut Random::seed_from_u64(lab.random(0..u64::MAX));
    let pause_ms = pick(random, &[60, 250, 1000, 3000]);
    let client_count = pick(random, &[1, 1, 1, 2]);
    let plan =
        Plan::draw(random, Features { snapshots: snapshots.is_some(), clients: false }, STEPS);
    let every = snapshots.map_or(String::new(), |it| {
        format!(", a snapshot interval of {}", counted(it.entries, "entry", "entries"))
    });
    lab.note_parameter(&SERVERS, servers as u64);
    lab.describe_setup(format!(
        "this run has {}{every}, and commands up to {pause_ms} ms apart",
        counted(servers, "server", "servers")
    ));

    let cluster = lab.cluster_with(servers, Net::Reliable, snapshots);
    cluster.network().set_long_delays(random.random_bool(0.15));
    cluster.network().set_crashed_traffic_arrives(random.random_bool(0.5));
    if servers == 1 {
        // If a lone server cannot commit, only `single_server` fails, so the bug is penalised once.
        let commits = || {
            cluster
                .start(0, &command("first"))
                .is_some_and(|it| cluster.applies_within(0, it.index, ALONE))
        };
        cluster.reached(
            cluster.wait_for(ALONE, 200, || commits().then_some(())),
            "a single server to commit",
        );
    }

    // A change of leader repairs a stuck follower, and so hides that bug. So some runs check after
    // every few steps that all servers make progress.
    let rounds = plan.steps.chunks(pick(random, &[STEPS, STEPS, 6, 2]));
    let mut nemesis = Nemesis::new(&cluster);
    for (round, steps) in rounds.enumerate().take_while(|_| now() < faults_end) {
        if round > 0 && cluster.begin_step().is_none() {
            cluster.describe_step("all faults end, and the cluster must agree");
            heal_and_agree(&cluster, &mut nemesis, snapshots);
        }
        // The clients have the same seed, so they call `start` at the same moments.
        let stop = Flag::default();
        let seed = random.random();
        for client in 0..client_count {
            spawn_client(&cluster, format!("{round}.{client}"), pause_ms, seed, &stop);
        }
        nemesis.impose(&plan.conditions);
        for step in steps.iter().take_while(|_| now() < faults_end) {
            nemesis.take(step, |target, random| work(&cluster, target, random));
        }
        nemesis.recover(&plan.conditions);
        stop.set();
    }
    heal_and_agree(&cluster, &mut nemesis, snapshots);
    if servers >= 3 && random.random_bool(0.2) {
        agree_without_minority(&cluster, random);
    }
    if cluster.begin_step().is_none() {
        check_each_works(&cluster, random);
    }
    escalate(&cluster);
}

fn check_each_works(cluster: &Cluster, random: &mut Random) {
    cluster.describe_step("all faults have ended; then all servers are cut off from each other");
    cluster.network().set_long_delays(false);
    cluster.check_timers_run();
    // The elections cost more, so only some trials have them. They turn a stopped timer into harm.
    let is_due = random.random_bool(0.25) || cluster.referee().has_seen(Breach::TIMER_STOPPED);
    if is_due && cluster.all().all(|server| cluster.is_up(server)) {
        cluster.check_each_leads();
    }
}

fn heal_and_agree(cluster: &Cluster, nemesis: &mut Nemesis<Rafts>, snapshots: Option<Interval>) {
    nemesis.heal();
    cluster.check_catches_up_in_silence(AFTER_HEALING);
    cluster.agree_within(AFTER_HEALING, cluster.len());
    if let Some(interval) = snapshots {
        let load = LogLoad { interval, lag: 0, command_bytes: COMMAND_BYTES_MAX };
        check_raft_logs(cluster, &cluster.everyone(), load, AFTER_HEALING);
    }
}

/// Crashes the largest minority for good. The remaining servers must agree.
fn agree_without_minority(cluster: &Cluster, random: &mut Random) {
    let first = random.random_range(cluster.all());
    let majority = cluster.quorum().size();
    let down: Vec<_> = (majority..cluster.len()).map(|steps| cluster.after(first, steps)).collect();
    if cluster.begin_step().is_none() {
        let which = lab_harness::rules::servers(&down);
        cluster.describe_step(&format!("all faults have ended; then a crash of {which}"));
        down.iter().for_each(|server| cluster.crash(*server));
        cluster.agree_within(AFTER_HEALING, majority);
    }
}

/// Submits a burst of commands to `server`, and sometimes keeps its service busy, so that it takes
/// nothing from the apply channel for a while.
fn work(cluster: &Cluster, server: usize, random: &mut Random) {
    if random.random_bool(0.3) {
        let time = Duration::from_millis(random.random_range(0..3000));
        cluster.describe_step(&format!(
            "the service of server {server} is busy for {}",
            seconds(time)
        ));
        cluster.keep_service_busy(server, time);
    }
    let count = pick(random, &[1, 1, 2, 5, 20]);
    cluster
        .describe_step(&format!("server {server} gets {}", counted(count, "command", "commands")));
    cluster.start_many(server, count);
}

/// Gives bursts of commands to all servers, with silence in between, until `stop` is set.
fn spawn_client(cluster: &Cluster, name: String, pause_ms: u64, seed: u64, stop: &Flag) {
    let cluster = cluster.clone();
    let stop = stop.clone();
    let mut random = Random::seed_from_u64(seed);
    thread::spawn(move || {
        for number in 0.. {
            thread::sleep(
                millis_up_to(&mut random, pause_ms) + Duration::from_millis(pause_ms / 4),
            );
            if stop.is_set() {
                break;
            }
            for part in 0..pick(&mut random, &[1, 1, 1, 1, 1, 2, 4]) {
                let given = command(format!("{name}.{number}.{part}"));
                for server in cluster.all().filter(|server| cluster.is_serving(*server)) {
                    cluster.start(server, &given);
                }
            }
        }
    });
}

/// Goal: one server answers the requests of a legal history as Figure 2 says, although they come
/// late, repeated and out of order, and although it crashes in between.
pub(crate) fn scripted(lab: &Lab) {
    let (cluster, wiretap, subject) = with_subject(lab, None);
    let index = cluster.agree(5);
    let script = ScriptedPeers::of(cluster, wiretap, subject, index);
    if !script.fits_design() {
        return faults(lab);
    }
    play_history(&script, false);
}

/// Goal: the same with snapshots of its service and of its leaders, as Figure 13 says. The leaders
/// send none if the test cannot write snapshots in the submission's form.
pub(crate) fn scripted_with_snapshots(lab: &Lab) {
    let entries = lab.random(1..=6);
    let (cluster, wiretap, subject) = with_subject(lab, Some(Interval { entries, only: None }));
    let (index, can_copy) = cluster.sample_snapshots(&wiretap, subject, entries);
    let script = ScriptedPeers::of(cluster, wiretap, subject, index);
    if !script.fits_design() {
        return faults_with_snapshots(lab);
    }
    play_history(&script, can_copy);
}

/// Starts five servers. Returns the cluster, a wiretap that records its messages, and the follower
/// that will be the *subject*: the one real server among scripted peers.
fn with_subject(lab: &Lab, snapshots: Option<Interval>) -> (Cluster, Wiretap, usize) {
    let cluster = lab.cluster_with(5, Net::Reliable, snapshots);
    let wiretap = Wiretap::on(&cluster);
    let leader = cluster.leader_among(&cluster.everyone());
    let subject = cluster.after(leader, cluster.random(1..5));
    (cluster, wiretap, subject)
}
