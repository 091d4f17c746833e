//! Reads requests and replies by the field names of the paper.

use std::fmt;

use labgob::Value;

use crate::fields::{Field, Fields, find, first_bytes, is_negative, number, unwrapped};
use crate::names::is_named_pre_vote;

/// An index of the log (the first is 1), and the term of the entry there.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EntryId {
    /// The index.
    pub index: u64,
    /// The term.
    pub term: u64,
}

impl EntryId {
    /// A log with this end is at least as up to date as any other. The index fits every integer
    /// type that a submission may use. A scripted vote request lowers the term to just below its
    /// own.
    pub const BEST: Self = Self { index: 30_000, term: u64::MAX };

    /// Whether a log with this end is less up to date than one with the end `other`. The last terms
    /// are compared first, then the lengths. Paper §5.4.1.
    pub fn is_behind(self, other: Self) -> bool {
        (self.term, self.index) < (other.term, other.index)
    }
}

impl fmt::Display for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "index {} of term {}", self.index, self.term)
    }
}

/// The readable parts of a request between servers.
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "the paper explains these names")]
pub enum Request<'a> {
    /// RequestVote, with the end of the candidate's log.
    Vote {
        term: u64,
        last: EntryId,
    },
    Append(AppendArgs<'a>),
    Snapshot(SnapshotArgs<'a>),
    /// A pre-vote. With `may_be_vote`, it may also be a real vote request with this term and log.
    PreVote {
        may_be_vote: Option<(u64, EntryId)>,
    },
    /// A request that the paper does not have.
    Other(OtherArgs<'a>),
}

/// An AppendEntries.
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "the paper explains these names")]
pub struct AppendArgs<'a> {
    pub term: u64,
    pub prev: EntryId,
    pub leader_commit: u64,
    /// The highest number in its additional fields, if it has any. It may be a sequence number.
    pub extra_number: Option<u64>,
    /// `None` for an entry that cannot be read.
    pub entries: Vec<Option<Entry<'a>>>,
}

/// An InstallSnapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the paper explains these names")]
pub struct SnapshotArgs<'a> {
    pub term: u64,
    pub last: EntryId,
    pub data: Option<&'a [u8]>,
    /// Whether the fields show that `data` is the whole snapshot. `None` if they leave that open.
    pub is_whole: Option<bool>,
}

#[derive(Clone, Copy, Debug)]
pub struct OtherArgs<'a> {
    pub method: &'a str,
    pub term: Option<u64>,
    /// The highest number in the request. It may be a commit index, or the last index that its
    /// sender holds.
    pub index_max: u64,
    pub reach: Reach,
}

/// The possible effect of a request that the paper does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// The request carries only numbers, such as a term or a commit index.
    Numbers,
    /// The request may ask for a vote.
    Votes,
    /// The request may change the log.
    Log,
    /// The request has the fields of one of the paper's requests, but with values that the harness
    /// cannot interpret.
    Everything,
}

/// An entry of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the paper explains these names")]
pub struct Entry<'a> {
    pub term: u64,
    pub command: Command<'a>,
}

/// The command of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command<'a> {
    /// The bytes that were given to `start`. A no-op entry has none.
    Plain(&'a [u8]),
    /// The encoding of a command of another type. It can only be compared with other `Wrapped`
    /// bytes.
    Wrapped(&'a [u8]),
}

/// A reply of any kind. A field that it lacks is `None`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the paper explains these names")]
pub struct Reply {
    pub term: Option<u64>,
    pub vote_granted: Option<bool>,
    pub success: Option<bool>,
    /// The highest index in its other fields. It may be a commit index, or the last index that the
    /// server holds.
    pub index_max: u64,
}

const VOTE: [Field; 4] = [Field::Term, Field::CandidateId, Field::LastLogIndex, Field::LastLogTerm];
const APPEND: [Field; 4] =
    [Field::Term, Field::PrevLogIndex, Field::PrevLogTerm, Field::LeaderCommit];
const SNAPSHOT: [Field; 3] = [Field::Term, Field::LastIncludedIndex, Field::LastIncludedTerm];

impl<'a> Request<'a> {
    /// Reads a request by the names of its fields. The method's name only decides whether the
    /// request is a pre-vote, which can look like a vote request.
    pub fn read(method: &'a str, bytes: &'a [u8]) -> Self {
        Self::of(method, &Fields::parse(bytes))
    }

    /// Like `read`, for a message whose fields have already been found.
    pub fn of(method: &'a str, fields: &Fields<'a>) -> Self {
        if let Some(request) = append(fields).or_else(|| snapshot(fields)) {
            return request;
        }
        if is_named_pre_vote(method, fields) {
            return Self::PreVote { may_be_vote: None };
        }
        vote(fields).unwrap_or_else(|| Self::Other(other(method, fields)))
    }
}

fn entry_id(fields: &Fields<'_>, index: Field, term: Field) -> Option<EntryId> {
    Some(EntryId { index: fields.number(index)?, term: fields.number(term)? })
}

fn vote<'a>(fields: &Fields<'a>) -> Option<Request<'a>> {
    fields.value(Field::CandidateId)?;
    let last = entry_id(fields, Field::LastLogIndex, Field::LastLogTerm)?;
    Some(Request::Vote { term: fields.number(Field::Term)?, last })
}

fn append<'a>(fields: &Fields<'a>) -> Option<Request<'a>> {
    let prev = entry_id(fields, Field::PrevLogIndex, Field::PrevLogTerm)?;
    let entries = match fields.value(Field::Entries).map(unwrapped) {
        Some(entries) if entries.is_none() || is_placeholder(entries) => Vec::new(),
        Some(entries) => entries.elements()?.map(Entry::read).collect(),
        None if has_payload(fields) => return None,
        // A heartbeat may have a type of its own.
        None => Vec::new(),
    };
    Some(Request::Append(AppendArgs {
        term: fields.number(Field::Term)?,
        prev,
        leader_commit: fields.number(Field::LeaderCommit)?,
        extra_number: fields.has_extras().then(|| fields.extra_number_max()),
        entries,
    }))
}

/// Whether `entries` is a single entry with a negative term. Some solutions mark a heartbeat that way.
fn is_placeholder(entries: Value<'_>) -> bool {
    let Some(mut entries) = entries.elements() else { return false };
    let term = entries.next().and_then(|first| find(first, "term"));
    term.is_some_and(|it| it.as_u64().is_none() && is_negative(it)) && entries.next().is_none()
}

fn snapshot<'a>(fields: &Fields<'a>) -> Option<Request<'a>> {
    let last = entry_id(fields, Field::LastIncludedIndex, Field::LastIncludedTerm)?;
    // Figure 13: a snapshot can be sent in pieces. The first has `offset` 0, and the last is `done`.
    let extra = |wanted: &[u8]| fields.extras.iter().find(|(name, _)| *name == wanted);
    let is_whole = match (extra(b"offset"), extra(b"done")) {
        (Some((_, offset)), Some((_, done))) => {
            Some(number(*offset) == Some(0) && done.as_bool() == Some(true))
        }
        _ if fields.has_extras() => None,
        _ => Some(true),
    };
    let data = fields.value(Field::Data).and_then(|data| unwrapped(data).as_bytes());
    Some(Request::Snapshot(SnapshotArgs {
        term: fields.number(Field::Term)?,
        last,
        data,
        is_whole,
    }))
}

fn other<'a>(method: &'a str, fields: &Fields<'a>) -> OtherArgs<'a> {
    let has_all = |wanted: &[Field]| wanted.iter().all(|field| fields.has(*field));
    let is_term = |name: &[u8]| name.ends_with(b"term") || name.ends_with(b"Term");
    let names_a_term =
        fields.has(Field::Term) || fields.extras.iter().any(|(name, _)| is_term(name));
    let is_about_log = names_a_term || fields.has(Field::Entries) || fields.has(Field::Data);
    let reach = if has_all(&VOTE) || has_all(&APPEND) && !has_payload(fields) || has_all(&SNAPSHOT)
    {
        Reach::Everything
    } else if fields.has(Field::PrevLogIndex) || is_about_log && has_payload(fields) {
        Reach::Log
    } else if fields.has(Field::CandidateId) {
        Reach::Votes
    } else {
        Reach::Numbers
    };
    let indexes = [Field::LeaderCommit, Field::LastLogIndex, Field::LastIncludedIndex];
    let named = indexes.into_iter().filter_map(|field| fields.number(field));
    let index_max = named.fold(fields.extra_number_max(), u64::max);
    OtherArgs { method, term: fields.number(Field::Term), index_max, reach }
}

/// Whether a message has bytes, or a list of anything but numbers. Entries and snapshots need these.
fn has_payload(fields: &Fields<'_>) -> bool {
    let is_payload = |value: Value<'_>| {
        let bytes = first_bytes(value).and_then(Value::as_bytes);
        let first_element = value.elements().and_then(|mut elements| elements.next());
        bytes.is_some_and(|bytes| !bytes.is_empty())
            || first_element.is_some_and(|it| it.as_u64().is_none())
    };
    let named = [Field::Entries, Field::Data].into_iter().filter_map(|field| fields.value(field));
    named.chain(fields.extras.iter().map(|(_, value)| *value)).any(is_payload)
}

/// The server that sends a request: its `candidate_id` or `leader_id`.
pub fn sender(bytes: &[u8]) -> Option<usize> {
    let fields = Fields::parse(bytes);
    let number = fields.number(Field::CandidateId).or_else(|| fields.number(Field::LeaderId))?;
    usize::try_from(number).ok()
}

impl<'a> Entry<'a> {
    #[inline]
    fn read(entry: Value<'a>) -> Option<Self> {
        let mut term = None;
        let mut command = None;
        for (name, value) in entry.fields()? {
            match name {
                b"term" => term = Some(value),
                b"command" => command = Some(value),
                _ => {}
            }
        }
        let term = number(term.or_else(|| find(entry, "term"))?)?;
        let command = match command.or_else(|| find(entry, "command")) {
            Some(command) => Command::read(command),
            // A no-op entry may be a variant of its own.
            None if entry.field("term").is_none() && first_bytes(entry).is_none() => {
                Command::Plain(&[])
            }
            None => return None,
        };
        Some(Self { term, command })
    }
}

impl<'a> Command<'a> {
    #[inline]
    fn read(command: Value<'a>) -> Self {
        match command.as_bytes() {
            Some(bytes) => Self::Plain(bytes),
            None if command.is_none() => Self::Plain(&[]),
            None => Self::Wrapped(command.bytes()),
        }
    }

    /// Whether it can be the no-op entry with which a leader begins its term. Paper §8.
    pub fn is_blank(&self) -> bool {
        match self {
            Self::Plain(bytes) => bytes.is_empty(),
            Self::Wrapped(bytes) => first_bytes(Value::new(bytes)).is_none(),
        }
    }

    /// Its bytes, in either form.
    pub fn bytes(&self) -> &'a [u8] {
        let (Self::Plain(bytes) | Self::Wrapped(bytes)) = self;
        bytes
    }
}

impl Reply {
    /// Reads a reply by the names of its fields.
    pub fn read(bytes: &[u8]) -> Self {
        Self::of(&Fields::parse(bytes))
    }

    pub(crate) fn of(fields: &Fields<'_>) -> Self {
        let named = [
            Field::LeaderCommit,
            Field::LastLogIndex,
            Field::LastIncludedIndex,
            Field::PrevLogIndex,
        ];
        let named = named.into_iter().filter_map(|field| fields.number(field));
        Self {
            term: fields.number(Field::Term),
            vote_granted: fields.says(Field::VoteGranted),
            success: fields.says(Field::Success),
            index_max: named.fold(fields.extra_number_max(), u64::max),
        }
    }
}
