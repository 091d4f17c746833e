//! The events of a run, for its one observer.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use lab_history::{Action, KvInput, versions};
use lab_messages::{GroupIndex, Members, Parties, ServerId, Transit};
use lab_rules::voters::ServerSet;
use lab_rules::{OpenRead, Violation, VotersAnswer};
use labapi::extensions::Declined;
use labapi::{Config, SaveChange, Started, State};

/// Sees everything that happens in a run. It must not wait, and it changes no step of the run.
pub trait Observer: Send + Sync {
    /// The run begins on the calling thread. `directory` will have the names of its parties.
    fn begin(&self, directory: &Arc<Parties>);
    /// Something has happened that is no message.
    fn see(&self, event: Event);
    /// A message has reached a stage. The checkers see it afterwards.
    fn see_message(&self, transit: &Transit<'_>);
    /// The calling thread has saved these bytes, and they are new.
    fn see_save(&self, _change: SaveChange, _raft_state: &[u8], _snapshot: &[u8]) {}
}

/// Something that happens in a run, other than a message.
pub enum Event {
    /// The scenario adds a group.
    Group(Arc<Members>),
    /// The voters of this group can change, and these are the first.
    InitialVoters(GroupIndex, ServerSet),
    /// Something happens to one server.
    Server(ServerId, ServerEvent),
    /// Messages from the party with the first name no longer reach the second.
    Cut(String, String),
    /// All such cuts end.
    CutsEnd,
    /// A client begins an operation.
    Calls(usize, ClientRequest),
    /// The operation of a client ends, with this answer in words.
    Returns(usize, String),
    /// The controller has a new configuration.
    Configuration(Config),
    /// A server or a clerk has asked the controller.
    Query {
        /// The name of that party.
        by: String,
        /// The wanted configuration; `None` for the latest.
        asked: Option<u64>,
        /// The configuration in the answer.
        got: u64,
    },
    /// The scenario says what it does next.
    Step(String),
    /// A rule is broken, and the run goes on.
    Warning(Violation),
    /// A rule is broken, and the run ends.
    Failure(Violation),
}

/// An event of one server.
pub enum ServerEvent {
    /// An incarnation begins on the machine with this number.
    Starts(u32),
    /// Its machine crashes.
    Crashes,
    /// Whether its messages to this peer pass from now on.
    Link(usize, bool),
    /// Whether its threads are stalled from now on.
    Stalls(bool),
    /// It returns its state to the test.
    Tells(State),
    /// Its `start` accepts a command.
    Accepts(Started),
    /// It saves something new.
    Saves(SaveChange),
    /// It applies this index, with this command in words.
    Delivers(u64, String),
    /// It applies an index that no log can have.
    DeliversNoEntry(u64),
    /// It applies a snapshot up to this index.
    DeliversSnapshot(u64),
    /// Its service makes a snapshot up to this index.
    Snapshots(u64),
    /// The test calls `snapshot` with an index for which there may be a snapshot already.
    SnapshotsAgain(u64),
    /// The test asks it to make this peer its successor.
    TransferBegins(usize),
    /// It declines that.
    TransferDeclined(Declined),
    /// The test calls `confirm_read` at this time.
    ReadBegins(Duration),
    /// That call returns.
    ReadEnds(OpenRead, Result<u64, Declined>),
    /// The test calls `change_voters` with this target configuration.
    GetsTarget(ServerSet),
    /// That call returns.
    AnswersTarget(ServerSet, Result<(), Declined>),
    /// Its `voters_at` answers.
    NamesVoters(VotersAnswer, AskedFor),
}

/// The thing for which a service calls `voters_at`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AskedFor {
    /// An entry that it has just received.
    Entry {
        /// Whether the command is not empty.
        has_command: bool,
    },
    /// A snapshot that it has just received.
    Snapshot,
    /// A snapshot that it has just made.
    OwnSnapshot,
}

/// An operation of a client.
#[derive(Clone)]
pub enum ClientRequest {
    /// For a key/value service with a log.
    Kv(KvInput),
    /// For this key of the server of lab 1.
    Versioned(String, versions::Request),
    /// For this configuration of the controller, or for the latest.
    Query(Option<u64>),
    /// Any other, in words.
    Other(String),
}

impl fmt::Display for ClientRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Kv(KvInput { key, action }) => match action {
                Action::Get => write!(f, "get {key}"),
                Action::Put(value) => write!(f, "put {key} = {}", end_of(value)),
                Action::Append(value) => write!(f, "append {key} + {}", end_of(value)),
            },
            Self::Versioned(key, request) => f.write_str(&request.describe(key)),
            Self::Query(Some(number)) => write!(f, "query {number}"),
            Self::Query(None) => write!(f, "query the latest"),
            Self::Other(text) => f.write_str(text),
        }
    }
}

/// A value grows at its end, so only the end is shown.
pub(crate) fn end_of(value: &str) -> String {
    const CHARS_MAX: usize = 12;
    match value.char_indices().nth_back(CHARS_MAX - 1) {
        Some((first @ 1.., _)) => format!("`...{}`", &value[first..]),
        _ => format!("`{value}`"),
    }
}
