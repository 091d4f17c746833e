//! Part 4X: groups that learn of configurations late, or in an awkward place of their log.
//! Rules M1, M2, M3, M4, M7, M10.

use labapi::{GroupId, SHARD_COUNT};

use super::part_4b::{ANSWER_LIMIT, begin};
use super::*;

/// New clients for these keys. Each has just written, so it knows the owner and its leader.
pub(super) fn informed_clients(
    cluster: &ShardedCluster,
    keys: &[&'static str],
) -> Vec<(Client, &'static str)> {
    let informed = |key: &&'static str| {
        let mut client = cluster.client();
        cluster.append(&mut client, key);
        (client, *key)
    };
    keys.iter().map(informed).collect()
}

fn start_appends(
    cluster: &ShardedCluster,
    clients: Vec<(Client, &'static str)>,
) -> Vec<Background> {
    clients.into_iter().map(|(client, key)| cluster.start_append(client, key)).collect()
}

/// Ends all network faults, and waits until the `operations` and all moves have finished.
pub(super) fn finish(cluster: &ShardedCluster, operations: &[Background]) {
    cluster.mend();
    operations.iter().for_each(|operation| operation.check_ends(ANSWER_LIMIT));
    cluster.settle();
}

/// Goal: the servers of a group agree whether a write came before or after a configuration.
/// Method: only the followers learn of a move, while the leader accepts writes. Then one of them
/// leads. In the second round, only the leader learns of it.
pub(crate) fn servers_disagree(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A]);
    for (giver, receiver) in [(A, B), (B, A)] {
        let group = cluster.group(giver);
        let clients = informed_clients(&cluster, &KEYS[..3]);
        let leader = group.leader();
        let ignorant = if giver == A { vec![leader] } else { group.all_but(leader) };
        cluster.tell(format!(
            "the controller does not answer {} of group {giver}",
            lab_harness::rules::servers(&ignorant)
        ));
        cluster.cut_from_controller(giver, &ignorant);
        cluster.configure([receiver; SHARD_COUNT]);
        cluster.sleep_ms(500);
        let appends = start_appends(&cluster, clients);
        cluster.sleep_ms(500);

        cluster.tell(format!("the leader of group {giver} is cut off"));
        group.isolate(leader);
        cluster.sleep_ms(1500);
        group.connect_all();
        finish(&cluster, &appends);
    }
}

/// Goal: a group that was away goes through every move that it has missed.
/// Method: B is down while shards go from A to B, to C, and back to A. Then C does not reach the
/// controller while its shards leave, are written, and return.
pub(crate) fn missed_configurations(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::THREE, &[A]);
    cluster.crash(B);
    for owner in [B, C, A] {
        cluster.configure([owner, owner, owner, A, A, A, A, A, A, A]);
        cluster.sleep_ms(400);
    }
    cluster.join(&[C]);
    cluster.restart(B);
    cluster.round(&mut client);
    cluster.settle();

    cluster.tell(format!("group {C} does not reach the controller"));
    cluster.cut_from_controller(C, &cluster.group(C).everyone());
    let writers = cluster.start_writers(Keys::Own, 100);
    for owner in [B, C, A, B] {
        cluster.configure([owner; SHARD_COUNT]);
        cluster.sleep_ms(400);
    }
    cluster.mend();
    writers.stop();
    cluster.settle();
}

/// Goal: many configurations in a row, of which some move nothing, need no pause between them.
pub(crate) fn burst_of_configurations(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::THREE.with_snapshots(1000), &[A, B]);
    for _ in 0..2 {
        for _ in 0..4 {
            let shards = std::array::from_fn(|_| cluster.random(A..=C));
            cluster.configure(shards);
            cluster.configure_with(shards, &[A, B, C]);
        }
        cluster.round(&mut client);
        cluster.settle();
    }
}

/// The messages within a group take this long, so an entry is uncommitted for twice as long.
const SLOW: Duration = Duration::from_millis(60);

/// Goal: a write that follows a configuration in the log is refused, and succeeds at the new owner.
/// Method: the source group commits slowly, and gets a write every few milliseconds while it learns
/// of the move. So some writes are just before the configuration, and some just after it.
pub(crate) fn writes_around_configuration(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A]);
    for (giver, receiver) in [(A, B), (B, A), (A, B)] {
        let clients = informed_clients(&cluster, &KEYS);
        cluster.tell(format!("group {giver} commits slowly"));
        cluster.slow_down(giver, SLOW);
        cluster.configure([receiver; SHARD_COUNT]);
        let mut appends = Vec::new();
        for (client, key) in clients {
            appends.push(cluster.start_append(client, key));
            cluster.sleep_ms(25);
        }
        cluster.sleep_ms(1000);
        finish(&cluster, &appends);
    }
}

/// Goal: the destination gets no copy while the source group still accepts writes.
/// Method: only the destination learns of the move, and clients go on writing at the source group.
pub(crate) fn giver_learns_late(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A]);
    let clients = informed_clients(&cluster, &KEYS[..5]);
    clients.iter().for_each(|(client, _)| cluster.pin_config(client.number));
    cluster.tell(format!("group {A} does not reach the controller"));
    cluster.cut_from_controller(A, &cluster.group(A).everyone());
    cluster.configure([B; SHARD_COUNT]);
    cluster.sleep_ms(1000);

    let mut operations = start_appends(&cluster, clients);
    cluster.sleep_ms(300);
    operations.extend(KEYS.map(|key| cluster.start_get(cluster.client(), key)));
    cluster.sleep_ms(1000);
    finish(&cluster, &operations);
}

/// Goal: a group neither serves nor hands on a shard that it still waits for.
/// Method: shards go from A to B and on to C, while A and B are cut off from each other. The second
/// time, B and C may still have old copies.
pub(crate) fn relay(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::THREE, &[A]);
    for _ in 0..2 {
        cluster.separate(A, B);
        let mut gets = Vec::new();
        for owner in [B, C] {
            cluster.configure([owner, owner, owner, A, A, A, A, A, A, A]);
            gets.push(cluster.start_get(cluster.client(), KEYS[0]));
            cluster.sleep_ms(1000);
        }
        finish(&cluster, &gets);
        cluster.configure([A; SHARD_COUNT]);
        cluster.settle();
        cluster.round(&mut client);
    }
}

/// Goal: a leader that has missed a move does not answer from its own copy.
/// Method: the leader is cut off from its peers and the controller. A client reaches only that server.
pub(crate) fn stale_owner(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO, &[A]);
    let group = cluster.group(A);
    let mut stale = cluster.client();
    stale.get(KEYS[0]);
    let old = group.leader();
    cluster.pin_config(stale.number);
    cluster.cut_client(stale.number, A, &group.all_but(old));
    cluster.cut_from_controller(A, &[old]);
    cluster.tell(format!(
        "the leader of group {A} is cut off; client {} reaches only it",
        stale.number
    ));
    group.isolate(old);

    cluster.configure([B; SHARD_COUNT]);
    cluster.append(&mut cluster.client(), KEYS[0]);
    let get = cluster.start_get(stale, KEYS[0]);
    cluster.sleep_ms(2000);
    group.connect_all();
    finish(&cluster, &[get]);
    cluster.read_all(&mut client);
}

/// The owners of the shards in four configurations in a row. From one to the next, every group
/// passes all its shards on, or two groups exchange theirs.
fn rotations() -> [[GroupId; SHARD_COUNT]; 4] {
    let shards = |[x, y, z]: [GroupId; 3]| [x, x, x, x, z, y, y, y, z, z];
    [[B, A, C], [C, B, A], [A, C, B], [A, B, C]].map(shards)
}

/// Goal: groups that give and get shards in the same configuration do not wait for each other.
/// Method: their requests are held, so that they cross.
pub(crate) fn exchange(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::THREE, &[A, B, C]);
    for shards in rotations() {
        let requests = cluster.hold_between(|message| message.direction == Direction::Request);
        cluster.configure(shards);
        cluster.sleep_ms(500);
        drop(requests);
        cluster.round(&mut client);
        cluster.settle();
    }
}

/// Goal: the same while clients write, and all threads are stalled at random places.
pub(crate) fn stalled_moves(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::THREE.with_snapshots(1000), &[A, B, C]);
    let writers = cluster.start_writers(Keys::Random, 40);
    let stalls = Stalls { one_in: 16, longest: Duration::from_millis(20) };
    cluster.groups().iter().for_each(|group| group.stall_all(Some(stalls)));
    for shards in rotations() {
        cluster.configure(shards);
        cluster.sleep_ms(1200);
    }
    cluster.groups().iter().for_each(|group| group.stall_all(None));
    writers.stop();
    cluster.settle();
}

/// Goal: a group that has its shards serves them while its queries to the controller wait.
pub(crate) fn silent_controller(lab: &Lab) {
    let (cluster, client) = begin(lab, ShardedSetup::TWO, &[A, B]);
    cluster.settle();
    cluster.tell("no server reaches the controller");
    for group in cluster.groups() {
        cluster.cut_from_controller(group.gid(), &group.everyone());
    }
    cluster.sleep_ms(1000);
    let service = cluster.clone();
    Background::start(client, "the operations", move |client| service.round(client))
        .check_ends(ANSWER_LIMIT);
    cluster.mend();
    cluster.leave(&[A]);
    cluster.settle();
}
