//! The types that openraft asks its user to choose, and short names for those that follow.

use std::fmt;

use openraft::EntryPayload;
use openraft::type_config::alias::{
    EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf, VoteOf,
};
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;

use crate::runtime::LabRuntime;
use crate::state_machine::StateMachine;

openraft::declare_raft_types!(
    pub(crate) Types:
        D = Command,
        R = (),
        Node = (),
        AsyncRuntime = LabRuntime,
        // The default allows several leaders in one term.
        LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>,
);

/// The library's handle to one server.
pub(crate) type Node = openraft::Raft<Types, StateMachine>;
/// The term and the index of an entry.
pub(crate) type LogId = LogIdOf<Types>;
/// A term, a candidate, and whether a majority has elected that candidate.
pub(crate) type Vote = VoteOf<Types>;
pub(crate) type Entry = EntryOf<Types>;
pub(crate) type Snapshot = SnapshotOf<Types, Vec<u8>>;
/// One or two sets of voters, and the learners.
pub(crate) type Membership = openraft::Membership<u64, ()>;
/// A membership with the ID of its entry.
pub(crate) type StoredMembership = StoredMembershipOf<Types>;

/// A snapshot of the service. Unlike openraft's type, it always includes an entry.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct ServiceSnapshot {
    pub(crate) last_included: LogId,
    pub(crate) membership: StoredMembership,
    pub(crate) data: Vec<u8>,
}

impl ServiceSnapshot {
    pub(crate) fn new(meta: &SnapshotMetaOf<Types>, data: Vec<u8>) -> Self {
        let last_included = meta.last_log_id.expect("the service makes no empty snapshot");
        Self { last_included, membership: meta.last_membership.clone(), data }
    }

    pub(crate) fn into_native(self) -> Snapshot {
        let meta = SnapshotMetaOf::<Types> {
            last_log_id: Some(self.last_included),
            last_membership: self.membership,
        };
        Snapshot { meta, snapshot: self.data }
    }
}

/// A command of the service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Command {
    pub(crate) bytes: Vec<u8>,
    /// openraft tells the index of a command only after the commit, but `start` needs it at once.
    /// So the leader's log store sends it here.
    #[serde(skip)]
    pub(crate) on_append: Option<mpsc::UnboundedSender<LogId>>,
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.bytes.len())
    }
}

/// An entry without its index: the term, the command, and the new membership if it has one.
/// The command is empty for a no-op entry and for a membership.
pub(crate) type Record = (u64, Vec<u8>, Option<Membership>);

pub(crate) fn record_of(entry: Entry) -> Record {
    let term = entry.log_id.leader_id.term;
    match entry.payload {
        EntryPayload::Blank => (term, Vec::new(), None),
        EntryPayload::Normal(command) => (term, command.bytes, None),
        EntryPayload::Membership(membership) => (term, Vec::new(), Some(membership)),
    }
}

pub(crate) fn entry_of(index: u64, (term, command, membership): Record) -> Entry {
    let payload = match membership {
        Some(membership) => EntryPayload::Membership(membership),
        None if command.is_empty() => EntryPayload::Blank,
        None => EntryPayload::Normal(Command { bytes: command, on_append: None }),
    };
    Entry { log_id: LogId::new_term_index(term, index), payload }
}
