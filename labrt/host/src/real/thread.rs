//! Lab threads under the real clock.

use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;

use parking_lot::Mutex;
use rand::SeedableRng;
use rand::rngs::ChaCha8Rng;

use super::run::RealRun;
use crate::Place;
use crate::domain::Domain;
use crate::kill;
use crate::operation::Operation;
use crate::panics::PanicRecord;
use crate::run_error::{RunError, RunErrorKind};
use crate::thread_report::{ThreadReport, WaitReport};

/// A lab thread under the real clock. It is not `Sync`: only its own OS thread uses it.
pub struct RealThread {
    /// The thread's run.
    pub run: Arc<RealRun>,
    /// The machine of the thread, or the domain of the threads that belong to no machine.
    pub(crate) domain: Arc<Domain>,
    /// The thread's name.
    pub name: Cow<'static, str>,
    /// The thread's number in its run, in order of creation.
    pub ordinal: u64,
    pub(super) report: Arc<Mutex<ThreadReport>>,
    rng: RefCell<Option<Box<ChaCha8Rng>>>,
    /// The panics that may be unwinding the thread, oldest first.
    pub(super) panics: RefCell<Vec<PanicRecord>>,
    /// Whether a kill has unwound the thread at least once.
    pub(super) dying: Cell<bool>,
    /// Whether the thread is inside [`undisturbed`](Self::undisturbed).
    pub(super) is_undisturbed: Cell<bool>,
}

impl RealThread {
    pub(super) fn new(
        run: Arc<RealRun>,
        domain: Arc<Domain>,
        name: Cow<'static, str>,
        ordinal: u64,
        spawned_at: Place,
    ) -> Self {
        let report = ThreadReport {
            number: ordinal,
            name: name.to_string(),
            machine: domain.machine.clone(),
            spawned_at,
            holds: Vec::new(),
            waits: None,
        };
        Self {
            report: Arc::new(Mutex::new(report)),
            run,
            domain,
            name,
            ordinal,
            rng: RefCell::new(None),
            panics: RefCell::default(),
            dying: Cell::new(false),
            is_undisturbed: Cell::new(false),
        }
    }

    /// Every labrt call begins with this. It unwinds the thread if its machine has crashed or its
    /// run is over. A thread that is already unwinding goes on: see [`RealThread::is_inert`].
    #[inline(always)]
    pub fn check(&self) {
        if self.domain.is_dead() {
            self.check_slow();
        }
    }

    #[cold]
    fn check_slow(&self) {
        if !std::thread::panicking() {
            self.dying.set(true);
            kill::die();
        }
    }

    /// Whether the thread is dead and only runs its destructors. Then its operations must not
    /// affect living threads, and must not wait.
    #[inline(always)]
    pub fn is_inert(&self) -> bool {
        self.domain.is_dead() && std::thread::panicking()
    }

    /// A failure of this thread at this moment.
    pub(crate) fn failure(&self, kind: RunErrorKind, message: String) -> RunError {
        RunError {
            thread: Some(self.name.to_string()),
            machine: self.domain.machine.clone(),
            at: self.run.now(),
            ..RunError::without_thread(kind, message)
        }
    }

    /// Lends the thread's random numbers, which depend on the run's seed and the thread's number.
    pub fn with_rng<R>(&self, f: impl FnOnce(&mut ChaCha8Rng) -> R) -> R {
        let mut rng = self.rng.borrow_mut();
        f(rng.get_or_insert_with(|| {
            let mut rng = ChaCha8Rng::seed_from_u64(self.run.config.seed);
            rng.set_stream(self.ordinal);
            Box::new(rng)
        }))
    }

    /// Runs lab code on behalf of the host, such as a `Debug` for `watch!`. If that code would
    /// wait, or if it panics, it ends there with the answer `false`, and the run goes on.
    pub(crate) fn undisturbed(&self, f: impl FnOnce() -> bool) -> bool {
        let before = self.is_undisturbed.replace(true);
        let answer = catch_unwind(AssertUnwindSafe(f));
        self.is_undisturbed.set(before);
        answer.unwrap_or(false)
    }

    /// Makes reports show that the thread waits at `place`, until the returned guard is dropped.
    /// Inside `undisturbed`, this unwinds instead.
    pub fn show_wait(&self, operation: Operation, place: Place) -> impl Sized {
        if self.is_undisturbed.get() && !std::thread::panicking() {
            resume_unwind(Box::new(()));
        }
        let since = self.run.now();
        let wait = WaitReport { operation, place, since, needs: None, needs_threads: Vec::new() };
        self.report.lock().waits = Some(wait);
        scopeguard::guard((), |()| self.report.lock().waits = None)
    }

    /// [`before_wait`](Self::before_wait), and then [`show_wait`](Self::show_wait).
    pub(crate) fn begin_wait(&self, operation: Operation, place: Place) -> impl Sized {
        self.before_wait();
        self.show_wait(operation, place)
    }

    /// Called before each wait. Checks for a kill, and forgets the panics that the program has
    /// caught: a thread that has panicked and is not unwinding must have caught its panic.
    pub(crate) fn before_wait(&self) {
        self.check();
        if !self.panics.borrow().is_empty() && !std::thread::panicking() {
            self.panics.borrow_mut().clear();
            self.run.forget_panic(self.ordinal);
        }
    }
}
