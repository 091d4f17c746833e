//! Events of a group that a scenario can wait for, to time a fault.

use labrt_host::oneshot::Completer;

/// A trigger: an event of one server.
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
    /// `completer` will get the server of the next such trigger. Returns the number of this wait.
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
