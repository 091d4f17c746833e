//! The operations of clients on keys with versions, and their answers.

use std::fmt;
use std::time::Duration;

use labapi::{PutOutcome, Versioned};

/// A request for one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Reads the key.
    Get,
    /// Writes the key if it has this version.
    Put {
        /// The new value.
        value: String,
        /// The expected version.
        version: u64,
    },
}

/// The answer that a clerk has returned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The answer to a get.
    Found(Option<Versioned>),
    /// The answer to a put.
    Outcome(PutOutcome),
}

/// One operation of one client, as the client saw it.
#[derive(Clone, Debug)]
pub struct Operation {
    /// The number of its client.
    pub client: usize,
    /// The key.
    pub key: String,
    /// The get or the put.
    pub request: Request,
    /// The time of its call.
    pub call: Duration,
    /// The time and the answer of its return. `None` if it never returned; it may then take effect
    /// at any time after its call, or never.
    pub returned: Option<(Duration, Answer)>,
    /// Whether the server may have handled a copy of the request whose reply the clerk did not get
    /// in time.
    pub has_missed_reply: bool,
    /// The number of requests that the clerk has sent for it. It is 0 until the operation returns.
    pub request_count: usize,
}

impl Operation {
    /// The answer, or `None` until the operation returns.
    pub fn answer(&self) -> Option<&Answer> {
        self.returned.as_ref().map(|(_, answer)| answer)
    }

    /// The outcome, if it is a put that has returned.
    pub fn outcome(&self) -> Option<PutOutcome> {
        match self.answer()? {
            Answer::Outcome(outcome) => Some(*outcome),
            Answer::Found(_) => None,
        }
    }

    /// The same operation, as if it had returned this outcome.
    pub fn with_outcome(&self, outcome: PutOutcome) -> Self {
        let returned = self.returned.as_ref().map(|(at, _)| (*at, Answer::Outcome(outcome)));
        Self { returned, ..self.clone() }
    }
}

/// The outcome of a put that names version `named`, at a key of version `current`. A key that does
/// not exist has version 0.
pub fn outcome_of(named: u64, current: u64) -> PutOutcome {
    if named == current {
        PutOutcome::Done
    } else if current == 0 {
        PutOutcome::NoKey
    } else {
        PutOutcome::WrongVersion
    }
}

/// The operations of all clients, in the order of their calls. No two events have the same time.
#[derive(Debug, Default)]
pub struct History {
    /// In the order of their calls.
    pub operations: Vec<Operation>,
    last: Duration,
}

impl History {
    /// Adds an operation before the client calls it, and returns its number.
    pub fn call(&mut self, client: usize, key: &str, request: Request, now: Duration) -> usize {
        let key = key.to_owned();
        let call = self.next_time(now);
        let operation = Operation {
            client,
            key,
            request,
            call,
            returned: None,
            has_missed_reply: false,
            request_count: 0,
        };
        self.operations.push(operation);
        self.operations.len() - 1
    }

    /// Records the return of operation `number`.
    pub fn end(&mut self, number: usize, answer: Answer, now: Duration) -> &mut Operation {
        let returned = Some((self.next_time(now), answer));
        let operation = &mut self.operations[number];
        operation.returned = returned;
        operation
    }

    fn next_time(&mut self, now: Duration) -> Duration {
        self.last = now.max(self.last + Duration::from_nanos(1));
        self.last
    }
}

impl Request {
    /// Formats the request as a clerk's call: `put("k", "a", 3)`.
    pub fn describe(&self, key: &str) -> String {
        match self {
            Self::Get => format!("get({key:?})"),
            Self::Put { value, version } => format!("put({key:?}, {}, {version})", quoted(value)),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Found(found) => f.write_str(&describe_found(found.as_ref())),
            Self::Outcome(outcome) => write!(f, "{outcome:?}"),
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.request.describe(&self.key))?;
        self.answer().map_or(Ok(()), |answer| write!(f, " -> {answer}"))
    }
}

/// Describes the state of a key, for a failure message.
pub fn describe_found(found: Option<&Versioned>) -> String {
    match found {
        Some(Versioned { value, version }) => format!("{} with version {version}", quoted(value)),
        None => "no such key".to_owned(),
    }
}

/// A value in quotes. Shows only the beginning of a long one.
fn quoted(value: &str) -> String {
    const CHARS_MAX: usize = 24;
    match value.char_indices().nth(CHARS_MAX) {
        Some((end, _)) => format!("{:?}... ({} bytes)", &value[..end], value.len()),
        None => format!("{value:?}"),
    }
}
