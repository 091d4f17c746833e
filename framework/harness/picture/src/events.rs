//! The events of a run, as JSON. The page and the terminal read them.

use std::collections::BTreeMap;

use lab_report::evidence::{Operation, Shards, Standing};
use lab_report::{EventId, SectionId};
use serde::{Deserialize, Serialize};

use crate::shards::Group;
use crate::state_update::StateUpdate;

/// A failed run: the text of its failure, and the events before it.
///
/// A *lane* is a column of the picture. Each server has one, and one more lane after them is for
/// all others, such as the test. Times are microseconds since the start of the run. Empty fields
/// are left out of the JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Picture {
    /// The version of this format: [`FORMAT`].
    pub format: u32,
    /// The whole text of the failure. Its first line is the headline.
    pub failure: String,
    /// The same failure as data.
    #[serde(default, skip_serializing_if = "is_default")]
    pub report: Option<lab_report::Failure>,
    /// How many servers there are.
    pub servers: usize,
    /// The name of the lane after the servers. Empty if there is none.
    pub others: String,
    /// How many events at the beginning were left out, to keep the picture small.
    #[serde(default, skip_serializing_if = "is_default")]
    pub left_out: usize,
    /// The events, in order.
    pub events: Vec<Event>,
    /// The blocked threads: each holds a lock that others need, or needs one that others hold.
    #[serde(default, skip_serializing_if = "is_default")]
    pub threads: Vec<Thread>,
    /// The operations on one key, if they are not linearizable.
    #[serde(default, skip_serializing_if = "is_default")]
    pub history: Option<History>,
    /// The groups of the servers. Empty if all servers are one group.
    #[serde(default, skip_serializing_if = "is_default")]
    pub groups: Vec<Group>,
    /// Whether no server runs a Raft. Then the page shows no roles, terms or logs.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_without_raft: bool,
    /// The owners of the shards, if the service is sharded.
    #[serde(default, skip_serializing_if = "is_default")]
    pub shards: Option<Shards>,
    /// The source around each line that an event or a fact names.
    #[serde(default, skip_serializing_if = "is_default")]
    pub code: Vec<lab_report::Excerpt>,
    /// The real state of the servers, in the order of their critical sections.
    #[serde(default, skip_serializing_if = "is_default")]
    pub states: Vec<StateUpdate>,
}

impl Picture {
    /// Gives the picture the report of its run.
    pub fn set_failure(&mut self, failure: Option<lab_report::Failure>) {
        self.failure = failure.as_ref().map_or(String::new(), ToString::to_string);
        self.report = failure;
    }

    /// The picture as JSON, on one line.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("strings and numbers are always JSON")
    }
}

/// A blocked thread, or several that wait in the same way.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Thread {
    /// The thread's name, and its machine.
    pub name: String,
    /// How many more threads wait in the same way.
    #[serde(default, skip_serializing_if = "is_default")]
    pub more: usize,
    /// The places at which it took the locks that it holds.
    pub holds: Vec<Place>,
    /// A description of its wait, such as "waits for a lock".
    pub waits: String,
    /// Where it waits.
    #[serde(default, skip_serializing_if = "is_default")]
    pub waits_at: Option<Place>,
    /// The threads that it waits for, as indexes in [`Picture::threads`].
    #[serde(default, skip_serializing_if = "is_default")]
    pub needs: Vec<usize>,
}

/// A line of the submission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Place {
    /// File and line: "raft/src/apply.rs:44".
    pub line: String,
    /// The source code of that line, if the file could be read.
    #[serde(default, skip_serializing_if = "is_default")]
    pub source: String,
}

/// The operations on a key whose history is not linearizable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct History {
    /// The key.
    pub key: String,
    /// The last operations, by time of call.
    pub operations: Vec<Operation>,
}

/// The version of the format. Raise it when a field changes its meaning.
pub const FORMAT: u32 = 1;

/// An event in one lane.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Event {
    /// The time.
    pub at: u64,
    /// The number of the lane.
    pub lane: usize,
    /// A short description of the event, such as "votes for 2".
    pub words: String,
    /// The kind of event.
    #[serde(default, skip_serializing_if = "is_default")]
    pub kind: Kind,
    /// The event that caused this one, such as the sending of a message, as an index in
    /// [`Picture::events`].
    #[serde(default, skip_serializing_if = "is_default")]
    pub cause: Option<usize>,
    /// The lanes that none of its messages reached.
    #[serde(default, skip_serializing_if = "is_default")]
    pub lost: Vec<usize>,
    /// The first and the last log index that the event is about.
    #[serde(default, skip_serializing_if = "is_default")]
    pub index: Option<(u64, u64)>,
    /// The client that called the operation.
    #[serde(default, skip_serializing_if = "is_default")]
    pub client: Option<usize>,
    /// Whether it is a call from one group to another, or the answer to one.
    #[serde(default, skip_serializing_if = "is_default")]
    pub between_groups: bool,
    /// Whether the event is a server's refusal of a request.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_refusal: bool,
    /// The identifiers by which the facts and the trail refer to this event.
    #[serde(default, skip_serializing_if = "is_default")]
    pub ids: Vec<EventId>,
    /// The critical section that the trail names for this event.
    #[serde(default, skip_serializing_if = "is_default")]
    pub section: Option<SectionId>,
    /// The number of critical sections up to this event and its server's reaction to it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub section_count: usize,
    /// Details, such as the fields of the message.
    #[serde(default, skip_serializing_if = "is_default")]
    pub detail: String,
    /// The line of the submission at which it happened, as `file:line`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub source: String,
    /// The changes in this lane.
    #[serde(default, skip_serializing_if = "is_default")]
    pub now: Change,
}

impl Event {
    /// Whether a fact or a step of the trail refers to this event.
    pub fn is_named(&self) -> bool {
        !self.ids.is_empty() || self.section.is_some()
    }
}

/// The kinds of [`Event`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// A server or a client changed something.
    #[default]
    Step,
    /// The event changed nothing. The page shows it only on request.
    Quiet,
    /// The test disturbed the cluster: a crash, a cut link.
    Fault,
    /// The submission printed this.
    Print,
    /// The run failed here.
    Failure,
}

/// The changes that an event makes to the state of its lane. `None` means no change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Change {
    /// The server's role.
    #[serde(default, skip_serializing_if = "is_default")]
    pub role: Option<Role>,
    /// The server's term.
    #[serde(default, skip_serializing_if = "is_default")]
    pub term: Option<u64>,
    /// Whether other servers can reach it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub standing: Option<Standing>,
    /// Its commit index, from its own messages or from its leader's.
    #[serde(default, skip_serializing_if = "is_default")]
    pub commit: Option<u64>,
    /// The last index that it applied.
    #[serde(default, skip_serializing_if = "is_default")]
    pub applied: Option<u64>,
    /// The last index that its snapshot covers.
    #[serde(default, skip_serializing_if = "is_default")]
    pub snapshot: Option<u64>,
    /// An index, and the terms of all log entries from there on.
    #[serde(default, skip_serializing_if = "is_default")]
    pub log: Option<(u64, Vec<u64>)>,
    /// The voters that the server has reported for its last applied entry, as text.
    #[serde(default, skip_serializing_if = "is_default")]
    pub voters: Option<String>,
    /// Whether the server is a non-voter as of the last entry that any server has applied.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_spare: Option<bool>,
    /// New values of the variables that the submission watches. An empty string removes the value.
    #[serde(default, skip_serializing_if = "is_default")]
    pub watched: BTreeMap<String, String>,
    /// The time of the last change, if the event sums up several, such as "new entry 2-3".
    #[serde(default, skip_serializing_if = "is_default")]
    pub until: Option<u64>,
}

/// The role of a server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs)]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
