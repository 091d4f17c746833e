//! The kinds of events, and their text. The drawing works with the kinds, and formats the text
//! last.

use std::fmt;

/// The first and the last index of some entries.
pub(crate) type Span = (u64, u64);

/// An event. Numbers of servers are those within their group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Happening {
    StartsElection {
        term: u64,
    },
    AsksForPreVotes,
    /// The first AppendEntries of a term. `votes` has the number of known votes and the size of the
    /// group.
    Leads {
        term: u64,
        votes: Option<(usize, usize)>,
        sends: Option<Span>,
    },
    Sends(Span),
    Heartbeat,
    SendsSnapshot {
        last: u64,
    },
    /// A request that is not one of the paper's.
    Calls {
        client: Option<usize>,
        method: String,
        server: Option<usize>,
    },
    /// The scenario sends a request in the name of a server. `term` is that of an AppendEntries.
    Scripted {
        scripted_peer: usize,
        request: Box<Happening>,
        term: Option<u64>,
    },

    Votes {
        candidate: usize,
    },
    GivesNoVote {
        candidate: usize,
    },
    AnswersPreVote {
        candidate: usize,
        is_granted: bool,
    },
    Refuses(Refusal),
    /// A follower accepts an AppendEntries that changes something.
    Accepts {
        takes: Option<Span>,
        has_conflict: bool,
        commit: Option<u64>,
    },
    TakesSnapshot {
        last: u64,
    },
    /// A follower accepts a request that changes nothing.
    Agrees,
    AnswersClient(usize),

    HearsOfTerm(u64),
    GetsVote {
        voter: usize,
    },
    GetsLateVote {
        voter: usize,
        term: u64,
    },

    /// The log of a leader grows. The event has the indexes.
    NewEntries,
    /// A server applies entries. The event has the indexes.
    Applies,
    /// An event that is only text, such as a fault or a printed line. The drawing never merges or
    /// inspects it.
    Message(String),
}

/// The reason for a refusal, as far as the drawing shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Refusal {
    LaterTerm(u64),
    StaysInTerm(u64),
    OwnVote,
    VotedFor(usize),
    OlderLog,
    LogDiffers,
    Unexplained,
}

/// An event, and how its request was delivered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Description {
    pub(crate) what: Happening,
    /// How long the request travelled, in microseconds, if it was late.
    pub(crate) late: Option<u64>,
    /// Whether the request had arrived before.
    pub(crate) is_again: bool,
}

/// How often an event was repeated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Repeats {
    Once,
    Answers { count: u32 },
    Requests { count: u32, millis: u64 },
}

impl From<Happening> for Description {
    fn from(what: Happening) -> Self {
        Self { what, late: None, is_again: false }
    }
}

impl Description {
    /// The text of an event about the entries in `span`.
    pub(crate) fn describe(&self, span: Option<Span>, repeats: Repeats) -> String {
        let mut text = self.what.to_string();
        if let (Happening::NewEntries | Happening::Applies, Some(span)) = (&self.what, span) {
            text += &format!(" {}", range(span));
        }
        if let Some(late) = self.late {
            text += &format!(", sent {} ms before", late / 1000);
        }
        if self.is_again {
            text += ", again";
        }
        match (repeats, &self.what) {
            (Repeats::Once, _) => text,
            (Repeats::Answers { count }, _) => format!("{text} ({count} times)"),
            (Repeats::Requests { count, millis }, Happening::Heartbeat) => {
                format!("{count} heartbeats in {millis} ms")
            }
            (Repeats::Requests { count, millis }, Happening::Leads { sends: None, .. }) => {
                format!("{text}, {count} heartbeats in {millis} ms")
            }
            (Repeats::Requests { count, millis }, _) => {
                format!("{text}, {count} times in {millis} ms")
            }
        }
    }
}

impl fmt::Display for Happening {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::StartsElection { term } => write!(f, "candidate in term {term}"),
            Self::AsksForPreVotes => write!(f, "asks for pre-votes"),
            Self::Leads { term, votes, sends } => {
                let votes = optional(*votes, |(count, all)| format!(": {count} of {all} votes"));
                let sends = optional(*sends, |span| format!(", sends {}", range(span)));
                write!(f, "leads term {term}{votes}{sends}")
            }
            Self::Sends(span) => write!(f, "sends {}", range(*span)),
            Self::Heartbeat => write!(f, "heartbeat"),
            Self::SendsSnapshot { last } => write!(f, "sends snapshot up to {last}"),
            Self::Calls { client, method, server } => {
                let client = optional(*client, |client| format!("client {client} "));
                let server = optional(*server, |server| format!(" of {server}"));
                write!(f, "{client}calls {method}{server}")
            }
            Self::Scripted { scripted_peer, request, term } => {
                let term = optional(*term, |term| format!(" of term {term}"));
                write!(f, "as server {scripted_peer}: {request}{term}")
            }
            Self::Votes { candidate } => write!(f, "votes for {candidate}"),
            Self::GivesNoVote { candidate } => write!(f, "no vote for {candidate}"),
            Self::AnswersPreVote { candidate, is_granted } => {
                let not = if *is_granted { "" } else { "not " };
                write!(f, "would {not}vote for {candidate}")
            }
            Self::Refuses(refusal) => refusal.fmt(f),
            Self::Accepts { takes, has_conflict, commit } => {
                let takes = takes.map(|span| format!("accepts {}", range(span)));
                // The messages show the conflict, but not whether the follower has dropped entries.
                let conflict = has_conflict.then(|| "in conflict with its log".to_owned());
                let commit = commit.map(|commit| format!("commit {commit}"));
                let parts: Vec<String> = [takes, conflict, commit].into_iter().flatten().collect();
                write!(f, "{}", parts.join(", "))
            }
            Self::TakesSnapshot { last } => write!(f, "accepts snapshot up to {last}"),
            Self::Agrees => write!(f, "ok"),
            Self::AnswersClient(client) => write!(f, "answers client {client}"),
            Self::HearsOfTerm(term) => write!(f, "hears of term {term}"),
            Self::GetsVote { voter } => write!(f, "gets the vote of {voter}"),
            Self::GetsLateVote { voter, term } => {
                write!(f, "gets a vote from {voter} for term {term}, too late")
            }
            Self::NewEntries => write!(f, "new entry"),
            Self::Applies => write!(f, "applies"),
            Self::Message(text) => f.write_str(text),
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::LaterTerm(term) => write!(f, "refuses: term {term}"),
            Self::StaysInTerm(term) => write!(f, "refuses, and stays in term {term}"),
            Self::OwnVote => write!(f, "refuses: own vote"),
            Self::VotedFor(other) => write!(f, "refuses: voted for {other}"),
            Self::OlderLog => write!(f, "refuses: older log"),
            Self::LogDiffers => write!(f, "refuses: log differs"),
            Self::Unexplained => write!(f, "refuses"),
        }
    }
}

fn optional<T>(value: Option<T>, text: impl FnOnce(T) -> String) -> String {
    value.map(text).unwrap_or_default()
}

/// "4" or "4-7".
fn range((first, last): Span) -> String {
    if first == last { first.to_string() } else { format!("{first}-{last}") }
}
