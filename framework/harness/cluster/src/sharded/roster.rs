//! The IDs of the groups, and the group of each sender and receiver.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_messages::{GroupIndex, Parties, Party};
use labapi::GroupId;
use labrpc_host::{Direction, Message};

/// The ID of the first group.
pub const A: GroupId = 100;
/// The ID of the second group.
pub const B: GroupId = 101;
/// The ID of the third group.
pub const C: GroupId = 102;

/// A message of a call from one group to another.
#[derive(Clone, Copy, Debug)]
pub struct Crossing {
    /// The group that made the call.
    pub caller: GroupId,
    /// The group that handles the call.
    pub called: GroupId,
    /// The number of the server that handles it.
    pub server: usize,
    /// Whether it is the request or the reply.
    pub direction: Direction,
}

/// Maps the name of a server to its group.
#[derive(Clone)]
pub(super) struct Roster {
    pub(super) directory: Arc<Parties>,
    pub(super) ids: BTreeMap<GroupIndex, GroupId>,
}

impl Roster {
    /// The group and the number of a server. `None` for other parties, such as the controller.
    pub(super) fn server(&self, name: &str) -> Option<(GroupId, usize)> {
        let Party::Server(server) = self.directory.party(name) else { return None };
        Some((*self.ids.get(&server.group)?, server.number))
    }

    pub(super) fn crossing(&self, message: &Message<'_>) -> Option<Crossing> {
        let (caller, _) = self.server(message.caller())?;
        let (called, server) = self.server(message.called())?;
        let direction = message.direction();
        (caller != called).then_some(Crossing { caller, called, server, direction })
    }
}
