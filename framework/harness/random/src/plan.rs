//! Draws the steps of a randomized test.

use std::time::Duration;

use lab_rules::Occasion;
use rand::RngExt;

use crate::conditions::Conditions;
use crate::draw::{Random, millis_up_to, pick, some};

/// A step waits at most this long for its trigger. That is enough for an election.
pub(crate) const OCCASION_LIMIT: Duration = Duration::from_millis(1200);

/// The features that a run uses, so that no step waits for a trigger that cannot occur.
#[derive(Clone, Copy, Debug)]
pub struct Features {
    /// Whether the servers make snapshots.
    pub snapshots: bool,
    /// Whether clients call the servers.
    pub clients: bool,
}

impl Features {
    /// The triggers that can occur. The more useful ones are listed several times, so they are
    /// picked more often.
    pub(crate) fn occasions(self) -> Vec<Occasion> {
        use Occasion::*;
        let mut all =
            vec![Candidacy, Vote, NewLeader, NewLeader, NewEntry, Acknowledgement, Commit];
        if self.snapshots {
            all.extend([Snapshot, SnapshotArrives]);
        }
        if self.clients {
            all.extend([HandlerWaits; 3]);
        }
        all
    }
}

/// The steps of a run.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The steps, in the order of execution.
    pub steps: Vec<Step>,
    /// The faults that last through all steps.
    pub conditions: Conditions,
}

/// One fault, with its timing and its target.
#[derive(Clone, Copy, Debug)]
pub struct Step {
    /// The trigger. The step waits for it for at most `patience`, and then sleeps for `delay`.
    pub(crate) occasion: Option<Occasion>,
    pub(crate) patience: Duration,
    pub(crate) delay: Duration,
    /// Whether the step first starts and connects all servers.
    pub(crate) heals: bool,
    pub(crate) fault: Fault,
    pub(crate) target: Target,
    pub(crate) features: Features,
    /// The seed of the fault's details, so that removing another step does not change them.
    pub(crate) seed: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    Leader,
    /// The leader before the current one.
    FormerLeader,
    Follower,
    /// The server at which the trigger occurred, or the leader if there was no trigger.
    Actor,
    /// The target of the previous step.
    Same,
    Any,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// Cuts the target off. Like `IsolateWithPeer` and `Split`, it replaces the previous partition.
    Isolate,
    IsolateWithPeer,
    Split,
    /// The target is isolated while replies to it are in flight. They arrive much later.
    IsolateWithLateReplies,
    CutLinks,
    /// Cuts the link between the target and one peer, in both directions.
    CutLink,
    /// All messages within the group take tens of milliseconds, which widens the windows for races.
    Slow,
    /// Some kind of message from or to the target is held for a while.
    Hold,
    /// Only the target's vote requests arrive for a while.
    Favor,
    /// The leader is isolated, and the target is favored as its successor.
    Succeed,
    Release,
    Duplicate,
    Lose,
    Crash,
    CrashAtStep,
    CrashAtSnapshot,
    Restart,
    RestartAll,
    Kill,
    Stall,
    /// An action that the scenario chooses, such as submitting commands or cutting a client's
    /// links.
    Work,
}

impl Fault {
    pub(crate) fn needs_restart(self) -> bool {
        use Fault::*;
        matches!(self, Crash | CrashAtStep | CrashAtSnapshot | Restart | RestartAll | Kill)
    }
}

/// The faults to draw from. Leader changes reach most rare coverage points, so the faults that
/// cause them are listed more often.
const FAULTS: &[Fault] = &[
    Fault::Isolate,
    Fault::Isolate,
    Fault::Isolate,
    Fault::IsolateWithPeer,
    Fault::IsolateWithLateReplies,
    Fault::IsolateWithLateReplies,
    Fault::Split,
    Fault::CutLinks,
    Fault::Hold,
    Fault::Hold,
    Fault::Favor,
    Fault::Release,
    Fault::Duplicate,
    Fault::Lose,
    Fault::Crash,
    Fault::CrashAtStep,
    Fault::Restart,
    Fault::Restart,
    Fault::RestartAll,
    Fault::Kill,
    Fault::Stall,
    Fault::Work,
    Fault::Work,
];

/// Each run has one of these faults, so that its leader changes.
const MAIN_FAULTS: &[Fault] = &[
    Fault::Isolate,
    Fault::Isolate,
    Fault::IsolateWithLateReplies,
    Fault::IsolateWithLateReplies,
    Fault::Crash,
    Fault::Restart,
];

const TARGETS: &[Target] = &[
    Target::Leader,
    Target::Leader,
    Target::Actor,
    Target::Actor,
    Target::FormerLeader,
    Target::Follower,
    Target::Any,
];

impl Plan {
    /// Draws a few kinds of steps, and then `count` steps of these kinds.
    pub fn draw(random: &mut Random, features: Features, count: usize) -> Self {
        let kind_count = pick(random, &[0, 1, 1, 2, 2, 3, 4, 7]);
        let mut faults = some(random, FAULTS, kind_count);
        faults.push(pick(random, MAIN_FAULTS));
        let target_count = random.random_range(1..=3);
        let targets = if random.random_bool(0.3) {
            vec![Target::Leader]
        } else {
            some(random, TARGETS, target_count)
        };
        let occasion_count = random.random_range(1..=3);
        let occasions = if random.random_bool(0.3) {
            vec![Occasion::NewLeader]
        } else {
            some(random, &features.occasions(), occasion_count)
        };
        let waits_for_time = pick(random, &[0.0, 0.2, 0.5, 1.0]);
        let pause_ms = pick(random, &[500, 1500, 4000]);
        let reaction_ms = pick(random, &[0, 4, 60, 250]);
        let healing = pick(random, &[0.05, 0.3, 0.9]);

        let step = |_| {
            let occasion = (!random.random_bool(waits_for_time)).then(|| pick(random, &occasions));
            Step {
                occasion,
                patience: OCCASION_LIMIT,
                delay: match occasion {
                    Some(_) => millis_up_to(random, reaction_ms),
                    None if random.random_bool(0.3) => millis_up_to(random, 300),
                    None => Duration::from_millis(random.random_range(0..pause_ms)),
                },
                heals: random.random_bool(healing),
                fault: pick(random, &faults),
                target: pick(random, &targets),
                features,
                seed: random.random(),
            }
        };
        Self { steps: (0..count).map(step).collect(), conditions: Conditions::draw(random) }
    }
}
