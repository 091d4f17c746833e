//! The events that a run reports to its observer, if it has one.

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
    /// Called when the run begins, on the run's thread. `directory` later gets the names of the
    /// servers and clients.
    fn begin(&self, directory: &Arc<Parties>);
    /// Called for each event other than a message.
    fn see(&self, event: Event);
    /// Called when a message reaches a stage of its delivery, before the checkers see it.
    fn see_message(&self, transit: &Transit<'_>);
    /// Called on the saving thread for each save that changes the saved bytes.
    fn see_save(&self, _change: SaveChange, _raft_state: &[u8], _snapshot: &[u8]) {}
}

/// Something that happens in a run, other than a message.
pub enum Event {
    /// The scenario adds a group.
    Group(Arc<Members>),
    /// The voters of this group can change, and this is their initial configuration.
    InitialVoters(GroupIndex, ServerSet),
    /// Something happens to one server.
    Server(ServerId, ServerEvent),
    /// Messages from the party with the first name no longer reach the second.
    Cut(String, String),
    /// All such cuts end.
    CutsEnd,
    /// A client begins an operation.
    Calls(usize, ClientRequest),
    /// The operation of a client ends. The text describes its answer.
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
    /// The scenario describes its next step.
    Step(String),
    /// A rule is broken, and the run goes on.
    Warning(Violation),
    /// A rule is broken, and the run ends.
    Failure(Violation),
}

/// An event of one server.
pub enum ServerEvent {
    /// The server starts a new incarnation on the machine with this number.
    Starts(u32),
    /// The server's machine crashes.
    Crashes,
    /// The link from the server to this peer is enabled (`true`) or disabled.
    Link(usize, bool),
    /// Stalls of the server's threads begin (`true`) or end.
    Stalls(bool),
    /// The server returns its state to the test.
    Tells(State),
    /// The server's `start` accepts a command.
    Accepts(Started),
    /// The server makes a save that changes its saved state.
    Saves(SaveChange),
    /// The server applies the entry at this index. The text shows the command.
    Delivers(u64, String),
    /// The server applies an index that no log can have.
    DeliversNoEntry(u64),
    /// The server applies a snapshot up to this index.
    DeliversSnapshot(u64),
    /// The server's service makes a snapshot up to this index.
    Snapshots(u64),
    /// The test calls `snapshot` with an index for which there may be a snapshot already.
    SnapshotsAgain(u64),
    /// The test asks the server to transfer its leadership to this peer.
    TransferBegins(usize),
    /// The server declines the transfer.
    TransferDeclined(Declined),
    /// The test calls `confirm_read` at this time.
    ReadBegins(Duration),
    /// `confirm_read` returns.
    ReadEnds(OpenRead, Result<u64, Declined>),
    /// The test calls `change_voters` with this target configuration.
    GetsTarget(ServerSet),
    /// `change_voters` returns.
    AnswersTarget(ServerSet, Result<(), Declined>),
    /// The server's `voters_at` returns.
    NamesVoters(VotersAnswer, AskedFor),
}

/// The reason why a service calls `voters_at`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AskedFor {
    /// The service has just received an entry.
    Entry {
        /// Whether the command is not empty.
        has_command: bool,
    },
    /// The service has just received a snapshot.
    Snapshot,
    /// The service has just made a snapshot.
    OwnSnapshot,
}

/// An operation of a client.
#[derive(Clone)]
pub enum ClientRequest {
    /// A request to a replicated key/value service.
    Kv(KvInput),
    /// A request for this key, to the single server of lab 1.
    Versioned(String, versions::Request),
    /// A query of the controller for this configuration, or for the latest.
    Query(Option<u64>),
    /// Any other request, with its description.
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

/// Quotes the last characters of `value`. Appends grow a value at its end, so that part is new.
pub(crate) fn end_of(value: &str) -> String {
    const CHARS_MAX: usize = 12;
    match value.char_indices().nth_back(CHARS_MAX - 1) {
        Some((first @ 1.., _)) => format!("`...{}`", &value[first..]),
        _ => format!("`{value}`"),
    }
}
