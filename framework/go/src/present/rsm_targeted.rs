//! Targeted tests of `rsm`: the cases in which a waiter or a snapshot goes wrong.

use std::time::Duration;

use lab_cluster::{KvSetup, Lab};
use labrpc_host::Delay;
use labrt_host::Stalls;

use super::counters::{Counters, HAS_MAJORITY, LIMIT};

const IS_CONNECTED: &str = "its server is connected again, and has a new leader";

/// Goal: `Submit` gets its result, even if the operation is executed before `Submit` begins to wait.
pub(super) fn early_result(lab: &Lab) {
    /// A stall is longer than an agreement, and shorter than an election timeout.
    const STALLS: Stalls = Stalls { one_in: 8, longest: Duration::from_millis(100) };
    /// The stalls end at the execution, so a result that comes this late was missed.
    const GRACE: Duration = Duration::from_millis(300);
    let counters = Counters::start(lab, KvSetup::THREE);
    for _ in 0..100 {
        counters.under_one_leader(Some(GRACE), |leader| {
            let before = counters.count(leader);
            counters.stall(leader, Some(STALLS));
            let submit = counters.begin_submit(leader);
            counters.wait_until(LIMIT, 5, || submit.is_done() || before < counters.count(leader));
            counters.stall(leader, None);
            submit.finish(LIMIT, "its server is connected to all others");
        });
    }
}

/// Goal: a former leader does not mistake its successor's operations for its own. They have the same indexes,
/// and each is the first, the second or the third that its server has received.
pub(super) fn same_index(lab: &Lab) {
    const OPERATIONS: usize = 3;
    let counters = Counters::start(lab, KvSetup::THREE);
    let old = counters.leader();
    counters.sleep_ms(300); // The entry that a new leader may append reaches all servers.
    let others = counters.all_but(old);
    counters.divide(&[&[old], &others]);
    // One operation comes before the election, because a leader may step down without a majority.
    let mut waiting = vec![counters.begin_submit(old)];
    let new = counters.leader_among(&others);
    waiting.extend((1..OPERATIONS).map(|_| counters.begin_submit(old)));
    counters.begin_increments(&[new], OPERATIONS).finish(LIMIT, HAS_MAJORITY);

    // The former leader learns of the new term only from the entries that it has to execute.
    let own_requests = counters.hold(move |it| it.is_request() && it.caller() == Some(old));
    counters.set_latency(counters.name(new), counters.name(old), Delay::NONE);
    counters.connect_all();
    counters.sleep_ms(300);
    drop(own_requests);
    waiting.into_iter().for_each(|it| _ = it.finish(LIMIT, IS_CONNECTED));
    counters.increment(&counters.everyone(), 1);
}

/// Goal: after a restart, a server does not mistake the operations in its log for the new ones. It may number
/// both from the same start.
pub(super) fn replayed_operations(lab: &Lab) {
    let counters = Counters::start(lab, KvSetup::THREE);
    // With more rounds than servers, some server leads twice.
    for _ in 0..=counters.len() {
        let leader = counters.leader();
        let submits: Vec<_> = (0..3).map(|_| counters.begin_submit(leader)).collect();
        submits.into_iter().for_each(|it| _ = it.finish(LIMIT, HAS_MAJORITY));
        counters.restart_servers(&counters.everyone());
    }
    counters.increment(&counters.everyone(), 1);
}

/// Goal: operations that wait at a leader end when it learns of its successor. That successor gets no
/// operations, so no entry takes the place of the waiting ones.
pub(super) fn deposed_leader(lab: &Lab) {
    let counters = Counters::start(lab, KvSetup::THREE);
    for _ in 0..2 {
        counters.increment(&counters.everyone(), 1);
        let leader = counters.leader();
        counters.divide(&[&[leader], &counters.all_but(leader)]);
        let waiting: Vec<_> = (0..5).map(|_| counters.begin_submit(leader)).collect();
        counters.leader_among(&counters.all_but(leader));

        counters.connect_all();
        waiting.into_iter().for_each(|it| _ = it.finish(LIMIT, IS_CONNECTED));
    }
}

/// Goal: a snapshot has the state at its index, wherever a thread is stalled. The servers then continue from
/// their own snapshots and from their leader's, which shows any difference.
pub(super) fn stalled_snapshots(lab: &Lab) {
    let counters = Counters::start(lab, KvSetup { snapshot_above: Some(300), ..KvSetup::THREE });
    let everyone = counters.everyone();
    for round in 0..24 {
        counters.stall_all(Some(Stalls { one_in: 4, longest: Duration::from_millis(20) }));
        let away = (counters.leader() + 1) % counters.len();
        let mut among = everyone.clone();
        if round % 3 == 2 {
            among = counters.all_but(away);
            counters.divide(&[&[away], &among]);
        }
        let furthest = || among.iter().map(|it| counters.count(*it)).max().unwrap_or(0);
        // A later snapshot may replace a wrong one, so the fault comes while operations still arrive.
        let goal = furthest() + counters.random(5..15);
        let clients: Vec<_> = (0..4).map(|_| counters.begin_increments(&among, 5)).collect();
        counters.wait_until(LIMIT, 2, || goal <= furthest());
        if among == everyone {
            counters.restart_servers(&everyone);
        } else {
            counters.connect_all();
        }
        clients.into_iter().for_each(|it| it.finish(3 * LIMIT, HAS_MAJORITY));
        counters.stall_all(None);
        counters.increment(&everyone, 1);
    }
}
