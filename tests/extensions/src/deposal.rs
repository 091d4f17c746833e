//! Replaces a leader without its knowledge, while it gets reads.
//!
//! A leader soon notices that it is alone (Q4). Each `Way` makes that take longer, or lets the
//! others elect sooner. The test judges only the answers to the reads, so a leader may step down
//! early.

use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::random::Random;
use lab_harness::rules::{seconds, servers};
use labrpc_host::Delay;
use labrt::thread;
use rand::RngExt;
use rand::seq::SliceRandom;

use crate::background::Repeating;
use crate::links::{Cuts, heal};
use crate::messages::{Late, hold_next};
use crate::progress::check_majority_commits;
use crate::reads::Readers;
use crate::tenure::Tenure;

const REPLY_DELAY_MAX: Duration = Duration::from_millis(1800);
const READ_PAUSE: Duration = Duration::from_millis(30);

/// The way in which the leader is replaced.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Way {
    /// The leader is cut off while many replies are on their way to it.
    LateReplies,
    /// Like `LateReplies`, but the largest possible minority stays with the leader. Old requests of
    /// that minority arrive again.
    LoyalMinority,
    /// The leader leads for the second time, and gets replies from its first leadership.
    Comeback,
    /// The leader is cut off during a transfer. Its requests to the target arrive after this time.
    Transfer(Duration),
    /// One follower has already lost contact with the leader. The other followers restart, and so
    /// forget that they have heard from it.
    Restarts,
}

/// Replaces the leader in this `way` while it gets reads, and then heals the cluster. Needs three
/// or more servers, all up and connected. `limit` is the time limit for an agreement.
pub(crate) fn depose_reader(cluster: &Cluster, way: Way, limit: Duration, random: &mut Random) {
    let leader = Tenure::settle(cluster, limit).leader;
    let mut others = cluster.all_but(leader);
    others.shuffle(random);
    let target = others[0];
    let mut side = vec![leader];
    let mut late = None;
    let mut old_replies = None;
    match way {
        Way::LateReplies => delay_replies(cluster, leader, &others),
        Way::LoyalMinority => {
            side.extend(others.split_off(cluster.quorum().size()));
            delay_replies(cluster, leader, &others);
            // A follower may pass its read on, and the leader then asks the others in its name.
            cluster.network().keep_copies(4);
            let _first_reads = Readers::start(cluster, side[1..].to_vec(), READ_PAUSE, 1);
            thread::sleep(REPLY_DELAY_MAX);
        }
        Way::Comeback => old_replies = Some(lead_again(cluster, leader, target)),
        Way::Transfer(delay) => {
            let time = seconds(delay);
            cluster.describe_phase(&format!(
                "leader {leader} hands over; its requests to server {target} are held for {time}"
            ));
            late = Some(cluster.hold(move |it| {
                it.is_request() && (it.caller(), it.called()) == (Some(leader), Some(target))
            }));
            cluster.transfer_leadership(leader, target);
            thread::sleep(delay);
        }
        Way::Restarts => {
            Cuts::make(cluster, |from, to| (from, to) == (leader, target));
            cluster.sleep_ms(random.random_range(500..1500));
            cluster.describe_phase(&format!("restart of {}", servers(&others[1..])));
            cluster.restart_servers(&others[1..]);
        }
    }

    let readers = Readers::start(cluster, side.clone(), READ_PAUSE, 150);
    // The first reads still reach the others, so later ones find a round under way.
    cluster.sleep_ms(10);
    Cuts::around(cluster, &side);
    drop(late);
    let before = cluster.applied().last_command();
    let commands = Repeating::commands(cluster, others);
    cluster.wait_until(Duration::from_secs(3), 10, || before < cluster.applied().last_command());
    drop(commands);
    // Reads that begin now must cover the new commands, so an old index would be stale.
    thread::sleep(2 * READ_PAUSE);
    if let Some(replies) = old_replies {
        replies.release();
    } else if let Way::LoyalMinority = way {
        cluster.describe_phase("old requests arrive again");
        cluster.network().repeat_copies(Delay::NONE);
    }
    check_majority_commits(cluster, limit);
    // With late replies, the reads must end while the leader is still cut off. Otherwise the leader
    // hears of the new term while reads wait.
    if matches!(way, Way::LateReplies | Way::LoyalMinority) {
        cluster.wait_until(REPLY_DELAY_MAX, 50, || cluster.leader_now(&[leader]).is_none());
        readers.finish(cluster);
        heal(cluster);
    } else {
        heal(cluster);
        cluster.sleep_ms(200);
        readers.finish(cluster);
    }
}

/// Delays the replies of `peers` to `leader` by up to `REPLY_DELAY_MAX`. The delay grows slowly, so
/// the leader is never long without a majority.
fn delay_replies(cluster: &Cluster, leader: usize, peers: &[usize]) {
    const STEPS: u32 = 30;
    let who = servers(peers);
    let most = seconds(REPLY_DELAY_MAX);
    cluster.describe_phase(&format!(
        "the replies of {who} to leader {leader} take longer and longer, up to {most}"
    ));
    for step in 1..=STEPS {
        let time = REPLY_DELAY_MAX * step / STEPS;
        for peer in peers {
            let peer = cluster.name(*peer);
            let leader = cluster.name(leader);
            cluster.network().set_reply_delay(peer, leader, Delay::uniform(time, time));
        }
        cluster.sleep_ms(100);
    }
}

/// `leader` gets many reads, hands over to `target`, and gets the leadership back. Returns the held
/// replies to the last requests of its first leadership.
fn lead_again(cluster: &Cluster, leader: usize, target: usize) -> Late {
    cluster.describe_phase(&format!("leader {leader} gets reads, and some replies to it are held; it hands over to server {target}, which hands back"));
    let readers = Readers::start(cluster, vec![leader], READ_PAUSE / 3, 70);
    cluster.sleep_ms(600);
    let late = hold_next(cluster, 120, move |it| !it.is_request() && it.caller() == Some(leader));
    cluster.sleep_ms(120);
    drop(readers);
    for (from, to) in [(leader, target), (target, leader)] {
        cluster.transfer_leadership(from, to);
        cluster.sleep_ms(500);
    }
    late
}
