//! Part 4B: the sharded key/value service, in the scenarios of MIT's lab. The test impersonates the
//! controller.
//!
//! Every written value is unique, and every history must be linearizable. So a scenario need not
//! compare values: it reads, and the linearizability check judges the results. `round` reads each
//! key and appends to it, and `settle` waits until all moves have finished. `docs/battery/lab4.md`
//! lists the differences from MIT's tests.

use labapi::GroupId;

use super::*;

/// An operation that can be answered must end within this time.
pub(super) const ANSWER_LIMIT: Duration = Duration::from_secs(10);

/// Starts the groups. Those in `members` join, and a client puts a value into each shard.
pub(super) fn begin(
    lab: &Lab,
    setup: ShardedSetup,
    members: &[GroupId],
) -> (ShardedCluster, Client) {
    let cluster = lab.sharded_cluster(setup);
    members.iter().for_each(|group| cluster.join(&[*group]));
    let mut client = cluster.client();
    cluster.put_all(&mut client);
    (cluster, client)
}

/// The keys of the shards that `group` owns now.
pub(super) fn keys_of(cluster: &ShardedCluster, group: GroupId) -> Vec<&'static str> {
    let owners = KEYS.into_iter().zip(cluster.config().shards);
    owners.filter(|(_, owner)| *owner == group).map(|(key, _)| key).collect()
}

/// Goal: each group has only its own shards. While one group is down, clients can read the other
/// group's keys, and no others.
pub(crate) fn static_shards(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO, &[A, B]);
    cluster.settle();
    cluster.crash(B);
    cluster.check_saved_bytes();

    let get = |key| cluster.start_get(cluster.client(), key);
    keys_of(&cluster, A).into_iter().for_each(|key| get(key).check_ends(ANSWER_LIMIT));
    let waiting: Vec<_> = keys_of(&cluster, B).into_iter().map(|key| (key, get(key))).collect();
    cluster.sleep_ms(2000);
    if let Some((key, get)) = waiting.iter().find(|(_, get)| get.is_done()) {
        cluster.fail_by(
            Act::Answer { client: get.client, until: now() },
            Breach::SERVED_WITHOUT_OWNER,
            format!("a get of key `{key}` to wait, because its owner, group {B}, is down"),
            format!("client {} got an answer", get.client),
        );
    }

    cluster.restart(B);
    waiting.iter().for_each(|(_, get)| get.check_ends(ANSWER_LIMIT));
    cluster.read_all(&mut client);
}

/// Goal: a group refuses the shards that it gave away, even if clients keep asking it.
pub(crate) fn rejection(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A]);
    let stale = KEYS.map(|key| (key, cluster.client()));
    stale.iter().for_each(|(_, client)| cluster.pin_config(client.number));
    cluster.join(&[B]);
    cluster.settle();
    cluster.put_all(&mut cluster.client());

    cluster.tell("ten clients still believe in configuration 1");
    let gets = stale.map(|(key, client)| cluster.start_get(client, key));
    cluster.sleep_ms(2000);
    cluster.mend();
    gets.iter().for_each(|get| get.check_ends(ANSWER_LIMIT));
}

/// Goal: the values follow their shards, and a group that has left is no longer needed.
pub(crate) fn join_leave(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO, &[A]);
    cluster.read_all(&mut client);
    cluster.join(&[B]);
    cluster.round(&mut client);
    cluster.leave(&[A]);
    cluster.round(&mut client);
    cluster.settle();
    cluster.check_saved_bytes();
    cluster.crash(A);
    cluster.read_all(&mut client);
}

/// Goal: snapshots keep the logs small, and a restart loses no shard.
pub(crate) fn snapshot(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::THREE.with_snapshots(1000), &[A]);
    let keys: Vec<_> = (0..30).map(|number| format!("{}-{number}", KEYS[number % 10])).collect();
    let round = |client: &mut Client| {
        for key in &keys {
            client.get(key);
            cluster.append(client, key);
        }
    };
    round(&mut client);
    cluster.join(&[B]);
    cluster.join(&[C]);
    cluster.leave(&[A]);
    round(&mut client);
    cluster.leave(&[B]);
    cluster.join(&[A]);
    round(&mut client);
    cluster.settle();
    cluster.check_saved_bytes();
    cluster.restart_all();
    round(&mut client);
    cluster.read_all(&mut client);
}

/// Goal: servers that have missed configurations catch up, and their group can rely on them.
pub(crate) fn miss_change(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::THREE.with_snapshots(1000), &[A]);
    let crash = |server| {
        cluster.tell(format!("server {server} of each group crashes"));
        cluster.groups().iter().for_each(|group| group.crash(server));
    };
    let restart = |server| {
        cluster.tell(format!("server {server} of each group restarts"));
        cluster.groups().iter().for_each(|group| group.restart_servers(&[server]));
    };
    cluster.read_all(&mut client);
    cluster.join(&[B]);
    crash(0);
    cluster.join(&[C]);
    cluster.leave(&[B]);
    cluster.leave(&[A]);
    cluster.round(&mut client);
    cluster.join(&[B]);
    cluster.round(&mut client);
    restart(0);
    cluster.round(&mut client);
    cluster.sleep_ms(2000);

    crash(1);
    cluster.join(&[A]);
    cluster.leave(&[C]);
    cluster.round(&mut client);
    restart(1);
    cluster.settle();
}

/// Goal: clients lose nothing while shards move and all groups crash.
pub(crate) fn concurrent1(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::THREE.with_snapshots(100), &[A]);
    let writers = cluster.start_writers(Keys::Own, 10);
    cluster.sleep_ms(150);
    cluster.join(&[B]);
    cluster.sleep_ms(500);
    cluster.join(&[C]);
    cluster.sleep_ms(500);
    cluster.leave(&[A]);

    for group in [A, B, C] {
        cluster.crash(group);
        cluster.sleep_ms(100);
    }
    cluster.leave(&[C]);
    cluster.sleep_ms(100);
    cluster.restart_all();
    cluster.sleep_ms(100);
    cluster.join(&[A]);
    cluster.leave(&[B]);
    cluster.sleep_ms(500);
    cluster.join(&[B]);
    cluster.sleep_ms(1000);
    writers.stop();
    cluster.settle();
}

/// Goal: the same without snapshots, so that groups repeat all moves from their logs.
pub(crate) fn concurrent2(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::THREE, &[B, A, C]);
    let writers = cluster.start_writers(Keys::Own, 50);
    cluster.leave(&[A]);
    cluster.leave(&[C]);
    cluster.sleep_ms(3000);
    cluster.join(&[A]);
    cluster.join(&[C]);
    cluster.leave(&[B]);
    cluster.sleep_ms(3000);
    cluster.join(&[B]);
    cluster.leave(&[A]);
    cluster.leave(&[C]);
    cluster.sleep_ms(3000);

    cluster.crash(B);
    cluster.crash(C);
    cluster.sleep_ms(1000);
    cluster.restart(B);
    cluster.restart(C);
    cluster.sleep_ms(2000);
    writers.stop();
    cluster.settle();
}

/// Goal: the same if all groups restart again and again in the middle of moves.
pub(crate) fn concurrent3(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::THREE.with_snapshots(300), &[A]);
    let writers = cluster.start_writers(Keys::Own, 20);
    let wait = || cluster.sleep_ms(cluster.random(0..900));
    let end = now() + Duration::from_secs(12);
    while now() < end {
        cluster.join(&[C]);
        cluster.join(&[B]);
        wait();
        cluster.restart_all();
        wait();
        cluster.leave(&[B]);
        cluster.leave(&[C]);
        wait();
    }
    cluster.sleep_ms(2000);
    writers.stop();
    cluster.settle();
}

const UNRELIABLE: ShardedSetup = ShardedSetup::THREE.with_snapshots(100).unreliable();

/// Goal: shards move although the network loses messages.
pub(crate) fn unreliable1(lab: &Lab) {
    let (cluster, mut client) = begin(lab, UNRELIABLE, &[A]);
    cluster.join(&[B]);
    cluster.join(&[C]);
    cluster.leave(&[A]);
    cluster.round(&mut client);
    cluster.round(&mut client);
    cluster.join(&[A]);
    cluster.leave(&[B]);
    cluster.read_all(&mut client);
    cluster.settle();
}

/// Goal: the same while ten clients write, each to its own key.
pub(crate) fn unreliable2(lab: &Lab) {
    write_in_unreliable_network(lab, Keys::Own);
}

/// Goal: the same while ten clients share all keys.
pub(crate) fn unreliable3(lab: &Lab) {
    write_in_unreliable_network(lab, Keys::Random);
}

fn write_in_unreliable_network(lab: &Lab, keys: Keys) {
    let (cluster, _) = begin(lab, UNRELIABLE, &[A]);
    let writers = cluster.start_writers(keys, 0);
    cluster.sleep_ms(150);
    cluster.join(&[B]);
    cluster.sleep_ms(500);
    cluster.join(&[C]);
    cluster.sleep_ms(500);
    cluster.leave(&[A]);
    cluster.sleep_ms(500);
    cluster.leave(&[B]);
    cluster.sleep_ms(500);
    cluster.join(&[B]);
    cluster.join(&[A]);
    cluster.sleep_ms(2000);
    cluster.network().set_reliable(true);
    writers.stop();
    cluster.settle();
}
