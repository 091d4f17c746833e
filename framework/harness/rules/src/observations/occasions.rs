//! Events of a group that a scenario can wait for, to time a fault.

use labrt_host::oneshot::Completer;

/// A trigger: an event of one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occasion {
    /// The server asks for votes.
    Candidacy,
    /// The server grants a vote.
    Vote,
    /// The server acts as the leader of a new term.
    NewLeader,
    /// The server sends an entry that no server has sent before.
    NewEntry,
    /// The server acknowledges entries that are new to it.
    Acknowledgement,
    /// A majority has acknowledged more of the server's log.
    Commit,
    /// The server saves a new snapshot.
    Snapshot,
    /// The server receives a snapshot.
    SnapshotArrives,
    /// A client's request reaches the server while the server believes that it leads.
    HandlerWaits,
}

impl Occasion {
    /// Describes the trigger, in a phrase that follows the name of the server.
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

/// The triggers that threads of the scenario wait for.
#[derive(Default)]
pub(crate) struct Occasions {
    waits: Vec<Wait>,
    wait_count: u64,
}

struct Wait {
    number: u64,
    occasion: Occasion,
    /// `None` means any server.
    server: Option<usize>,
    completer: Completer<usize>,
}

impl Occasions {
    /// Begins a wait for the next such trigger, whose server `completer` will get. Returns the
    /// number of this wait.
    pub(crate) fn begin_wait(
        &mut self,
        occasion: Occasion,
        server: Option<usize>,
        completer: Completer<usize>,
    ) -> u64 {
        self.wait_count += 1;
        self.waits.push(Wait { number: self.wait_count, occasion, server, completer });
        self.wait_count
    }

    pub(crate) fn end_wait(&mut self, number: u64) {
        self.waits.retain(|wait| wait.number != number);
    }

    pub(crate) fn notice(&mut self, occasion: Occasion, server: usize) {
        let is_over = |wait: &mut Wait| {
            wait.occasion == occasion && wait.server.is_none_or(|it| it == server)
        };
        for wait in self.waits.extract_if(.., is_over) {
            wait.completer.complete(server);
        }
    }
}
