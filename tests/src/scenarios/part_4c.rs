//! Part 4C: the two challenges. A group deletes the shards that it gave away (M12), and serves its
//! other shards during a move (M13). No other part needs either.

use labapi::{GroupId, Persister, SHARD_COUNT};

use super::part_4b::{ANSWER_LIMIT, begin, keys_of};
use super::*;

/// The size of each shard. Configurations, request tables and encoding are small next to it.
const SHARD_BYTES: usize = 20_000;
/// A server may save this much in addition to its shards. It is less than a shard, so a single
/// shard that was not deleted fails the test.
const SLACK_BYTES: usize = SHARD_BYTES * 3 / 4;

/// The keys with the large values. Nobody reads them before the end, because a request table may
/// keep the result of a get.
fn large_keys() -> [String; SHARD_COUNT] {
    KEYS.map(|key| format!("{key} large"))
}

fn begin_with_large_shards(lab: &Lab) -> (ShardedCluster, Client) {
    let (cluster, mut client) = begin(lab, ShardedSetup::THREE.with_snapshots(1), &[A]);
    for key in large_keys() {
        let letters = (0..SHARD_BYTES).map(|_| cluster.random('a'..='z'));
        client.put(&key, &letters.collect::<String>());
    }
    cluster.put_all(&mut client);
    (cluster, client)
}

/// No server may have saved more than the shards of its group. Each group gets operations first,
/// because a server may look at the size of its log only when it applies one.
fn check_only_own_shards_saved(cluster: &ShardedCluster, client: &mut Client) {
    const LIMIT: Duration = Duration::from_secs(10);
    cluster.settle();
    cluster.put_all(client);
    let saved = |persister: &Persister| persister.raft_state_bytes() + persister.snapshot_bytes();
    for group in cluster.groups() {
        let owned_count = keys_of(cluster, group.gid()).len();
        let most = owned_count * SHARD_BYTES + SLACK_BYTES;
        if !group.wait_until(LIMIT, 100, || group.saved_bytes_max(saved).0 <= most) {
            let (bytes, server) = group.saved_bytes_max(saved);
            let violation = Violation::new(
                Breach::SHARD_KEPT,
                format!(
                    "at most {most} saved bytes for {} of {SHARD_BYTES} bytes",
                    counted(owned_count, "shard", "shards")
                ),
                format!("server {server} has saved {bytes} bytes"),
            );
            group.report(violation.within(LIMIT));
        }
    }
}

/// Goal: after its moves, each server saves only the shards of its group, even if later
/// configurations overtake the messages of a move.
pub(crate) fn delete(lab: &Lab) {
    let (cluster, mut client) = begin_with_large_shards(lab);
    cluster.join(&[B]);
    cluster.leave(&[A]);
    cluster.join(&[C]);
    cluster.settle();
    cluster.leave(&[B]);
    cluster.join(&[A]);
    cluster.leave(&[C]);
    cluster.settle();
    cluster.join(&[B]);
    cluster.join(&[C]);
    check_only_own_shards_saved(&cluster, &mut client);

    // In the first move, a call still ends within a short timeout. In the second, a group that
    // polls slowly still adopts a configuration between two messages.
    move_slowly(&cluster, 0, B, Duration::from_millis(90));
    move_slowly(&cluster, 5, C, Duration::from_millis(400));
    check_only_own_shards_saved(&cluster, &mut client);
    large_keys().iter().for_each(|key| drop(client.get(key)));
}

/// Moves `shard` over links with this `latency`, while two further configurations move nothing. A
/// source group that does not wait for the end of the move is in a later configuration by then.
fn move_slowly(cluster: &ShardedCluster, shard: usize, receiver: GroupId, latency: Duration) {
    cluster.slow_down_between(cluster.config().shards[shard], receiver, latency);
    cluster.move_shard(shard, receiver);
    for _ in 0..2 {
        cluster.move_shard(shard, receiver);
    }
    thread::sleep(Duration::from_secs(1) + 6 * latency);
    cluster.mend();
}

/// Goal: the same if the messages after a transfer are lost, and both groups restart.
pub(crate) fn delete_after_faults(lab: &Lab) {
    let (cluster, mut client) = begin_with_large_shards(lab);
    for (receiver, shards) in
        [(B, [A, A, A, A, A, A, B, B, B, B]), (C, [C, C, A, A, A, A, B, B, B, B])]
    {
        // The groups are cut off from each other as soon as one has answered a request.
        let replies = cluster.hold_between(|message| message.direction == Direction::Reply);
        cluster.configure(shards);
        cluster.sleep_ms(1000);
        cluster.separate(A, receiver);
        if receiver == B {
            drop(replies)
        } else {
            discard(replies)
        }
        cluster.sleep_ms(1000);
        cluster.restart_all();
        cluster.mend();
        check_only_own_shards_saved(&cluster, &mut client);
    }
    large_keys().iter().for_each(|key| drop(client.get(key)));
}

/// These keys must be served, although the group `down` cannot take part in a move.
fn check_serves(cluster: &ShardedCluster, keys: &[&'static str], down: GroupId) {
    let why = format!("it still waits, although its shard does not depend on group {down}");
    for key in keys {
        let append = cluster.start_append(cluster.client(), key);
        append.check_ends_or(ANSWER_LIMIT, Breach::OTHER_SHARD_WAITS, &why);
    }
}

/// Crashes `down`, and makes `after` the owners. Each shard that `down` owns neither before nor
/// after must then be served.
fn move_without(cluster: &ShardedCluster, down: GroupId, after: [GroupId; SHARD_COUNT]) {
    cluster.settle();
    let before = cluster.config().shards;
    let is_free = |shard: &usize| before[*shard] != down && after[*shard] != down;
    let keys: Vec<_> = (0..SHARD_COUNT).filter(is_free).map(|shard| KEYS[shard]).collect();
    cluster.crash(down);
    cluster.network().set_reliable(false);
    cluster.configure(after);
    cluster.sleep_ms(1000);
    check_serves(cluster, &keys, down);
    cluster.network().set_reliable(true);
    cluster.restart(down);
    cluster.settle();
}

/// Goal: a group serves the shards that it keeps, while it waits for a source or destination group.
pub(crate) fn unaffected(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO.with_snapshots(100), &[A, B]);
    move_without(&cluster, A, [B; SHARD_COUNT]);
    move_without(&cluster, A, [A, A, A, A, A, B, B, B, B, B]);
}

/// Goal: a shard is served as soon as it arrives, whichever other source or destination is down.
pub(crate) fn partial(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::THREE.with_snapshots(100), &[A, B, C]);
    let spread = cluster.config().shards;
    for down in [A, C] {
        move_without(&cluster, down, [B; SHARD_COUNT]);
        move_without(&cluster, down, spread);
    }
}
