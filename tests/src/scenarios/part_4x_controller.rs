//! Part 4X: targeted tests of the shard controller. Rules G1, G2, G3, G4, G5.

use lab_harness::cluster::Capability;
use labapi::{GroupId, SHARD_COUNT};

use super::*;

/// Goal: a change whose reply is lost makes one configuration, and such a query still gets its answer.
/// Method: the replies to a client are lost for a while, so it repeats each kind of request.
pub(crate) fn change_without_reply(lab: &Lab) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    let mut admin = cluster.admin();
    admin.join(&[1]);
    let requests: [fn(&mut Admin); 4] = [
        |admin| admin.join(&[2, 3]),
        |admin| admin.move_shard(4, 3),
        |admin| admin.leave(&[1]),
        |admin| drop(admin.query(None)),
    ];
    for (round, request) in requests.into_iter().enumerate() {
        let client = format!("client {}", admin.number);
        cluster.all().for_each(|server| cluster.network().cut(cluster.name(server), &client));
        let repeating = thread::spawn(move || {
            request(&mut admin);
            admin
        });
        cluster.sleep_ms(1000);
        if round == 1 {
            cluster.restart_servers(&cluster.everyone()); // The log must restore the request table.
        }
        cluster.network().mend_all();
        admin = repeating.join().expect("a client ends");
        admin.query(None);
    }
    cluster.check_configs();
}

/// Goal: an old change that arrives again undoes no later one.
/// Method: every request arrives again up to two seconds later.
pub(crate) fn late_changes(lab: &Lab) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    let mut admin = cluster.admin();
    admin.query(None);
    let delay = Delay::uniform(Duration::from_millis(100), Duration::from_secs(2));
    cluster.network().set_duplicates(Some(Duplicates { per_mille: 1000, delay }));
    admin.join(&[1, 2]);
    for _ in 0..3 {
        admin.join(&[3]);
        (1..=3).for_each(|group| admin.move_shard(0, group));
        admin.leave(&[3]);
    }
    cluster.sleep_ms(2500);
    cluster.check_configs();
}

/// Goal: a change that is lost with its leader is not confirmed, and its retry is started again.
/// Method: a client reaches only a leader that was replaced. Other entries overwrite its change,
/// and then this server leads again.
pub(crate) fn overwritten_change(lab: &Lab) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    let mut other = cluster.admin();
    other.join(&[1]);
    for group in [2, 3] {
        let old = cluster.leader();
        let mut admin = cluster.admin();
        admin.query(None);
        cluster.connect_admin(admin.number, &[old]);
        cluster.connect_admin(other.number, &cluster.all_but(old));
        cluster.isolate(old);
        (0..SHARD_COUNT).for_each(|shard| other.move_shard(shard, 1));

        let joining = thread::spawn(move || admin.join(&[group]));
        cluster.sleep_ms(50);
        cluster.connect_all();
        cluster.sleep_ms(500);
        cluster.pass_leadership_to(old);
        joining.join().expect("a client ends");
        cluster.connect_admin(other.number, &cluster.everyone());
        other.query(None);
    }
    cluster.check_configs();
}

/// Goal: all servers break ties in the same way, also after a restart.
pub(crate) fn every_leader(lab: &Lab) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    let mut admin = cluster.admin();
    admin.join(&[7, 3, 12]);
    admin.join(&[5]);
    admin.join(&[9, 1, 4]);
    admin.leave(&[3, 5]);
    admin.join(&[2, 6, 8, 10, 11, 13, 14]);
    admin.leave(&[7, 12, 9]);
    for server in cluster.all() {
        cluster.pass_leadership_to(server);
        cluster.check_configs();
    }
    cluster.restart_servers(&cluster.everyone());
    cluster.check_configs();
}

/// Goal: a server that has missed changes does not answer from its own list.
/// Method: the clients reach only a leader that was replaced. One asks for the latest configuration,
/// and one for a number that this server does not have.
pub(crate) fn stale_query(lab: &Lab) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    let mut admin = cluster.admin();
    admin.join(&[1]);
    admin.query(None);
    admin.move_shard(0, 1);
    let old = cluster.leader();
    cluster.connect_admin(admin.number, &cluster.all_but(old));
    cluster.isolate(old);
    admin.join(&[2]);

    let ask = |number| {
        let mut stale = cluster.admin();
        cluster.connect_admin(stale.number, &[old]);
        (stale.number, thread::spawn(move || stale.query(number)))
    };
    let too_high = if lab.supports(Capability::LargeNumbers) { u64::MAX } else { 1000 };
    let queries = [None, Some(3), Some(too_high)].map(ask);
    cluster.sleep_ms(2000);
    cluster.connect_all();
    for (client, query) in queries {
        cluster.connect_admin(client, &cluster.everyone());
        query.join().expect("a client ends");
    }
    cluster.check_configs();
}

/// Goal: the balance holds with more groups than shards, with none, and after groups return.
pub(crate) fn many_groups(lab: &Lab) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    let mut admin = cluster.admin();
    let last = if lab.supports(Capability::LargeNumbers) { GroupId::MAX } else { 13 };
    let groups: Vec<GroupId> = (1..=12).chain([last]).collect();
    groups.iter().for_each(|group| admin.join(&[*group]));
    // Owners leave first, so that groups without shards must take over.
    for shard in 0..groups.len() {
        let owner = admin.query(None).shards[shard % SHARD_COUNT];
        admin.leave(&[owner]);
        cluster.check_configs();
    }
    admin.join(&groups);
    admin.leave(&groups);
    admin.join(&[3]);
    cluster.check_configs();
}

/// Goal: a join or a leave finds the fewest moves from any spread, however lopsided.
pub(crate) fn lopsided(lab: &Lab) {
    let cluster = lab.ctrler_cluster(3, Net::Reliable);
    let mut admin = cluster.admin();
    let mut members = vec![20, 10];
    admin.join(&members);
    for round in 0..24 {
        let any = |members: &[GroupId]| members[cluster.random(0..members.len())];
        let favorites = [any(&members), any(&members)];
        for _ in 0..cluster.random(0..SHARD_COUNT) {
            admin.move_shard(cluster.random(0..SHARD_COUNT), any(&favorites));
        }
        if members.len() < cluster.random(3..8) {
            // The new ID may be lower or higher than the others.
            let group = 100 * cluster.random(1..10) + round;
            admin.join(&[group]);
            members.push(group);
        } else {
            admin.leave(&[members.swap_remove(cluster.random(0..members.len()))]);
        }
    }
    cluster.check_configs();
}
