//! A legal history of a correct cluster, as the requests that one of its servers gets.
//!
//! The other servers are a majority without that one, so the history does not depend on its answers.
//! The requests arrive late, repeated and out of order.

use lab_messages::EntryId;

/// The terms of the entries of a log, from index 1.
pub(crate) type Log = Vec<u64>;

/// The entry at `index` of a log that is at least that long.
pub(crate) fn entry_at(log: &[u64], index: usize) -> EntryId {
    EntryId { index: index as u64, term: index.checked_sub(1).map_or(0, |place| log[place]) }
}

/// The number of entries with which two logs begin alike.
pub(crate) fn common_length(one: &[u64], other: &[u64]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

#[derive(Clone)]
pub(crate) struct Leader {
    pub(crate) term: u64,
    /// Which of the scripted peers it is.
    pub(crate) peer: usize,
    /// Its log. It only grows.
    pub(crate) log: Log,
    pub(crate) commit: usize,
}

#[cfg(test)]
impl Leader {
    pub(crate) fn with_log(term: u64, log: Log) -> Self {
        Self { term, peer: 0, log, commit: 0 }
    }
}

/// `leader` is an index into [`History::leaders`].
#[derive(Clone, Copy, Debug)]
pub(crate) enum Request {
    Vote { term: u64, peer: usize, last: EntryId },
    Append { leader: usize, prev: usize, last: usize, commit: usize },
    Snapshot { leader: usize, last: usize },
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Event {
    Arrives(Request),
    /// The server crashes after this many steps with the request. Then it arrives again.
    ArrivesAtCrash(Request, u64),
    Restart,
    /// Nothing arrives for so long that the server may start an election.
    Silence,
    /// The server must have applied what it knows to be committed.
    Pause,
}

#[derive(Clone)]
pub(crate) struct History {
    /// The last one has committed its whole log, and sends none of the `events`.
    pub(crate) leaders: Vec<Leader>,
    pub(crate) events: Vec<Event>,
}

/// The number of scripted peers. In a smaller cluster, a follower could conclude from its own copy
/// that an entry is committed.
pub(crate) const PEERS: usize = 4;
/// Terms that far apart are safe from the server's own candidacies.
pub(crate) const TERM_GAP: u64 = 20;
