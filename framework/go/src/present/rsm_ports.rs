//! The ports of MIT's tests of `rsm`: three servers with a counter, on a reliable network.
//!
//! In every test, each `OK` must come with the operation's own result, and all servers must execute the same
//! operations.

use std::time::Duration;

use lab_cluster::{KvSetup, Lab, Pending};
use lab_rules::{Act, Breach, Violation, seconds};
use labrt_host::now;

use super::counters::{Counters, HAS_MAJORITY, LIMIT};
use crate::adapter::Program;

/// The number of operations that wait at once, and of the increments before a restart.
const MANY: usize = 100;

/// Goal: each server executes each increment.
pub(super) fn basic(lab: &Lab) {
    let counters = Counters::start(lab, KvSetup::THREE);
    counters.under_one_leader(None, |_| {
        (0..10).for_each(|_| counters.increment(&counters.everyone(), 1));
    });
}

/// Goal: each of fifty concurrent calls gets its own result.
pub(super) fn concurrent(lab: &Lab) {
    let counters = Counters::start(lab, KvSetup::THREE);
    let everyone = counters.everyone();
    counters.under_one_leader(None, |_| {
        let increments: Vec<_> = (0..50).map(|_| counters.begin_increments(&everyone, 1)).collect();
        increments.into_iter().for_each(|it| it.finish(LIMIT, HAS_MAJORITY));
        counters.check_caught_up(&everyone);
    });
}

/// Goal: the others continue without the leader, which then catches up.
pub(super) fn leader_failure(lab: &Lab) {
    let counters = Counters::start(lab, KvSetup::THREE);
    counters.increment(&counters.everyone(), 1);

    let leader = counters.leader();
    counters.isolate(leader);
    counters.increment(&counters.all_but(leader), 1);

    counters.connect_all();
    counters.check_caught_up(&counters.everyone());
}

/// Goal: operations wait at a leader that is cut off, and end soon after it hears of its successor.
pub(super) fn leader_partition(lab: &Lab) {
    let counters = Counters::start(lab, KvSetup::THREE);
    counters.increment(&counters.everyone(), 1);

    let leader = counters.leader();
    let others = counters.all_but(leader);
    let waiting = submit_in_vain(&counters, leader);
    let submitted = now();
    counters.begin_increments(&others, 1).finish(LIMIT, HAS_MAJORITY);
    if counters.wait_until(Duration::from_secs(1), 10, || waiting.iter().all(Pending::is_done)) {
        let violation = Violation::new(
            Breach::SUBMIT_GIVES_UP,
            format!(
                "some `Submit` on leader {leader}, which is cut off, to wait until 1 s after the others commit"
            ),
            format!("all {MANY} calls have returned within {}", seconds(now() - submitted)),
        );
        counters.fail_with(violation.by(Act::Answer { client: waiting[0].client, until: now() }));
    }

    counters.connect_all();
    let deadline = now() + Duration::from_secs(1);
    for submit in waiting {
        submit.finish(
            deadline.saturating_sub(now()),
            "that is 1 s after its server was connected again",
        );
    }
    counters.check_caught_up(&counters.everyone());
}

/// Goal: after a restart, the servers execute their logs again.
pub(super) fn restart_replay(lab: &Lab) {
    replay(&Counters::start(lab, KvSetup::THREE));
}

/// Goal: a shutdown ends the operations that wait.
pub(super) fn shutdown(lab: &Lab) {
    shut_down(&Counters::start(lab, KvSetup::THREE));
}

/// Goal: the servers work again after such a shutdown.
pub(super) fn restart_submit(lab: &Lab) {
    let counters = Counters::start(lab, KvSetup::THREE);
    replay(&counters);
    shut_down(&counters);
    counters.restart_servers(&counters.everyone());
    counters.increment(&counters.everyone(), 1);
}

/// Goal: snapshots keep the log small, and a restart continues from them.
pub(super) fn snapshot(lab: &Lab) {
    const ABOVE: usize = 1000;
    let counters = Counters::start(lab, KvSetup { snapshot_above: Some(ABOVE), ..KvSetup::THREE });
    counters.increment(&counters.everyone(), MANY);
    let expected =
        format!("at most {} bytes of log, with snapshots above {ABOVE} bytes", 2 * ABOVE);
    counters.check_raft_state_bytes(2 * ABOVE, Breach::LOG_NOT_TRIMMED, &expected);

    counters.restart_servers(&counters.everyone());
    counters.increment(&counters.everyone(), 1);
}

fn replay(counters: &Counters) {
    let everyone = counters.everyone();
    counters.increment(&everyone, MANY);
    counters.all().for_each(|server| counters.crash(server));
    counters.sleep_ms(1000);
    counters.restart_servers(&everyone);
    counters.increment(&everyone, 1);
}

/// Cuts `leader` off, and submits many operations to it.
fn submit_in_vain(counters: &Counters, leader: usize) -> Vec<Pending<bool>> {
    counters.divide(&[&[leader], &counters.all_but(leader)]);
    let waiting = (0..MANY).map(|_| counters.begin_submit(leader)).collect();
    counters.sleep_ms(20);
    waiting
}

/// Stops all servers while operations wait. MIT's test leaves it to chance whether any does.
fn shut_down(counters: &Counters) {
    let waiting = submit_in_vain(counters, counters.leader());
    counters.divide(&Vec::from_iter(counters.everyone().chunks(1)));
    if Program::get().spec.description.edition < 2026 {
        counters.all().for_each(|server| counters.kill(server));
    } else {
        counters.all().for_each(|server| counters.crash(server));
    }
    let why = "its Raft was killed, and should then close the apply channel";
    for submit in waiting {
        submit.finish(LIMIT + Duration::from_secs(1), why);
    }
}
