//! Part 5A: a leader stays while it has a majority, and a majority always gets a leader.

use lab_harness::messages::Kind;
use lab_harness::rules::{Act, Breach};

use super::*;
use crate::messages::{hold_next, lose_requests, lose_vote_requests};
use crate::progress::{states, term_max};

/// Goal: a server that is cut off keeps its term, so its return disturbs nobody. That holds for a
/// follower, a server that restarts, a former leader, and a candidate.
pub(crate) fn quiet_return(lab: &Lab) {
    let cluster = &cluster(lab, 3);
    let tenure = settle(cluster);
    let [first, second] = cluster.next_servers(tenure.leader);
    Cuts::around(cluster, &[first]);
    tenure.check_lasts(cluster, 10 * SECOND);
    check_quiet_healing(cluster, tenure);

    Cuts::around(cluster, &[second]);
    cluster.describe_phase(&format!("server {second} restarts"));
    cluster.restart(second);
    let commands = Repeating::commands(cluster, vec![tenure.leader]);
    tenure.check_lasts(cluster, TWO_TIMEOUTS);
    drop(commands);
    check_quiet_healing(cluster, tenure);

    let lost = lose_vote_requests(cluster);
    Cuts::around(cluster, &[tenure.leader]);
    cluster.wait_until(TWO_TIMEOUTS, 10, || tenure.term < term_max(cluster, &[first, second]));
    let alone = Cuts::make(cluster, |_, _| true);
    drop(lost);
    alone.check_terms_stay(cluster, TWO_TIMEOUTS);
    heal(cluster);
    cluster.agree(3);
}

/// Goal: a follower that has lost only its link to the leader gets no votes, although its log could win.
pub(crate) fn chain(lab: &Lab) {
    let cluster = &cluster(lab, 3);
    let tenure = settle(cluster);
    let leader = tenure.leader;
    let follower = cluster.after(tenure.leader, 1);
    let check_leader_works = || {
        tenure.check_lasts(cluster, TWO_TIMEOUTS);
        check_majority_commits(cluster, AGREEMENT_LIMIT);
    };
    let down = (leader, follower);
    let up = (follower, leader);
    for cut in [&[down, up][..], &[down], &[up]] {
        Cuts::make(cluster, |from, to| cut.contains(&(from, to)));
        check_leader_works();
        check_quiet_healing(cluster, tenure);
    }

    // Now the follower also gets the answer of the leader itself.
    cluster
        .describe_phase(&format!("the requests of leader {leader} to server {follower} are lost"));
    let lost = lose_requests(cluster, move |it| it.caller().zip(it.called()) == Some(down));
    check_leader_works();
    drop(lost);
    check_quiet_healing(cluster, tenure);

    late_vote_requests(cluster, leader);
    cluster.agree(3);
}

/// One follower wins a pre-vote because the other has just restarted, and then crashes. Its vote
/// requests arrive when the other follower has a leader again, and must not depose that leader.
fn late_vote_requests(cluster: &Cluster, leader: usize) {
    let [candidate, voter] = cluster.next_servers(leader);
    Cuts::make(cluster, |from, to| ![from, to].contains(&voter));
    let pre_votes = cluster.hold(move |it| it.is_request() && it.caller() == Some(candidate));
    pre_votes.wait(1, TWO_TIMEOUTS);
    cluster
        .describe_phase(&format!("server {voter} restarts, and the next vote requests are held"));
    let votes =
        hold_next(cluster, 200, |it| it.is_request() && it.kind() == Some(Kind::RequestVote));
    cluster.restart(voter);
    drop(pre_votes);
    cluster.sleep_ms(200);
    crash(cluster, candidate);
    let tenure = settle(cluster);
    votes.release();
    tenure.check_lasts(cluster, SECOND);
    heal(cluster);
}

/// Goal: a leader without a majority lets its last followers vote again, because the others need
/// their votes. A follower that reaches a majority only one server at a time deposes nobody.
pub(crate) fn hub(lab: &Lab) {
    let cluster = &cluster(lab, 5);
    // Only the links of one follower, the hub, work.
    let hub = cluster.after(settle(cluster).leader, 1);
    Cuts::make(cluster, |from, to| from != hub && to != hub);
    check_majority_commits(cluster, AGREEMENT_LIMIT);
    heal(cluster);

    // Three followers stay connected. The leader reaches one of them, and the fifth server nobody.
    let leader = settle(cluster).leader;
    let three = cluster.next_servers::<3>(leader);
    let groups = [&three[..], &[leader, three[0]]];
    let cuts = Cuts::make(cluster, |from, to| {
        !groups.iter().any(|it| it.contains(&from) && it.contains(&to))
    });
    check_majority_commits(cluster, AGREEMENT_LIMIT);
    cuts.check_terms_stay(cluster, 2 * TWO_TIMEOUTS);
    heal(cluster);

    // All followers hear from the leader, but the leader hears from nobody.
    let leader = settle(cluster).leader;
    Cuts::make(cluster, |_, to| to == leader);
    check_majority_commits(cluster, AGREEMENT_LIMIT);
    heal(cluster);

    thread::sleep(AFTERMATH);
    settle(cluster).check_outlasts_minorities(cluster);
    cluster.agree(5);
}

/// Goal: two servers whose terms are far apart elect the one with the newer log. That server first
/// has the later term, and then the earlier one. The server with the older log begins no election.
pub(crate) fn far_behind(lab: &Lab) {
    let cluster = &cluster(lab, 3);
    let absent = cluster.after(settle(cluster).leader, 1);
    Cuts::around(cluster, &[absent]).check_terms_stay(cluster, TWO_TIMEOUTS);
    cluster.describe_phase("the leader restarts, five times");
    for _ in 0..5 {
        cluster.restart(cluster.leader());
        check_majority_commits(cluster, AGREEMENT_LIMIT);
    }
    replace_by_absent_server(cluster, cluster.leader());
    old_log_asks_alone(cluster);

    let Tenure { leader, term } = settle(cluster);
    let mut others = cluster.all_but(leader);
    let lost = lose_vote_requests(cluster);
    Cuts::around(cluster, &[leader]);
    cluster.start_many(leader, 1);
    cluster.wait_until(TWO_TIMEOUTS, 20, || term + 3 <= term_max(cluster, &others));
    // Without a restart, the old leader could learn the new term from the replies to its
    // heartbeats.
    cluster.describe_phase(&format!("server {leader} restarts"));
    cluster.restart(leader);
    drop(lost);
    others.sort_by_cached_key(|server| term_max(cluster, &[*server]));
    replace_by_absent_server(cluster, others[0]);
    cluster.agree(3);
}

/// Checks that a server with an older log begins no elections. Two servers have no leader, and only
/// the requests of that server arrive.
fn old_log_asks_alone(cluster: &Cluster) {
    let leader = settle(cluster).leader;
    let [behind, ahead] = cluster.next_servers(leader);
    Cuts::around(cluster, &[behind]);
    check_majority_commits(cluster, AGREEMENT_LIMIT);
    let term = term_max(cluster, &cluster.everyone());
    crash(cluster, leader);
    let _lost = lose_requests(cluster, move |it| it.caller() == Some(ahead));
    cluster.describe_phase(&format!(
        "the partition ends, but the requests of server {ahead} are lost"
    ));
    cluster.network().mend_all();
    if cluster.wait_until(TWO_TIMEOUTS, 50, || term + 1 < term_max(cluster, &[behind])) {
        let expected = format!(
            "no elections after term {term}: server {behind} lacks an entry that server {ahead} has applied"
        );
        cluster.fail_by(
            Act::Request(behind),
            Breach::HOPELESS_CANDIDATE,
            expected,
            states(cluster),
        );
    }
    heal(cluster);
}

/// `server` crashes at the moment when all links work again. The other two must go on.
fn replace_by_absent_server(cluster: &Cluster, server: usize) {
    crash(cluster, server);
    Cuts::make(cluster, |_, _| false);
    check_majority_commits(cluster, AGREEMENT_LIMIT);
    heal(cluster);
}

fn check_quiet_healing(cluster: &Cluster, tenure: Tenure) {
    heal(cluster);
    tenure.check_lasts(cluster, SECOND);
    cluster.agree(cluster.len());
    tenure.check_lasts(cluster, Duration::ZERO);
}
