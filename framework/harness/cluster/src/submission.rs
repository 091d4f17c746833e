//! The submission under test, with its types erased. Its functions run student code, so the harness
//! only calls them on threads of a server or client.

use std::sync::Arc;

use lab_rules::voters::ServerSet;
use labapi::{
    ApplyMsg, Controller, CtrlerClerk, CtrlerServer, Directory, GroupId, KvClerk, KvServer,
    NamedLock, Persister, Raft, ShardKvClerk, ShardKvServer, VersionedClerk, VersionedServer,
    VersionedStore,
};
use labrpc::ClientEnd;
use labrt::channel::bounded;

use crate::capability::Capability;

/// A crate that students write. The crate's name is the variant's name in lower case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StudentCrate {
    /// The single server and the lock of lab 1.
    KvSrv,
    /// Raft, without a service.
    Raft,
    /// The key/value service of lab 3.
    KvRaft,
    /// The controller of lab 4.
    ShardCtrler,
    /// The sharded service of lab 4.
    ShardKv,
}

/// The crates of each lab that a battery may leave out.
const OPTIONAL_LABS: &[&[StudentCrate]] =
    &[&[StudentCrate::KvSrv], &[StudentCrate::ShardCtrler, StudentCrate::ShardKv]];

/// The submission that the battery tests. It has functions instead of types, so the harness and the
/// scenarios are compiled only once for all submissions. `tests/tests/battery.rs` makes one.
#[derive(Clone, Copy)]
pub struct Submission {
    make_raft: Option<MakeRaft>,
    pub(crate) kvsrv: Option<KvSrvSubmission>,
    pub(crate) kv: Option<KvSubmission>,
    pub(crate) ctrler: Option<CtrlerSubmission>,
    pub(crate) shardkv: Option<ShardKvSubmission>,
    pub(crate) serves_after_kill: bool,
    pub(crate) owes_maybe: bool,
    pub(crate) lacks: &'static [Capability],
}

#[derive(Clone, Copy)]
pub(crate) struct KvSrvSubmission {
    pub(crate) make_server: fn() -> Arc<dyn VersionedServer>,
    pub(crate) make_clerk: fn(ClientEnd) -> Box<dyn VersionedStore>,
    pub(crate) make_lock: MakeLock,
}

#[derive(Clone, Copy)]
pub(crate) struct KvSubmission {
    pub(crate) make_server: MakeServer,
    pub(crate) make_clerk: fn(Vec<ClientEnd>) -> Box<dyn KvClerk>,
}

#[derive(Clone, Copy)]
pub(crate) struct CtrlerSubmission {
    pub(crate) make_server: fn(Vec<ClientEnd>, usize, Arc<Persister>) -> Arc<dyn CtrlerServer>,
    pub(crate) make_clerk: MakeCtrlerClerk,
}

#[derive(Clone, Copy)]
pub(crate) struct ShardKvSubmission {
    pub(crate) make_server: MakeShardKvServer,
    pub(crate) make_clerk: fn(Handles) -> Box<dyn ShardKvClerk>,
}

/// The handles through which a server or clerk of a sharded service reaches the controller and the
/// groups.
pub(crate) type Handles = (Arc<dyn Controller>, Arc<dyn Directory>);

pub(crate) type MakeCtrlerClerk = fn(Vec<ClientEnd>) -> Box<dyn CtrlerClerk>;
type MakeShardKvServer = fn(
    Vec<ClientEnd>,
    usize,
    Arc<Persister>,
    Option<usize>,
    GroupId,
    Handles,
) -> Arc<dyn ShardKvServer>;
type MakeLock = fn(Box<dyn VersionedStore>, &str) -> Box<dyn NamedLock>;
/// Makes a Raft. Given initial voters, it calls `make_with_voters`, and returns `None` if the
/// student has not written that method.
pub(crate) type MakeRaft = fn(
    Vec<ClientEnd>,
    usize,
    Option<ServerSet>,
    Arc<Persister>,
) -> Option<(Arc<dyn Raft>, ApplyStream)>;
/// The receiving end of an apply channel. Only the thread of the service reads it.
pub(crate) type ApplyStream = Box<dyn Iterator<Item = ApplyMsg> + Send>;
type MakeServer = fn(Vec<ClientEnd>, usize, Arc<Persister>, Option<usize>) -> Arc<dyn KvServer>;

impl Submission {
    /// A submission with the Raft `R` and without a key/value service. It fails all tests of part
    /// 3.
    pub fn of<R: Raft>() -> Self {
        Self::with_own_channel(|peers, me, initial_voters, persister| {
            let (apply, deliveries) = bounded(0);
            let raft = match initial_voters {
                Some(initial_voters) => {
                    R::make_with_voters(peers, me, initial_voters, persister, apply)?
                }
                None => R::make(peers, me, persister, apply),
            };
            Some((Arc::new(raft), Box::new(std::iter::from_fn(move || deliveries.recv().ok()))))
        })
    }

    /// Like [`Submission::of`], for a Raft whose apply channel is not one of `labrt`.
    #[doc(hidden)]
    pub fn with_own_channel(make_raft: MakeRaft) -> Self {
        Self { make_raft: Some(make_raft), ..Self::without_raft() }
    }

    /// A submission that has no Raft yet. It fails every test that needs one.
    pub fn without_raft() -> Self {
        Self {
            make_raft: None,
            kvsrv: None,
            kv: None,
            ctrler: None,
            shardkv: None,
            serves_after_kill: true,
            owes_maybe: false,
            lacks: &[],
        }
    }

    /// Adds lab 1, with the server `S`, the clerk `C` and the lock `L`. One of its tests needs
    /// [`CountingAllocator`](labrt_host::heap::CountingAllocator) as the global allocator.
    pub fn with_kvsrv<S: VersionedServer, C: VersionedClerk, L: NamedLock>(self) -> Self {
        let kvsrv = KvSrvSubmission {
            make_server: || Arc::new(S::make()),
            make_clerk: |server| Box::new(C::make(server)),
            make_lock: |clerk, name| Box::new(L::make(clerk, name)),
        };
        Self { kvsrv: Some(kvsrv), ..self }
    }

    /// Adds a key/value service with the servers `S` and the clerks `C`.
    pub fn with_kv<S: KvServer, C: KvClerk>(self) -> Self {
        let kv = KvSubmission {
            make_server: |peers, me, persister, snapshot_above| {
                Arc::new(S::make(peers, me, persister, snapshot_above))
            },
            make_clerk: |servers| Box::new(C::make(servers)),
        };
        Self { kv: Some(kv), ..self }
    }

    /// Adds a shard controller with the servers `S` and the clerks `C`.
    pub fn with_ctrler<S: CtrlerServer, C: CtrlerClerk>(self) -> Self {
        let ctrler = CtrlerSubmission {
            make_server: |peers, me, persister| Arc::new(S::make(peers, me, persister)),
            make_clerk: |servers| Box::new(C::make(servers)),
        };
        Self { ctrler: Some(ctrler), ..self }
    }

    /// Adds a sharded key/value service with the servers `S` and the clerks `C`.
    pub fn with_shardkv<S: ShardKvServer, C: ShardKvClerk>(self) -> Self {
        let shardkv = ShardKvSubmission {
            make_server: |peers, me, persister, snapshot_above, group, (controller, directory)| {
                Arc::new(S::make(
                    peers,
                    me,
                    persister,
                    snapshot_above,
                    group,
                    controller,
                    directory,
                ))
            },
            make_clerk: |(controller, directory)| Box::new(C::make(controller, directory)),
        };
        Self { shardkv: Some(shardkv), ..self }
    }

    /// Declares that the servers may assume that nobody calls them after `kill`. Faults then only
    /// crash them.
    #[doc(hidden)]
    pub fn without_calls_after_kill(self) -> Self {
        Self { serves_after_kill: false, ..self }
    }

    /// Declares that some put must end as `Maybe` if replies are lost, as in MIT's tests. This lab
    /// itself also accepts a clerk that always knows the outcome.
    #[doc(hidden)]
    pub fn requiring_maybe(self) -> Self {
        Self { owes_maybe: true, ..self }
    }

    /// Whether the submission is declared to lack this capability.
    #[doc(hidden)]
    pub fn lacks(&self, capability: Capability) -> bool {
        self.lacks.contains(&capability)
    }

    /// Declares that the submission `lacks` these capabilities. Run only the tests that need none
    /// of them.
    #[doc(hidden)]
    pub fn lacking(self, lacks: &'static [Capability]) -> Self {
        Self { lacks, ..self }
    }

    /// Whether the submission's RequestVote and AppendEntries are expected to have the fields of
    /// Figure 2.
    #[doc(hidden)]
    pub fn claims_figure2(&self) -> bool {
        !self.lacks.contains(&Capability::VoteFields)
            && !self.lacks.contains(&Capability::AppendFields)
    }

    /// Whether it has this crate.
    pub fn has(&self, krate: StudentCrate) -> bool {
        match krate {
            StudentCrate::KvSrv => self.kvsrv.is_some(),
            StudentCrate::Raft => self.make_raft.is_some(),
            StudentCrate::KvRaft => self.kv.is_some(),
            StudentCrate::ShardCtrler => self.ctrler.is_some(),
            StudentCrate::ShardKv => self.shardkv.is_some(),
        }
    }

    /// Whether `krate` belongs to an optional lab of which the submission has no crate.
    #[doc(hidden)]
    pub fn lacks_lab_of(&self, krate: StudentCrate) -> bool {
        OPTIONAL_LABS.iter().any(|lab| lab.contains(&krate) && !lab.iter().any(|it| self.has(*it)))
    }

    /// Keeps only the `crates` that a test declares, if it declares any. A test with a wrong
    /// declaration then fails for the reference solution too, and not only for a student who lacks
    /// the other crate.
    #[doc(hidden)]
    pub fn limited_to(self, crates: &[StudentCrate]) -> Self {
        let is_kept = |krate| crates.is_empty() || crates.contains(&krate);
        Self {
            make_raft: if is_kept(StudentCrate::Raft) { self.make_raft } else { None },
            kvsrv: if is_kept(StudentCrate::KvSrv) { self.kvsrv } else { None },
            kv: if is_kept(StudentCrate::KvRaft) { self.kv } else { None },
            ctrler: if is_kept(StudentCrate::ShardCtrler) { self.ctrler } else { None },
            shardkv: if is_kept(StudentCrate::ShardKv) { self.shardkv } else { None },
            ..self
        }
    }

    pub(crate) fn make_raft(&self) -> MakeRaft {
        self.make_raft.unwrap_or(|_, _, _, _| {
            labrt_host::fail(
                "this battery was built without a Raft\n\
                 `Submission::of` in tests/tests/battery.rs binds one",
            )
        })
    }
}
