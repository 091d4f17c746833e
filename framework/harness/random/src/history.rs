//! A legal history of a correct cluster, represented by the requests that one of its servers
//! receives.
//!
//! The test scripts the other servers. They form a majority on their own, so the history does not
//! depend on the replies of the server under test. Requests arrive late, duplicated and out of
//! order.

use lab_messages::EntryId;

/// The terms of the entries of a log, from index 1.
pub(crate) type Log = Vec<u64>;

/// The index and term of the entry at `index`, which must exist. Index 0 has term 0.
pub(crate) fn entry_at(log: &[u64], index: usize) -> EntryId {
    EntryId { index: index as u64, term: index.checked_sub(1).map_or(0, |place| log[place]) }
}

/// The length of the common prefix of two logs.
pub(crate) fn common_length(one: &[u64], other: &[u64]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

#[derive(Clone)]
pub(crate) struct Leader {
    pub(crate) term: u64,
    /// The number of the scripted peer that acts as this leader.
    pub(crate) peer: usize,
    /// The leader's log, which only grows.
    pub(crate) log: Log,
    pub(crate) commit: usize,
}

#[cfg(test)]
impl Leader {
    pub(crate) fn with_log(term: u64, log: Log) -> Self {
        Self { term, peer: 0, log, commit: 0 }
    }
}

/// A request to the server under test. `leader` is an index into [`History::leaders`].
#[derive(Clone, Copy, Debug)]
pub(crate) enum Request {
    Vote { term: u64, peer: usize, last: EntryId },
    Append { leader: usize, prev: usize, last: usize, commit: usize },
    Snapshot { leader: usize, last: usize },
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Event {
    Arrives(Request),
    /// The request arrives, and the server crashes after this many scheduler steps. The request
    /// arrives again after the restart.
    ArrivesAtCrash(Request, u64),
    Restart,
    /// Nothing arrives for so long that the server may start an election.
    Silence,
    /// The server gets time to apply the entries that it knows to be committed.
    Pause,
}

#[derive(Clone)]
pub(crate) struct History {
    /// The leaders, by rising term. The last one has committed its whole log, and sends none of the
    /// `events`.
    pub(crate) leaders: Vec<Leader>,
    pub(crate) events: Vec<Event>,
}

/// The number of scripted peers. In a smaller cluster, a follower could conclude from its own copy
/// that an entry is committed.
pub(crate) const PEERS: usize = 4;
/// A jump in terms so large that the server's own elections do not reach the new term.
pub(crate) const TERM_GAP: u64 = 20;
