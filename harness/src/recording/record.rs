//! The data of a recorded run: its calls, the actions of its servers, and the operations of its
//! clients.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labapi::{Config, SaveChange, State};
use labrpc_host::Stage;
use labrt_host::Place;
use labrt_host::watch::JournalEntry;
use smallvec::SmallVec;

use super::call::Call;
use super::threads::{Context, Threads};
use crate::cluster::{ClientRequest, Event};
use crate::linearizability::KvInput;
use crate::party::{GroupIndex, Members, Parties, Party};

/// Everything that is known of one run.
#[derive(Default)]
pub(crate) struct RunRecord {
    /// All events in their order. `None` if nobody will draw them.
    pub(crate) timeline: Option<Vec<(Duration, Entry)>>,
    pub(crate) groups: Vec<Arc<Members>>,
    pub(crate) directory: Arc<Parties>,
    /// Whether a rule is broken, which ends the record.
    pub(crate) is_over: bool,
    /// In the order in which they were sent. A request that arrives twice is two calls.
    pub(crate) calls: Vec<Call>,
    /// The places in `calls`, by the network's number of the call.
    pub(crate) numbers: BTreeMap<u64, SmallVec<[usize; 1]>>,
    pub(crate) deeds: Vec<Deed>,
    /// Each entry that a leader has sent, by its group, index and term.
    pub(crate) entries: BTreeMap<(GroupIndex, u64, u64), SentEntry>,
    pub(crate) operations: Vec<Operation>,
    pub(crate) queries: Vec<Query>,
    pub(crate) configs: Vec<(Duration, Config)>,
    pub(crate) threads: Threads,
    /// The party on each machine.
    pub(crate) machines: BTreeMap<u32, Party>,
    pub(crate) byte_count: usize,
}

/// One event of the timeline.
pub(crate) enum Entry {
    /// An event of the cluster, and the line at which it happened.
    Cluster(Box<Event>, Option<Place>),
    /// A stage of the call at this place in [`RunRecord::calls`].
    Message(usize, Stage),
    /// A thread has logged a line, or has shown a variable.
    Journal(Box<JournalEntry>),
    Print(Party, String),
}

/// An action of a server.
#[derive(Clone, Copy)]
pub(crate) struct Deed {
    pub(crate) at: Duration,
    pub(crate) by: Party,
    pub(crate) action: Action,
    pub(crate) context: Option<Context>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// The number is a place in [`RunRecord::calls`].
    Sends(usize),
    Answers(usize),
    Delivers(u64),
    DeliversSnapshot(u64),
    Saves(SaveChange),
    /// `start` has returned this index.
    Accepts(u64),
    Tells(State),
    Restarts,
}

pub(crate) struct SentEntry {
    pub(crate) at: Duration,
    pub(crate) by: Party,
    pub(crate) command: Vec<u8>,
    /// The term of the latest leader that has sent it.
    pub(crate) latest_term: u64,
}

pub(crate) struct Operation {
    pub(crate) client: usize,
    pub(crate) request: ClientRequest,
    pub(crate) called: Duration,
    pub(crate) returned: Option<Duration>,
}

/// A server or a clerk has got a configuration from the controller.
pub(crate) struct Query {
    pub(crate) at: Duration,
    pub(crate) by: Party,
    /// `None` for the latest one.
    pub(crate) asked: Option<u64>,
    pub(crate) got: u64,
}

impl Operation {
    /// `None` unless it is for a key/value service with a log.
    pub(crate) fn input(&self) -> Option<&KvInput> {
        match &self.request {
            ClientRequest::Kv(input) => Some(input),
            _ => None,
        }
    }

    /// Whether the clerk made this call during the operation.
    pub(crate) fn has(&self, call: &Call) -> bool {
        call.from == Party::Client(self.client)
            && self.called <= call.sent
            && self.returned.is_none_or(|returned| call.sent <= returned)
    }
}
