//! The fault injector (the *nemesis*, as in Jepsen): applies the steps of a plan to a group of
//! servers.

use std::collections::VecDeque;
use std::time::Duration;

use lab_cluster::{Group, GroupKind, Omission};
use lab_messages::Kind;
use lab_rules::{counted, seconds, servers};
use labrt::thread;
use labrt_host::Stalls;
use rand::{RngExt, SeedableRng};

use crate::conditions::Conditions;
use crate::draw::{Random, millis_up_to, other_than, pick};
use crate::network::NetworkFaults;
use crate::plan::{Fault, Step, Target};

/// Causes the faults of one group, and remembers them so that it can heal them.
pub struct Nemesis<K: GroupKind> {
    group: Group<K>,
    network: NetworkFaults<K>,
    /// The servers that have crashed or were killed, or that will crash soon. The oldest is first.
    down: VecDeque<usize>,
    stalled: Vec<usize>,
    /// The stalls that go on when the other faults end.
    lasting_stalls: Option<Stalls>,
    last_target: Option<usize>,
}

impl<K: GroupKind> Nemesis<K> {
    /// The servers of `group` must be up and connected.
    pub fn new(group: &Group<K>) -> Self {
        let network = NetworkFaults::new(group);
        Self {
            group: group.clone(),
            network,
            down: VecDeque::new(),
            stalled: Vec::new(),
            lasting_stalls: None,
            last_target: None,
        }
    }

    /// Begins the lasting faults. Each counts as a step, so that shrinking can remove it.
    pub fn impose(&mut self, conditions: &Conditions) {
        if let Some(stalls) = conditions.stalls
            && self.group.begin_step().is_none()
        {
            self.say(format!(
                "from now on, all threads stall for up to {}",
                seconds(stalls.longest)
            ));
            self.lasting_stalls = Some(stalls);
            self.group.stall_all(Some(stalls));
        }
        if let Some(loss) = conditions.loss
            && self.group.begin_step().is_none()
        {
            self.say(format!("from now on, {}", loss.describe()));
            self.network.lasting_loss = Some(loss);
            self.network.set_loss(Some(loss));
        }
    }

    /// Ends the other faults, and lets the servers catch up for a while under the lasting faults.
    pub fn recover(&mut self, conditions: &Conditions) {
        let has_any = conditions.stalls.is_some() || conditions.loss.is_some();
        if has_any && self.group.begin_step().is_none() {
            self.say("all servers are up and connected");
            self.repair();
            thread::sleep(conditions.aftermath);
        }
    }

    /// Waits until `step` is due, and injects its fault. For `Fault::Work`, it calls `work` with
    /// the target instead, which must describe and perform the scenario's own action.
    pub fn take(&mut self, step: &Step, work: impl FnOnce(usize, &mut Random)) {
        let Some((target, mut random)) = self.begin(step) else { return };
        let random = &mut random;
        self.last_target = Some(target);
        if step.heals {
            self.say("all servers are up and connected");
            self.repair();
            if random.random_bool(0.6) {
                // The servers may hear from each other before the next fault.
                thread::sleep(Duration::from_millis(random.random_range(0..250)));
            }
        }
        match step.fault {
            fault if fault.needs_restart() && !self.group.allows_restarts() => {
                self.network.partition(vec![target])
            }
            Fault::Work => work(target, random),
            Fault::Isolate => self.network.partition(vec![target]),
            Fault::IsolateWithPeer => {
                self.network.partition(vec![target, other_than(random, target, self.group.len())])
            }
            Fault::Split => self
                .network
                .partition(self.group.all().filter(|_| random.random_bool(0.5)).collect()),
            Fault::IsolateWithLateReplies => {
                self.network.isolate_with_late_replies(target, &step.features.occasions(), random)
            }
            Fault::CutLinks => self.network.cut_links(target, random),
            Fault::CutLink => self.network.cut_link(target, random),
            Fault::Slow => self.network.slow_down(random),
            Fault::Hold => self.network.hold(target, &step.features.occasions(), random),
            Fault::Favor => self.network.favor(target, &step.features.occasions(), random),
            Fault::Succeed => {
                let leader = self.find(Target::Leader, None, random);
                if leader != target {
                    self.network.favor(target, &step.features.occasions(), random);
                }
                self.network.partition(vec![leader]);
            }
            Fault::Release => {
                self.say("all held messages arrive");
                self.network.release();
            }
            Fault::Duplicate => self.network.duplicate(random),
            Fault::Lose => self.network.lose(random),
            Fault::Crash => self.crash(target, random),
            Fault::CrashAtStep => self.crash_at_step(target, random),
            Fault::CrashAtSnapshot => self.crash_at_snapshot(target, random),
            Fault::Restart => self.restart(&[target]),
            Fault::RestartAll => self.restart(&self.group.everyone()),
            Fault::Kill if self.group.allows_calls_after_kill() => self.kill(target, random),
            Fault::Kill => self.restart(&[target]),
            Fault::Stall => self.stall(target, random),
        }
    }

    /// Waits until `step` is due, and returns its target and a generator for its details. Returns
    /// `None` if shrinking has removed the step or its fault.
    pub(crate) fn begin(&self, step: &Step) -> Option<(usize, Random)> {
        let omission = self.group.begin_step();
        if omission == Some(Omission::Whole) {
            return None;
        }
        let actor =
            step.occasion.and_then(|it| self.group.wait_for_occasion(it, None, step.patience));
        if !step.delay.is_zero() {
            thread::sleep(step.delay);
        }
        if omission.is_some() {
            return None;
        }
        let mut random = Random::seed_from_u64(step.seed);
        let target = self.find(step.target, actor, &mut random);
        if let (Some(occasion), Some(actor)) = (step.occasion, actor) {
            self.say(format!("server {actor} {}", occasion.words()));
        }
        Some((target, random))
    }

    /// Ends all faults of this group, and those of the whole network. Held messages arrive.
    pub fn heal(&mut self) {
        if self.lasting_stalls.take().is_some() {
            self.stalled = self.group.everyone();
        }
        self.network.lasting_loss = None;
        self.repair();
        self.network.release();
    }

    /// Starts and connects all servers. Held messages and lasting faults stay.
    pub(crate) fn repair(&mut self) {
        self.stalled.drain(..).for_each(|server| self.group.stall(server, self.lasting_stalls));
        while let Some(server) = self.down.pop_front() {
            self.start(server);
        }
        self.network.heal();
    }

    fn start(&self, server: usize) {
        self.group.start_server(server);
        if self.lasting_stalls.is_some() {
            self.group.stall(server, self.lasting_stalls);
        }
    }

    fn say(&self, text: impl AsRef<str>) {
        self.group.describe_step(&self.group.with_label(text.as_ref()));
    }

    fn find(&self, target: Target, actor: Option<usize>, random: &mut Random) -> usize {
        let any = random.random_range(self.group.all());
        let leader = || {
            let serving: Vec<_> =
                self.group.all().filter(|it| self.group.is_serving(*it)).collect();
            self.group.leader_now(&serving).unwrap_or(any)
        };
        match target {
            Target::Leader => leader(),
            Target::Actor => actor.unwrap_or_else(leader),
            Target::Follower => other_than(random, leader(), self.group.len()),
            Target::FormerLeader => self.group.former_leader().unwrap_or(any),
            Target::Same => self.last_target.unwrap_or(any),
            Target::Any => any,
        }
    }

    /// Records that `server` is down. If that would leave no majority, it usually restarts the
    /// server that has been down longest, because a cluster without a majority does nothing.
    fn mark_down(&mut self, server: usize, random: &mut Random) {
        self.down.retain(|other| *other != server);
        let mut stay_up = self.group.all_but(server);
        stay_up.retain(|other| !self.down.contains(other));
        if !self.group.has_quorum(&stay_up)
            && random.random_bool(0.8)
            && let Some(oldest) = self.down.front().copied()
        {
            self.restart(&[oldest]);
        }
        self.down.push_back(server);
    }

    fn crash(&mut self, server: usize, random: &mut Random) {
        self.mark_down(server, random);
        self.say(format!("server {server} crashes"));
        self.group.crash(server);
    }

    fn crash_at_step(&mut self, server: usize, random: &mut Random) {
        self.mark_down(server, random);
        let most = pick(random, &[10, 40, 200]);
        let steps = random.random_range(1..=most);
        let after = counted(steps, "step", "steps");
        self.say(format!("server {server} will crash after {after} of its threads"));
        self.group.crash_in_steps(server, steps);
    }

    fn crash_at_snapshot(&mut self, server: usize, random: &mut Random) {
        self.mark_down(server, random);
        self.say(format!("server {server} will crash when it saves a new snapshot"));
        self.group.crash_at_new_snapshot(server);
    }

    fn restart(&mut self, which: &[usize]) {
        self.say(format!("restart of {}", servers(which)));
        self.down.retain(|server| !which.contains(server));
        which.iter().for_each(|server| self.start(*server));
        self.network.apply_partition();
    }

    /// Calls the server's `kill` while RPCs are in flight, and restarts the server a moment later.
    fn kill(&mut self, server: usize, random: &mut Random) {
        self.say(format!("`kill` of server {server}"));
        // Hold InstallSnapshot requests: their reply has no success flag, so a killed server cannot
        // reject one.
        let snapshots = self.group.hold(move |it| {
            it.is_request()
                && it.called() == Some(server)
                && it.kind() == Some(Kind::InstallSnapshot)
        });
        self.group.kill(server);
        thread::sleep(millis_up_to(random, 600));
        self.restart(&[server]);
        drop(snapshots);
    }

    fn stall(&mut self, server: usize, random: &mut Random) {
        let which = if random.random_bool(0.3) { self.group.everyone() } else { vec![server] };
        let longest = Duration::from_millis(pick(random, &[5, 30, 150, 600]));
        let stalls = Stalls { one_in: pick(random, &[2, 4, 16]), longest };
        self.say(format!("threads of {} stall for up to {}", servers(&which), seconds(longest)));
        which.iter().for_each(|server| self.group.stall(*server, Some(stalls)));
        self.stalled.extend(which);
    }
}
