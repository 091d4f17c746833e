//! Part 4X: transfers and requests that come again, late, or to another group. Rules M5, M6, M7, M11.

use labapi::{GroupId, SHARD_COUNT};

use super::part_4b::{ANSWER_LIMIT, begin};
use super::part_4x_configs::{finish, informed_clients};
use super::*;

/// Goal: an old request between groups neither overwrites nor deletes a shard.
/// Method: shards go back and forth. All earlier requests arrive again while a move is open, and
/// after new writes.
pub(crate) fn repeated_transfers(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO, &[A]);
    let recording = cluster.record();
    let repeat = || {
        cluster.tell("all earlier requests between groups arrive again");
        cluster.repeat(&recording);
        cluster.sleep_ms(500);
    };
    for owner in [B, A, B, A] {
        // The requests of the open move are not among those that arrive again.
        let earlier = recording.so_far();
        cluster.separate(A, B);
        cluster.configure([owner, owner, owner, A, A, A, A, A, A, A]);
        cluster.sleep_ms(500);
        cluster.tell("the requests of earlier moves arrive again");
        cluster.repeat(&earlier);
        cluster.sleep_ms(500);
        finish(&cluster, &[]);

        cluster.round(&mut client);
        repeat();
        cluster.read_all(&mut client);
    }
    cluster.settle();
}

/// Goal: a second copy of a shard changes nothing, whether it is a request or a reply.
/// Method: the messages of a move are held, so that retries pile up. Then they arrive one by one in
/// random order, while clients write.
pub(crate) fn late_transfers(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A]);
    for (owner, direction) in [(B, Direction::Reply), (A, Direction::Request)] {
        let writers = cluster.start_writers(Keys::Own, 40);
        let hold = cluster.hold_between(move |message| message.direction == direction);
        cluster.tell("the messages between groups are held, and then arrive one by one");
        cluster.move_shard(0, owner);
        cluster.sleep_ms(1000);
        for _ in 0..12 {
            let held = hold.list();
            if !held.is_empty() {
                hold.release(held[cluster.random(0..held.len())].call());
            }
            cluster.sleep_ms(150);
        }
        drop(hold);
        writers.stop();
        cluster.settle();
    }
}

/// Goal: a group that goes through its log again repeats no move.
/// Method: without snapshots, each group restarts after a move and new writes. Its threads are
/// stalled, so it stays in old configurations for a while.
pub(crate) fn replayed_log(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO, &[A]);
    for owner in [B, A] {
        cluster.configure([owner; SHARD_COUNT]);
        cluster.settle();
        cluster.round(&mut client);
        for id in [A, B] {
            cluster.restart(id);
            let stalls = Stalls { one_in: 8, longest: Duration::from_millis(30) };
            cluster.group(id).stall_all(Some(stalls));
            cluster.sleep_ms(2500);
            cluster.group(id).stall_all(None);
            cluster.round(&mut client);
        }
    }
    cluster.settle();
}

/// Goal: the moves of one configuration are independent.
/// Method: a group gives to two groups, and then gets from both. One of them is cut off at first.
pub(crate) fn two_partners(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::THREE, &[A]);
    for late in [B, C] {
        for shards in [[A, A, B, B, C, C, B, B, C, C], [A; SHARD_COUNT]] {
            cluster.separate(A, late);
            cluster.configure(shards);
            cluster.sleep_ms(1000);
            finish(&cluster, &[]);
            cluster.round(&mut client);
        }
    }
    cluster.settle();
}

/// Starts an append to shard 0 that `owner` applies, but whose replies are lost.
fn append_without_reply(cluster: &ShardedCluster, owner: GroupId) -> Background {
    // The client first writes at both groups, so each request table has an older request number of
    // this client.
    let mut client = cluster.client();
    for key in [KEYS[1], KEYS[9], KEYS[0]] {
        cluster.append(&mut client, key);
    }
    cluster.tell(format!("the replies of group {owner} to client {} are lost", client.number));
    cluster.lose_replies(owner, client.number);
    let append = cluster.start_append(client, KEYS[0]);
    cluster.sleep_ms(700);
    append
}

/// Goal: the new owner recognises a write that the old one has applied.
/// Method: the reply is lost, the shard moves, and the retry goes to the new owner. In the last
/// round, the shard moves twice before that.
pub(crate) fn retry_at_new_owner(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::THREE.with_snapshots(1000), &[A, B]);
    for path in [&[A, B][..], &[B, A], &[A, C, B]] {
        let append = append_without_reply(&cluster, path[0]);
        cluster.pin_config(append.client);
        for owner in &path[1..] {
            cluster.move_shard(0, *owner);
        }
        cluster.settle();
        cluster.unpin_config(append.client);
        append.check_ends(ANSWER_LIMIT);
        finish(&cluster, &[]);
    }
}

/// Goal: an old request table does not replace newer request numbers.
/// Method: a write at B loses its reply. Then B gets another shard from A, whose table has an older
/// request number of that client.
pub(crate) fn older_table_arrives(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A, B]);
    cluster.move_shard(0, B);
    cluster.settle();
    let append = append_without_reply(&cluster, B);
    cluster.move_shard(1, B);
    cluster.settle();
    finish(&cluster, &[append]);
}

/// Goal: a clerk keeps its request number after a refusal.
/// Method: the reply is lost and the shard moves. The retry reaches the old owner first.
pub(crate) fn retry_after_refusal(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A, B]);
    for (giver, receiver) in [(A, B), (B, A)] {
        let append = append_without_reply(&cluster, giver);
        cluster.pin_config(append.client);
        cluster.move_shard(0, receiver);
        cluster.settle();
        cluster.tell(format!("the replies of group {giver} arrive again"));
        cluster.network().mend_all();
        cluster.sleep_ms(1000);
        finish(&cluster, &[append]);
    }
}

/// Goal: a refused write is not recorded as done.
/// Method: a client with an old configuration is refused for a while. Then the shard comes back.
pub(crate) fn refused_then_served(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A]);
    let clients = informed_clients(&cluster, &KEYS[..3]);
    clients.iter().for_each(|(client, _)| cluster.pin_config(client.number));
    cluster.configure([B; SHARD_COUNT]);
    cluster.settle();
    let start = |(client, key)| cluster.start_append(client, key);
    let appends: Vec<_> = clients.into_iter().map(start).collect();
    cluster.sleep_ms(1000);
    cluster.configure([A; SHARD_COUNT]);
    cluster.settle();
    finish(&cluster, &appends);
}

/// Goal: a clerk finds the new owner, although the old one never answers again.
pub(crate) fn owner_is_gone(lab: &Lab) {
    let (cluster, client) = begin(lab, ShardedSetup::TWO, &[A]);
    cluster.configure([B; SHARD_COUNT]);
    cluster.settle();
    cluster.crash(A);

    let queries = cluster.query_count(client.number);
    let append = cluster.start_append(client, KEYS[0]);
    if !cluster.wait_until(ANSWER_LIMIT, 50, || append.is_done())
        && cluster.query_count(append.client) == queries
    {
        cluster.fail_after(
            ANSWER_LIMIT,
            Breach::STAYS_WITH_GROUP,
            format!(
                "client {} to ask for a configuration, since group {A} is silent",
                append.client
            ),
            format!("it has made no query for {}", seconds(ANSWER_LIMIT)),
        );
    }
    append.check_ends(ANSWER_LIMIT);
}
