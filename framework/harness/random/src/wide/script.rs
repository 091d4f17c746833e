//! Draws the fault schedules of a trial. A schedule has a few steps, and each step combines one
//! value of every factor: a background fault (`strain`), a main fault with its trigger, a follow-up
//! fault (`sequel`), and the workloads.
//!
//! The basic randomized tests draw faults one at a time, uncoordinated with clients and shard
//! moves. A step here brings them together within a second or two, so a rare combination is as
//! cheap to reach as a common one.

use std::time::Duration;

use lab_rules::Occasion;
use rand::RngExt;

use super::workloads::{ClientWorkload, WORKLOADS};
use crate::conditions::Conditions;
use crate::draw::{Random, millis_up_to, pick};
use crate::plan::Fault::{self, *};
use crate::plan::Target::{self, *};
use crate::plan::{Features, OCCASION_LIMIT, Step};

const STEPS: usize = 4;
/// How long a step waits for a trigger that is not part of an election. Clients cause most such
/// triggers at once, or not at all.
const SHORT_TIMEOUT: Duration = Duration::from_millis(250);

pub(super) struct FaultSchedule {
    pub(super) conditions: Conditions,
    pub(super) steps: Vec<ScheduleStep>,
    /// The workload during a long quiet time at the end, if there is one.
    pub(super) lull: Option<ClientWorkload>,
    /// The seed that selects the group and its shard moves.
    pub(super) seed: u64,
}

pub(super) struct ScheduleStep {
    /// A background fault that does not depose the leader.
    pub(super) strain: Option<Step>,
    /// The clients that begin before the fault, and those that begin after it.
    pub(super) workloads: [ClientWorkload; 2],
    pub(super) fault: Step,
    /// A follow-up fault, usually just after the group has elected a new leader.
    pub(super) sequel: Option<Sequel>,
    /// The time from the last fault, or from the election after it, to the end of all faults.
    pub(super) rest: Duration,
    /// Whether all servers must catch up after this step. A later leader change would mask a stuck
    /// follower.
    pub(super) is_checked: bool,
    pub(super) seed: u64,
}

pub(super) struct Sequel {
    /// The pause after the main fault, or after the election that it causes.
    pub(super) pause: Duration,
    /// Whether the earlier faults end first.
    pub(super) heals: bool,
    pub(super) step: Step,
}

const STRAINS: &[(Fault, Target)] = &[
    (Slow, Any),
    (Slow, Any),
    (Duplicate, Any),
    (Duplicate, Any),
    (Lose, Any),
    (Stall, Leader),
    (Stall, Follower),
    (Hold, Leader),
    (Hold, Follower),
    (Crash, Follower),
    (Work, Any),
];

const FAULTS: &[(Fault, Target)] = &[
    (Isolate, Leader),
    (Isolate, Follower),
    (Isolate, Follower),
    (IsolateWithPeer, Leader),
    (IsolateWithLateReplies, Leader),
    (IsolateWithLateReplies, Actor),
    (CutLink, Leader),
    (CutLink, Leader),
    (CutLinks, Leader),
    (CutLinks, Follower),
    (Crash, Actor),
    (CrashAtStep, Actor),
    (Restart, Leader),
    (Restart, Actor),
    (RestartAll, Any),
    (Release, Any),
];

const SEQUELS: &[(Fault, Target)] = &[
    (Isolate, Leader),
    (IsolateWithLateReplies, Leader),
    (Succeed, Same),
    (Succeed, Same),
    (Restart, Actor),
    (Restart, Same),
    (CrashAtStep, Same),
    (CrashAtSnapshot, Same),
    (RestartAll, Any),
    (Stall, Same),
    (Stall, Leader),
    (Hold, Same),
];

/// The triggers, faults and sequels of a fault schedule that keeps its leader.
const FOLLOWER_OCCASIONS: &[Occasion] =
    &[Occasion::Acknowledgement, Occasion::Snapshot, Occasion::SnapshotArrives];

const FOLLOWER_FAULTS: &[(Fault, Target)] =
    &[(Isolate, Follower), (Crash, Follower), (CutLinks, Follower), (CutLinks, Follower)];

const FOLLOWER_SEQUELS: &[(Fault, Target)] = &[
    (Restart, Same),
    (Restart, Same),
    (CrashAtStep, Same),
    (CrashAtSnapshot, Same),
    (Stall, Same),
    (Hold, Same),
    (Work, Same),
];

impl FaultSchedule {
    pub(super) fn draw(random: &mut Random, features: Features) -> Self {
        let has_clients = !features.clients || random.random_bool(0.8);
        let workloads = if has_clients { WORKLOADS } else { &[ClientWorkload::Nobody] };
        let has_lull = random.random_bool(0.25) && features.clients && features.snapshots;
        // Only trials of Raft alone keep their leader: a service's clients cannot see whether a
        // follower keeps up.
        let spares_leader = !features.clients && random.random_bool(0.35);
        Self {
            conditions: Conditions::draw(random),
            steps: (0..STEPS)
                .map(|_| ScheduleStep::draw(random, features, workloads, spares_leader))
                .collect(),
            lull: has_lull.then(|| pick(random, &[ClientWorkload::Nobody, ClientWorkload::Poller])),
            seed: random.random(),
        }
    }
}

impl ScheduleStep {
    fn draw(
        random: &mut Random,
        features: Features,
        workloads: &[ClientWorkload],
        spares_leader: bool,
    ) -> Self {
        let (faults, sequels) =
            if spares_leader { (FOLLOWER_FAULTS, FOLLOWER_SEQUELS) } else { (FAULTS, SEQUELS) };
        let draw_step = |random: &mut Random, faults, waits| {
            let occasion =
                random.random_bool(waits).then(|| draw_occasion(random, features, spares_leader));
            draw_step(random, features, faults, occasion)
        };
        // One kind of client can hide the effect of another, so many steps have only one.
        let [first, second] = [(); 2].map(|()| pick(random, workloads));
        let workloads = pick(
            random,
            &[
                [first, ClientWorkload::Nobody],
                [first, ClientWorkload::Nobody],
                [ClientWorkload::Nobody, second],
                [first, second],
            ],
        );
        let strain = draw_step(random, STRAINS, 0.0);
        let sequel = Sequel {
            pause: millis_up_to(random, 400),
            heals: random.random_bool(0.6),
            step: draw_step(random, sequels, 0.6),
        };
        Self {
            strain: random.random_bool(0.6).then_some(strain),
            workloads,
            fault: draw_step(random, faults, if spares_leader { 0.0 } else { 0.6 }),
            sequel: random.random_bool(0.6).then_some(sequel),
            rest: millis_up_to(random, 400),
            is_checked: spares_leader || (!features.clients && random.random_bool(0.2)),
            seed: random.random(),
        }
    }
}

/// Draws a trigger. It always draws twice, so that turning snapshots off replaces only the snapshot
/// triggers. A failure that does not need snapshots then survives shrinking.
fn draw_occasion(random: &mut Random, features: Features, spares_leader: bool) -> Occasion {
    let [with, without] = [true, false].map(|snapshots| {
        let mut occasions = Features { snapshots, ..features }.occasions();
        occasions.retain(|it| !spares_leader || FOLLOWER_OCCASIONS.contains(it));
        pick(random, &occasions)
    });
    if features.occasions().contains(&with) { with } else { without }
}

fn is_of_election(occasion: Occasion) -> bool {
    matches!(occasion, Occasion::Candidacy | Occasion::Vote | Occasion::NewLeader)
}

/// Draws a step with one of these `faults`.
fn draw_step(
    random: &mut Random,
    features: Features,
    faults: &[(Fault, Target)],
    occasion: Option<Occasion>,
) -> Step {
    let (fault, target) = pick(random, faults);
    let reaction_ms = if occasion.is_some() { pick(random, &[0, 0, 4, 30]) } else { 60 };
    Step {
        occasion,
        patience: if occasion.is_some_and(is_of_election) { OCCASION_LIMIT } else { SHORT_TIMEOUT },
        delay: millis_up_to(random, reaction_ms),
        heals: false,
        fault,
        target,
        features,
        seed: random.random(),
    }
}
