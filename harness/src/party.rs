//! The parties of a run: servers in groups, clients, and the test itself.

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::sync::Arc;

use labapi::GroupId;
use parking_lot::{Mutex, RwLock};

use crate::messages::PreVotes;

/// The name of a group in a run that has several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Label {
    /// The submission's controller.
    Controller,
    /// The group of a sharded service with this ID.
    Shards(GroupId),
    /// Any other group.
    Place(GroupIndex),
}

impl fmt::Display for Label {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Controller => write!(f, "the controller"),
            Self::Shards(id) => write!(f, "group {id}"),
            Self::Place(place) => write!(f, "group {}", place.0),
        }
    }
}

/// A group of servers that run one Raft together, by its place in the run. The first group has 0.
/// A configuration of part 4 names a group by a [`labapi::GroupId`] instead.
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

/// The party behind each name in the network. A machine has the name of its party.
#[derive(Default)]
pub(crate) struct Parties {
    names: RwLock<HashMap<String, Party>>,
    pre_votes: Mutex<BTreeMap<GroupIndex, Arc<PreVotes>>>,
}

impl Parties {
    pub(crate) fn add(&self, name: String, party: Party) {
        self.names.write().insert(name, party);
    }

    /// Every name that is not a server or a client belongs to the test.
    pub(crate) fn party(&self, name: &str) -> Party {
        self.names.read().get(name).copied().unwrap_or(Party::Test)
    }

    /// The marks of the pre-votes of this group, as far as they are known.
    pub(crate) fn pre_votes(&self, group: GroupIndex) -> Arc<PreVotes> {
        self.pre_votes.lock().entry(group).or_default().clone()
    }
}

/// The members of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Members {
    pub(crate) group: GroupIndex,
    /// The name of the group in reports. `None` if it is the only group of its run.
    pub(crate) label: Option<Label>,
    /// The names of its servers in the network.
    pub(crate) names: Vec<String>,
    /// The number of servers in all earlier groups. Reports list all servers of a run in one row.
    pub(crate) offset: usize,
    /// Whether its servers have a role, a term and a log.
    pub(crate) has_raft: bool,
}

impl Members {
    pub(crate) fn len(&self) -> usize {
        self.names.len()
    }
}
