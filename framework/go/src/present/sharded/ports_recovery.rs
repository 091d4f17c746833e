//! The ports of MIT's tests of parts 5B and 5C, in which controllers fail and compete.

use std::time::Duration;

use lab_cluster::{Flag, Lab};
use lab_rules::{Act, Breach, seconds};
use labapi::GroupId;
use labrt::thread;
use labrt_host::now;

use super::controller::Change;
use super::driver::{Driver, FIRST};
use super::ports_5a::with_keys;
use super::service::Setup;
use crate::present::store::keys;

/// The fate of a controller that was cut off.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Afterwards {
    StaysAway,
    Reconnects,
}

/// Checks that `change` waits for the group `down`, and ends soon after that has restarted.
fn change_without(driver: &Driver, change: Change, down: GroupId) {
    driver.crash(down);
    let work = driver.controller.begin(move |it| _ = it.try_change(change));
    driver.sleep_ms(2000);
    if work.is_done() {
        driver.fail_by(
            Act::Answer { client: work.client, until: now() },
            Breach::CHANGE_ENDS_EARLY,
            format!("`ChangeConfigTo` of client {} to wait: group {down} is down", work.client),
            format!("it had returned by {}", seconds(now())),
        );
    }
    driver.restart(down);
    driver.group(down).leader();
    work.finish(Duration::from_secs(2), &format!("group {down} has a leader again"));
    driver.controller.check_published();
}

/// Goal: a join waits for its source, and a leave for its destination.
pub(super) fn join_leave(lab: &Lab) {
    with_keys(lab, Setup::RELIABLE, |driver| {
        let second = driver.add_group();
        change_without(driver, Change::Join(second), FIRST);
        change_without(driver, Change::Leave(FIRST), second);
        driver.crash(FIRST);
        driver.read_all();
    });
}

/// MIT's `partitionCtrler`: a controller gets stuck in a change because the first group is down, and is cut
/// off. A new one must finish that change.
fn replace_controller(driver: &mut Driver, afterwards: Afterwards) {
    let old = driver.successor();
    let stop = Flag::default();
    let stopped = stop.clone();
    let service = driver.service.clone();
    old.begin(move |controller| {
        while !stopped.is_set() {
            let group = service.add_group();
            for change in [Change::Join(group), Change::Leave(group)] {
                controller.try_change(change);
                if stopped.is_set() || !change.is_done_in(&controller.query()) {
                    return;
                }
                if change == Change::Leave(group) {
                    service.crash(group);
                }
                service.sleep_ms(200);
            }
        }
    });
    driver.sleep_ms(driver.random(1000..1400));
    driver.crash(FIRST);
    driver.sleep_ms(1000);
    old.disconnect();
    stop.set();
    if afterwards == Afterwards::Reconnects {
        driver.sleep_ms(1000);
    }
    driver.restart(FIRST);

    let new = driver.successor();
    new.check_recovered(&old);
    let joined: Vec<_> = driver.config().groups.into_iter().filter(|id| *id != FIRST).collect();
    driver.remove(&new, &joined);
    if afterwards == Afterwards::Reconnects {
        old.reconnect();
        driver.sleep_ms(100);
    }
    driver.read_all();
    old.retire();
    new.retire();
}

/// Goal: five controllers in turn finish the change of the one before.
pub(super) fn recover_ctrler(lab: &Lab) {
    with_keys(lab, Setup::RELIABLE, |driver| {
        (0..5).for_each(|_| replace_controller(driver, Afterwards::StaysAway));
    });
}

/// MIT's `concurCtrler`: for two seconds, four controllers at a time let a group of their own join and leave.
///
/// Unlike in MIT's test, a group that has left keeps running. Otherwise a controller that repeats its leave
/// would wait for it forever, which the assignment allows.
fn compete(lab: &Lab, setup: Setup) {
    with_keys(lab, setup, |driver| {
        let end = now() + Duration::from_secs(2);
        let groups: Vec<_> = (0..4).map(|_| driver.add_group()).collect();
        let begin = |group| {
            let service = driver.service.clone();
            thread::spawn(move || {
                while now() < end {
                    let controller = service.successor();
                    for change in [Change::Join(group), Change::Leave(group)] {
                        controller.try_change(change);
                        if !change.is_done_in(&controller.query()) {
                            break;
                        }
                        service.sleep_ms(200);
                    }
                    // MIT's test starts three servers here, which takes some time.
                    service.sleep_ms(service.random(20..100));
                }
            })
        };
        let rivals: Vec<_> = groups.into_iter().map(begin).collect();
        rivals.into_iter().for_each(|rival| drop(rival.join()));
        driver.read_all();
    });
}

/// Goal: the values survive while controllers compete, and each controller returns.
pub(super) fn concurrent_reliable(lab: &Lab) {
    compete(lab, Setup::RELIABLE);
}

/// Goal: the same over a network that loses messages.
pub(super) fn acquire_lock_concurrent_unreliable(lab: &Lab) {
    compete(lab, Setup::UNRELIABLE);
}

/// Goal: a controller that is cut off during a join returns without harm, after another has finished it.
pub(super) fn partition_controller_join(lab: &Lab) {
    with_keys(lab, Setup::RELIABLE, |driver| {
        let old = driver.successor();
        let second = driver.add_group();
        driver.crash(second);
        let join = old.begin(move |it| _ = it.try_change(Change::Join(second)));
        driver.sleep_ms(1000);
        old.disconnect();
        driver.sleep_ms(1000);
        driver.restart(second);

        driver.successor().check_recovered(&old);
        old.reconnect();
        driver.join(&join);
        driver.sleep_ms(1000);
        driver.read_all();
    });
}

/// MIT's `partitionRecovery5C`. Its clients all update one key.
fn partition_recovery(lab: &Lab, setup: Setup, rounds: usize, client_count: usize) {
    let scenario = |driver: &mut Driver| {
        let stop = Flag::default();
        let begin = |_| driver.begin_updates(&keys(1), 200, &stop);
        let clients: Vec<_> = (0..client_count).map(begin).collect();
        (0..rounds).for_each(|_| replace_controller(driver, Afterwards::Reconnects));
        stop.set();
        driver.finish(clients);
    };
    if client_count == 0 {
        with_keys(lab, setup, scenario);
    } else {
        Driver::run(lab, setup, Vec::new(), scenario);
    }
}

/// Goal: five replaced controllers are connected again, and do no harm.
pub(super) fn partition_recovery_reliable_no_clerk(lab: &Lab) {
    partition_recovery(lab, Setup::RELIABLE, 5, 0);
}

/// Goal: the same with three, over a network that loses messages.
pub(super) fn partition_recovery_unreliable_no_clerk(lab: &Lab) {
    partition_recovery(lab, Setup::UNRELIABLE, 3, 0);
}

/// Goal: five replaced controllers, while five clients work.
pub(super) fn partition_recovery_reliable_clerks(lab: &Lab) {
    partition_recovery(lab, Setup::RELIABLE, 5, 5);
}

/// Goal: the same with three, over a network that loses messages.
pub(super) fn partition_recovery_unreliable_clerks(lab: &Lab) {
    partition_recovery(lab, Setup::UNRELIABLE, 3, 5);
}
