//! One run of a scenario: its groups, its time limit, and the checks at its end.

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use lab_messages::{GroupIndex, Label, Members, Party, ServerId};
use lab_record::Figures;
use lab_rules::{Breach, SnapshotSource, Violation, k_service, seconds};
use labrpc_host::Delay;
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Clock, clock, now};
use parking_lot::Mutex;

use super::findings::Stalling;
use super::group::{Group, GroupKind, HANGS};
use super::overload;
use super::referee::Referee;
use super::world::World;
use crate::submission::Submission;

/// The time limit of a test.
///
/// The classic battery compares the time only at the end of a test. This one ends the test at the
/// limit, so a server that never answers is a failure and not a hang.
const TEST_LIMIT: Duration = Duration::from_secs(120);
/// How many times within `TEST_LIMIT` the harness looks for hung calls and operations, so that a
/// hung test ends early.
const LOOKS: u32 = 6;

/// The two classic settings of the network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Net {
    /// No message is lost, and all are fast.
    Reliable,
    /// Requests take up to 26 ms. A tenth of the requests and a tenth of the replies are lost.
    Unreliable,
}

/// The argument of a scenario. It makes groups of servers, which share one [`World`].
#[derive(Clone)]
pub struct Lab {
    pub(crate) submission: Submission,
    pub(crate) world: Arc<World>,
    groups: Arc<Mutex<Vec<Arc<dyn AnyGroup>>>>,
}

impl Deref for Lab {
    type Target = World;

    fn deref(&self) -> &World {
        &self.world
    }
}

/// A group of any kind.
trait AnyGroup: Send + Sync {
    fn server_count(&self) -> usize;
    fn applied_count(&self) -> u64;
    fn hanging_call(&self) -> Option<Violation>;
    fn end_stalls(&self);
    fn check_at_end(&self);
    fn kill_all(&self);
}

impl<K: GroupKind> AnyGroup for Group<K> {
    fn server_count(&self) -> usize {
        self.len()
    }

    fn applied_count(&self) -> u64 {
        self.shared.kind.applied_count()
    }

    fn hanging_call(&self) -> Option<Violation> {
        Some(Group::hanging_call(self)?.in_group(&self.shared.members))
    }

    fn end_stalls(&self) {
        self.stall_all(None);
    }

    fn check_at_end(&self) {
        K::check_at_end(self);
    }

    fn kill_all(&self) {
        Group::kill_all(self);
    }
}

impl Lab {
    /// Starts the time limit, and measures from now on how much time other processes take.
    #[doc(hidden)]
    pub fn begin(submission: Submission, referee: Arc<Referee>) -> Self {
        overload::watch(referee.overload.clone());
        let lab = Self {
            submission,
            world: Arc::new(World::new(referee, submission)),
            groups: Arc::default(),
        };
        let watched = lab.clone();
        thread::spawn(move || watched.watch_time());
        lab
    }

    /// Under the virtual clock, lifts the limits of 120 s for the test and of 20 s for an operation.
    /// The scenario must then give each of its waits a limit.
    pub fn lift_time_limits(&self) {
        let is_virtual = clock() == Some(Clock::Virtual);
        self.referee.with_findings(|findings| findings.setup.has_own_limits = is_virtual);
    }

    fn watch_time(&self) {
        let mut look_count = 0;
        while look_count < LOOKS {
            let progress = self.progress();
            thread::sleep(TEST_LIMIT / LOOKS);
            self.check_none_hangs();
            if !self.referee.with_findings(|findings| findings.setup.has_own_limits) {
                look_count += 1;
            }
            if self.may_take_long() && progress != self.progress() {
                look_count = 0;
            }
        }
        let goal = if self.may_take_long() { "make progress" } else { "be over" };
        let too_long = Violation::new(
            Breach::TEST_TOO_LONG,
            format!("the test to {goal} in under {}", seconds(TEST_LIMIT)),
            "it is still running",
        );
        self.referee.fail(too_long.within(TEST_LIMIT));
    }

    fn check_none_hangs(&self) {
        // Stalls can starve a correct server, for example if it uses a channel as its lock.
        let may_be_starved =
            self.referee.with_findings(|findings| findings.setup.stalling == Stalling::Begun);
        if may_be_starved && self.hanging_call().or_else(|| self.hanging_operation()).is_some() {
            self.referee.with_findings(|findings| findings.setup.stalling = Stalling::Ended);
            self.groups().iter().for_each(|group| group.end_stalls());
            thread::sleep(HANGS);
        }
        if let Some(call) = self.hanging_call() {
            self.referee.fail(call);
        }
        if let Some(operation) = self.hanging_operation() {
            // The scenario cannot end its faults while it waits for a constructor.
            if let Some(constructor) = self.hanging_constructor(HANGS / 4) {
                self.referee.fail(constructor);
            }
            self.fail_for_wait(operation);
        }
    }

    fn hanging_call(&self) -> Option<Violation> {
        let call = self.groups().iter().find_map(|group| group.hanging_call());
        call.or_else(|| self.hanging_constructor(HANGS))
    }

    fn hanging_operation(&self) -> Option<Violation> {
        if self.referee.with_findings(|findings| findings.setup.has_own_limits) {
            return None;
        }
        k_service::check_none_hangs(self.history.lock().operations(), now()).err()
    }

    /// Whether the test may exceed `TEST_LIMIT` while it makes progress. Under the real clock it
    /// may not, because the grader would stop the run.
    fn may_take_long(&self) -> bool {
        clock() == Some(Clock::Virtual) && self.referee.criteria.has_minor_failures
    }

    /// A counter that grows unless the scenario is blocked. Pauses count as progress, because each
    /// wait that polls has a limit of its own.
    fn progress(&self) -> u64 {
        self.pause_count.load(Relaxed) + self.command_count()
    }

    fn command_count(&self) -> u64 {
        let applied: u64 = self.groups().iter().map(|group| group.applied_count()).sum();
        let answered =
            self.history.lock().operations().iter().filter(|it| it.returned.is_some()).count();
        applied + answered as u64
    }

    fn groups(&self) -> Vec<Arc<dyn AnyGroup>> {
        self.groups.lock().clone()
    }

    /// Makes the network reliable or unreliable. Messages take `latency` only under the virtual
    /// clock: under the real clock, the threads themselves take time.
    #[doc(hidden)]
    pub fn set_network(&self, net: Net, latency: Delay) {
        self.network().set_reliable(net == Net::Reliable);
        if clock() == Some(Clock::Virtual) {
            self.network().set_latency(latency);
        }
    }

    /// Adds a group whose servers have not started yet. If it is not the first group and has no
    /// `label`, its number becomes its label.
    pub(crate) fn add_group<K: GroupKind>(
        &self,
        kind: K,
        mut label: Option<Label>,
        servers: usize,
        snapshots: SnapshotSource,
    ) -> Group<K> {
        let earlier = self.groups();
        let group = GroupIndex(earlier.len());
        if label.is_none() && !earlier.is_empty() {
            label = Some(Label::Place(group));
        }
        let name = |number| match &label {
            Some(label) => format!("server {number} of {label}"),
            None => format!("server {number}"),
        };
        let names: Vec<String> = (0..servers).map(name).collect();
        for (number, name) in names.iter().enumerate() {
            self.directory.add(name.clone(), Party::Server(ServerId { group, number }));
        }
        let offset = earlier.iter().map(|group| group.server_count()).sum();
        let members = Members { group, label, names, offset, has_raft: K::HAS_RAFT };
        let made = Group::from_members(kind, self.world.clone(), members, snapshots);
        self.groups.lock().push(Arc::new(made.clone()));
        made
    }

    /// Ends the scenario: takes the figures, checks the history, and stops all groups.
    #[doc(hidden)]
    pub fn end(&self) {
        let groups = self.groups();
        let figures = Figures {
            time: now(),
            peer_count: groups.iter().map(|group| group.server_count() as u32).sum(),
            rpc_count: self.network().total_count(),
            byte_count: self.network().total_bytes(),
            command_count: self.command_count(),
        };
        self.check_linearizable();
        groups.iter().for_each(|group| group.check_at_end());
        groups.iter().for_each(|group| group.kill_all());
        // The figures are stored last, because the test can still fail up to here.
        self.referee.with_findings(|findings| findings.figures = figures);
    }
}
