//! The data of a recorded run: its calls, the actions of its servers, and the operations of its
//! clients.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lab_cluster::{AskedFor, ClientRequest, Event};
use lab_history::{Action, KvInput};
use lab_messages::{GroupIndex, Members, Parties, Party, ServerId};
use lab_report::{EventId, SectionId};
use lab_rules::voters::ServerSet;
use lab_rules::{Moment, OpenRead, VotersAnswer};
use labapi::extensions::Declined;
use labapi::{Config, SaveChange, State};
use labrpc_host::Stage;
use labrt_host::Place;
use labrt_host::watch::JournalEntry;
use smallvec::SmallVec;

use super::call::Call;
use super::snapshots::Snapshots;
use super::threads::{Context, Threads};
use super::timeouts::Timeouts;
use super::variables::Watched;
use crate::state::StateHistory;

/// Everything that was recorded about one run.
#[derive(Default)]
pub struct Trace {
    /// The time and the party of each event, by its identifier.
    pub(crate) events: Vec<(Duration, Party)>,
    /// The events in their order, and the entries between them. `None` if nobody will draw them.
    pub timeline: Option<Vec<(Duration, Entry)>>,
    /// `None` unless the run is recorded for its variables.
    pub(crate) watched: Option<Watched>,
    /// The groups of servers, in the order of their creation.
    pub groups: Vec<Arc<Members>>,
    /// The party behind each name in the network.
    pub directory: Arc<Parties>,
    /// Whether a rule is broken, which ends the trace.
    pub is_over: bool,
    /// All calls, in the order in which they were sent. A request that arrives twice is two calls.
    pub calls: Vec<Call>,
    /// Maps the network's number for a call to its indexes in `calls`.
    pub(crate) numbers: BTreeMap<u64, SmallVec<usize, 1>>,
    /// The actions of all servers, in order.
    pub actions: Vec<ServerAction>,
    /// Each entry that a leader has sent, by its group, index and term.
    pub entries: BTreeMap<(GroupIndex, u64, u64), SentEntry>,
    /// The operations of all clients, in the order of their calls.
    pub operations: Vec<Operation>,
    /// The answers of the controller.
    pub queries: Vec<Query>,
    /// Each configuration, with the event that made it.
    pub configs: Vec<(EventId, Config)>,
    /// The snapshots that the servers have saved.
    pub snapshots: Snapshots,
    /// The target configuration of each call of `change_voters`.
    pub targets: Vec<ServerSet>,
    /// The answers of `voters_at`.
    pub voters: Vec<VotersAnswer>,
    /// The reason why each thread ran.
    pub threads: Threads,
    /// The timeouts of the same trial when one parameter has its ordinary value, if the trial then
    /// passes.
    pub timeouts_if_passed: Option<Timeouts>,
    /// The real state of the servers. `None` if the run was not recorded for it.
    pub states: Option<StateHistory>,
    /// The party on each machine.
    pub(crate) machines: BTreeMap<u32, Party>,
    pub(crate) byte_count: usize,
}

/// One entry of the timeline. Only `Cluster` and `Message` are events with an identifier, because each
/// replay of a run has the same ones.
pub enum Entry {
    /// The critical section with this identifier begins.
    Section(SectionId),
    /// An event of the cluster, and the line at which it happened.
    Cluster(Box<Event>, Option<Place>),
    /// A stage of the call at this index in [`Trace::calls`].
    Message(usize, Stage),
    /// A thread has logged a line, or has shown a variable.
    Journal(Box<JournalEntry>),
    /// A party has printed a line.
    Print(Party, String),
}

/// An action of a server.
#[derive(Clone, Copy)]
pub struct ServerAction {
    /// Its time.
    pub at: Duration,
    /// Its event.
    pub event: EventId,
    /// The server.
    pub by: Party,
    /// The action.
    pub kind: ActionKind,
    /// The thread that did it, if that is known.
    pub context: Option<Context>,
}

/// The kind of a [`ServerAction`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ActionKind {
    /// The server sends the request of the call at this index in [`Trace::calls`].
    Sends(usize),
    /// The server replies to the call at this index.
    Answers(usize),
    /// The server applies the entry at this log index.
    Delivers(u64),
    /// The server applies a snapshot up to this log index.
    DeliversSnapshot(u64),
    /// The server saves something new.
    Saves(SaveChange),
    /// `start` has returned this index.
    Accepts(u64),
    /// The server returns its state to the test.
    Tells(State),
    /// The test asks the server to transfer its leadership to this peer.
    Transfers(usize),
    /// `confirm_read` has returned.
    Reads(OpenRead, Result<u64, Declined>),
    /// `change_voters` has returned, for the target at this index in [`Trace::targets`].
    AnswersTarget(usize, Result<(), Declined>),
    /// `voters_at` has returned the answer at this index in [`Trace::voters`].
    NamesVoters(usize, AskedFor),
    /// The server restarts.
    Restarts,
}

/// An entry that a leader has sent.
pub struct SentEntry {
    /// The time at which it was first sent.
    pub at: Duration,
    /// The event of that request.
    pub event: EventId,
    /// The leader that first sent it.
    pub by: Party,
    /// The bytes of its command.
    pub command: Vec<u8>,
    /// The term of the latest leader that has sent it.
    pub latest_term: u64,
}

/// An operation of a client.
pub struct Operation {
    /// The number of the client.
    pub client: usize,
    /// The request to its clerk.
    pub request: ClientRequest,
    pub(super) input: Option<KvInput>,
    /// The time at which the operation was called.
    pub called: Duration,
    /// The event of its call.
    pub event: EventId,
    /// The event of its return.
    pub end: Option<EventId>,
    /// The time at which it returned.
    pub returned: Option<Duration>,
    /// Its result as text. Empty until it returns.
    pub answer: String,
}

/// A server or a clerk has got a configuration from the controller.
pub struct Query {
    /// The time of the answer.
    pub at: Duration,
    /// The event of the answer.
    pub event: EventId,
    /// The party that has asked.
    pub by: Party,
    /// The number of the requested configuration. `None` for the latest one.
    pub asked: Option<u64>,
    /// The number of the returned configuration.
    pub got: u64,
}

impl Trace {
    /// The time of an event.
    pub fn time_of(&self, event: EventId) -> Duration {
        self.events[event].0
    }

    /// The event with which the run has failed. A failure that the runtime has found follows all others.
    pub fn failure_event(&self) -> EventId {
        self.events.len() - usize::from(self.is_over)
    }

    /// The event that a check has recalled. A check runs without a trace, so it knows only the instant.
    /// Each step of a thread has an instant of its own. `group` is the one that the check is about.
    pub fn event_of(&self, moment: Moment, group: Option<GroupIndex>) -> Option<EventId> {
        let group = group.unwrap_or(GroupIndex(0));
        let (at, party) = match moment {
            Moment::Server(number, at) => (at, Some(Party::Server(ServerId { group, number }))),
            Moment::Client(client, at) => (at, Some(Party::Client(client))),
            Moment::At(at) => (at, None),
        };
        let first = self.events.partition_point(|(time, _)| *time < at);
        let mut step = self.events[first..].iter().take_while(|(time, _)| *time == at);
        Some(first + step.position(|(_, by)| party.is_none_or(|party| party == *by))?)
    }
}

impl Operation {
    /// The key/value request. `None` unless the operation is for a key/value service with a log.
    pub fn input(&self) -> Option<&KvInput> {
        self.input.as_ref()
    }

    /// The key and the value, if it is a write to such a service.
    pub fn written(&self) -> Option<(&str, &str)> {
        let input = self.input()?;
        match &input.action {
            Action::Get => None,
            Action::Put(value) | Action::Append(value) => Some((&input.key, value)),
        }
    }

    /// Whether the clerk made this call during the operation.
    pub fn has(&self, call: &Call) -> bool {
        call.from == Party::Client(self.client)
            && self.called <= call.sent
            && self.returned.is_none_or(|returned| call.sent <= returned)
    }
}
