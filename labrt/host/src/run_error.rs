//! Errors, which end a run, and warnings, which don't: their types, and the texts that people
//! read.

use std::fmt;
use std::time::Duration;

use crate::Place;
use crate::operation::Operation;
use crate::seconds::Seconds;
use crate::thread_report::{ThreadReport, machine_suffix};

/// Why a run ended before its main function returned.
///
/// `Display` gives the whole message, one fact a line: what broke, where, when, and what every lab
/// thread was doing.
#[derive(Clone, Debug, Default)]
pub struct RunError {
    /// The kind of failure.
    pub kind: RunErrorKind,
    /// The lab thread that caused it, if one did.
    pub thread: Option<String>,
    /// The machine of that thread, if it has one.
    pub machine: Option<String>,
    /// When, since the start of the run.
    pub at: Duration,
    /// The details: a panic's message, the threads of a deadlock, or a limit and the value that
    /// reached it.
    pub message: String,
    /// Every live thread at that moment, with the locks that it held and its wait. Empty if that is
    /// not known.
    pub threads: Vec<ThreadReport>,
    /// The stack frames of the thread that caused it, one a line, if they are known.
    pub backtrace: Option<String>,
}

/// The kinds of [`RunError`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum RunErrorKind {
    /// A lab thread panicked.
    Panic,
    /// Threads wait for each other in a cycle: none of them can ever go on.
    DeadlockCycle,
    /// No thread can run, and no timer is pending.
    NobodyCanRun,
    /// A wait under a held lock (rule L4), under [`crate::LockWatch::Strict`].
    WaitUnderLock,
    /// A lab thread used up its stack.
    StackOverflow,
    /// A lab thread computed, or waited outside labrt, for too long without a scheduling point.
    Stuck,
    /// The run reached `Limits::steps`.
    StepLimit,
    /// The run reached `Limits::virtual_time`.
    VirtualTimeLimit,
    /// The run reached `Limits::wall`. The cause may be a slow machine, not the submission.
    WallLimit,
    /// The run reached `Limits::live_threads`, or the system refused another stack.
    TooManyThreads,
    /// A lab thread started an OS thread without labrt.
    ForeignThread,
    /// The host ended the run with [`crate::fail`].
    #[default]
    Host,
}

impl RunErrorKind {
    /// A short description of the kind. The message begins with it.
    pub fn title(self) -> &'static str {
        match self {
            Self::Panic => "a lab thread panicked",
            Self::DeadlockCycle => "deadlock: threads wait for each other in a cycle",
            Self::NobodyCanRun => "deadlock: no thread can run and no timer is pending",
            Self::WaitUnderLock => "rule L4: a thread waits while it holds a lock",
            Self::StackOverflow => "stack overflow",
            Self::Stuck => "a lab thread reaches no scheduling point",
            Self::StepLimit => "step limit reached",
            Self::VirtualTimeLimit => "virtual time limit reached",
            Self::WallLimit => "wall time limit reached",
            Self::TooManyThreads => "too many live threads",
            Self::ForeignThread => "an OS thread was started from a lab thread",
            Self::Host => "the run was ended",
        }
    }
}

impl RunError {
    /// A failure that no thread caused.
    pub(crate) fn without_thread(kind: RunErrorKind, message: String) -> Self {
        Self { kind, message, ..Self::default() }
    }
}

impl fmt::Display for RunError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.kind.title())?;
        if let Some(thread) = &self.thread {
            write!(f, ", thread '{thread}'")?;
        }
        writeln!(f, "{}, at {}", machine_suffix(&self.machine), Seconds(self.at))?;
        for line in self.message.lines() {
            writeln!(f, "  {line}")?;
        }
        if !self.threads.is_empty() {
            writeln!(f, "threads")?;
            for thread in &self.threads {
                write!(f, "{thread}")?;
            }
        }
        if let Some(backtrace) = &self.backtrace {
            writeln!(f, "backtrace")?;
            for line in backtrace.lines() {
                writeln!(f, "  {line}")?;
            }
        }
        Ok(())
    }
}

/// Something suspicious that did not end the run. If it happens again at the same places, it is
/// only counted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuntimeWarning {
    /// The kind of warning, with its facts.
    pub kind: WarningKind,
    /// The first thread that caused it.
    pub thread: String,
    /// The machine of that thread, if it has one.
    pub machine: Option<String>,
    /// When it first happened, since the start of the run.
    pub at: Duration,
    /// How many times it happened.
    pub count: u64,
    /// Whether it is a wait under a lock that no other thread ever wanted.
    pub is_harmless: bool,
}

/// The kinds of [`RuntimeWarning`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WarningKind {
    /// Rule L4: a wait under a held lock.
    WaitUnderLock {
        /// The operation that waited.
        operation: Operation,
        /// Where it waited.
        waits_at: Place,
        /// Where the lock was taken.
        locked_at: Place,
    },
    /// Rules S2, C4: the condition of a waiting thread has come true, and nobody notified the
    /// thread.
    ForgottenNotify {
        /// Where the thread waits.
        waits_at: Place,
        /// Where the lock was taken under which the condition came true.
        changed_at: Place,
        /// When that lock was released.
        since: Duration,
    },
    /// A lab thread called a `std` function that does not use the lab's time.
    ForeignCall {
        /// The call.
        call: &'static str,
        /// The call that lab code should use instead.
        instead: &'static str,
        /// Where, as `file:line`: the innermost frame outside std and the framework.
        place: String,
    },
    /// A loop polls without a wait.
    BusyLoop {
        /// A line of the loop.
        place: Place,
    },
}

/// Prints what happened, without the rule ID.
impl fmt::Display for WarningKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::WaitUnderLock { operation, waits_at, locked_at } => {
                let waits = operation.verb_at(*waits_at);
                write!(f, "{waits} at {waits_at} while it holds the lock taken at {locked_at}")
            }
            Self::ForgottenNotify { waits_at, changed_at, since } => write!(
                f,
                "the condition of the Condvar wait at {waits_at} came true under the lock taken at {changed_at}, released at {}, and nobody notified the waiting thread",
                Seconds(*since)
            ),
            Self::BusyLoop { place } => {
                write!(f, "the loop at {place} is busy: it goes on without a sleep or a wait")
            }
            Self::ForeignCall { call, instead, place } => {
                write!(f, "{call} at {place}: use {instead}")
            }
        }
    }
}

impl fmt::Display for RuntimeWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            WarningKind::WaitUnderLock { .. } => write!(f, "rule L4: ")?,
            WarningKind::ForgottenNotify { .. } => write!(f, "rule S2: ")?,
            WarningKind::ForeignCall { .. } | WarningKind::BusyLoop { .. } => {}
        }
        write!(f, "{} (thread '{}'", self.kind, self.thread)?;
        write!(f, "{}, at {}", machine_suffix(&self.machine), Seconds(self.at))?;
        if self.count > 1 {
            write!(f, ", {} times", self.count)?;
        }
        write!(f, ")")
    }
}
