//! The start of every scenario: a first group, a first controller, and a clerk with its keys.

use std::ops::Deref;

use lab_cluster::{Capability, Lab, VersionedClient};
use lab_rules::k_service::marker;
use labapi::{GroupId, PutOutcome};
use labrt_host::now;

use super::controller::{Change, Controller};
use super::keys::{key_in, shard_of};
use super::service::{LIMIT, Service, Setup};

/// The group that begins with all shards.
pub(super) const FIRST: GroupId = 1;
/// MIT's tests wait this long after each change.
const AFTER_CHANGE_MS: u64 = 200;

pub(super) struct Driver {
    pub(super) service: Service,
    /// The controller that has called `InitConfig`. As in MIT's tests, it never calls `InitController`.
    pub(super) controller: Controller,
    pub(super) clerk: VersionedClient,
    pub(super) keys: Vec<String>,
    write_count: u32,
}

impl Deref for Driver {
    type Target = Service;

    fn deref(&self) -> &Service {
        &self.service
    }
}

impl Driver {
    /// Starts the service, writes the `keys`, and runs `scenario`. The clients' history must be linearizable.
    pub(super) fn run(
        lab: &Lab,
        setup: Setup,
        keys: Vec<String>,
        scenario: impl FnOnce(&mut Self),
    ) {
        let service = Service::start(lab, setup);
        let controller = service.controller();
        controller.init_config(service.add_group());
        service.watch_configs();
        let mut driver =
            Self { clerk: service.client(), service, controller, keys, write_count: 0 };
        driver.write_all();
        scenario(&mut driver);
        driver.check_history();
    }

    /// Gives `key` a new value, which has at least `bytes`.
    pub(super) fn write(&mut self, key: &str, bytes: usize) {
        self.write_count += 1;
        let value = format!("{:bytes$}", marker(self.clerk.number() as u32, self.write_count));
        let version = self.clerk.version(key);
        // A later check needs the value, and `Maybe` does not say that the key has it.
        while self.clerk.put(key, &value, version) == PutOutcome::Maybe
            && self.clerk.version(key) == version
        {
            self.sleep_ms(AFTER_CHANGE_MS);
        }
    }

    pub(super) fn write_all(&mut self) {
        self.keys.clone().iter().for_each(|key| self.write(key, 0));
        self.check_history();
    }

    pub(super) fn read_all(&mut self) {
        self.keys.iter().for_each(|key| drop(self.clerk.get(key)));
        self.check_history();
    }

    /// Goes on with a clerk that knows only the latest configuration. With an older one, it might find a
    /// shard that a controller has moved to the wrong group.
    pub(super) fn replace_clerk(&mut self) {
        self.clerk = self.client();
    }

    /// The keys whose shards these groups own in the latest configuration.
    pub(super) fn keys_of(&self, groups: &[GroupId]) -> Vec<String> {
        let owners = self.config().owners;
        self.keys.iter().filter(|key| groups.contains(&owners[shard_of(key)])).cloned().collect()
    }

    /// The keys whose shards `change` would move.
    pub(super) fn keys_moved_by(&self, change: Change) -> Vec<String> {
        let before = self.controller.query().owners;
        let after = self.controller.plan(change).owners;
        let moves = |key: &&String| before[shard_of(key)] != after[shard_of(key)];
        self.keys.iter().filter(moves).cloned().collect()
    }

    /// Writes enough to each group with a shard that its servers make a snapshot, if they do above `bytes`.
    pub(super) fn force_snapshots(&mut self, bytes: usize) {
        let config = self.config();
        for group in config.groups {
            if let Some(shard) = config.owners.iter().position(|it| *it == group) {
                self.fill_log(&key_in(shard, "filler"), bytes);
            }
        }
    }

    /// Adds more than `bytes` to the log of the owner of `key`.
    pub(super) fn fill_log(&mut self, key: &str, bytes: usize) {
        (0..12).for_each(|_| self.write(key, bytes / 5));
        self.sleep_ms(300); // The followers execute these puts too.
    }

    /// Lets new controllers try `change` until it is done. An earlier one may have a lease, or may win.
    pub(super) fn insist_on(&self, change: Change) {
        let began = now();
        loop {
            let controller = self.successor();
            let is_done = !controller.try_change(change) || change.is_done_in(&controller.query());
            if !is_done && began + LIMIT < now() {
                controller.check_published();
            }
            controller.retire();
            if is_done {
                return;
            }
            self.sleep_ms(1000);
        }
    }

    /// Lets a new controller finish the open change, if there is one and the solution can do that.
    pub(super) fn recover(&self) {
        if self.supports(Capability::ControllerRecovery) {
            let controller = self.successor();
            controller.query();
            controller.retire();
        }
    }
}

impl Service {
    /// MIT's `joinGroups`: starts `count` groups, and lets them join in turn.
    pub(super) fn join_new(&self, controller: &Controller, count: usize) -> Vec<GroupId> {
        let join = |_| {
            let group = self.add_group();
            controller.change(Change::Join(group));
            self.sleep_ms(AFTER_CHANGE_MS);
            group
        };
        (0..count).map(join).collect()
    }

    /// MIT's `leaveGroups`: lets the groups leave in turn, and stops each at once.
    pub(super) fn remove(&self, controller: &Controller, groups: &[GroupId]) {
        for &group in groups {
            controller.change(Change::Leave(group));
            self.crash(group);
            self.sleep_ms(AFTER_CHANGE_MS);
        }
    }
}
