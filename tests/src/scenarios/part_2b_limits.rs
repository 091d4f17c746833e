//! Part 2B: the cost of agreement.

use super::part_2b::in_one_term;
use super::*;

/// Goal: each command is sent to each peer about once.
pub(crate) fn rpc_bytes(lab: &Lab) {
    const SERVERS: usize = 3;
    const COMMANDS: u64 = 10;
    const COMMAND_BYTES: usize = 5000;
    let cluster = lab.cluster(SERVERS, Net::Reliable);
    cluster.one(&command(99), SERVERS);

    let before = cluster.network().total_bytes();
    for number in 2..2 + COMMANDS {
        let long = cluster.random_text(COMMAND_BYTES);
        cluster.one_at(number, &long, SERVERS);
    }

    let sent = SERVERS as u64 * COMMANDS * COMMAND_BYTES as u64;
    let bytes = cluster.network().total_bytes() - before;
    let what = "bytes of RPCs for ten commands of 5000 bytes";
    cluster.check(b_backing_up::check_sent_once(sent, bytes, what));
}

/// The number of requests that reached the current incarnations of all servers.
fn rpc_count(cluster: &Cluster) -> u64 {
    cluster.all().map(|server| cluster.network().server_count(cluster.name(server))).sum()
}

/// Goal: elections, agreements and idle times need few RPCs.
pub(crate) fn count(lab: &Lab) {
    const COMMANDS: u64 = 10;
    let cluster = lab.cluster(3, Net::Reliable);

    cluster.check_one_leader();
    let count = rpc_count(&cluster);
    if count == 0 {
        cluster.fail(Breach::TOO_FEW_RPCS, "RPCs for the first election", "there were none");
    }
    let what = "RPCs for the first election, when there are no commands yet";
    cluster.check(check_at_most(30, count, Breach::TOO_MANY_IDLE_RPCS, what));

    let after_agreement = in_one_term(&cluster, || {
        let (before, after) = agree_on(&cluster, COMMANDS)?;
        let what = "RPCs for twelve commands given at once";
        cluster.check(r_replies::check_no_tight_loop(COMMANDS + 1, 3, after - before, what));
        Some(after)
    });

    cluster.sleep_ms(1000);
    let count = rpc_count(&cluster) - after_agreement;
    let what = "RPCs in a second without commands";
    cluster.check(check_at_most(3 * 20, count, Breach::TOO_MANY_IDLE_RPCS, what));
}

/// Gives commands to the leader, and waits until `count` of them are committed. Returns the number
/// of RPCs before and after. `None` if the term changed meanwhile.
fn agree_on(cluster: &Cluster, count: u64) -> Option<(u64, u64)> {
    let leader = cluster.check_one_leader();
    let before = rpc_count(cluster);

    let first = cluster.start(leader, &command(1))?;
    let mut given = Vec::new();
    for i in 1..count + 2 {
        let random = command(cluster.random(0..1_u32 << 31));
        let started = cluster.start(leader, &random)?;
        if started.term != first.term {
            return None;
        }
        if started.index != first.index + i {
            cluster.fail(
                Breach::WRONG_INDEX,
                format!("command number {i} after index {} to have the next index", first.index),
                format!("`start` of leader {leader} said index {}", started.index),
            );
        }
        given.push(random);
    }
    for (index, expected) in (first.index + 1..=first.index + count).zip(&given) {
        let got = cluster.wait(index, 3, Some(first.term))?;
        if got != *expected {
            cluster.fail(
                Breach::WRONG_INDEX,
                format!("at index {index} {}, as `start` said", shown(expected)),
                format!("{} was applied there", shown(&got)),
            );
        }
    }
    let after = rpc_count(cluster);
    (!cluster.has_left_term(first.term)).then_some((before, after))
}
