//! The facts that a trial collects for its verdict and its report.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lab_history::Evidence;
use lab_messages::{GroupIndex, Members};
use lab_record::Figures;
use lab_report::evidence::{Shards, Standing};
use lab_report::{FaultKind, Note};
use lab_rules::{Breach, ShownState, Violation, VoterHistory};

use super::dimension::Drawn;
use super::shard_notes::ShardNotes;
use super::steps::Steps;

/// The facts that every trial keeps, even without an observer.
#[derive(Clone, Default)]
pub struct Findings {
    /// The violation that has ended the trial.
    pub violation: Option<Violation>,
    /// The first minor violation. It fails the trial at its end, unless harm does so first.
    pub deferred: Option<Violation>,
    /// The violations that did not fail this test, each kind once.
    pub warnings: Vec<Violation>,
    /// Other notes that the report shows, whatever the verdict is.
    pub remarks: Vec<Note>,
    /// Whether the trial has missed the precondition of its test.
    pub has_missed: bool,
    /// Whether the trial has failed because a follower has not applied an entry. That follower may
    /// merely lag until the next command.
    pub may_be_lag: bool,
    /// The cost of a trial that has passed.
    pub figures: Figures,
    /// The scenario's statements about itself.
    pub setup: Setup,
    /// All groups, in the order in which they were added.
    pub groups: Vec<Arc<Members>>,
    /// The servers of all groups, one group after the other.
    pub servers: Vec<ServerStatus>,
    /// The drawn steps of a randomized test.
    pub steps: Steps,
    /// The drawn sizes, rates and durations.
    pub dimensions: Drawn,
    /// The kinds of faults that have happened.
    pub faults: BTreeSet<FaultKind>,
    /// Whether any server has saved a snapshot.
    pub has_snapshots: bool,
    /// Whether a server has restarted without state that it should have saved.
    pub has_lost_state: bool,
    /// The latent violations that a group has survived many times.
    pub frequent_latent: Vec<Breach>,
    /// The evidence that the clients' history is not linearizable.
    pub evidence: Option<Evidence>,
    /// The owners of the shards and their answers, if the service is sharded.
    pub shard_notes: Option<ShardNotes>,
    /// The history of each group whose voters can change.
    pub voters: BTreeMap<GroupIndex, VoterHistory>,
}

impl Findings {
    /// Whether any server has restarted.
    pub fn has_restarts(&self) -> bool {
        self.faults.contains(&FaultKind::Restart)
    }

    /// The owners of the shards over time, and the path of the shard that the failure is about.
    pub fn shards(&self) -> Option<Shards> {
        Some(self.shard_notes.as_ref()?.shards(self.violation.as_ref(), self.evidence.as_ref()))
    }
}

/// How the scenario tests the servers. It changes as the scenario goes on.
#[derive(Clone, Default)]
pub struct Setup {
    /// A description for the failure report, such as which servers are scripted.
    pub description: Option<String>,
    /// The rule that the scenario tests by stalling threads. Messages cannot show a violation of it.
    /// So the report names it as the first alternative to the rule that the messages show.
    pub suspect: Option<&'static str>,
    /// Whether the scenario has made a client.
    pub has_clients: bool,
    /// Whether the test scripts the peers of the only real server, which therefore never leads.
    pub is_scripted: bool,
    /// Whether the scenario gives each wait a limit of its own, instead of the limits of a test.
    pub(crate) has_own_limits: bool,
    pub(crate) stalling: Stalling,
}

/// Whether the scenario stalls threads.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Stalling {
    #[default]
    NotYet,
    Begun,
    /// The lab has ended all stalls for good, because a call seemed to hang.
    Ended,
}

/// A server at the end of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServerStatus {
    /// The server's role, term and commit index, as its messages and answers show them.
    pub shown: ShownState,
    /// The last index that it applied in this incarnation.
    pub applied: Option<u64>,
    /// Whether it is up and connected.
    pub standing: Standing,
    /// Whether the test has called its `kill`.
    pub is_killed: bool,
}
