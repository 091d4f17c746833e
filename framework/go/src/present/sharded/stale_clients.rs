//! Targeted tests in which clients lag behind the configuration, or run ahead of a move.

use lab_cluster::{Capability, Lab, Pending, VersionedClient, discard};
use lab_rules::k_service::marker;
use labapi::GroupId;
use labrpc_host::{Direction, Hold};

use super::controller::{Change, Controller};
use super::driver::{Driver, FIRST};
use super::keys::one_per_shard;
use super::links::STORE;
use super::pause::{Pause, Point, Resumption};
use super::service::{LIMIT, Setup};

const SNAPSHOT_ABOVE: usize = 1000;
const WITH_SNAPSHOTS: Setup = Setup::RELIABLE.with_snapshots(SNAPSHOT_ABOVE);

/// Clients that will send a get or a put to the former owner of a key, whether or not their clerks keep
/// the configuration between two operations.
#[derive(Default)]
struct StaleClients {
    /// Clients that have read their key, and will call next. Each has the version of its put, if it has one.
    idle: Vec<(VersionedClient, String, Option<u64>)>,
    /// Operations that have begun, and whose messages are held.
    delayed: Vec<Pending<VersionedClient>>,
    holds: Vec<Hold>,
}

fn operate(client: &mut VersionedClient, key: &str, version: Option<u64>) {
    match version {
        Some(version) => _ = client.put(key, &marker(client.number() as u32, 0), version),
        None => drop(client.get(key)),
    }
}

impl StaleClients {
    /// Prepares clients for the first and the last key that `change` will move.
    fn before(driver: &Driver, change: Change) -> Self {
        let mut clients = Self::default();
        let moved = driver.keys_moved_by(change);
        for key in [moved.first(), moved.last()].into_iter().flatten() {
            for writes in [false, true] {
                let mut idle = driver.client();
                let known = idle.version(key);
                let version = writes.then_some(known);
                clients.idle.push((idle, key.clone(), version));

                // The store answers at once, and the clerk gets that answer late.
                let delayed = driver.client();
                clients.holds.push(driver.hold(delayed.number(), |group, message| {
                    group != STORE || message.direction() == Direction::Reply
                }));
                let key = key.clone();
                clients.delayed.push(driver.begin(delayed, move |it| operate(it, &key, version)));
            }
        }
        driver.sleep_ms(50);
        clients
    }

    /// Lets all clients go on, and checks their answers.
    fn finish(self, driver: &mut Driver) {
        driver.tell("clients go on that know only the previous configuration");
        for (mut client, key, version) in self.idle {
            operate(&mut client, &key, version);
        }
        drop(self.holds);
        driver.finish(self.delayed);
        driver.read_all();
    }
}

/// A put that has taken effect, and whose reply is held.
struct UnansweredPut {
    put: Pending<VersionedClient>,
    replies: Hold,
}

impl UnansweredPut {
    fn begin(driver: &Driver, mut client: VersionedClient, key: String, owner: GroupId) -> Self {
        let version = client.version(&key);
        let owner = driver.group(owner);
        let leader = owner.name(owner.leader()).to_owned();
        let replies = driver.hold(client.number(), move |_, message| {
            message.direction() == Direction::Reply && message.called() == leader
        });
        let put = driver.begin(client, move |it| operate(it, &key, Some(version)));
        driver.reached(replies.wait(1, LIMIT), "the leader's reply to a put");
        Self { put, replies }
    }

    /// Lets the clerk try again, and checks its answer.
    fn lose_reply(self, driver: &mut Driver) {
        driver.tell(format!("the reply to the put of client {} is lost", self.put.client));
        discard(self.replies);
        driver.join(&self.put);
        driver.read_all();
    }
}

/// Runs `scenario` with a key in each shard, and a second group that has not joined yet.
pub(super) fn with_two_groups(
    lab: &Lab,
    setup: Setup,
    scenario: impl FnOnce(&mut Driver, GroupId),
) {
    lab.lift_time_limits();
    Driver::run(lab, setup, one_per_shard(), |driver| {
        let second = driver.add_group();
        scenario(driver, second);
    });
}

/// Goal: a group that has given a shard away serves it no more, even if it has left and keeps running.
pub(super) fn former_owner(lab: &Lab) {
    with_two_groups(lab, Setup::RELIABLE, |driver, second| {
        for change in [Change::Join(second), Change::Leave(FIRST), Change::Join(FIRST)] {
            let stale = StaleClients::before(driver, change);
            driver.controller.change(change);
            driver.write_all();
            stale.finish(driver);
        }
    });
}

/// Goal: after a restart from a snapshot, each group serves the shards that it had, and no others.
pub(super) fn restored_owners(lab: &Lab) {
    with_two_groups(lab, WITH_SNAPSHOTS, |driver, second| {
        for change in [Change::Join(second), Change::Leave(FIRST), Change::Join(FIRST)] {
            let stale = StaleClients::before(driver, change);
            driver.controller.change(change);
            driver.force_snapshots(SNAPSHOT_ABOVE);
            [FIRST, second].into_iter().for_each(|group| driver.restart(group));
            driver.write_all();
            stale.finish(driver);
        }
    });
}

/// Goal: the same before the change is published. Then every clerk still asks the old owner, even one that
/// queries again after a short timeout.
pub(super) fn restart_during_change(lab: &Lab) {
    with_two_groups(lab, WITH_SNAPSHOTS, |driver, second| {
        let join = Change::Join(second);
        let moved = driver.keys_moved_by(join);
        let staying = driver.keys.iter().find(|key| !moved.contains(key)).cloned();
        // With three calls for each shard, that is the last delete.
        let pause = Pause::at(driver, &driver.controller, Point::Move(3 * moved.len()));
        let work = driver.controller.begin(move |it| _ = it.try_change(join));
        pause.reach(&work);
        driver.fill_log(&staying.expect("half of the shards stay"), SNAPSHOT_ABOVE);
        driver.restart(FIRST);
        driver.group(FIRST).leader();

        let begin_get = |key: String| driver.begin(driver.client(), move |it| drop(it.get(&key)));
        let readers: Vec<_> = moved.into_iter().map(begin_get).collect();
        driver.sleep_ms(1000);
        pause.end(Resumption::Late);
        driver.join(&work);
        driver.recover();
        driver.finish(readers);
        driver.write_all();
    });
}

/// Goal: the same for a server that has missed a change, and has learned of it from its leader's snapshot.
/// gob leaves out zero values, so a careless `Restore` keeps the old owners.
pub(super) fn installed_owners(lab: &Lab) {
    with_two_groups(lab, WITH_SNAPSHOTS, |driver, second| {
        for change in [Change::Join(second), Change::Join(driver.add_group())] {
            let stale = StaleClients::before(driver, change);
            let absent = [FIRST, second].map(|id| {
                let group = driver.group(id);
                let away = (group.leader() + 1) % group.len();
                group.divide(&[&[away], &group.all_but(away)]);
                driver.tell(format!("{} is cut off", group.name(away)));
                (id, away)
            });
            driver.controller.change(change);
            driver.force_snapshots(SNAPSHOT_ABOVE);
            absent.into_iter().for_each(|(id, away)| make_leader(driver, id, away));
            driver.write_all();
            stale.finish(driver);
        }
    });
}

/// Lets `server`, which may be cut off, replace its leader: it gets an entry that the third server lacks.
fn make_leader(driver: &mut Driver, id: GroupId, server: usize) {
    let group = driver.group(id);
    let leader = group.leader_among(&group.all_but(server));
    let voter = group.all().find(|it| ![server, leader].contains(it)).expect("there are three");
    group.divide(&[&[leader, server], &[voter]]);
    driver.write(&driver.keys_of(&[id]).swap_remove(0), 0);
    group.divide(&[&[server, voter], &[leader]]);
    let winner = group.leader_among(&[server, voter]);
    driver.tell(format!("{} leads", group.name(winner)));
    group.connect_all();
    driver.sleep_ms(500); // The former leader learns of that.
}

/// Goal: a clerk finds the new owner if the old one has left, and never answers again.
pub(super) fn departed_group(lab: &Lab) {
    with_two_groups(lab, Setup::RELIABLE, |driver, second| {
        driver.controller.change(Change::Join(second));
        let stale = StaleClients::before(driver, Change::Leave(second));
        driver.remove(&driver.controller, &[second]);
        stale.finish(driver);
    });
}

/// Goal: a put that has taken effect is not reported as refused, although its reply is lost and its next try
/// reaches a new owner. The old owner first refuses that try, and in the second round it is gone.
pub(super) fn moved_before_reply(lab: &Lab) {
    with_two_groups(lab, Setup::RELIABLE, |driver, second| {
        // A clerk that first asks a follower of the new owner counts its next request as a retry anyway.
        if driver.group(FIRST).leader() != 0 {
            make_leader(driver, FIRST, 0);
        }
        for is_gone in [false, true] {
            driver.controller.change(Change::Join(second));
            let key = driver.keys_of(&[second]).swap_remove(0);
            let mut client = driver.client();
            client.get(&driver.keys_of(&[FIRST])[0]);
            let put = UnansweredPut::begin(driver, client, key, second);

            driver.controller.change(Change::Leave(second));
            if is_gone {
                driver.crash(second);
            }
            put.lose_reply(driver);
        }
    });
}

/// Goal: the same if the next server that the clerk asks has become the leader.
pub(super) fn new_leader_before_reply(lab: &Lab) {
    Driver::run(lab, Setup::RELIABLE, one_per_shard(), |driver| {
        let group = driver.group(FIRST);
        for _ in group.all() {
            let put = UnansweredPut::begin(driver, driver.client(), driver.keys[1].clone(), FIRST);
            make_leader(driver, FIRST, (group.leader() + 1) % group.len());
            put.lose_reply(driver);
        }
    });
}

/// Goal: at each version of a key, only the put with that version changes it, and every put returns.
pub(super) fn versions_in_shards(lab: &Lab) {
    with_two_groups(lab, Setup::RELIABLE, |driver, second| {
        driver.controller.change(Change::Join(second));
        lab_tests::check_every_version(&mut driver.clerk);
    });
}

/// Goal: a clerk waits for a shard however long its move takes, and returns no `ErrWrongGroup`.
pub(super) fn slow_move(lab: &Lab) {
    const WAIT_MS: u64 = 30_000;
    with_two_groups(lab, Setup::RELIABLE, |driver, second| {
        let change = Change::Join(second);
        let moved = driver.keys_moved_by(change);
        let versions: Vec<_> = moved.iter().map(|key| driver.clerk.version(key)).collect();
        let join = OpenMove::begin(driver, &driver.controller, second, move |it| {
            _ = it.try_change(change)
        });
        driver.tell(format!("the controller's requests to group {second} are held for 30 s"));

        let mut clients = Vec::new();
        // The test cannot tell which shard is frozen first.
        for (key, version) in moved.into_iter().zip(versions) {
            for version in [None, Some(version)] {
                let key = key.clone();
                clients.push(driver.begin(driver.client(), move |it| operate(it, &key, version)));
            }
        }
        driver.sleep_ms(WAIT_MS);
        drop(join.installs);
        driver.join(&join.work);
        // The controller may have given up, and left the change to its successor.
        driver.recover();
        driver.controller.check_published();
        driver.finish(clients);
        driver.read_all();
    });
}

/// Goal: a group that is down when its frozen shards should be deleted does not serve them later. A controller
/// may wait for that group, or publish without it. Some give up only in `InitController`.
pub(super) fn silent_source(lab: &Lab) {
    with_two_groups(lab, Setup::RELIABLE, |driver, second| {
        let join = Change::Join(second);
        let stale = StaleClients::before(driver, join);
        let work =
            OpenMove::begin(driver, &driver.controller, second, move |it| _ = it.try_change(join));
        work.finish_without(driver, FIRST);
        stale.finish(driver);

        if driver.supports(Capability::ControllerRecovery) {
            let leave = Change::Leave(second);
            let stale = StaleClients::before(driver, leave);
            let old = driver.successor();
            let abandoned =
                OpenMove::begin(driver, &old, FIRST, move |it| _ = it.try_change(leave));
            old.disconnect();
            discard(abandoned.installs);
            OpenMove::begin(driver, &driver.controller(), FIRST, Controller::recover)
                .finish_without(driver, second);
            stale.finish(driver);
        }
    });
}

/// A controller whose requests to the destination of its shards are held.
struct OpenMove {
    controller: Controller,
    work: Pending<()>,
    installs: Hold,
}

impl OpenMove {
    fn begin(
        driver: &Driver,
        controller: &Controller,
        destination: GroupId,
        work: impl FnOnce(&Controller) + Send + 'static,
    ) -> Self {
        let installs = driver.hold(controller.number, move |group, _| group == destination);
        let work = controller.begin(work);
        driver.reached(installs.wait(1, LIMIT), "a controller's request to the destination");
        Self { controller: controller.clone(), work, installs }
    }

    /// Lets the controller go on while `source` is down. If it publishes meanwhile, clients write.
    fn finish_without(self, driver: &mut Driver, source: GroupId) {
        let before = driver.config();
        driver.sleep_ms(500); // Parallel moves freeze their shards too.
        driver.crash(source);
        drop(self.installs);
        driver.wait_until(2 * LIMIT, 100, || self.work.is_done());
        driver.sleep_ms(100); // The test's own query ends.
        if driver.config() != before {
            let mut owners = driver.config().groups;
            owners.remove(&source);
            driver.replace_clerk();
            driver.keys_of(&Vec::from_iter(owners)).iter().for_each(|key| driver.write(key, 0));
        }
        driver.restart(source);
        driver.group(source).leader(); // A clerk would otherwise turn to the configuration.
        driver.join(&self.work);
        if self.controller.number != driver.controller.number {
            self.controller.retire();
        }
        // The controller may have given up, and left the change to its successor.
        driver.recover();
    }
}
