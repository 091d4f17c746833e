//! Part 2X: links that carry messages in only one direction, and a cluster that is cut in half.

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

/// The number of servers. The seed always chooses four. A failed run is repeated with five, so that
/// its report can say whether the failure needs an even number.
static EVEN_SIZE: Dimension = Dimension {
    name: "servers",
    values: &[(5, 0), (4, 1)],
    words: |count| format!("an {} number of servers, {count}", ["even", "odd"][count as usize % 2]),
};

/// Goal: a leader that can only send commits nothing. A leader that can only receive is replaced. Half of
/// the servers are no majority.
pub(crate) fn half_a_leader(lab: &Lab) {
    let servers = lab.draw(&EVEN_SIZE) as usize;
    let cluster = lab.cluster(servers, Net::Reliable);
    let index = cluster.one(&cluster.random_command(), servers);

    // The leader can send, but not receive.
    let leader = cluster.check_one_leader();
    let others = cluster.all_but(leader);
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
    cluster.agree(servers);

    // The leader can receive, but not send.
    let leader = cluster.check_one_leader();
    cluster.all_but(leader).iter().for_each(|other| cluster.cut(leader, *other));
    cluster.agree(servers - 1);
    cluster.network().mend_all();
    cluster.agree(servers);

    // The leader reaches only its half. The checkers fail the test if that half commits without a
    // majority, or if the other half elects a leader without one.
    let leader = cluster.check_one_leader();
    let ring: Vec<usize> = cluster.all().map(|steps| cluster.after(leader, steps)).collect();
    let (own, other) = ring.split_at(servers / 2);
    cluster.divide(&[own, other]);
    for _ in 0..10 {
        cluster.start_everywhere();
        cluster.sleep_ms(500);
    }
    cluster.connect_only(&ring);
    cluster.agree(servers);
}
