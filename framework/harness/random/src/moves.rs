//! Draws and applies the steps of a randomized test of a sharded service: new configurations, faults
//! within groups, and faults between them.

use std::time::Duration;

use lab_cluster::{Capability, Recording, ShardKv, ShardedCluster};
use lab_rules::{seconds, servers};
use labapi::{GroupId, SHARD_COUNT};
use labrpc_host::Direction;
use rand::RngExt;

use crate::conditions::Conditions;
use crate::delays::{Delays, hold_time};
use crate::draw::{Random, millis_up_to, pick, some};
use crate::nemesis::Nemesis;
use crate::plan::{Features, Plan, Step};

/// A step waits at most this long for a message between groups.
const TRANSFER_LIMIT: Duration = Duration::from_millis(300);

/// One step of a run of a sharded service.
#[derive(Clone, Copy, Debug)]
pub struct MoveStep {
    kind: Kind,
    /// The timing and the target. If `kind` is [`Kind::Within`], also the fault.
    step: Step,
    /// Whether the step first waits for a message between groups.
    awaits_transfer: bool,
    /// A random number that selects the group. The two groups of the last move are more likely.
    group_choice: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// A fault within one group.
    Within,
    Heal,
    /// The shard of one of the clients' keys gets a new owner.
    MoveOne,
    /// Two groups exchange all their shards.
    Exchange,
    /// A group leaves, and the others get its shards.
    Leave,
    Shuffle,
    /// A configuration that moves nothing.
    Keep,
    Cut,
    Hold,
    Repeat,
    CutFromController,
    DelayController,
    PinClient,
    LoseReplies,
}

const CHANGES: &[Kind] = &[
    Kind::MoveOne,
    Kind::MoveOne,
    Kind::MoveOne,
    Kind::Exchange,
    Kind::Leave,
    Kind::Shuffle,
    Kind::Keep,
];

const FAULTS_BETWEEN: &[Kind] = &[
    Kind::Cut,
    Kind::Hold,
    Kind::Repeat,
    Kind::CutFromController,
    Kind::DelayController,
    Kind::PinClient,
    Kind::LoseReplies,
];

impl MoveStep {
    /// Draws a few kinds of steps, and then `count` steps of these kinds.
    pub fn draw(random: &mut Random, features: Features, count: usize) -> Vec<Self> {
        let mut changes = some(random, CHANGES, 2);
        changes.push(Kind::MoveOne);
        let fault_count = random.random_range(1..=3);
        let faults = some(random, FAULTS_BETWEEN, fault_count);
        let within = pick(random, &[0.2, 0.6, 0.9]);
        let mut follows_change = false;
        let mut steps: Vec<Self> = Vec::new();
        for mut step in Plan::draw(random, features, count).steps {
            let is_healed = steps.last().is_none_or(|last| last.kind == Kind::Heal);
            let kind = if step.heals && !is_healed {
                Kind::Heal
            } else if random.random_bool(0.35) {
                pick(random, &changes)
            } else if random.random_bool(within) {
                Kind::Within
            } else {
                pick(random, &faults)
            };
            let awaits_transfer = follows_change && random.random_bool(0.5);
            if awaits_transfer {
                step.occasion = None;
                step.delay = millis_up_to(random, 16);
            }
            follows_change = CHANGES.contains(&kind);
            steps.push(Self {
                kind,
                step,
                awaits_transfer,
                group_choice: random.random_range(0..60),
            });
        }
        steps
    }

    /// Whether the step cuts servers off from the controller.
    pub fn cuts_off_controller(&self) -> bool {
        self.kind == Kind::CutFromController
    }

    /// Whether the step does nothing if the submission's own controller makes the configurations.
    pub fn needs_played_controller(&self) -> bool {
        CHANGES.contains(&self.kind) || matches!(self.kind, Kind::DelayController | Kind::PinClient)
    }
}

/// Causes the faults and the moves of a sharded service.
pub struct ShardNemesis {
    groups: Vec<Nemesis<ShardKv>>,
    between: Between,
}

/// The part of a [`ShardNemesis`] that is outside the groups.
struct Between {
    cluster: ShardedCluster,
    /// The numbers of the clients, and the shards that hold their keys.
    clients: Vec<usize>,
    shards: Vec<usize>,
    /// The source and the destination of the last move, preferably of one of `shards`.
    last_move: Vec<GroupId>,
    recording: Recording,
    delays: Delays,
}

impl ShardNemesis {
    /// Creates a nemesis for `clients` that work on `keys`. All groups must be up and connected.
    pub fn new(cluster: &ShardedCluster, clients: Vec<usize>, keys: &[&str]) -> Self {
        let between = Between {
            cluster: cluster.clone(),
            clients,
            shards: keys.iter().map(|key| labapi::shard_of(key)).collect(),
            last_move: Vec::new(),
            recording: cluster.record(),
            delays: Delays::default(),
        };
        Self { groups: cluster.groups().iter().map(Nemesis::new).collect(), between }
    }

    /// Waits until `step` is due, and executes it.
    pub fn take(&mut self, step: &MoveStep) {
        let Self { groups, between } = self;
        if step.awaits_transfer {
            between.cluster.wait_for_transfer(TRANSFER_LIMIT);
        }
        let ids = between.ids();
        let likely = [&ids[..], &between.last_move, &between.last_move].concat();
        let id = likely[step.group_choice % likely.len()];
        let group = &mut groups[(id - ids[0]) as usize];
        if step.kind == Kind::Within {
            group.take(&step.step, |target, random| between.cut_client(id, target, random));
            return;
        }
        let Some((target, mut random)) = group.begin(&step.step) else { return };
        match step.kind {
            Kind::Heal => {
                between.say("all faults end");
                self.heal();
            }
            kind if CHANGES.contains(&kind) => between.reconfigure(kind, id, &mut random),
            kind => between.disturb(kind, id, target, &mut random),
        }
    }

    /// Sets the clients that the next steps may disturb.
    pub(crate) fn set_clients(&mut self, clients: Vec<usize>) {
        self.between.clients = clients;
    }

    /// Begins the lasting faults, in all groups.
    pub(crate) fn impose(&mut self, conditions: &Conditions) {
        self.groups.iter_mut().for_each(|group| group.impose(conditions));
    }

    /// Adds a configuration of a random kind, usually with a move to or from group `id`.
    pub(crate) fn reconfigure(&mut self, id: GroupId, random: &mut Random) {
        self.between.reconfigure(pick(random, CHANGES), id, random);
    }

    pub(crate) fn recording(&self) -> &Recording {
        &self.between.recording
    }

    pub(crate) fn repeat_old_transfers(&self) {
        self.between.repeat_old_transfers();
    }

    /// Ends all faults. Held messages arrive.
    pub fn heal(&mut self) {
        self.groups.iter_mut().for_each(Nemesis::heal);
        self.between.cluster.mend();
        self.between.delays.release_all();
    }
}

impl Between {
    fn ids(&self) -> Vec<GroupId> {
        self.cluster.groups().iter().map(|group| group.gid()).collect()
    }

    fn other_than(&self, id: GroupId, random: &mut Random) -> GroupId {
        pick(random, &self.ids().into_iter().filter(|other| *other != id).collect::<Vec<_>>())
    }

    fn say(&self, text: impl AsRef<str>) {
        self.cluster.describe_step(text.as_ref());
    }

    fn reconfigure(&mut self, kind: Kind, id: GroupId, random: &mut Random) {
        let before = self.cluster.config();
        let ids = self.ids();
        let chosen = pick(random, &self.shards);
        let other = self.other_than(id, random);
        let mut after = before.shards;
        for (shard, owner) in after.iter_mut().enumerate() {
            *owner = match kind {
                Kind::MoveOne if shard == chosen => self.other_than(*owner, random),
                Kind::Exchange if *owner == id => other,
                Kind::Exchange if *owner == other => id,
                Kind::Leave if *owner == id => self.other_than(id, random),
                Kind::Shuffle => pick(random, &ids),
                _ => *owner,
            };
        }
        let has_moved = |shard: &usize| before.shards[*shard] != after[*shard];
        if let Some(shard) = self.shards.iter().copied().chain(0..SHARD_COUNT).find(has_moved) {
            self.last_move = vec![before.shards[shard], after[shard]];
        }
        self.say(format!("configuration {} has the owners {after:?}", before.number + 1));
        let idle = if random.random_bool(0.3) { &ids[..] } else { &[] };
        self.cluster.configure_with(after, idle);
    }

    fn cut_client(&self, id: GroupId, server: usize, random: &mut Random) {
        let client = pick(random, &self.clients);
        self.say(format!("client {client} reaches only server {server} of group {id}"));
        self.cluster.cut_client(client, id, &self.cluster.group(id).all_but(server));
    }

    fn disturb(&mut self, kind: Kind, id: GroupId, server: usize, random: &mut Random) {
        let cluster = &self.cluster;
        let client = pick(random, &self.clients);
        match kind {
            Kind::Cut => {
                let other = self.other_than(id, random);
                self.say(format!("group {id} does not reach group {other}"));
                cluster.cut(id, other);
            }
            Kind::Hold => self.hold(id, random),
            Kind::Repeat => self.repeat_old_transfers(),
            Kind::CutFromController => {
                let is_alone = random.random_bool(0.5);
                let cut = if is_alone { vec![server] } else { cluster.group(id).everyone() };
                self.say(format!("group {id}: the controller does not answer {}", servers(&cut)));
                cluster.cut_from_controller(id, &cut);
            }
            Kind::DelayController => {
                let delay = millis_up_to(random, 1500);
                self.say(format!("the answers of the controller take {}", seconds(delay)));
                cluster.delay_controller(delay);
            }
            Kind::PinClient => {
                self.say(format!("client {client} learns of no later configuration"));
                cluster.pin_config(client);
            }
            _ => {
                self.say(format!("the replies of group {id} to client {client} are lost"));
                cluster.lose_replies(id, client);
            }
        }
    }

    fn repeat_old_transfers(&self) {
        if !self.cluster.supports(Capability::Duplicates) {
            return;
        }
        self.say("all earlier requests between groups arrive again");
        self.cluster.repeat(&self.recording);
    }

    fn hold(&mut self, id: GroupId, random: &mut Random) {
        let (direction, messages) =
            pick(random, &[(Direction::Request, "requests"), (Direction::Reply, "replies")]);
        let time = hold_time(random);
        self.say(format!(
            "{messages} between group {id} and others are held for {}",
            seconds(time)
        ));
        let hold = self.cluster.hold_between(move |message| {
            message.direction == direction && [message.caller, message.called].contains(&id)
        });
        self.delays.add_timed(hold, time);
    }
}
