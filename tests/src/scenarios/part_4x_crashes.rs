//! Part 4X: crashes, new leaders and snapshots in the middle of a move. Rules M8, M9, M12, S5.

use labapi::{GroupId, SHARD_COUNT};

use super::part_4b::{ANSWER_LIMIT, begin};
use super::part_4x_configs::{finish, informed_clients};
use super::*;

/// Groups that have leaders finish an open move within this time, without any client.
const MOVE_TIME_MS: u64 = 3000;

#[derive(Clone, Copy, PartialEq)]
enum Victim {
    Giver,
    Receiver,
}

#[derive(Clone, Copy, PartialEq)]
enum Crash {
    Leader,
    Group,
}

/// Goal: a new leader of the source group finishes the move, after a crash at any step.
pub(crate) fn giver_loses_leader(lab: &Lab) {
    sweep(lab, ShardedSetup::TWO, Victim::Giver, Crash::Leader);
}

/// Goal: the same for the destination. The source group must not have deleted the only copy.
pub(crate) fn receiver_loses_leader(lab: &Lab) {
    sweep(lab, ShardedSetup::TWO, Victim::Receiver, Crash::Leader);
}

/// Goal: the source group finds the open move in its snapshot, after a crash at any step.
pub(crate) fn giver_restarts(lab: &Lab) {
    sweep(lab, ShardedSetup::TWO.with_snapshots(1), Victim::Giver, Crash::Group);
}

/// Goal: the same for the destination.
pub(crate) fn receiver_restarts(lab: &Lab) {
    sweep(lab, ShardedSetup::TWO.with_snapshots(1), Victim::Receiver, Crash::Group);
}

/// Moves all shards back and forth. Each move is interrupted at another step: at the first request,
/// at its reply, at the next request, or at its reply. That message is lost, or has just arrived.
fn sweep(lab: &Lab, setup: ShardedSetup, victim: Victim, crash: Crash) {
    let (cluster, _) = begin(lab, setup, &[A]);
    let mut giver = A;
    let mut receiver = B;
    let mut has_hit_move = false;
    for (step, arrives) in (0..4).flat_map(|step| [(step, false), (step, true)]) {
        let id = if victim == Victim::Giver { giver } else { receiver };
        let group = cluster.group(id);
        let crashing = if crash == Crash::Leader { vec![group.leader()] } else { group.everyone() };

        let hold = move_up_to_step(&cluster, receiver, step);
        // Some designs need fewer messages than others.
        if !hold.list().is_empty() {
            has_hit_move = true;
            let fate = if arrives { "has just arrived" } else { "is lost" };
            cluster.tell(format!("message {} of the move {fate}", step + 1));
        }
        if arrives {
            drop(hold);
            cluster.sleep_ms(10);
        } else {
            discard(hold);
        }
        cluster.tell(format!(
            "a crash of {} of group {id}, and a restart a second later",
            lab_harness::rules::servers(&crashing)
        ));
        crashing.iter().for_each(|server| group.crash(*server));
        cluster.mend();
        if !arrives {
            // The other group may adopt this next configuration, and must still answer the calls of
            // the earlier move.
            cluster.configure([receiver; SHARD_COUNT]);
        }
        cluster.sleep_ms(1000);
        group.restart_servers(&crashing);

        check_move_finishes(&cluster, giver, receiver);
        std::mem::swap(&mut giver, &mut receiver);
    }
    cluster.settle();
    if !has_hit_move {
        cluster.not_reached("a message of a move to or from a leader");
    }
}

/// Gives all shards to `receiver`, and lets `step` messages of the move pass. Returns the hold that
/// has the next ones. Calls to followers are not held, because most designs ignore them.
fn move_up_to_step(cluster: &ShardedCluster, receiver: GroupId, step: usize) -> Hold {
    const TIMEOUT: Duration = Duration::from_millis(400);
    let leaders = [A, B].map(|id| (id, cluster.group(id).leader()));
    // Slow links within each group make its followers learn of an entry or of a commit clearly
    // later than the other group does.
    [A, B].into_iter().for_each(|id| cluster.slow_down(id, Duration::from_millis(20)));
    let hold = cluster.hold_between(move |it| leaders.contains(&(it.called, it.server)));
    cluster.configure([receiver; SHARD_COUNT]);
    cluster.sleep_ms(400); // Both groups adopt the configuration.
    hold.wait(1, Duration::from_millis(MOVE_TIME_MS));
    for _ in 0..step {
        let count = hold.list().len();
        hold.release_all();
        hold.wait(count.max(1), TIMEOUT);
    }
    hold
}

/// Checks that the move finishes without any client: after a pause the source group crashes, and
/// the destination must serve alone.
fn check_move_finishes(cluster: &ShardedCluster, giver: GroupId, receiver: GroupId) {
    for id in [giver, receiver] {
        cluster.group(id).leader();
    }
    cluster.sleep_ms(MOVE_TIME_MS);
    cluster.crash(giver);
    let service = cluster.clone();
    let why = format!("it still waits, although group {receiver} is up and owns all shards");
    Background::start(cluster.client(), "the operations", move |client| service.round(client))
        .check_ends_or(ANSWER_LIMIT, Breach::MOVE_UNFINISHED, &why);
    cluster.check_linearizable();
    cluster.restart(giver);
}

/// Goal: a server that leads for the second time still polls and moves shards.
/// Method: the leaders of both groups are replaced in the middle of each move, without a crash.
pub(crate) fn leads_again(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO, &[A]);
    for owner in [B, A, B, A, B] {
        cluster.separate(A, B);
        cluster.configure([owner; SHARD_COUNT]);
        cluster.sleep_ms(300);
        cluster.tell("both groups get new leaders");
        cluster.groups().iter().for_each(ShardGroup::replace_leader);
        finish(&cluster, &[]);
        cluster.round(&mut client);
    }
    cluster.settle();
}

/// Goal: a leader whose entry of a move was overwritten finishes that move when it leads again.
/// Method: the leader is cut off from its peers at each step of a move. Its peers do not reach the
/// other group, so its successor cannot finish the move.
pub(crate) fn overwritten_move(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO, &[A]);
    // Group A is the source group, and then the destination.
    for (step, receiver) in (0..3).flat_map(|step| [(step, B), (step, A)]) {
        let group = cluster.group(A);
        let leader = group.leader();
        cluster.tell(format!("only server {leader} of group {A} reaches group {B}"));
        cluster.cut_servers(A, &group.all_but(leader), B);
        let hold = move_up_to_step(&cluster, receiver, step);
        cluster.tell(format!("leader {leader} of group {A} is cut off from its peers"));
        group.divide(&[&[leader], &group.all_but(leader)]);
        drop(hold);
        let successor = group.leader_among(&group.all_but(leader));
        cluster.sleep_ms(500);
        group.connect_all();
        cluster.sleep_ms(500);

        cluster.tell(format!("server {successor} restarts; only server {leader} can be elected"));
        let rivals = group.only_candidate(leader);
        group.restart_servers(&[successor]);
        group.wait_until(Duration::from_secs(3), 20, || group.leader_now(&[leader]).is_some());
        discard(rivals);
        group.pass_leadership_to(leader);
        finish(&cluster, &[]);
        cluster.round(&mut client);
    }
}

/// Goal: a snapshot from the leader replaces everything that a follower knew.
/// Method: a follower misses that its group gives shards away and gets others. It catches up by a
/// snapshot, and leads. Then clients ask for the old shards, and these come back.
pub(crate) fn snapshot_replaces_shards(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO.with_snapshots(1), &[A, B]);
    cluster.settle();
    let group = cluster.group(A);
    let stale = informed_clients(&cluster, &KEYS[..2]);
    stale.iter().for_each(|(client, _)| cluster.pin_config(client.number));
    cluster.sleep_ms(300);
    let behind = (group.leader() + 1) % group.len();
    cluster.tell(format!("server {behind} of group {A} is cut off"));
    group.isolate(behind);
    if !lab.supports(Capability::ProgressInPartitions) {
        // MIT's clerk would leave the group at each refusal of this server, and never ask its peers.
        cluster.hide(A, &[behind]);
    }
    let before = cluster.config().shards;
    cluster.configure([B, B, B, B, B, A, A, A, A, A]);
    cluster.settle();
    cluster.round(&mut client);
    cluster.mend_links();

    cluster.tell(format!("server {behind} of group {A} returns, and becomes the leader"));
    group.connect_all();
    cluster.sleep_ms(1000);
    group.pass_leadership_to(behind);
    let gets: Vec<_> = stale.into_iter().map(|(it, key)| cluster.start_get(it, key)).collect();
    cluster.sleep_ms(500);
    finish(&cluster, &gets);
    cluster.configure(before);
    cluster.round(&mut client);
    cluster.settle();
}

/// Goal: the configuration and the request table survive a restart from a snapshot.
/// Method: a write loses its reply, its shard moves, and the destination restarts before the retry.
pub(crate) fn snapshot_has_everything(lab: &Lab) {
    let (cluster, mut client) = begin(lab, ShardedSetup::TWO.with_snapshots(1), &[A]);
    for (giver, receiver) in [(A, B), (B, A)] {
        let mut unlucky = cluster.client();
        unlucky.get(KEYS[0]);
        cluster.pin_config(unlucky.number);
        cluster.lose_replies(giver, unlucky.number);
        let append = cluster.start_append(unlucky, KEYS[0]);
        cluster.sleep_ms(700);
        cluster.configure([receiver; SHARD_COUNT]);
        cluster.settle();
        cluster.round(&mut client);
        cluster.restart(receiver);
        finish(&cluster, &[append]);
        cluster.restart(giver);
        cluster.settle();
    }
}

/// Goal: requests that a group refuses do not let its log grow without end.
pub(crate) fn refused_requests(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO.with_snapshots(1000), &[A]);
    let stale = informed_clients(&cluster, &KEYS);
    stale.iter().for_each(|(client, _)| cluster.pin_config(client.number));
    cluster.configure([B; SHARD_COUNT]);
    cluster.settle();
    let put = |(client, key): (Client, &'static str)| {
        Background::start(client, "the put", move |client| client.put(key, &key.repeat(100)))
    };
    let puts: Vec<_> = stale.into_iter().map(put).collect();
    cluster.sleep_ms(2000);
    cluster.check_saved_bytes();
    finish(&cluster, &puts);
}

/// Goal: `kill` ends all threads of a server, even those of a move that cannot finish.
pub(crate) fn kill_during_move(lab: &Lab) {
    let (cluster, _) = begin(lab, ShardedSetup::TWO, &[A]);
    cluster.separate(A, B);
    cluster.join(&[B]);
    cluster.sleep_ms(1000);
    cluster.groups().iter().for_each(ShardGroup::kill_all);
    for group in cluster.groups() {
        for server in group.all() {
            group.wait_until(ANSWER_LIMIT, 50, || group.threads_of(server).is_empty());
            let threads = group.threads_of(server);
            group.check(s_structure::check_threads_ended(server, &threads, ANSWER_LIMIT));
            group.crash(server);
        }
    }
}
