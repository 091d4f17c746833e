//! Shows other OS threads which lab thread runs, and where it took its last step.
//!
//! The safety net stops a thread and reads its stack. Without the net, the watchdog has only this.

use std::panic::Location;
use std::ptr;
use std::sync::Arc;
use std::sync::atomic::{AtomicPtr, AtomicU32, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use parking_lot::Mutex;

use super::task::{Name, Task};
use super::task_id::NOBODY;
use crate::domain::Domain;
use crate::place::{Place, SourceLine};
use crate::thread_report::place_name;

/// The latest step of a run. Only the OS thread of the run writes it, so its fields are consistent
/// with each other while that thread is stuck.
pub(crate) struct LastStep {
    running: AtomicU32,
    /// The place of the step, in Rust code (`location`) or in a guest (`line`). At most one of the
    /// two is not null.
    location: AtomicPtr<Location<'static>>,
    line: AtomicPtr<SourceLine>,
    nanos: AtomicU64,
    /// The name, the domain and the origin of each task, by its index.
    tasks: Mutex<Vec<(Name, Arc<Domain>, Place)>>,
}

/// The lab thread that is running.
pub(crate) struct Running {
    pub(crate) name: String,
    pub(crate) machine: Option<String>,
    pub(crate) spawned_at: Place,
    /// `None` if it has not called labrt yet.
    pub(crate) last_call: Option<Place>,
}

impl LastStep {
    pub(crate) fn new() -> Self {
        Self {
            running: AtomicU32::new(NOBODY),
            location: AtomicPtr::default(),
            line: AtomicPtr::default(),
            nanos: AtomicU64::new(0),
            tasks: Mutex::default(),
        }
    }

    /// Records a new task. Its `index` is either a reused one or the next one.
    pub(crate) fn record_task(&self, index: u32, task: &Task) {
        let identity = (task.name.clone(), task.domain.clone(), task.spawned_at);
        let mut tasks = self.tasks.lock();
        match tasks.get_mut(index as usize) {
            Some(slot) => *slot = identity,
            None => tasks.push(identity),
        }
    }

    pub(crate) fn record_step(&self, running: u32, place: Place, nanos: u64) {
        self.running.store(running, Relaxed);
        let (location, line) = match place {
            Place::Rust(location) => (ptr::from_ref(location), ptr::null()),
            Place::Guest(line) => (ptr::null(), ptr::from_ref(line)),
        };
        self.location.store(location.cast_mut(), Relaxed);
        self.line.store(line.cast_mut(), Relaxed);
        self.nanos.store(nanos, Relaxed);
    }

    /// Records that the scheduler loop is running again, and no task is.
    pub(crate) fn record_end_of_turn(&self) {
        self.running.store(NOBODY, Relaxed);
    }

    pub(crate) fn time(&self) -> Duration {
        Duration::from_nanos(self.nanos.load(Relaxed))
    }

    pub(crate) fn running(&self) -> Option<Running> {
        let index = self.running.load(Relaxed) as usize;
        let (name, domain, spawned_at) = self.tasks.lock().get(index)?.clone();
        // SAFETY: each pointer is null, or `record_step` made it of a `Place`, which lives forever.
        let (location, line) =
            unsafe { (self.location.load(Relaxed).as_ref(), self.line.load(Relaxed).as_ref()) };
        let place = location.map(Place::Rust).or(line.map(Place::Guest))?;
        Some(Running {
            name: name.map_or_else(|| place_name(spawned_at), String::from),
            machine: domain.machine.clone(),
            spawned_at,
            last_call: (place != spawned_at).then_some(place),
        })
    }
}
