//! The watchdog's thread, and the list of the runs that it looks at.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, OnceLock};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex};

use super::examiner::{Examiner, Suspicion};
use super::inactivity::{Inactivity, Look};
use super::os_thread::OsThread;
use crate::engine::own_work::framework;
use crate::engine::pulse::Pulse;

const LOOK_EVERY: Duration = Duration::from_millis(50);

struct Run {
    pulse: Arc<Pulse>,
    thread: OsThread,
    examiner: Box<dyn Examiner>,
    inactivity: Mutex<Inactivity>,
}

static RUNS: Mutex<Vec<Arc<Run>>> = Mutex::new(Vec::new());
static CHANGED: Condvar = Condvar::new();

/// The watchdog's thread, which never ends. The first call starts it. `None` if the system refused.
pub(crate) fn thread() -> Option<&'static JoinHandle<()>> {
    static THREAD: OnceLock<Option<JoinHandle<()>>> = OnceLock::new();
    let watch_forever = || {
        loop {
            // A panic in here must not end the watchdog.
            let _ = catch_unwind(AssertUnwindSafe(look_at_all));
        }
    };
    let builder = || std::thread::Builder::new().name("lab-watchdog".to_owned());
    THREAD.get_or_init(|| builder().spawn(watch_forever).ok()).as_ref()
}

/// Watches the run on the calling OS thread, until the returned guard is dropped.
pub(crate) fn watch(
    pulse: Arc<Pulse>,
    stuck: Duration,
    examiner: Box<dyn Examiner>,
) -> Option<impl Sized> {
    let inactivity = Mutex::new(Inactivity::new(stuck, examiner.counted_waits()));
    let run = Arc::new(Run { pulse, thread: OsThread::current()?, examiner, inactivity });
    framework(|| {
        RUNS.lock().push(run.clone());
        CHANGED.notify_one();
    });
    Some(scopeguard::guard(run, |run| {
        framework(|| RUNS.lock().retain(|other| !Arc::ptr_eq(other, &run)));
    }))
}

fn look_at_all() {
    let looked_at = Instant::now();
    std::thread::sleep(LOOK_EVERY);
    let mut runs = RUNS.lock();
    CHANGED.wait_while(&mut runs, |runs| runs.is_empty());
    // Examining a run can block, so copy the list: new runs must be able to register meanwhile.
    let watched = runs.clone();
    drop(runs);
    // Cap the time: whatever kept the watchdog from running may have stopped the other threads too.
    let passed = looked_at.elapsed().min(2 * LOOK_EVERY);
    for run in watched {
        if let Some(suspicion) = run.look(passed) {
            run.examiner.examine(suspicion);
        }
    }
}

impl Run {
    fn look(&self, passed: Duration) -> Option<Suspicion> {
        if self.examiner.has_overflowed() {
            return Some(Suspicion::Overflowed);
        }
        if self.pulse.is_excused() {
            return None;
        }
        let waits = self.thread.is_asleep() && !self.examiner.may_be_printing();
        let slept = if waits { passed } else { Duration::ZERO };
        let look = Look { pulse: self.pulse.count(), cpu_time: self.thread.cpu_time()?, slept };
        self.inactivity.lock().add(look)
    }
}
