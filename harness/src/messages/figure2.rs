//! Reads requests and replies by the field names of the paper.

use std::fmt;

use labgob::Value;

/// An index of the log (the first is 1), and the term of the entry there.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EntryId {
    /// The index.
    pub index: u64,
    /// The term.
    pub term: u64,
}

impl EntryId {
    /// A log with this end is at least as up to date as any other.
    pub const BEST: Self = Self { index: 1 << 40, term: 1 << 40 };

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
pub(crate) enum Request<'a> {
    /// RequestVote, with the end of the candidate's log.
    Vote {
        term: u64,
        last: EntryId,
    },
    Append(AppendArgs<'a>),
    Snapshot(SnapshotArgs<'a>),
    /// A vote request with other fields than those of Figure 2, and its method. It may be a
    /// pre-vote.
    PreVote(&'a str),
    /// Another request, and its method.
    Other(&'a str),
}

#[derive(Clone, Debug)]
pub(crate) struct AppendArgs<'a> {
    pub(crate) term: u64,
    pub(crate) prev: EntryId,
    pub(crate) leader_commit: u64,
    /// Whether it has more than the six fields of Figure 2.
    pub(crate) has_more: bool,
    /// `None` for an entry that cannot be read.
    pub(crate) entries: Vec<Option<Entry<'a>>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SnapshotArgs<'a> {
    pub(crate) term: u64,
    pub(crate) last: EntryId,
    /// `None` if this may be only a piece of the snapshot.
    pub(crate) data: Option<&'a [u8]>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Entry<'a> {
    pub(crate) term: u64,
    pub(crate) command: Command<'a>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Command<'a> {
    /// The bytes that were given to `start`.
    Plain(&'a [u8]),
    /// The bytes of another type. They can only be compared with bytes of the same type.
    Wrapped(&'a [u8]),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Reply {
    pub(crate) term: Option<u64>,
    pub(crate) vote_granted: Option<bool>,
    pub(crate) success: Option<bool>,
    /// The highest index in its other fields. It may be a commit index, or the last index that the
    /// server holds.
    pub(crate) index_max: u64,
}

impl<'a> Request<'a> {
    /// Reads a request by the names of its fields. The method's name only says whether the request
    /// is a pre-vote, which can look like a vote request.
    pub(crate) fn read(method: &'a str, bytes: &'a [u8]) -> Self {
        let Some(fields) = Fields::of(Value::new(bytes)) else { return Self::Other(method) };
        fields
            .vote(method)
            .or_else(|| fields.append())
            .or_else(|| fields.snapshot())
            .unwrap_or_else(|| match is_pre_vote(method) {
                true => Self::PreVote(method),
                false => Self::Other(method),
            })
    }
}

/// Whether a request has only fields of the paper. Other fields may have any meaning. For example,
/// a vote request with other fields may be a pre-vote, which changes nothing.
pub fn is_plain(request: Value<'_>) -> bool {
    Fields::of(request).is_some_and(|fields| !fields.has_others)
}

/// The fields of a request that have a name from the paper.
#[derive(Default)]
struct Fields<'a> {
    term: Option<u64>,
    prev_log_index: Option<u64>,
    prev_log_term: Option<u64>,
    entries: Option<Value<'a>>,
    leader_commit: Option<u64>,
    has_candidate_id: bool,
    last_log_index: Option<u64>,
    last_log_term: Option<u64>,
    last_included_index: Option<u64>,
    last_included_term: Option<u64>,
    data: Option<&'a [u8]>,
    /// Figure 13: a snapshot can be sent in pieces. The first has `offset` 0, and the last is `done`.
    is_first_piece: bool,
    is_last_piece: bool,
    /// Whether it has the fields of a piece, or fields that are not in the paper.
    has_others: bool,
    count: usize,
}

impl<'a> Fields<'a> {
    #[inline]
    fn of(request: Value<'a>) -> Option<Self> {
        let mut read = Self::default();
        for (name, value) in request.fields()? {
            read.count += 1;
            match name {
                b"term" => read.term = value.as_u64(),
                b"leader_id" => {}
                b"prev_log_index" => read.prev_log_index = value.as_u64(),
                b"prev_log_term" => read.prev_log_term = value.as_u64(),
                b"entries" => read.entries = Some(value),
                b"leader_commit" => read.leader_commit = value.as_u64(),
                b"candidate_id" => read.has_candidate_id = true,
                b"last_log_index" => read.last_log_index = value.as_u64(),
                b"last_log_term" => read.last_log_term = value.as_u64(),
                b"last_included_index" => read.last_included_index = value.as_u64(),
                b"last_included_term" => read.last_included_term = value.as_u64(),
                b"data" => read.data = value.as_bytes(),
                _ => {
                    read.has_others = true;
                    read.is_first_piece |= name == b"offset" && value.as_u64() == Some(0);
                    read.is_last_piece |= name == b"done" && value.as_bool() == Some(true);
                }
            }
        }
        Some(read)
    }

    fn vote(&self, method: &'a str) -> Option<Request<'a>> {
        let term = self.term.filter(|_| self.has_candidate_id)?;
        let last = EntryId { index: self.last_log_index?, term: self.last_log_term? };
        let is_vote = !self.has_others && !is_pre_vote(method);
        Some(if is_vote { Request::Vote { term, last } } else { Request::PreVote(method) })
    }

    fn append(&self) -> Option<Request<'a>> {
        Some(Request::Append(AppendArgs {
            term: self.term?,
            prev: EntryId { index: self.prev_log_index?, term: self.prev_log_term? },
            leader_commit: self.leader_commit?,
            has_more: 6 < self.count,
            entries: self.entries?.elements()?.map(Entry::read).collect(),
        }))
    }

    fn snapshot(&self) -> Option<Request<'a>> {
        let is_whole = !self.has_others || self.is_first_piece && self.is_last_piece;
        Some(Request::Snapshot(SnapshotArgs {
            term: self.term?,
            last: EntryId { index: self.last_included_index?, term: self.last_included_term? },
            data: self.data.filter(|_| is_whole),
        }))
    }
}

/// Whether a method is a pre-vote, by its name.
pub(crate) fn is_pre_vote(method: &str) -> bool {
    let method = method.to_ascii_lowercase();
    method.contains("prevote")
        || method.split('_').any(|word| ["pre", "canvass", "poll"].contains(&word))
}

/// The server that sends a request: its `candidate_id` or `leader_id`.
pub(crate) fn sender(bytes: &[u8]) -> Option<usize> {
    let mut fields = Value::new(bytes).fields()?;
    let (_, number) = fields.find(|(name, _)| matches!(*name, b"candidate_id" | b"leader_id"))?;
    usize::try_from(number.as_u64()?).ok()
}

/// The highest index that a value can contain. If it is not a simple number, this can be any index.
fn index_max(value: Value<'_>) -> u64 {
    match value.as_u64() {
        Some(number) => number,
        None if value.is_none() || value.as_bool().is_some() => 0,
        None => u64::MAX,
    }
}

impl<'a> Entry<'a> {
    fn read(entry: Value<'a>) -> Option<Self> {
        let (mut term, mut command) = (None, None);
        for (name, value) in entry.fields()? {
            match name {
                b"term" => term = value.as_u64(),
                b"command" => command = Some(value),
                _ => {}
            }
        }
        // A leader may begin its term with a blank entry. Then the indexes of the log are not those
        // that `start` returns.
        let command = command.filter(|command| !command.is_none())?;
        let command = command.as_bytes().map_or(Command::Wrapped(command.bytes()), Command::Plain);
        if command.bytes().is_empty() {
            return None;
        }
        Some(Self { term: term?, command })
    }
}

impl Command<'_> {
    pub(crate) fn bytes(&self) -> &[u8] {
        let (Self::Plain(bytes) | Self::Wrapped(bytes)) = self;
        bytes
    }
}

impl Reply {
    pub(crate) fn read(bytes: &[u8]) -> Self {
        let mut reply = Self::default();
        let Some(fields) = Value::new(bytes).fields() else { return reply };
        for (name, value) in fields {
            match name {
                b"term" => reply.term = value.as_u64(),
                b"success" => reply.success = value.as_bool(),
                b"vote_granted" => reply.vote_granted = value.as_bool(),
                _ => reply.index_max = reply.index_max.max(index_max(value)),
            }
        }
        reply
    }
}
