//! The fields of a failure that programs base decisions on. A failure's sentences are only for
//! people, and may change.

use serde::{Deserialize, Serialize};

use crate::failure::{EarlierViolation, Failure};

/// The way in which a run has failed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FailureKind {
    /// A check has found the violation with this name, such as `TWO_VOTES`.
    Violation(String),
    /// The code under test has panicked.
    Panic,
    /// The code under test has panicked in a placeholder for missing code.
    UnwrittenCode,
    /// Threads wait for each other in a cycle.
    DeadlockCycle,
    /// No thread can run, and no timer is pending.
    NobodyCanRun,
    /// A thread waits while it holds a lock.
    WaitUnderLock,
    /// A thread has used up its stack.
    StackOverflow,
    /// A thread loops or waits without a call of the runtime.
    Stuck,
    /// The code under test has started an OS thread.
    ForeignThread,
    /// The run has reached its limit of steps.
    StepLimit,
    /// The run has reached its limit of virtual time.
    VirtualTimeLimit,
    /// The run has reached its limit of wall time.
    WallLimit,
    /// The run has reached its limit of CPU time.
    CpuLimit,
    /// The run has reached its limit of memory.
    MemoryLimit,
    /// The run has reached its limit of output.
    OutputLimit,
    /// The run has reached its limit of threads.
    ThreadLimit,
    /// A scenario or the network has ended the run with a message, and has named no violation.
    Stopped,
    /// The process has ended without a valid record.
    ProcessEnded,
    /// The machine was too busy for a verdict.
    Overloaded,
    /// The code under test has made the machine too busy for a verdict.
    PreventedDecision,
    /// The lab or the machine has failed.
    LabError,
}

/// A parameter to which the seed has given an unusual value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parameter {
    /// Its name in the table of parameters on its lab's page.
    pub name: String,
    /// Its value in this run.
    pub value: u64,
    /// Whether the same run is known to pass with the ordinary value.
    pub is_needed: bool,
}

/// A kind of fault that has happened in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FaultKind {
    /// A server has restarted.
    Restart,
    /// A request or a reply has not arrived.
    MessageLoss,
    /// The network has delivered a request again.
    Duplicate,
}

/// The identity of a failure. Two failures with the same identity have failed in the same way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Identity<'a> {
    Kind(&'a FailureKind),
    Family(&'a str),
    /// The fallback for results of releases before 0.9, which stored no kind.
    Symptom(&'a str),
}

impl<'a> Identity<'a> {
    fn new(kind: Option<&'a FailureKind>, symptom: &'a str) -> Self {
        kind.map_or(Self::Symptom(symptom), Self::Kind)
    }
}

impl EarlierViolation {
    pub(crate) fn identity(&self) -> Identity<'_> {
        Identity::new(self.kind.as_ref(), &self.symptom)
    }
}

impl Failure {
    /// The same failure with this kind.
    pub fn with_kind(self, kind: FailureKind) -> Self {
        Self { kind: Some(kind), ..self }
    }

    /// The name of its violation, if a check has found one.
    pub fn violation(&self) -> Option<&str> {
        match &self.kind {
            Some(FailureKind::Violation(name)) => Some(name),
            _ => None,
        }
    }

    /// The line of the panic, or else the first line that the facts name.
    pub fn place(&self) -> Option<&str> {
        let cited = self.facts.iter().find_map(|fact| fact.source.as_deref());
        self.panicked_at.as_deref().or(cited)
    }

    pub(crate) fn identity(&self) -> Identity<'_> {
        Identity::new(self.kind.as_ref(), &self.symptom)
    }

    /// The identity of the earlier violation that caused this failure.
    pub(crate) fn origin_identity(&self) -> Option<Identity<'_>> {
        Some(Identity::new(self.origin_kind.as_ref(), self.origin.as_ref()?))
    }
}
