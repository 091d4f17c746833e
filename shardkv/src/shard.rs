//! The states of one shard in one group (part 4B). Rules M4, M10.

use std::collections::BTreeMap;

use labapi::{GroupId, NO_GROUP};
use serde::{Deserialize, Serialize};

/// The keys of one shard, with their values.
pub(crate) type Values = BTreeMap<String, String>;

/// A group's state of one shard. Only three states have values, so the others cannot be
/// served or sent by mistake (M4).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Shard {
    /// No group has ever owned it.
    #[default]
    Unused,
    /// Another group has it.
    Elsewhere,
    /// This group owns it, but it has not arrived.
    Awaited,
    /// This group owns it and has it.
    Served(Values),
    /// Another group owns it, but has not confirmed that it has it. The values no longer change.
    Leaving(Values),
    /// No group owns it, and this one was the last. It keeps the values for the next owner.
    Parked(Values),
}

impl Shard {
    /// The state of the shard in `group`, after a configuration has given it to `owner`.
    pub(crate) fn given_to(self, owner: GroupId, group: GroupId) -> Self {
        match self {
            Self::Unused if owner == NO_GROUP => Self::Unused,
            // M10: its first owner must not wait, because nobody will send it.
            Self::Unused if owner == group => Self::Served(Values::new()),
            Self::Elsewhere if owner == group => Self::Awaited,
            Self::Unused | Self::Elsewhere => Self::Elsewhere,
            Self::Served(values) | Self::Parked(values) => match owner {
                NO_GROUP => Self::Parked(values),
                _ if owner == group => Self::Served(values),
                _ => Self::Leaving(values),
            },
            Self::Awaited | Self::Leaving(_) => {
                panic!("M2: a shard got a new owner before its last move was finished")
            }
        }
    }

    /// Whether this group has a move of the shard to finish.
    pub(crate) fn is_moving(&self) -> bool {
        matches!(self, Self::Awaited | Self::Leaving(_))
    }
}
