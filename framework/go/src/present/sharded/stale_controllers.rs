//! Targeted tests in which a controller loses replies, has a rival, or goes on after it was replaced.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use lab_cluster::{Lab, Pending, drop_all};
use labapi::GroupId;
use labrpc_host::Direction;
use parking_lot::Mutex;

use super::controller::{Change, Controller};
use super::driver::{Driver, FIRST};
use super::pause::{Pause, Resumption};
use super::service::{LIMIT, Setup};
use super::stale_clients::with_two_groups;

/// These tests have many rounds, and snapshots keep their logs short.
const SNAPSHOT_ABOVE: usize = 3000;
const SETUP: Setup = Setup::RELIABLE.with_snapshots(SNAPSHOT_ABOVE);

/// A controller that was paused in its work, unless that has ended sooner.
struct Interrupted {
    controller: Controller,
    pause: Pause,
    work: Pending<()>,
}

impl Interrupted {
    /// Lets `controller` do `work` until its `nth` call.
    fn at_call(
        driver: &Driver,
        controller: Controller,
        nth: usize,
        work: impl FnOnce(&Controller) + Send + 'static,
    ) -> Self {
        let pause = Pause::at_call(driver, &controller, nth);
        let work = controller.begin(work);
        pause.reach(&work);
        Self { controller, pause, work }
    }

    /// Lets a new controller make `change` until its `nth` call.
    fn in_change(driver: &Driver, change: Change, nth: usize) -> Self {
        Self::at_call(driver, driver.successor(), nth, move |it| _ = it.try_change(change))
    }

    /// Lets the controller go on for a while. It need not return: many wait forever once they are replaced.
    fn resume(self, driver: &Driver, resumption: Resumption) {
        self.pause.end(resumption);
        if driver.wait_until(Duration::from_secs(2), 10, || self.work.is_done()) {
            self.controller.retire();
        } else {
            self.controller.disconnect();
        }
    }

    /// Cuts the controller off for good.
    fn abandon(self) {
        self.controller.disconnect();
        self.pause.discard();
    }
}

/// The calls of a join without faults.
struct Census {
    count: usize,
    before_moves: usize,
}

impl Census {
    /// Lets `group` join.
    fn take(driver: &Driver, group: GroupId) -> Self {
        let controller = driver.successor();
        let counter = Pause::never(driver, &controller);
        controller.try_change(Change::Join(group));
        let census =
            Self { count: counter.call_count(), before_moves: counter.count_before_moves() };
        controller.check_published();
        controller.retire();
        census
    }

    /// The calls at which to pause: the first and the last ones, which go to the store, and some moves.
    fn sample(&self, driver: &Driver) -> BTreeSet<usize> {
        const ENDS: usize = 5;
        // Six shards take three calls each. So this reaches each kind of call, whether the shards move
        // one after the other or in phases.
        let stride = 4.max(self.count / 6);
        let spread = (driver.random(1..=stride)..=self.count).step_by(stride);
        let ends = (1..=self.count).filter(|nth| *nth <= ENDS || self.count < nth + ENDS);
        spread.chain(ends).collect()
    }
}

fn any_resumption(driver: &Driver) -> Resumption {
    if driver.chance(500) { Resumption::Late } else { Resumption::Lost }
}

/// Lets clients write, and then lets `old` go on. It must not change any value, nor block any shard.
fn check_harmless(driver: &mut Driver, old: Interrupted) {
    driver.write_all();
    old.resume(driver, any_resumption(driver));
    driver.recover();
    driver.replace_clerk();
    driver.read_all();
}

/// Lets a new controller finish the change of `old`.
fn take_over(driver: &Driver, old: &Interrupted) {
    let new = driver.successor();
    new.check_recovered(&old.controller);
    new.retire();
}

/// Goal: a controller that was paused anywhere in its change does no harm after another has finished that
/// change. Its requests have the latest `Num`, and older data.
pub(super) fn late_move(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        for nth in Census::take(driver, second).sample(driver) {
            let old = Interrupted::in_change(driver, Change::toggle(second, &driver.config()), nth);
            take_over(driver, &old);
            check_harmless(driver, old);
        }
    });
}

/// Pauses a change at call `nth`. Other controllers finish that change, and then undo it.
fn overtake(driver: &Driver, group: GroupId, nth: usize) -> Interrupted {
    let change = Change::toggle(group, &driver.config());
    let old = Interrupted::in_change(driver, change, nth);
    take_over(driver, &old);
    driver.insist_on(change);
    driver.insist_on(change.reverse());
    old
}

/// Goal: the same after one more change. Its requests have an old `Num`, and its configuration is old.
pub(super) fn late_publication(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        for nth in Census::take(driver, second).sample(driver) {
            let old = overtake(driver, second, nth);
            check_harmless(driver, old);
        }
    });
}

/// Goal: the groups still refuse an old `Num` after they have restarted from snapshots.
pub(super) fn late_move_after_restart(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        let first_move = Census::take(driver, second).before_moves + 1;
        for nth in first_move..first_move + 3 {
            let old = overtake(driver, second, nth);
            driver.force_snapshots(SNAPSHOT_ABOVE);
            [FIRST, second].into_iter().for_each(|group| driver.restart(group));
            check_harmless(driver, old);
        }
    });
}

/// Goal: a controller that was paused anywhere in `InitController` does no harm after two more changes.
pub(super) fn late_recovery(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        let census = Census::take(driver, second);
        for nth in census.sample(driver) {
            let change = Change::toggle(second, &driver.config());
            Interrupted::in_change(driver, change, census.before_moves + 1).abandon();
            let old = Interrupted::at_call(driver, driver.controller(), nth, Controller::recover);
            driver.insist_on(change);
            driver.insist_on(change.reverse());
            check_harmless(driver, old);
        }
    });
}

/// Goal: a controller that has read the current configuration, and then a next one that is two changes ahead,
/// moves no shard. It would take them from groups that no longer have them.
pub(super) fn skipped_config(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        let third = driver.add_group();
        let before_moves = Census::take(driver, second).before_moves;
        for nth in 2..=before_moves.min(8) {
            let old = Interrupted::at_call(driver, driver.controller(), nth, Controller::recover);
            driver.insist_on(Change::toggle(second, &driver.config()));
            let open = Change::toggle(third, &driver.config());
            Interrupted::in_change(driver, open, before_moves + 1).abandon();
            old.resume(driver, Resumption::Late);
            driver.insist_on(open);
            driver.replace_clerk();
            driver.write_all();
        }
    });
}

/// Goal: of two controllers with different configurations for one `Num`, only one moves shards. The first
/// loses a request to the store, so it cannot tell from the reply that the second has won.
pub(super) fn rival_controllers(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        let third = driver.add_group();
        let census = Census::take(driver, second);
        for nth in 1..=census.before_moves.min(8) {
            for resumption in [Resumption::Lost, Resumption::Late] {
                let config = driver.config();
                let loser = Interrupted::in_change(driver, Change::toggle(second, &config), nth);
                // The winner has moved about one shard.
                let pause_at = census.before_moves + driver.random(4..=6);
                let winner =
                    Interrupted::in_change(driver, Change::toggle(third, &config), pause_at);
                loser.resume(driver, resumption);
                winner.resume(driver, Resumption::Late);
                driver.recover();
                driver.replace_clerk();
                driver.write_all();
                driver.insist_on(Change::Leave(third));
                driver.insist_on(Change::Join(second));
            }
        }
        driver.read_all();
    });
}

/// Goal: a controller without a rival finishes its change, although the first reply to each request is lost.
/// So its puts end as `ErrMaybe`, and its moves are repeated.
pub(super) fn lost_replies(lab: &Lab) {
    with_two_groups(lab, Setup::RELIABLE, |driver, second| {
        for change in [Change::Join(second), Change::Leave(FIRST), Change::Join(FIRST)] {
            let losses = Mutex::new(Losses::default());
            let replies = driver.hold(driver.controller.number, move |_, message| {
                message.direction() == Direction::Reply
                    && losses.lock().loses(message.called(), message.request_value().bytes())
            });
            driver.tell("replies to the controller are lost");
            let work = driver.controller.begin(move |it| _ = it.try_change(change));
            while !work.is_done() {
                driver.check_in_time(&work, 2 * LIMIT);
                driver.sleep_ms(2);
                drop_all(&replies);
            }
            drop(replies);
            driver.controller.check_published();
            driver.write_all();
        }
    });
}

/// The most replies that a server loses in one change. A controller may need two in a row to arrive.
const LOSSES_MAX: usize = 12;

/// The requests whose reply was lost, by their server.
#[derive(Default)]
struct Losses(BTreeMap<String, BTreeSet<Vec<u8>>>);

impl Losses {
    fn loses(&mut self, server: &str, request: &[u8]) -> bool {
        let lost = self.0.entry(server.to_owned()).or_default();
        lost.len() < LOSSES_MAX && lost.insert(request.to_vec())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_loses_each_reply_once_and_only_so_many() {
        let mut losses = Losses::default();
        assert_eq!([b"a", b"a", b"b"].map(|it| losses.loses("s", it)), [true, false, true]);
        assert_eq!((0..100).filter(|it| losses.loses("t", &[*it])).count(), LOSSES_MAX);
    }
}
