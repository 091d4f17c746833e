//! The entries of a group's log (part 4B). Rule M1.

use labapi::Config;
use serde::{Deserialize, Serialize};

use crate::rpc::{MoveId, Request, RequestId, Transfer};

/// Everything that changes a group's state. All of it goes through the log, so all servers of the
/// group agree whether an operation came before or after a move (M1).
///
/// A command may be in the log more than once, or too late. The apply loop decides what it does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Command {
    /// The request of a clerk.
    Operate(Request),
    /// The next configuration.
    Adopt(Config),
    /// A shard has arrived.
    Install(Transfer),
    /// The new owner has stored a shard that left this group.
    Forget(MoveId),
    /// Changes nothing. A new leader commits the entries of earlier terms with it (M8).
    NewTerm,
}

/// Identifies a command for the threads that wait for it. Equal commands have the same ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CommandId {
    Operate(RequestId),
    Adopt { config_number: u64 },
    Install(MoveId),
    Forget(MoveId),
    NewTerm,
}

impl Command {
    pub(crate) fn id(&self) -> CommandId {
        match self {
            Self::Operate(request) => CommandId::Operate(request.id),
            Self::Adopt(config) => CommandId::Adopt { config_number: config.number },
            Self::Install(transfer) => CommandId::Install(transfer.id),
            Self::Forget(id) => CommandId::Forget(*id),
            Self::NewTerm => CommandId::NewTerm,
        }
    }
}
