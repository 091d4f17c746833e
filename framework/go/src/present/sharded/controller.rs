//! Calls a controller of the solution, and checks what it returns.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use lab_cluster::{Caller, Pending};
use lab_rules::{Act, Breach, Moment, Violation, seconds};
use labapi::GroupId;
use labrt::thread;
use labrt_host::now;
use parking_lot::Mutex;

use super::configs::Query;
use super::links::{Links, name_in_config};
use super::notes::Role;
use super::service::{GROUP_SIZE, Service};
use crate::adapter::{ShardConfig, ShardCtrler};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Join(GroupId),
    Leave(GroupId),
}

impl Change {
    /// The join of `group` if `config` lacks it, and otherwise its leave.
    pub(super) fn toggle(group: GroupId, config: &ShardConfig) -> Self {
        if config.groups.contains(&group) { Self::Leave(group) } else { Self::Join(group) }
    }

    pub(super) fn reverse(self) -> Self {
        match self {
            Self::Join(group) => Self::Leave(group),
            Self::Leave(group) => Self::Join(group),
        }
    }

    pub(super) fn is_done_in(self, config: &ShardConfig) -> bool {
        match self {
            Self::Join(group) => config.groups.contains(&group),
            Self::Leave(group) => !config.groups.contains(&group),
        }
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Join(group) => write!(f, "the join of group {group}"),
            Self::Leave(group) => write!(f, "the leave of group {group}"),
        }
    }
}

/// A call of `ChangeConfigTo` or `InitConfig`.
#[derive(Clone)]
pub(super) struct Attempt {
    pub(super) client: usize,
    pub(super) config: ShardConfig,
    pub(super) called: Duration,
    pub(super) returned: Option<Duration>,
}

/// A controller, which is a client of the store and of the groups. Clones are the same controller. It takes
/// one call at a time.
#[derive(Clone)]
pub(super) struct Controller {
    pub(super) number: usize,
    service: Service,
    links: Arc<Links>,
    /// `None` only during a call.
    caller: Arc<Mutex<Option<Caller<ShardCtrler>>>>,
    last_attempt: Arc<Mutex<Option<Attempt>>>,
}

impl Service {
    /// Makes a controller, without a call of `InitController`.
    pub(super) fn controller(&self) -> Controller {
        Controller::new(self, Some(Role::Controller))
    }

    /// Makes a controller that finishes the work of earlier ones.
    pub(super) fn successor(&self) -> Controller {
        let controller = self.controller();
        controller.recover();
        controller
    }

    /// From now on, queries the configuration whenever a controller may have changed it. So the test also
    /// sees one that is soon replaced, and the picture shows when each was published.
    pub(super) fn watch_configs(&self) {
        const POLL_INTERVAL: Duration = Duration::from_millis(10);
        let watcher = Controller::new(self, None);
        thread::spawn(move || {
            let Controller { service, number, .. } = &watcher;
            let mut seen_count = service.notes.record().store_request_count;
            loop {
                thread::sleep(POLL_INTERVAL);
                let count = service.notes.record().store_request_count;
                if seen_count < count {
                    service.clients.without_limit(*number, || watcher.query());
                    seen_count = count;
                }
            }
        });
    }
}

impl Controller {
    fn new(service: &Service, role: Option<Role>) -> Self {
        let (client, links) = service.add_linked_client(role);
        let directory = links.clone();
        let make = || ShardCtrler::new(directory);
        let caller = Caller::new(&service.clients, client, Breach::CHANGE_HANGS, make);
        Self {
            number: caller.number,
            service: service.clone(),
            links,
            caller: Arc::new(Mutex::new(Some(caller))),
            last_attempt: Arc::default(),
        }
    }

    fn call<R: Send + 'static>(
        &self,
        request: String,
        operation: impl FnOnce(&mut ShardCtrler) -> R + Send + 'static,
        describe: impl FnOnce(&R) -> String,
    ) -> R {
        let mut caller = self.caller.lock().take().expect("a controller takes one call at a time");
        let what = format!("`{request}`");
        let result = caller.call_and_show(request, what, Breach::CHANGE_HANGS, operation, describe);
        *self.caller.lock() = Some(caller);
        result
    }

    pub(super) fn query(&self) -> ShardConfig {
        let client = self.number;
        let called = now();
        let describe = |found: &Option<ShardConfig>| match found {
            Some(config) => format!("got configuration {}", config.number),
            None => "got nil".to_owned(),
        };
        let Some(config) = self.call("Query()".to_owned(), |it| it.query(), describe) else {
            self.service.fail_by(
                Act::Answer { client, until: now() },
                Breach::CONFIG_NOT_PROPOSED,
                format!("`Query` of client {client} to return a configuration"),
                "it returned nil",
            )
        };
        let query = Query { client, called, returned: now(), config };
        self.service.check_query(&query);
        query.config
    }

    /// The configuration that `change` makes of the one in this controller's last query.
    pub(super) fn plan(&self, change: Change) -> ShardConfig {
        let (request, group, size) = match change {
            Change::Join(group) => (format!("JoinBalance({group})"), group, GROUP_SIZE),
            Change::Leave(group) => (format!("LeaveBalance({group})"), group, 0),
        };
        let servers = (0..size).map(|server| name_in_config(group, server)).collect();
        self.call(request, move |it| it.plan(group, servers), ShardConfig::to_string)
    }

    /// Publishes the first configuration, in which `group` owns all shards.
    pub(super) fn init_config(&self, group: GroupId) {
        let config = self.plan(Change::Join(group));
        self.attempt("InitConfig", config, |it| it.init_config());
        self.check_published();
    }

    /// Queries the configuration, and calls `ChangeConfigTo` unless `change` is done or would remove the last
    /// group. Returns whether it has made that call. A rival may win.
    pub(super) fn try_change(&self, change: Change) -> bool {
        let current = self.query();
        let is_last = matches!(change, Change::Leave(_)) && current.groups.len() == 1;
        if change.is_done_in(&current) || is_last {
            return false;
        }
        let config = self.plan(change);
        self.attempt("ChangeConfigTo", config, |it| it.change_config());
        true
    }

    /// Makes a change while no other controller works, so it must take effect.
    pub(super) fn change(&self, change: Change) {
        if self.try_change(change) {
            self.check_published();
        }
    }

    fn attempt(&self, method: &str, config: ShardConfig, operation: fn(&mut ShardCtrler)) {
        let request = format!("{method}(configuration {})", config.number);
        self.service.propose(&config);
        let attempt = Attempt { client: self.number, config, called: now(), returned: None };
        *self.last_attempt.lock() = Some(attempt.clone());
        self.call(request, operation, |()| "returned".to_owned());
        *self.last_attempt.lock() = Some(Attempt { returned: Some(now()), ..attempt });
    }

    pub(super) fn last_attempt(&self) -> Option<Attempt> {
        self.last_attempt.lock().clone()
    }

    /// Checks that the current configuration is that of this controller's last call, which has returned.
    pub(super) fn check_published(&self) {
        let Attempt { client, config, returned, .. } =
            self.last_attempt().expect("the controller was given a configuration");
        let until = returned.expect("its call has returned");
        let current = self.query();
        if current != config {
            let violation = Violation::new(
                Breach::CHANGE_ABANDONED,
                format!("client {client} to publish {config}"),
                format!("its call returned at {}, and then `Query` gave {current}", seconds(until)),
            );
            self.fail(violation, until);
        }
    }

    /// Fails the test for a call of this controller that has returned at the time `until`.
    fn fail(&self, violation: Violation, until: Duration) -> ! {
        let steps = self.service.notes.record().store_calls(self.number, until);
        let violation = violation.recalling([Moment::Client(self.number, until)]);
        self.service.referee().fail(violation.after_steps(steps))
    }

    /// Calls `InitController`.
    pub(super) fn recover(&self) {
        let request = "InitController()".to_owned();
        self.call(request, |it| it.init_controller(), |()| "returned".to_owned());
    }

    /// Checks that this controller, whose `InitController` has just returned, has finished the change of
    /// `failed`. A change counts as begun when its controller has called a group.
    pub(super) fn check_recovered(&self, failed: &Self) {
        let until = now();
        let current = self.query();
        let Some(Attempt { client, config, called, .. }) = failed.last_attempt() else { return };
        let last_move = self.service.notes.record().last_moves.get(&client).copied();
        if current.number < config.number && Some(called) < last_move {
            let violation = Violation::new(
                Breach::CHANGE_NOT_RECOVERED,
                format!(
                    "`InitController` of client {} to finish configuration {}, which client {client} began at {}",
                    self.number,
                    config.number,
                    seconds(called)
                ),
                format!("it returned at {}, and then `Query` gave {current}", seconds(until)),
            );
            self.fail(violation, until);
        }
    }

    /// Lets the controller do `work` while the scenario goes on. Only `finish` limits its time.
    pub(super) fn begin(&self, work: impl FnOnce(&Self) + Send + 'static) -> Pending<()> {
        let own = self.clone();
        let clients = self.service.clients.clone();
        Pending::start(clients.clone(), self.number, "a call", Breach::CHANGE_HANGS, move || {
            clients.without_limit(own.number, || work(&own));
        })
    }

    /// Cuts off a controller that may still be working.
    pub(super) fn disconnect(&self) {
        self.service.tell(format!("the controller on client {} is cut off", self.number));
        self.links.disconnect();
    }

    pub(super) fn reconnect(&self) {
        self.service.tell(format!("the controller on client {} is connected again", self.number));
        self.links.connect();
    }

    /// Cuts off a controller that is no longer needed, so that it renews no lease.
    pub(super) fn retire(&self) {
        self.links.disconnect();
    }
}
