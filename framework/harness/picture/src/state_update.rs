//! The real state of the servers in a picture.

use serde::{Deserialize, Serialize};

/// An update to one state of a server. All strings come from the submission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct StateUpdate {
    /// The time.
    pub at: u64,
    /// The critical section that it belongs to.
    pub section: lab_report::SectionId,
    /// The lane of the server.
    pub lane: usize,
    /// The name of the state. A server may have several, such as its Raft's and its service's.
    pub state: String,
    /// The meaning of `fields`.
    pub kind: UpdateKind,
    /// The path and the shortened value of each field. An empty value means that the field is gone.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub fields: Vec<(String, String)>,
    /// The line that has changed them, as `file:line`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub source: String,
}

/// The kinds of [`StateUpdate`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UpdateKind {
    /// These fields have changed.
    #[default]
    Write,
    /// These are all fields, after a start or a gap.
    Whole,
    /// A gap begins: the state was not recorded, or was left out.
    Unknown,
}
