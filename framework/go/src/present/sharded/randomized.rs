//! Randomized tests of `shardkv1`. The seed chooses the changes, the clients, and the faults of one group,
//! which are those of the battery's lab 3.

use std::collections::VecDeque;
use std::time::Duration;

use lab_cluster::{Capability, Flag, Lab, Pending};
use lab_harness::random::{Features, Nemesis, Plan, Random, pick};
use lab_rules::counted;
use labapi::GroupId;
use labrt_host::now;
use rand::{RngExt, SeedableRng};

use super::controller::{Change, Controller};
use super::driver::Driver;
use super::keys::one_per_shard;
use super::pause::{Pause, Point, Resumption};
use super::service::Setup;

const GROUP_COUNT: GroupId = 3;
const STEPS: usize = 16;
/// No step begins after the faults have lasted this long.
const FAULTS_LAST: Duration = Duration::from_secs(12);
/// The most controllers that work at a time.
const RIVALS_MAX: usize = 3;

/// Goal: under any fault of a group, one controller moves the shards without a wrong answer to any client.
pub(super) fn faults(lab: &Lab) {
    Trial::draw(lab, Controllers::One).run(lab);
}

/// Goal: the same while controllers compete, and are paused at any call.
pub(super) fn paused_controllers(lab: &Lab) {
    Trial::draw(lab, Controllers::Many).run(lab);
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Controllers {
    One,
    Many,
}

/// A step that follows each fault.
#[derive(Clone, Copy)]
enum Step {
    /// A controller lets this group join or leave. It may be paused at a call.
    Change { group: GroupId, pause_at: Option<usize> },
    /// The controller that has been paused longest goes on.
    Resume(Resumption),
    /// All servers of this group restart.
    Restart(GroupId),
}

struct Trial {
    controllers: Controllers,
    setup: Setup,
    /// The group that gets the faults of the plan.
    victim: GroupId,
    plan: Plan,
    steps: Vec<Step>,
    /// The longest pause of each client between two operations.
    pauses_ms: Vec<u64>,
}

/// The changes that are under way.
#[derive(Default)]
struct Changes {
    works: Vec<(Controller, Pending<()>)>,
    pauses: VecDeque<Pause>,
}

impl Trial {
    fn draw(lab: &Lab, controllers: Controllers) -> Self {
        let random = &mut Random::seed_from_u64(lab.random(0..u64::MAX));
        let mut snapshot_above =
            pick(random, &[None, Some(500), Some(1000), Some(1000), Some(3000)]);
        if !lab.supports(Capability::Snapshots) {
            snapshot_above = None;
        }
        let features = Features { snapshots: snapshot_above.is_some(), clients: true };
        let victim = random.random_range(1..=GROUP_COUNT);
        let client_count = random.random_range(2..=4);
        let trial = Self {
            controllers,
            // A faster network would only let a clerk without pauses repeat its request more often.
            setup: Setup { latency: Duration::from_millis(2), snapshot_above, ..Setup::RELIABLE },
            victim,
            plan: Plan::draw(random, features, STEPS),
            steps: (0..STEPS).map(|_| Step::draw(random, controllers, victim)).collect(),
            pauses_ms: (0..client_count).map(|_| pick(random, &[100, 300, 1500])).collect(),
        };
        let above =
            snapshot_above.map_or(String::new(), |it| format!(", snapshots above {it} bytes,"));
        let clients = counted(client_count, "client", "clients");
        lab.describe_setup(format!("this run has {GROUP_COUNT} groups{above} and {clients}"));
        trial
    }

    fn run(&self, lab: &Lab) {
        lab.lift_time_limits();
        Driver::run(lab, self.setup, one_per_shard(), |driver| {
            (1..GROUP_COUNT).for_each(|_| _ = driver.add_group());
            let stop = Flag::default();
            let begin = |&pause_ms: &u64| driver.begin_updates(&driver.keys, pause_ms, &stop);
            let clients: Vec<_> = self.pauses_ms.iter().map(begin).collect();

            let changes = self.disturb(driver);
            stop.set();
            self.finish(driver, changes);
            driver.finish(clients);
            driver.replace_clerk();
            driver.write_all();

            if driver.begin_step().is_none() {
                driver.describe_step("all faults have ended; then all groups restart");
                (1..=GROUP_COUNT).for_each(|group| driver.restart(group));
                driver.read_all();
            }
        });
    }

    /// Takes the steps, and then ends all faults of the servers and the network.
    fn disturb(&self, driver: &Driver) -> Changes {
        let end = now() + FAULTS_LAST;
        let mut changes = Changes::default();
        let mut nemesis = Nemesis::new(&driver.group(self.victim));
        nemesis.impose(&self.plan.conditions);
        for (fault, step) in self.plan.steps.iter().zip(&self.steps).take_while(|_| now() < end) {
            if driver.begin_step().is_none() {
                self.take(driver, *step, &mut changes);
            }
            nemesis.take(fault, |_, _| {});
        }
        nemesis.recover(&self.plan.conditions);
        nemesis.heal();
        changes
    }

    fn take(&self, driver: &Driver, step: Step, changes: &mut Changes) {
        for (controller, _) in changes.works.extract_if(.., |(_, work)| work.is_done()) {
            self.dismiss(driver, &controller);
        }
        match step {
            Step::Change { group, pause_at } => {
                let is_alone = self.controllers == Controllers::One;
                if changes.works.len() >= if is_alone { 1 } else { RIVALS_MAX } {
                    return;
                }
                let controller =
                    if is_alone { driver.controller.clone() } else { driver.controller() };
                let change = Change::toggle(group, &driver.config());
                let mut text =
                    format!("the controller on client {} tries {change}", controller.number);
                if let Some(nth) = pause_at {
                    text += &format!(", and will pause at its call {nth}");
                    changes.pauses.push_back(Pause::at(driver, &controller, Point::Call(nth)));
                }
                driver.describe_step(&text);
                let recovers = !is_alone;
                let work = controller.begin(move |it| {
                    if recovers {
                        it.recover();
                    }
                    it.try_change(change);
                });
                changes.works.push((controller, work));
            }
            Step::Resume(resumption) => {
                if let Some(pause) = changes.pauses.pop_front() {
                    driver.describe_step(&format!("the pause of client {} ends", pause.client));
                    pause.end(resumption);
                }
            }
            Step::Restart(group) => {
                driver.describe_step(&format!("group {group} restarts"));
                driver.restart(group);
            }
        }
    }

    /// Retires a controller whose work has ended, unless it is the only one.
    fn dismiss(&self, driver: &Driver, controller: &Controller) {
        if controller.number != driver.controller.number {
            controller.retire();
        }
    }

    /// Lets the open changes end.
    fn finish(&self, driver: &Driver, changes: Changes) {
        changes.pauses.into_iter().for_each(|pause| pause.end(Resumption::Late));
        if self.controllers == Controllers::One {
            changes.works.into_iter().for_each(|(_, work)| driver.join(&work));
        } else {
            // A controller that was replaced need not return.
            let are_done = || changes.works.iter().all(|(_, work)| work.is_done());
            driver.wait_until(Duration::from_secs(3), 10, are_done);
            changes.works.iter().for_each(|(controller, _)| controller.retire());
        }
        // A controller may give up on a group that stays silent, and leave its change to a successor.
        driver.recover();
    }
}

impl Step {
    fn draw(random: &mut Random, controllers: Controllers, victim: GroupId) -> Self {
        let group = random.random_range(1..=GROUP_COUNT);
        let are_many = controllers == Controllers::Many;
        match random.random_range(0..10) {
            // The nemesis restarts its own group.
            0 | 1 if group != victim => Self::Restart(group),
            2..=4 if are_many => Self::Resume(pick(random, &[Resumption::Late, Resumption::Lost])),
            _ if are_many && random.random_bool(0.6) => {
                Self::Change { group, pause_at: Some(random.random_range(1..=24)) }
            }
            _ => Self::Change { group, pause_at: None },
        }
    }
}
