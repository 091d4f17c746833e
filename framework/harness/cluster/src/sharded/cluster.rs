//! Makes the groups of a sharded service, and crashes and restarts them.

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::AtomicU32;

use lab_messages::Label;
use lab_rules::SnapshotSource;
use labapi::{GroupId, ShardKvServer, State};

use super::handles::Wiring;
use super::roster::{A, Roster};
use super::tap;
use crate::capability::Capability;
use crate::core::group::{Group, GroupKind};
use crate::core::lab::{Lab, Net};
use crate::core::shard_notes::ShardNotes;
use crate::core::world::World;
use crate::ctrler::{CtrlerCluster, latency};
use crate::submission::ShardKvSubmission;

/// The options of a sharded service.
#[derive(Clone, Copy, Debug)]
pub struct ShardedSetup {
    /// The number of groups. Their IDs begin with [`A`].
    pub groups: usize,
    /// The number of servers in each group.
    pub servers: usize,
    /// The network.
    pub net: Net,
    /// A server makes a snapshot if its saved Raft state is larger than this, in bytes.
    pub snapshot_above: Option<usize>,
}

impl ShardedSetup {
    /// Three groups of three servers without snapshots, in a reliable network.
    pub const THREE: Self =
        Self { groups: 3, servers: 3, net: Net::Reliable, snapshot_above: None };

    /// Like [`ShardedSetup::THREE`], with two groups.
    pub const TWO: Self = Self { groups: 2, ..Self::THREE };

    /// The same setup, with snapshots above this size.
    pub const fn with_snapshots(self, above: usize) -> Self {
        Self { snapshot_above: Some(above), ..self }
    }

    /// The same setup, in a network that loses messages.
    pub const fn unreliable(self) -> Self {
        Self { net: Net::Unreliable, ..self }
    }
}

/// One group of a sharded service.
pub type ShardGroup = Group<ShardKv>;

/// The kind of a [`ShardGroup`].
pub struct ShardKv {
    id: GroupId,
    submission: ShardKvSubmission,
    snapshot_above: Option<usize>,
    wiring: Arc<Wiring>,
}

impl GroupKind for ShardKv {
    type Server = dyn ShardKvServer;

    fn start(group: &ShardGroup, server: usize) {
        let &ShardKv { id, submission, snapshot_above, ref wiring } = &group.shared.kind;
        let wiring = wiring.clone();
        // In MIT's tests, a constructor may wait for the controller.
        let name = group.name(server);
        if !group.supports(Capability::ProgressInPartitions)
            && wiring.script.lock().faults.cut_off.remove(name)
        {
            group.describe_phase(&format!("the controller answers {name} again"));
        }
        let network = group.network().clone();
        group.begin_incarnation(server, |_, _| {
            move |peers, persister| {
                let handles = wiring.handles(&network);
                let made =
                    (submission.make_server)(peers, server, persister, snapshot_above, id, handles);
                let services = made.services();
                (made, services, Box::new(|| {}))
            }
        });
    }

    fn state(server: &dyn ShardKvServer) -> State {
        server.state()
    }

    fn kill(server: &dyn ShardKvServer) {
        server.kill();
    }
}

pub(super) fn roster_of(groups: &[ShardGroup]) -> Roster {
    let ids = groups.iter().map(|group| (group.id(), group.gid())).collect();
    Roster { directory: groups[0].directory.clone(), ids }
}

impl ShardGroup {
    /// The ID of the group in configurations.
    pub fn gid(&self) -> GroupId {
        self.shared.kind.id
    }
}

/// The groups of a sharded service. Clones are the same service.
#[derive(Clone)]
pub struct ShardedCluster {
    pub(super) world: Arc<World>,
    pub(super) submission: ShardKvSubmission,
    pub(super) wiring: Arc<Wiring>,
    pub(super) shard_notes: ShardNotes,
    /// The number of values that clients have written. It makes each value unique.
    pub(super) write_count: Arc<AtomicU32>,
    groups: Vec<ShardGroup>,
    snapshot_above: Option<usize>,
}

impl Deref for ShardedCluster {
    type Target = World;

    fn deref(&self) -> &World {
        &self.world
    }
}

impl Lab {
    /// Makes the groups of a sharded service, starts them, and connects them. None has joined yet.
    /// The controller is scripted, so a bug in the submission's controller does no harm.
    pub fn sharded_cluster(&self, setup: ShardedSetup) -> ShardedCluster {
        self.sharded_cluster_of(setup, &vec![setup.servers; setup.groups])
    }

    /// Like [`Lab::sharded_cluster`], with one group for each of these numbers of servers.
    pub fn sharded_cluster_of(&self, setup: ShardedSetup, sizes: &[usize]) -> ShardedCluster {
        self.add_sharded(setup, sizes, None)
    }

    /// Like [`Lab::sharded_cluster`], with three servers of the submission's own controller. Change
    /// the configuration through its [`admin`](CtrlerCluster::admin).
    pub fn whole_system(&self, setup: ShardedSetup) -> (CtrlerCluster, ShardedCluster) {
        let ctrler = self.add_ctrler(Some(Label::Controller), 3, setup.net);
        let cluster = self.add_sharded(setup, &vec![setup.servers; setup.groups], Some(&ctrler));
        (ctrler, cluster)
    }

    fn add_sharded(
        &self,
        setup: ShardedSetup,
        sizes: &[usize],
        ctrler: Option<&CtrlerCluster>,
    ) -> ShardedCluster {
        let Some(submission) = self.submission.shardkv else {
            labrt_host::fail(
                "this battery was built without a sharded key/value service\n\
                 `Submission::with_shardkv` in tests/tests/battery.rs binds one",
            )
        };
        let ShardedSetup { net, mut snapshot_above, .. } = setup;
        if !self.supports(Capability::Snapshots) {
            snapshot_above = None;
        }
        self.set_network(net, latency());
        let wiring = Arc::new(Wiring::new(ctrler, self.referee().observer.clone()));
        let add_group = |(id, &servers): (GroupId, &usize)| {
            let kind = ShardKv { id, submission, snapshot_above, wiring: wiring.clone() };
            self.add_group(kind, Some(Label::Shards(id)), servers, SnapshotSource::Submission)
        };
        let groups: Vec<ShardGroup> = (A..).zip(sizes).map(add_group).collect();
        groups.iter().for_each(|group| wiring.add_servers(&group.shared.members.names));
        let shard_notes = tap::attach(&self.world, roster_of(&groups));
        groups.iter().for_each(|group| group.restart_servers(&group.everyone()));
        let world = self.world.clone();
        let write_count = Arc::default();
        ShardedCluster {
            world,
            submission,
            wiring,
            shard_notes,
            write_count,
            groups,
            snapshot_above,
        }
    }
}

impl ShardedCluster {
    /// All groups, whether they have joined or not.
    pub fn groups(&self) -> &[ShardGroup] {
        &self.groups
    }

    /// The group with this ID.
    pub fn group(&self, id: GroupId) -> &ShardGroup {
        &self.groups[(id - A) as usize]
    }

    /// Describes what the scenario does now. A failure report shows the text in the history of its
    /// shard.
    pub fn tell(&self, text: impl Into<String>) {
        self.tell_shards(&self.shard_notes, text.into());
    }

    /// Crashes all servers of a group.
    pub fn crash(&self, id: GroupId) {
        self.tell(format!("group {id} crashes"));
        let group = self.group(id);
        group.all().for_each(|server| group.crash(server));
    }

    /// Starts all servers of a group with their saved state. Those that still run crash first.
    pub fn restart(&self, id: GroupId) {
        self.tell(format!("group {id} restarts"));
        let group = self.group(id);
        group.restart_servers(&group.everyone());
    }

    /// Calls [`restart`](Self::restart) for every group.
    pub fn restart_all(&self) {
        self.groups.iter().for_each(|group| self.restart(group.gid()));
    }

    /// Checks that all saved logs are small if the setup has snapshots, and otherwise that no
    /// server has saved a snapshot.
    pub fn check_saved_bytes(&self) {
        for group in &self.groups {
            match self.snapshot_above {
                Some(above) => group.check_log_bytes(above),
                None => group.check_no_snapshot(),
            }
        }
    }
}
