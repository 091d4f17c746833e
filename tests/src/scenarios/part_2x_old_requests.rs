//! Part 2X: requests that arrive again long after they were answered.

use super::*;

/// Goal: old requests arrive at a follower again, in any order, before and after the next
/// election. No committed entry is lost.
pub(crate) fn old_requests(lab: &Lab) {
    repeat_all(&lab.cluster(3, Net::Reliable), 12);
}

/// Goal: the same with snapshots among the requests.
pub(crate) fn old_snapshots(lab: &Lab) {
    repeat_all(&lab.snapshotting_cluster(3, Net::Reliable), 33);
}

fn repeat_all(cluster: &Cluster, commands: u64) {
    let wiretap = Wiretap::on(cluster);
    cluster.agree(3);
    let leader = cluster.check_one_leader();
    let [follower, away] = cluster.next_servers(leader);
    let ends = ["repeater of the first", "repeater of the second"];
    cluster.make_extra_end(ends[0], follower);
    cluster.make_extra_end(ends[1], away);

    // Both followers are disconnected in turn, so that each may receive a snapshot.
    cluster.disconnect(follower);
    cluster.agree_times(commands, 2);
    cluster.connect(follower);
    cluster.agree(3);
    cluster.disconnect(away);
    let before = cluster.agree(2);
    cluster.agree_times(commands - 1, 2);
    let committed = cluster.agree(2);

    // The leader is disconnected. Its requests arrive again at the only other server that has all
    // entries.
    cluster.disconnect(leader);
    repeat(cluster, &wiretap, follower, ends[0]);
    cluster.connect(away);
    repeat(cluster, &wiretap, follower, ends[0]);
    let next = cluster.check_one_leader();
    let after = cluster.agree(2);
    cluster.check_follows(after, committed);

    // The term of the leader is over now. All its requests arrive again at both servers.
    repeat(cluster, &wiretap, follower, ends[0]);
    repeat(cluster, &wiretap, away, ends[1]);
    let later = cluster.agree(2);
    cluster.check_follows(later, after);
    cluster.check_follows(committed, before);

    if cluster.allows_restarts() {
        cluster.restart(next);
    }
    cluster.connect(leader);
    cluster.agree(3);
}

/// Sends earlier requests to `server` again, through `end`: up to `MOST` in their original order,
/// then all snapshots, then random requests, and then the last two snapshots, the newer one first.
fn repeat(cluster: &Cluster, wiretap: &Wiretap, server: usize, end: &'static str) {
    const MOST: usize = 60;
    let requests =
        wiretap.requests(|it| it.to == server && it.from.is_some_and(|from| from != server));
    let (snapshots, others): (Vec<_>, Vec<_>) =
        requests.into_iter().partition(|request| request.kind == Kind::InstallSnapshot);
    let step = others.len() / MOST + 1;
    let in_order = others.iter().step_by(step).chain(&snapshots);
    let at_random = (0..MOST / 2).map(|_| &others[cluster.random(0..others.len())]);
    let again = snapshots.iter().rev().take(2);
    for request in in_order.chain(at_random).chain(again) {
        cluster.repeat_request(end, request.method, request.bytes.clone());
    }
}
