//! The messages and fields in Figure 2 and Figure 13 of the Raft paper.

use std::fmt;
use std::sync::LazyLock;

use heck::ToSnakeCase;
use serde::{Deserialize, Serialize};

use crate::build::{Field, FieldKind, Method};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Rpc {
    Vote,
    Append,
    Snapshot,
    /// A method that fits none of the three, such as a heartbeat with a type of its own.
    Other,
    /// One method carries several kinds of messages, so the meaning of a field varies.
    Mixed,
}

/// The meaning that a Go field can have: one of the paper's fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Role {
    Term,
    CandidateId,
    LeaderId,
    LastLogIndex,
    LastLogTerm,
    PrevLogIndex,
    PrevLogTerm,
    LeaderCommit,
    Entries,
    EntryTerm,
    EntryIndex,
    EntryCommand,
    LastIncludedIndex,
    LastIncludedTerm,
    Data,
    Offset,
    Done,
    ReplyTerm,
    VoteGranted,
    Success,
}

use Role::*;

impl Rpc {
    pub(super) fn roles(self) -> &'static [Role] {
        match self {
            Self::Vote => &[Term, CandidateId, LastLogIndex, LastLogTerm, ReplyTerm, VoteGranted],
            Self::Append | Self::Other => &[
                Term,
                LeaderId,
                PrevLogIndex,
                PrevLogTerm,
                LeaderCommit,
                Entries,
                EntryTerm,
                EntryIndex,
                EntryCommand,
                ReplyTerm,
                Success,
            ],
            Self::Snapshot => &[
                Term,
                LeaderId,
                LastIncludedIndex,
                LastIncludedTerm,
                Data,
                Offset,
                Done,
                ReplyTerm,
            ],
            // These two fields tell the battery that the message may change a log.
            Self::Mixed => &[Entries, Data],
        }
    }
}

impl Role {
    /// The field's name in an encoded message, by which the battery finds it.
    pub(crate) fn wire_name(self) -> String {
        self.to_string().replace("entry_", "").replace("reply_", "")
    }

    pub(super) fn side(self) -> &'static str {
        if matches!(self, ReplyTerm | VoteGranted | Success) { "reply" } else { "args" }
    }

    /// Whether all checks work without a field for this role.
    pub(super) fn is_optional(self) -> bool {
        matches!(self, LeaderId | EntryIndex | Offset | Done)
    }

    pub(super) fn is_index(self) -> bool {
        matches!(self, LastLogIndex | PrevLogIndex | LeaderCommit | EntryIndex | LastIncludedIndex)
    }

    pub(super) fn kind(self) -> FieldKind {
        match self {
            Entries => FieldKind::List,
            EntryCommand => FieldKind::Interface,
            Data => FieldKind::Bytes,
            Done | VoteGranted | Success => FieldKind::Boolean,
            _ => FieldKind::Integer,
        }
    }

    /// The fields of `method` that have the right type and position for this role.
    pub(super) fn candidates(self, method: &Method) -> impl Iterator<Item = &Field> {
        let is_in_entry = matches!(self, EntryTerm | EntryIndex | EntryCommand);
        method.fields.iter().filter(move |field| {
            field.kind == self.kind()
                && field.path.starts_with(self.side())
                && method.list_around(field).is_some() == is_in_entry
        })
    }

    /// How close the last name in `path` is to the paper's.
    pub(super) fn spelling_of(self, path: &str) -> Spelling {
        let plain = |name: &str| name.to_lowercase().replace('_', "");
        let own = plain(path.rsplit('.').next().unwrap_or(path));
        let papers = plain(&self.wire_name());
        if own == papers {
            return Spelling::Exact;
        }
        let own = own.replace("idx", "index").replace("cmd", "command");
        let typos_max = papers.len() / 6;
        let is_near = |name: &str| strsim::osa_distance(&own, name) <= typos_max;
        let is_longer = self == LeaderCommit && is_near("leadercommitindex");
        if is_near(&papers) || is_near(&papers.replace("log", "")) || is_longer {
            Spelling::Near
        } else {
            Spelling::Other
        }
    }
}

/// Whether the battery knows a field by this name.
pub(crate) fn is_wire_name(word: &str) -> bool {
    static NAMES: LazyLock<Vec<String>> = LazyLock::new(|| {
        [Rpc::Vote, Rpc::Append, Rpc::Snapshot]
            .into_iter()
            .flat_map(Rpc::roles)
            .map(|it| it.wire_name())
            .collect()
    });
    NAMES.iter().any(|name| name == word)
}

/// How closely a field's name matches the paper's. The closest match sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Spelling {
    Exact,
    /// An abbreviation or a typo.
    Near,
    Other,
}

/// Writes the role's key in the mapping file.
impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format!("{self:?}").to_snake_case())
    }
}
