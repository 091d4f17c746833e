//! The ports of MIT's tests of part 5A, in which one controller makes all changes.

use std::time::Duration;

use lab_cluster::{Flag, Lab};
use lab_rules::{Act, Breach, Violation, counted, seconds};
use labapi::{GroupId, Persister};
use labrt_host::now;

use super::controller::Change;
use super::driver::{Driver, FIRST};
use super::keys::{SHARD_COUNT, one_per_shard, shard_of};
use super::service::{Service, Setup};
use crate::present::store::keys;

const KEY_COUNT: usize = 5 * SHARD_COUNT;
const MANY_GROUPS: usize = 8;
/// The network of the tests that measure a time. MIT's takes next to none.
const FAST: Setup = Setup { latency: Duration::from_micros(100), ..Setup::RELIABLE };

/// Writes MIT's sixty keys, and runs `scenario`.
pub(super) fn with_keys(lab: &Lab, setup: Setup, scenario: impl FnOnce(&mut Driver)) {
    Driver::run(lab, setup, keys(KEY_COUNT), scenario);
}

/// MIT's `checkShutdownSharding`: while a group is down, none of its shards is served. Then it restarts.
fn check_outage(driver: &mut Driver, down: GroupId) {
    driver.crash(down);
    let begin_get = |key: &String| {
        let key = key.clone();
        driver.begin(driver.client(), move |client| drop(client.get(&key)))
    };
    let keys = one_per_shard();
    let readers: Vec<_> = keys.iter().map(begin_get).collect();
    driver.sleep_ms(2000);
    let unserved = driver.keys_of(&[down]);
    for (key, reader) in keys.iter().zip(&readers) {
        if reader.is_done() && unserved.contains(key) {
            driver.fail_by(
                Act::Answer { client: reader.client, until: now() },
                Breach::SERVED_WITHOUT_OWNER,
                format!(
                    "the get of client {} to wait: group {down} owns {key}, and is down",
                    reader.client
                ),
                format!("it was done by {}", seconds(now())),
            );
        }
    }
    driver.restart(down);
    driver.finish(readers);
    driver.read_all();
}

/// Goal: `Query` returns the configuration of `InitConfig`, without any group.
pub(super) fn init_query(lab: &Lab) {
    Service::start(lab, Setup::RELIABLE).controller().init_config(FIRST);
}

/// Goal: one group serves all keys, also after its leader has crashed.
pub(super) fn static_one_shard_group(lab: &Lab) {
    with_keys(lab, Setup::RELIABLE, |driver| {
        driver.read_all();
        let group = driver.group(FIRST);
        group.crash(group.leader());
        driver.read_all();
    });
}

/// Goal: after a join, each of the two groups serves only its own shards.
pub(super) fn join_basic(lab: &Lab) {
    with_keys(lab, Setup::RELIABLE, |driver| {
        let second = driver.join_new(&driver.controller, 1)[0];
        check_outage(driver, FIRST);
        check_outage(driver, second);
    });
}

/// Goal: after a join, the two snapshots together are hardly larger than the first group's was.
pub(super) fn delete_basic(lab: &Lab) {
    const SNAPSHOT_ABOVE: usize = 10_000;
    const VALUE_BYTES: usize = 1000;
    Driver::run(lab, Setup::RELIABLE.with_snapshots(SNAPSHOT_ABOVE), Vec::new(), |driver| {
        driver.keys = keys(KEY_COUNT);
        keys(KEY_COUNT).iter().for_each(|key| driver.write(key, VALUE_BYTES));
        driver.read_all();
        let size =
            |driver: &Driver, id| driver.group(id).saved_bytes_max(Persister::snapshot_bytes).0;
        // The last values may be only in the log so far.
        let most = size(driver, FIRST).max(KEY_COUNT * VALUE_BYTES) + SNAPSHOT_ABOVE;

        let second = driver.join_new(&driver.controller, 1)[0];
        let sizes = |driver: &Driver| [FIRST, second].map(|id| size(driver, id));
        // The reads cause new snapshots. MIT's five rounds are not always enough for that.
        for round in 0..20 {
            if round >= 5 && sizes(driver).iter().sum::<usize>() <= most {
                return;
            }
            driver.read_all();
        }
        let [of_first, of_second] = sizes(driver);
        driver.fail(
            Breach::SHARD_KEPT,
            format!(
                "the snapshots of groups {FIRST} and {second} to have at most {most} bytes together"
            ),
            format!("they have {of_first} and {of_second} bytes"),
        );
    });
}

/// Goal: the first group leaves, restarts, and joins again.
pub(super) fn join_leave_basic(lab: &Lab) {
    with_keys(lab, Setup::RELIABLE, |driver| {
        let second = driver.join_new(&driver.controller, 1)[0];
        check_outage(driver, FIRST);

        driver.controller.change(Change::Leave(FIRST));
        driver.crash(FIRST);
        driver.read_all();

        driver.restart(FIRST);
        driver.controller.change(Change::Join(FIRST));
        driver.read_all();
        check_outage(driver, second);
    });
}

fn many_join_leave(lab: &Lab, setup: Setup) {
    with_keys(lab, setup, |driver| {
        let groups = driver.join_new(&driver.controller, MANY_GROUPS);
        check_outage(driver, groups[0]);
        driver.remove(&driver.controller, &groups);
        driver.read_all();
    });
}

/// Goal: the values survive eight joins and eight leaves.
pub(super) fn many_join_leave_reliable(lab: &Lab) {
    many_join_leave(lab, Setup::RELIABLE);
}

/// Goal: the same over a network that loses messages.
pub(super) fn many_join_leave_unreliable(lab: &Lab) {
    many_join_leave(lab, Setup::UNRELIABLE);
}

/// Goal: the values survive when all groups restart.
pub(super) fn shutdown(lab: &Lab) {
    with_keys(lab, Setup::RELIABLE, |driver| {
        let groups = driver.join_new(&driver.controller, 2);
        check_outage(driver, groups[0]);
        let all = driver.config().groups;
        all.iter().for_each(|group| driver.crash(*group));
        all.iter().for_each(|group| driver.restart(*group));
        driver.read_all();
    });
}

/// Fails for slow reads, which may have waited for other shards, or for each commit.
fn fail_as_slow(driver: &Driver, expected: String, seen: String) -> ! {
    let violation = Violation::new(Breach::OPERATIONS_TOO_SLOW, expected, seen);
    driver.referee().fail(violation.unproven_if(true).suspecting(Some("M13")))
}

/// Goal: while two groups are down, two others answer the reads of all their keys in two seconds.
pub(super) fn progress_shutdown(lab: &Lab) {
    const TIME_MAX: Duration = Duration::from_secs(2);
    with_keys(lab, FAST, |driver| {
        let groups = driver.join_new(&driver.controller, 4);
        groups[..2].iter().for_each(|group| driver.crash(*group));
        let keys = driver.keys_of(&groups[2..]);
        let began = now();
        keys.iter().for_each(|key| drop(driver.clerk.get(key)));
        if began + TIME_MAX < now() {
            let expected = format!(
                "{} gets to end in under {}: their groups are up",
                keys.len(),
                seconds(TIME_MAX)
            );
            fail_as_slow(driver, expected, format!("they took {}", seconds(now() - began)));
        }
    });
}

/// Goal: while a group keeps joining and leaving, its partners answer a hundred reads of their other shards
/// in four seconds.
pub(super) fn progress_join(lab: &Lab) {
    const TIME: Duration = Duration::from_secs(4);
    const GETS_MIN: usize = 100;
    with_keys(lab, FAST, |driver| {
        let groups = driver.join_new(&driver.controller, 4);
        let moved = driver.keys_moved_by(Change::Join(groups[3] + 1));
        let owners = driver.config().owners;
        let partners: Vec<_> = moved.iter().map(|key| owners[shard_of(key)]).collect();
        let mut keys = driver.keys_of(&partners);
        keys.retain(|key| !moved.contains(key));

        let stop = Flag::default();
        let stopped = stop.clone();
        let service = driver.service.clone();
        let changes = driver.controller.begin(move |controller| {
            while !stopped.is_set() {
                service.remove(controller, &service.join_new(controller, 1));
            }
        });
        let began = now();
        let mut count = 0;
        while now() < began + TIME {
            keys.iter().for_each(|key| drop(driver.clerk.get(key)));
            count += keys.len();
            if count >= GETS_MIN {
                driver.sleep_ms(100); // More reads would only make the logs long.
            }
        }
        if count < GETS_MIN {
            fail_as_slow(
                driver,
                format!("{GETS_MIN} gets of shards that stay to end in {}", seconds(TIME)),
                format!("{} ended in {}", counted(count, "get", "gets"), seconds(now() - began)),
            );
        }
        stop.set();
        driver.join(&changes);
    });
}

/// MIT's `concurrentClerk`: clients update one key while eight groups join and leave.
fn concurrent_clerks(lab: &Lab, setup: Setup, count: u64) {
    Driver::run(lab, setup, Vec::new(), |driver| {
        let stop = Flag::default();
        // Without pauses, the simulated network would allow far more operations than MIT's machines do.
        let begin = |_| driver.begin_updates(&keys(1), 20 * count, &stop);
        let clients: Vec<_> = (0..count).map(begin).collect();
        let groups = driver.join_new(&driver.controller, MANY_GROUPS);
        driver.remove(&driver.controller, &groups);
        stop.set();
        driver.finish(clients);
    });
}

/// Goal: the history of one client is linearizable while groups join and leave.
pub(super) fn one_concurrent_clerk_reliable(lab: &Lab) {
    concurrent_clerks(lab, Setup::RELIABLE, 1);
}

/// Goal: the same with ten clients.
pub(super) fn many_concurrent_clerk_reliable(lab: &Lab) {
    concurrent_clerks(lab, Setup::RELIABLE, 10);
}

/// Goal: one client, over a network that loses messages.
pub(super) fn one_concurrent_clerk_unreliable(lab: &Lab) {
    concurrent_clerks(lab, Setup::UNRELIABLE, 1);
}

/// Goal: ten clients, over a network that loses messages.
pub(super) fn many_concurrent_clerk_unreliable(lab: &Lab) {
    concurrent_clerks(lab, Setup::UNRELIABLE, 10);
}
