//! Describes a lab thread: what it holds, and what it waits for.

use std::fmt;
use std::time::Duration;

use crate::Place;
use crate::operation::Operation;
use crate::seconds::Seconds;

/// The state of one live lab thread at one moment.
#[derive(Clone, Debug)]
pub struct ThreadReport {
    /// A number that no other thread of the run has.
    pub number: u64,
    /// The thread's name.
    pub name: String,
    /// The machine's name, if the thread belongs to one.
    pub machine: Option<String>,
    /// Where it was spawned.
    pub spawned_at: Place,
    /// Where the thread took each lock that it holds, in that order. Empty under the real clock.
    pub holds: Vec<Place>,
    /// The thread's wait, if it waits.
    pub waits: Option<WaitReport>,
}

/// A lab thread's wait.
#[derive(Clone, Debug)]
pub struct WaitReport {
    /// The operation.
    pub operation: Operation,
    /// Where it waits.
    pub place: Place,
    /// When the wait began, since the start of the run.
    pub since: Duration,
    /// A description of the thread that must act first: the holder of the lock, a writer that waits
    /// for it, or the thread that is joined.
    pub needs: Option<String>,
    /// The numbers of these threads.
    pub needs_threads: Vec<u64>,
}

impl WaitReport {
    /// The wait as a verb: "waits for the Mutex".
    pub fn verb(&self) -> &'static str {
        self.operation.verb_at(self.place)
    }
}

/// The name of a thread without a name in reports: the place that spawned it.
pub(crate) fn place_name(place: Place) -> String {
    let file = place.file();
    let file = file.rsplit(['/', '\\']).next().unwrap_or(file);
    format!("{file}:{}", place.line())
}

/// The text ` of machine 'NAME'`, which follows the name of a thread. Empty without a machine.
pub(crate) fn machine_suffix(machine: &Option<String>) -> String {
    machine.as_ref().map_or(String::new(), |machine| format!(" of machine '{machine}'"))
}

impl fmt::Display for ThreadReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "  '{}'{}", self.name, machine_suffix(&self.machine))?;
        match &self.waits {
            Some(wait) if wait.operation == Operation::Ended => {
                write!(f, " {} at {}", wait.verb(), Seconds(wait.since))?;
            }
            Some(wait) => {
                write!(f, " {} at {} since {}", wait.verb(), wait.place, Seconds(wait.since))?;
                if let Some(needs) = &wait.needs {
                    write!(f, ", {needs}")?;
                }
            }
            None => write!(f, " can run")?,
        }
        for place in &self.holds {
            write!(f, "; holds the lock taken at {place}")?;
        }
        writeln!(f, " (spawned at {})", self.spawned_at)
    }
}
