//! The requirements that this lab adds to those of MIT's course.
//!
//! A test, a violation or a parameter declares which of these requirements it adds. No verdict or
//! score depends on that. The runner for Go solutions lists such failures separately from bugs.

use lab_report::FaultKind;

/// A requirement of this lab alone. If several explain a failure, the first one is named.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LabOnly {
    /// A cluster of one server works.
    SingleServer,
    /// A server copes if its service makes a snapshot of an old index.
    OldSnapshotIndex,
    /// A killed server does not lead, and its threads end.
    AfterKill,
    /// A service executes a request once, even if the network delivers it again.
    DuplicateRequests,
    /// A service makes progress next to a leader that is cut off, and without its controller.
    ProgressInPartitions,
    /// The cluster makes progress with extreme sizes, rates and durations.
    ExtremeParameters,
    /// A server stays within a limit on time or resources that no classic test has.
    Limit,
    /// A move at the controller changes no other owner.
    SingleMove,
    /// A server takes the requests of scripted peers.
    ScriptedPeers,
    /// A server follows the paper even where a deviation has no known harm.
    NoDeviation,
    /// A server stays within the limits of a test that MIT added after the solution's edition.
    LaterEdition,
}

impl LabOnly {
    /// The requirement that this kind of fault adds, if MIT's tests never inject it.
    pub fn from_fault(fault: FaultKind) -> Option<Self> {
        match fault {
            FaultKind::Duplicate => Some(Self::DuplicateRequests),
            FaultKind::Restart | FaultKind::MessageLoss => None,
        }
    }

    /// Explains why a solution can miss this requirement and still pass MIT's tests.
    pub fn reason(self) -> &'static str {
        match self {
            Self::SingleServer => "MIT's tests never run a cluster of one server",
            Self::OldSnapshotIndex => {
                "in MIT's tests, `Snapshot` gets an old index only in a rare race with InstallSnapshot"
            }
            Self::AfterKill => {
                "MIT's tests check neither the role nor the goroutines of a killed server"
            }
            Self::DuplicateRequests => {
                "MIT's network never delivers a request twice, although a real one can"
            }
            Self::ProgressInPartitions => {
                "MIT's course lets a service wait until such a partition heals"
            }
            Self::ExtremeParameters => {
                "MIT's tests require no progress under such extreme parameters"
            }
            Self::Limit => "MIT's tests do not check this",
            Self::SingleMove => "MIT's tests check the owners only after a move of every shard",
            Self::ScriptedPeers => "MIT's tests have no scripted peers",
            Self::LaterEdition => "this limit comes from a test that your edition does not have",
            Self::NoDeviation => {
                "this deviates from the paper, but it has no known harm on its own, and MIT's tests accept it"
            }
        }
    }
}
