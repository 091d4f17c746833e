//! Targeted tests in which a controller loses replies, has a rival, or goes on after it was replaced.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use lab_cluster::{Lab, Pending, drop_all};
use labapi::GroupId;
use labrpc_host::Direction;
use parking_lot::Mutex;

use super::controller::{Change, Controller};
use super::driver::{Driver, FIRST};
use super::pause::{Pause, Point, Resumption};
use super::service::{LIMIT, Setup};
use super::stale_clients::with_two_groups;

/// These tests have many rounds, and snapshots keep their logs short.
const SNAPSHOT_ABOVE: usize = 3000;
const SETUP: Setup = Setup::RELIABLE.with_snapshots(SNAPSHOT_ABOVE);
/// The most calls before the first move at which a test pauses a controller.
const FIRST_CALLS_MAX: usize = 8;

/// A controller that was paused in its work, unless that has ended sooner.
struct Interrupted {
    controller: Controller,
    point: Point,
    pause: Pause,
    work: Pending<()>,
}

impl Interrupted {
    /// Lets `controller` do `work` until it reaches `point`.
    fn at(
        driver: &Driver,
        controller: Controller,
        point: Point,
        work: impl FnOnce(&Controller) + Send + 'static,
    ) -> Self {
        let pause = Pause::at(driver, &controller, point);
        let work = controller.begin(work);
        pause.reach(&work);
        Self { controller, point, pause, work }
    }

    /// Lets a new controller make `change` until it reaches `point`.
    fn in_change(driver: &Driver, change: Change, point: Point) -> Self {
        Self::at(driver, driver.successor(), point, move |it| _ = it.try_change(change))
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
    moves: usize,
    before_moves: usize,
}

impl Census {
    /// Lets `group` join.
    fn take(driver: &Driver, group: GroupId) -> Self {
        let controller = driver.successor();
        let counter = Pause::never(driver, &controller);
        controller.try_change(Change::Join(group));
        let census = Self {
            count: counter.call_count(),
            moves: counter.move_count(),
            before_moves: counter.count_before_moves(),
        };
        controller.check_published();
        controller.retire();
        census
    }

    /// The points at which to pause: the first and the last calls, which go to the store, and some moves.
    fn sample(&self, driver: &Driver) -> Vec<Point> {
        const LAST: usize = 5;
        let first = 1..=self.before_moves.min(FIRST_CALLS_MAX);
        let last = self.count.saturating_sub(LAST) + 1..=self.count;
        // Six shards take three calls each. So this reaches each kind of call, whether the shards move
        // one after the other or in phases.
        let stride = 4.max(self.moves / 6);
        let moves = (driver.random(1..=stride)..=self.moves).step_by(stride);
        first.chain(last).map(Point::Call).chain(moves.map(Point::Move)).collect()
    }
}

/// Lets clients write, and then lets `old` go on. It must not change any value, nor block any shard.
fn check_harmless(driver: &mut Driver, old: Interrupted) {
    driver.write_all();
    // A lost move does no harm, but a lost put may end as `ErrMaybe`.
    let is_lost = matches!(old.point, Point::Call(_)) && driver.chance(500);
    old.resume(driver, if is_lost { Resumption::Lost } else { Resumption::Late });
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
        for point in Census::take(driver, second).sample(driver) {
            let old =
                Interrupted::in_change(driver, Change::toggle(second, &driver.config()), point);
            take_over(driver, &old);
            check_harmless(driver, old);
        }
    });
}

/// Pauses a change at `point`. Other controllers finish that change, and then undo it.
fn overtake(driver: &Driver, group: GroupId, point: Point) -> Interrupted {
    let change = Change::toggle(group, &driver.config());
    let old = Interrupted::in_change(driver, change, point);
    take_over(driver, &old);
    driver.insist_on(change);
    driver.insist_on(change.reverse());
    old
}

/// Goal: the same after one more change. Its requests have an old `Num`, and its configuration is old.
pub(super) fn late_publication(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        for point in Census::take(driver, second).sample(driver) {
            let old = overtake(driver, second, point);
            check_harmless(driver, old);
        }
    });
}

/// Goal: the groups still refuse an old `Num` after they have restarted from snapshots.
pub(super) fn late_move_after_restart(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        driver.insist_on(Change::Join(second));
        for nth in 1..=3 {
            let old = overtake(driver, second, Point::Move(nth));
            driver.force_snapshots(SNAPSHOT_ABOVE);
            [FIRST, second].into_iter().for_each(|group| driver.restart(group));
            check_harmless(driver, old);
        }
    });
}

/// Goal: a controller that was paused anywhere in `InitController` does no harm after two more changes.
pub(super) fn late_recovery(lab: &Lab) {
    with_two_groups(lab, SETUP, |driver, second| {
        for point in Census::take(driver, second).sample(driver) {
            let change = Change::toggle(second, &driver.config());
            Interrupted::in_change(driver, change, Point::Move(1)).abandon();
            let old = Interrupted::at(driver, driver.controller(), point, Controller::recover);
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
        for nth in 2..=before_moves.min(FIRST_CALLS_MAX) {
            let old =
                Interrupted::at(driver, driver.controller(), Point::Call(nth), Controller::recover);
            driver.insist_on(Change::toggle(second, &driver.config()));
            let open = Change::toggle(third, &driver.config());
            Interrupted::in_change(driver, open, Point::Move(1)).abandon();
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
        for nth in 1..=census.before_moves.min(FIRST_CALLS_MAX) {
            for resumption in [Resumption::Lost, Resumption::Late] {
                let config = driver.config();
                let loser = Interrupted::in_change(
                    driver,
                    Change::toggle(second, &config),
                    Point::Call(nth),
                );
                // The winner has moved about one shard.
                let pause_at = Point::Move(driver.random(4..=6));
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
