//! Part 2X: links that carry messages in only one direction.

use super::*;

/// Goal: no committed entry is lost, whichever links are cut in one or both directions. When they
/// are restored, the cluster continues.
pub(crate) fn one_way_links(lab: &Lab) {
    const SERVERS: usize = 5;
    let cluster = lab.cluster(SERVERS, Net::Reliable);
    cluster.agree(SERVERS);
    for _ in 0..30 {
        for _ in 0..cluster.random(1..=8) {
            cluster.cut(cluster.random(cluster.all()), cluster.random(cluster.all()));
        }
        cluster.start_everywhere();
        cluster.sleep_ms(cluster.random(0..=400));
        if cluster.chance(300) {
            cluster.network().mend_all();
        }
    }
    cluster.network().mend_all();
    cluster.agree(SERVERS);
}

/// Goal: a leader that can only send commits nothing. A leader that can only receive is replaced.
pub(crate) fn half_a_leader(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    let index = cluster.one(&cluster.random_command(), 3);

    // The leader can send, but not receive.
    let leader = cluster.check_one_leader();
    let others = cluster.next_servers::<2>(leader);
    others.iter().for_each(|other| cluster.cut(*other, leader));
    let term = cluster.state(leader).map(|state| state.term);
    cluster.start(leader, &cluster.random_command());
    for _ in 0..50 {
        cluster.sleep_ms(20);
        // A later leader may commit the command. A leader that gets no replies may stop sending.
        let is_applied = index < cluster.applied().max_index();
        if others.iter().any(|other| cluster.state(*other).map(|state| state.term) != term) {
            break;
        }
        if is_applied {
            cluster.check_not_committed(
                index + 1,
                "its leader does not know of a follower that has it",
            );
        }
    }
    cluster.network().mend_all();
    cluster.agree(3);

    // The leader can receive, but not send.
    let leader = cluster.check_one_leader();
    let others = cluster.next_servers::<2>(leader);
    others.iter().for_each(|other| cluster.cut(leader, *other));
    cluster.agree(2);
    cluster.network().mend_all();
    cluster.agree(3);
}
