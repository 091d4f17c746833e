//! Events of a group that a scenario can wait for, to time a fault.

use labrt_host::oneshot::Completer;

/// An event of one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occasion {
    /// It asks for votes.
    Candidacy,
    /// It grants a vote.
    Vote,
    /// It acts as the leader of a new term.
    NewLeader,
    /// It sends an entry that nobody has sent before.
    NewEntry,
    /// It acknowledges entries that are new to it.
    Acknowledgement,
    /// A majority has acknowledged more of its log.
    Commit,
    /// It saves a new snapshot.
    Snapshot,
    /// It receives a snapshot.
    SnapshotArrives,
    /// A client's request reaches it while it believes that it leads.
    HandlerWaits,
}

impl Occasion {
    /// The words after the name of the server.
    pub fn words(self) -> &'static str {
        match self {
            Self::Candidacy => "asks for votes",
            Self::Vote => "votes",
            Self::NewLeader => "becomes leader",
            Self::NewEntry => "sends a new entry",
            Self::Acknowledgement => "acknowledges entries",
            Self::Commit => "can commit",
            Self::Snapshot => "saves a snapshot",
            Self::SnapshotArrives => "gets a snapshot",
            Self::HandlerWaits => "gets a client's request",
        }
    }
}

/// The occasion that the scenario waits for.
#[derive(Default)]
pub(crate) struct Occasions {
    awaited: Option<(Occasion, Completer<usize>)>,
    /// The number of the current wait, so that the timer of an earlier one ends no later one.
    wait_count: u64,
}

impl Occasions {
    /// `completer` will get the server of the next such occasion. Returns the number of this wait.
    pub(crate) fn begin_wait(&mut self, occasion: Occasion, completer: Completer<usize>) -> u64 {
        self.awaited = Some((occasion, completer));
        self.wait_count += 1;
        self.wait_count
    }

    pub(crate) fn end_wait(&mut self, number: u64) {
        if number == self.wait_count {
            self.awaited = None;
        }
    }

    pub(crate) fn notice(&mut self, occasion: Occasion, server: usize) {
        if let Some((_, completer)) = self.awaited.take_if(|(awaited, _)| *awaited == occasion) {
            completer.complete(server);
        }
    }
}
