//! Part 5B: transfers of the leadership, and reads without the log.

use lab_harness::cluster::Wiretap;
use lab_harness::rules::{Act, Breach, check_at_most};

use super::*;
use crate::deposal::{Way, depose_reader};
use crate::reads::{Readers, check_reads_finish, check_steady_reads};
use crate::transfers::{Load, check_hand_overs, outdate_transfer};

fn slow_cluster(lab: &Lab, servers: usize) -> Cluster {
    let cluster = cluster(lab, servers);
    cluster.network().set_latency(slow_link());
    cluster
}

/// Goal: eight of ten transfers succeed within a second, under any load and with a bare majority.
/// Afterwards the leader is as stable as before.
pub(crate) fn hand_over(lab: &Lab) {
    let cluster = &slow_cluster(lab, 5);
    let random = &mut generator(lab);
    cluster.network().keep_copies(20);
    for load in [Load::Idle, Load::Stream, Load::TargetBehind] {
        check_hand_overs(cluster, 8, load, AGREEMENT_LIMIT, random);
    }

    let tenure = settle(cluster);
    cluster.describe_phase("old requests arrive again");
    cluster.network().repeat_copies(Delay::NONE);
    tenure.check_lasts(cluster, SECOND);
    let two = cluster.next_servers::<2>(tenure.leader);
    Cuts::make(cluster, |from, to| from == tenure.leader && two.contains(&to));
    tenure.check_lasts(cluster, TWO_TIMEOUTS);

    two.iter().for_each(|server| crash(cluster, *server));
    check_hand_overs(cluster, 8, Load::Idle, AGREEMENT_LIMIT, random);
    heal(cluster);
    cluster.agree(5);
}

/// Goal: the other servers keep committing if the target is cut off, before or at any moment of the
/// transfer. They also do if the target hears of the transfer much later, and after a senseless
/// call.
pub(crate) fn lost_target(lab: &Lab) {
    let cluster = &slow_cluster(lab, 3);
    let random = &mut generator(lab);
    check_hand_overs(cluster, 1, Load::Idle, AGREEMENT_LIMIT, random);
    for hops in 0..5 {
        let leader = settle(cluster).leader;
        let target = cluster.after(leader, 1);
        let cuts = if hops == 0 {
            let cuts = Cuts::around(cluster, &[target]);
            cluster.start_many(leader, 1);
            ask_for_transfer(cluster, leader, target);
            cuts
        } else {
            ask_for_transfer(cluster, leader, target);
            cluster.sleep_ms(hops * HOP_MS - HOP_MS / 2);
            Cuts::around(cluster, &[target])
        };
        check_majority_commits(cluster, AGREEMENT_LIMIT);
        cuts.check_terms_stay(cluster, 3 * SECOND);
        heal(cluster);
    }

    outdate_transfer(cluster, AGREEMENT_LIMIT);

    let leader = settle(cluster).leader;
    ask_for_transfer(cluster, leader, leader);
    ask_for_transfer(cluster, cluster.after(leader, 1), leader);
    check_majority_commits(cluster, AGREEMENT_LIMIT);
    check_hand_overs(cluster, 1, Load::Idle, AGREEMENT_LIMIT, random);
    cluster.agree(3);
}

fn ask_for_transfer(cluster: &Cluster, server: usize, target: usize) {
    cluster.describe_phase(&format!("server {server} is asked to hand over to server {target}"));
    cluster.transfer_leadership(server, target);
}

/// Goal: the first reads of a new leader cover all entries that the previous leader has committed,
/// and need no new command.
pub(crate) fn first_read(lab: &Lab) {
    let cluster = &slow_cluster(lab, 3);
    check_reads_finish(cluster, AGREEMENT_LIMIT);
    let start_reads =
        || Readers::start(cluster, cluster.everyone(), Duration::from_millis(HOP_MS), 200);
    let finish = |readers: Readers| {
        check_reads_finish(cluster, AGREEMENT_LIMIT);
        readers.finish(cluster);
        heal(cluster);
    };

    // The leader crashes around a commit. In the later rounds, it has just applied the command.
    for hops in [1, 2, 3, 20, 20, 20] {
        let leader = settle(cluster).leader;
        let readers = start_reads();
        if hops % 2 == 0 {
            // The next leader must repair a log before it can commit, but gets replies at once.
            Cuts::around(cluster, &[cluster.after(leader, 1)]);
        }
        if let Some(started) = cluster.start(leader, &cluster.random_command()) {
            cluster.applies_within(leader, started.index, Duration::from_millis(hops * HOP_MS));
        }
        crash(cluster, leader);
        Cuts::make(cluster, |_, _| false);
        finish(readers);
    }

    let leader = settle(cluster).leader;
    cluster.describe_phase(&format!("the service of leader {leader} is busy for a second"));
    cluster.keep_service_busy(leader, SECOND);
    let readers = start_reads();
    cluster.start_many(leader, 5);
    thread::sleep(SECOND);
    finish(readers);

    cluster.describe_phase("all servers restart");
    cluster.crash_and_restart_all();
    finish(start_reads());
    cluster.agree(3);
}

/// Goal: a leader that was replaced confirms no stale read, whatever makes it believe that it still leads.
pub(crate) fn deposed_reader(lab: &Lab) {
    let cluster = &cluster(lab, 5);
    let random = &mut generator(lab);
    check_reads_finish(cluster, AGREEMENT_LIMIT);
    // The late transfer succeeds only after its leader has given up on it.
    let [soon, late] = [SECOND / 8, 3 * SECOND].map(Way::Transfer);
    for way in [
        Way::LateReplies,
        Way::LoyalMinority,
        Way::Comeback,
        soon,
        late,
        Way::Restarts,
        Way::Restarts,
    ] {
        depose_reader(cluster, way, AGREEMENT_LIMIT, random);
    }
    cluster.agree(5);
    check_reads_finish(cluster, AGREEMENT_LIMIT);
}

/// Goal: an undisturbed leader confirms a hundred reads, some of them at once, with at most one entry.
/// It also does so with a bare majority while commands come, and so does a cluster of one server.
pub(crate) fn cheap_reads(lab: &Lab) {
    let cluster = &slow_cluster(lab, 3);
    let wiretap = Wiretap::on(cluster);
    // A Raft may hide entries from its service, or from the wiretap.
    let log_ends = || {
        let requests = wiretap.requests(|_| true);
        let sent = requests.iter().filter_map(|it| Some(it.entries().last()?.0.index)).max();
        [cluster.applied().max_index(), sent.unwrap_or(0)]
    };
    let tenure = settle(cluster);
    let before = log_ends();
    check_steady_reads(cluster, tenure, AGREEMENT_LIMIT);
    check_reads_finish(cluster, AGREEMENT_LIMIT);
    let after = log_ends();
    let growth = (after[0] - before[0]).max(after[1] - before[1]);
    let check = check_at_most(1, growth, Breach::READS_IN_LOG, "new entry for a hundred reads");
    cluster.check(check.map_err(|violation| violation.by(Act::Nothing(tenure.leader))));

    crash(cluster, cluster.after(tenure.leader, 1));
    let commands = Repeating::commands(cluster, vec![tenure.leader]);
    check_steady_reads(cluster, tenure, AGREEMENT_LIMIT);
    drop(commands);
    heal(cluster);
    cluster.agree(3);

    // A Raft that cannot commit alone already fails `2R::single_server`, so it skips this check.
    let single = &lab.cluster(1, Net::Reliable);
    let started = single.wait_for(TWO_TIMEOUTS, 50, || single.start(0, &single.random_command()));
    if started.is_some_and(|it| single.applies_within(0, it.index, SECOND)) {
        check_reads_finish(single, AGREEMENT_LIMIT);
        single.restart(0);
        check_reads_finish(single, AGREEMENT_LIMIT);
    }
}
