//! Part 2B: agreement. `part_2b_limits` tests its cost.

use super::*;

/// Goal: three commands are committed one after the other, at the indexes 1, 2 and 3. Only
/// no-op entries may come between them.
pub(crate) fn basic_agree(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    let mut last = 0;
    for number in 1..=3 {
        cluster.check_not_committed(last + 1, "no command was given for it");
        last = cluster.one_at(number, &command(100 * number), 3);
    }
}

/// Goal: a majority continues without one follower. Without two, it commits nothing.
pub(crate) fn follower_failure(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.one(&command(101), 3);

    let leader = cluster.check_one_leader();
    cluster.disconnect(cluster.after(leader, 1));
    cluster.one(&command(102), 2);
    cluster.sleep_ms(1000);
    cluster.one(&command(103), 2);

    let leader = cluster.check_one_leader();
    cluster.disconnect(cluster.after(leader, 1));
    cluster.disconnect(cluster.after(leader, 2));
    let index = cluster.start_at(leader, &command(104), &[4]);
    cluster.sleep_ms(2000);
    cluster.check_not_committed(index, "its leader reaches no follower");
}

/// Goal: if the leader is disconnected, the other two servers continue. If their new leader is
/// disconnected too, nothing is committed.
pub(crate) fn leader_failure(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.one(&command(101), 3);

    cluster.disconnect(cluster.check_one_leader());
    cluster.one(&command(102), 2);
    cluster.sleep_ms(1000);
    let last = cluster.one(&command(103), 2);

    cluster.disconnect(cluster.check_one_leader());
    for server in cluster.all() {
        cluster.start(server, &command(104));
    }
    cluster.sleep_ms(2000);
    cluster.check_not_committed(last + 1, "two of three servers are cut off");
}

/// Goal: a follower that was disconnected catches up when it returns.
pub(crate) fn fail_agree(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.one(&command(101), 3);

    let away = cluster.after(cluster.check_one_leader(), 1);
    cluster.disconnect(away);
    cluster.one(&command(102), 2);
    cluster.one(&command(103), 2);
    cluster.sleep_ms(1000);
    cluster.one(&command(104), 2);
    cluster.one(&command(105), 2);

    cluster.connect(away);
    cluster.one_with_retry(&command(106), 3);
    cluster.sleep_ms(1000);
    cluster.one_with_retry(&command(107), 3);
}

/// Goal: with three of five servers disconnected, nothing is committed. When they return, the
/// cluster continues.
pub(crate) fn fail_no_agree(lab: &Lab) {
    let cluster = lab.cluster(5, Net::Reliable);
    cluster.one(&command(10), 5);

    let leader = cluster.check_one_leader();
    let away = cluster.next_servers::<3>(leader);
    away.iter().for_each(|server| cluster.disconnect(*server));
    let index = cluster.start_at(leader, &command(20), &[2]);
    cluster.sleep_ms(2000);
    cluster.check_not_committed(index, "its leader reaches only one of four followers");

    away.iter().for_each(|server| cluster.connect(*server));
    // The three may have a new leader among them, which does not have command 20.
    let leader = cluster.check_one_leader();
    cluster.start_at(leader, &command(30), &[2, 3]);
    cluster.one_with_retry(&command(1000), 5);
}

/// Goal: several threads give commands to the leader at the same time, and all are committed.
pub(crate) fn concurrent_starts(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    let given: Vec<Command> = (100..105).map(command).collect();

    let committed = in_one_term(&cluster, || start_together(&cluster, &given));
    if let Some(missing) = given.iter().find(|command| !committed.contains(command)) {
        cluster.fail(
            Breach::LEADER_REFUSED,
            format!("all {} commands given to the leader in one term in the log", given.len()),
            format!("{} is at none of the indexes that `start` returned", shown(missing)),
        );
    }
}

/// Runs an `attempt` that needs a stable leader, and returns its result. `attempt` returns `None`
/// if the term changes meanwhile, and is then repeated. Fails the test if no try succeeds.
pub(super) fn in_one_term<T>(cluster: &Cluster, attempt: impl Fn() -> Option<T>) -> T {
    const TRIES: usize = 5;
    let done = (0..TRIES).find_map(|number| {
        if number > 0 {
            cluster.sleep_ms(3000);
        }
        attempt()
    });
    done.unwrap_or_else(|| {
        cluster.fail(
            Breach::TERM_CHANGES_TOO_OFTEN,
            format!(
                "a term that lasts for one of {TRIES} tries, in a cluster that nothing disturbs"
            ),
            "in each of them, the term changed or the leader refused a command",
        )
    })
}

/// Gives each command to the leader from its own thread. Returns the commands that were committed
/// at the returned indexes. `None` if the term changed meanwhile.
fn start_together(cluster: &Cluster, given: &[Command]) -> Option<Vec<Command>> {
    let leader = cluster.check_one_leader();
    let term = cluster.start(leader, &command(1))?.term;

    let starts = given.iter().cloned().map(|command| {
        let cluster = cluster.clone();
        thread::spawn(move || cluster.start(leader, &command))
    });
    let started = join_all(starts.collect());
    if cluster.has_left_term(term) {
        return None;
    }
    let started = started.into_iter().flatten().filter(|started| started.term == term);
    started.map(|it| cluster.wait(it.index, 3, Some(term))).collect()
}

/// Goal: when a disconnected leader returns, the entries that it accepted are replaced.
pub(crate) fn rejoin(lab: &Lab) {
    let cluster = lab.cluster(3, Net::Reliable);
    cluster.one_with_retry(&command(101), 3);

    let first = cluster.check_one_leader();
    cluster.disconnect(first);
    for lost in [102, 103, 104] {
        cluster.start(first, &command(lost));
    }
    cluster.one_with_retry(&command(103), 2);

    let second = cluster.check_one_leader();
    cluster.disconnect(second);
    cluster.connect(first);
    cluster.one_with_retry(&command(104), 2);

    cluster.connect(second);
    cluster.one_with_retry(&command(105), 3);
}

/// Goal: a leader needs few steps to find the index at which its log and a follower's differ,
/// although dozens of entries conflict.
pub(crate) fn backup(lab: &Lab) {
    const MANY: u64 = 50;
    let cluster = lab.cluster(5, Net::Reliable);
    cluster.agree(5);

    // A leader and one follower collect entries that cannot be committed.
    let first = cluster.check_one_leader();
    let pair = [first, cluster.after(first, 1)];
    let trio = [2, 3, 4].map(|steps| cluster.after(first, steps));
    cluster.connect_only(&pair);
    cluster.start_many(first, MANY);
    cluster.sleep_ms(500);

    // The other three commit many entries.
    cluster.connect_only(&trio);
    cluster.agree_times(MANY, 3);

    // One of them is disconnected, and the leader of the rest collects entries that cannot be
    // committed.
    let second = cluster.check_one_leader();
    let other = if trio[0] == second { trio[1] } else { trio[0] };
    cluster.disconnect(other);
    cluster.start_many(second, MANY);
    cluster.sleep_ms(500);

    // The first two return, with the one of the three that has the committed entries.
    cluster.connect_only(&[pair[0], pair[1], other]);
    cluster.agree_times(MANY, 3);

    cluster.all().for_each(|server| cluster.connect(server));
    cluster.agree(5);
}
