//! The parties of a run: servers in groups, clients, and the test itself.

use std::collections::BTreeMap;
use std::fmt;

use labapi::GroupId;
use parking_lot::{MappedMutexGuard, Mutex, MutexGuard, RwLock};
use rustc_hash::FxHashMap;

use crate::PreVotes;
use crate::fields::Numbering;
use crate::numbering::Detector;

/// The name of a group in a run that has several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Label {
    /// The submission's controller.
    Controller,
    /// The key/value store in which controllers keep the configurations, if they are clients.
    Store,
    /// The group of a sharded service with this ID.
    Shards(GroupId),
    /// Any other group.
    Place(GroupIndex),
}

impl fmt::Display for Label {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Controller => write!(f, "the controller"),
            Self::Store => write!(f, "the store"),
            Self::Shards(id) => write!(f, "group {id}"),
            Self::Place(place) => write!(f, "group {}", place.0),
        }
    }
}

/// Identifies a Raft group by its position in the run, from 0. A configuration of lab 4 identifies
/// a group by a [`labapi::GroupId`] instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GroupIndex(pub usize);

/// A server, in all its incarnations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ServerId {
    /// Its group.
    pub group: GroupIndex,
    /// Its number in the group, from 0.
    pub number: usize,
}

/// The sender or receiver of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Party {
    /// A server of the submission.
    Server(ServerId),
    /// The client with this number.
    Client(usize),
    /// The scenario, for example when it repeats a request.
    Test,
}

impl Party {
    /// Its number, if it is a server of `group`.
    pub fn number_in(self, group: GroupIndex) -> Option<usize> {
        match self {
            Self::Server(server) if server.group == group => Some(server.number),
            _ => None,
        }
    }

    /// Its group, if it is a server.
    pub fn group(self) -> Option<GroupIndex> {
        match self {
            Self::Server(server) => Some(server.group),
            _ => None,
        }
    }

    /// Its number, if it is a client.
    pub fn client(self) -> Option<usize> {
        match self {
            Self::Client(number) => Some(number),
            _ => None,
        }
    }
}

/// Maps each name in the network to its party. A machine has the same name as its party.
#[derive(Default)]
pub struct Parties {
    names: RwLock<FxHashMap<String, Party>>,
    pre_votes: Mutex<BTreeMap<GroupIndex, PreVotes>>,
    pub(crate) detector: Detector,
}

impl Parties {
    /// Gives this name to `party`. A party can have several.
    pub fn add(&self, name: String, party: Party) {
        self.names.write().insert(name, party);
    }

    /// The party with this name. Every name that is not a server's or a client's belongs to the
    /// test.
    pub fn party(&self, name: &str) -> Party {
        self.names.read().get(name).copied().unwrap_or(Party::Test)
    }

    /// How the servers count entries in their messages, as far as it is known.
    pub fn numbering(&self) -> Numbering {
        self.detector.numbering()
    }

    /// Locks the pre-vote detector of this group, with all that it has learned so far.
    pub fn pre_votes(&self, group: GroupIndex) -> MappedMutexGuard<'_, PreVotes> {
        MutexGuard::map(self.pre_votes.lock(), |groups| groups.entry(group).or_default())
    }
}

/// The members of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Members {
    /// The place of the group in its run.
    pub group: GroupIndex,
    /// The name of the group in reports. `None` if it is the only group of its run.
    pub label: Option<Label>,
    /// The names of its servers in the network.
    pub names: Vec<String>,
    /// The number of servers in all earlier groups. Reports list all servers of a run in one row.
    pub offset: usize,
    /// Whether its servers have a role, a term and a log.
    pub has_raft: bool,
}

impl Members {
    /// The number of its servers.
    #[expect(clippy::len_without_is_empty, reason = "a group is never empty")]
    pub fn len(&self) -> usize {
        self.names.len()
    }
}
