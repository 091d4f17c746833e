//! Transfers of the leadership that must succeed.

use std::time::Duration;

use lab_harness::cluster::Cluster;
use lab_harness::random::{Random, pick};
use lab_harness::rules::{Act, Breach};
use labapi::extensions::Declined;
use rand::RngExt;

use crate::background::Repeating;
use crate::links::{Cuts, heal};
use crate::messages::{hold_next, lose_requests};
use crate::progress::{check_majority_commits, states};
use crate::tenure::Tenure;

const TRANSFER_LIMIT: Duration = Duration::from_secs(1);
/// A correct transfer can lose a race, so this many may fail.
const MISSES_MAX: usize = 2;

/// The work of the cluster around a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Load {
    Idle,
    /// Commands come before and during the transfer.
    Stream,
    /// The target has just missed a few entries.
    TargetBehind,
}

/// Transfers the leadership until `count` transfers have succeeded. The running servers must be
/// connected, with round trips of up to 50 ms. `limit` is the time limit for an agreement.
pub(crate) fn check_hand_overs(
    cluster: &Cluster,
    count: usize,
    load: Load,
    limit: Duration,
    random: &mut Random,
) {
    cluster.describe_phase(match load {
        Load::Idle => "idle leaders hand over",
        Load::Stream => "leaders hand over while commands come",
        Load::TargetBehind => "leaders hand over to servers that have missed some entries",
    });
    let mut call_count = 0;
    let mut miss_count = 0;
    while call_count - miss_count < count {
        let tenure = Tenure::settle(cluster, limit);
        let mut peers = cluster.all_but(tenure.leader);
        peers.retain(|server| cluster.is_up(*server));
        let target = pick(random, &peers);
        call_count += 1;
        let Err(outcome) = hand_over(cluster, tenure, target, load, random) else { continue };
        miss_count += 1;
        if miss_count > MISSES_MAX {
            cluster.fail_by(
                Act::Nothing(target),
                Breach::TRANSFER_FAILS,
                format!("server {target} to succeed leader {} within a second after `transfer_leadership`", tenure.leader),
                format!("{outcome}\n{miss_count} of {call_count} transfers have failed, and only {MISSES_MAX} may"),
            );
        }
    }
}

/// Calls `transfer_leadership` once, and waits for `target` to lead. An error describes what
/// happened instead.
fn hand_over(
    cluster: &Cluster,
    tenure: Tenure,
    target: usize,
    load: Load,
    random: &mut Random,
) -> Result<(), String> {
    let Tenure { leader, term } = tenure;
    let _stream = (load == Load::Stream).then(|| Repeating::commands(cluster, vec![leader]));
    // The call comes at any moment between two heartbeats.
    cluster.sleep_ms(random.random_range(50..250));
    match load {
        Load::Idle => {}
        Load::Stream => cluster.start_many(leader, 1),
        Load::TargetBehind => {
            let lost = lose_requests(cluster, move |it| it.called() == Some(target));
            cluster.start_many(leader, 3);
            cluster.sleep_ms(30);
            drop(lost);
            cluster.sleep_ms(30);
        }
    }
    let answer = cluster.transfer_leadership(leader, target);
    if answer == Some(Err(Declined::Unsupported)) && tenure.holds(cluster) {
        cluster.fail(
            Breach::NOT_WRITTEN,
            format!("leader {leader} to hand over to server {target}"),
            "its `transfer_leadership` returned `Unsupported`",
        );
    }
    let successor = || Tenure::latest(cluster).filter(|next| term < next.term);
    match (cluster.wait_for(TRANSFER_LIMIT, 20, successor), answer) {
        (Some(next), _) if next.leader == target => Ok(()),
        (_, Some(Err(why))) => Err(format!("the call returned `{why:?}`")),
        _ => Err(states(cluster)),
    }
}

/// Holds the first requests of a transfer until the others have committed more entries. The target
/// must not win then. Needs three or more servers, all up and connected.
pub(crate) fn outdate_transfer(cluster: &Cluster, limit: Duration) {
    const WINDOW_MS: u64 = 150;
    let leader = Tenure::settle(cluster, limit).leader;
    let target = cluster.after(leader, 1);
    cluster.describe_phase(&format!(
        "leader {leader} hands over; the next requests to server {target} are held"
    ));
    let late =
        hold_next(cluster, WINDOW_MS, move |it| it.is_request() && it.called() == Some(target));
    cluster.transfer_leadership(leader, target);
    cluster.sleep_ms(WINDOW_MS);
    Cuts::around(cluster, &[target]);
    check_majority_commits(cluster, limit);
    heal(cluster);
    late.release();
    cluster.agree_within(limit, cluster.len());
}
