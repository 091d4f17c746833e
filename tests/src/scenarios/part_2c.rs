//! Part 2C: crashes, and the state that must survive them. `part_2c_churn` has the longer tests.

use super::*;

/// Goal: committed entries survive when all servers, the leader, or a follower restart.
pub(crate) fn persist1(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.one_with_retry(&command(11), 3);

    cluster.all().for_each(|server| cluster.start_server(server));
    for server in cluster.all() {
        cluster.disconnect(server);
        cluster.connect(server);
    }
    cluster.one_with_retry(&command(12), 3);

    let leader = cluster.check_one_leader();
    cluster.disconnect(leader);
    cluster.restart(leader);
    cluster.one_with_retry(&command(13), 3);

    let leader = cluster.check_one_leader();
    cluster.disconnect(leader);
    let index = cluster.one_with_retry(&command(14), 2);
    cluster.restart(leader);
    // The server must catch up before another one is disconnected.
    cluster.wait(index, 3, None);

    let follower = cluster.after(cluster.check_one_leader(), 1);
    cluster.disconnect(follower);
    cluster.one_with_retry(&command(15), 2);
    cluster.restart(follower);
    cluster.one_with_retry(&command(16), 3);
}

/// Goal: in five rounds, different majorities are disconnected and restarted, and no entry is lost.
pub(crate) fn persist2(lab: &Lab) {
    let cluster = lab.cluster(5, Net::Reliable);

    for round in 0..5 {
        cluster.one_with_retry(&command(11 + 3 * round), 5);

        let leader = cluster.check_one_leader();
        let [next, second, third, fourth] = cluster.next_servers(leader);
        cluster.disconnect(next);
        cluster.disconnect(second);
        cluster.one_with_retry(&command(12 + 3 * round), 3);

        cluster.disconnect(leader);
        cluster.disconnect(third);
        cluster.disconnect(fourth);
        cluster.start_server(next);
        cluster.start_server(second);
        cluster.connect(next);
        cluster.connect(second);
        cluster.sleep_ms(1000);

        // Two servers lack entries. The third completes a majority that has all committed entries.
        cluster.restart(third);
        cluster.one_with_retry(&command(13 + 3 * round), 3);

        cluster.connect(fourth);
        cluster.connect(leader);
    }
    cluster.one_with_retry(&command(1000), 5);
}

/// Goal: a leader and a follower crash while the third server is disconnected. The leader restarts
/// first.
pub(crate) fn persist3(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.one_with_retry(&command(101), 3);

    let leader = cluster.check_one_leader();
    let [next, last] = cluster.next_servers(leader);
    cluster.disconnect(last);
    cluster.one_with_retry(&command(102), 2);

    cluster.crash(leader);
    cluster.crash(next);
    cluster.connect(last);
    cluster.restart(leader);
    cluster.one_with_retry(&command(103), 2);

    cluster.restart(next);
    cluster.one_with_retry(&command(104), 3);
}

/// Goal: leaders crash before and after their entries reach others, so the logs have many entries
/// of old terms. No committed entry is replaced. Paper §5.4.2, Figure 8.
pub(crate) fn figure8(lab: &Lab) {
    let cluster = lab.cluster(5, Net::Reliable);
    cluster.agree(1);

    for _ in 0..1000 {
        let accepted = cluster.start_everywhere();
        sleep_at_random(&cluster);
        if let Some(leader) = accepted.last() {
            cluster.crash(*leader);
        }
        if cluster.connected().len() < 3 {
            let server = cluster.random(cluster.all());
            if !cluster.is_up(server) {
                cluster.restart(server);
            }
        }
    }

    cluster
        .all()
        .filter(|server| !cluster.is_up(*server))
        .for_each(|server| cluster.restart(server));
    cluster.agree(5);
}

/// Goal: like Figure 8, but with leaders that are disconnected instead of crashed. The network
/// loses messages, and delays replies by seconds.
///
/// Unlike in the classic test, the network becomes reliable before the last agreement. The classic
/// test leaves the delays on. Then two thirds of all replies take up to 2.2 s while five servers
/// must agree within 10 s, and a correct Raft can fail that.
pub(crate) fn figure8_unreliable(lab: &Lab) {
    let cluster = lab.cluster(5, Net::Unreliable);
    let small_command = || command(cluster.random(0..10_000));
    cluster.one_with_retry(&small_command(), 1);

    for iteration in 0..1000 {
        if iteration == 200 {
            cluster.network().set_long_reordering(true);
        }
        let accepted: Vec<_> = cluster
            .all()
            .filter(|server| cluster.start(*server, &small_command()).is_some())
            .collect();
        let leader = accepted.into_iter().rfind(|server| cluster.is_connected(*server));
        sleep_at_random(&cluster);
        if let Some(leader) = leader
            && cluster.chance(500)
        {
            cluster.disconnect(leader);
        }
        if cluster.connected().len() < 3 {
            let server = cluster.random(cluster.all());
            if !cluster.is_connected(server) {
                cluster.connect(server);
            }
        }
    }

    cluster.network().set_reliable(true);
    cluster.network().set_long_reordering(false);
    cluster
        .all()
        .filter(|server| !cluster.is_connected(*server))
        .for_each(|server| cluster.connect(server));
    cluster.one_with_retry(&small_command(), 5);
}

/// Sleeps for some milliseconds, or, in one of ten cases, for up to half an election timeout.
fn sleep_at_random(cluster: &Cluster) {
    let most_ms = if cluster.chance(100) { 499 } else { 12 };
    cluster.sleep_ms(cluster.random(0..=most_ms));
}
