//! Threads like those of std. Each belongs to the simulated machine of the thread that spawned it.

use std::any::Any;
use std::io;

use labrt_host::Place;
use labrt_host::dispatch::{self, Current};

pub use labrt_host::sleep;
pub use labrt_host::thread::JoinHandle;

/// The result of [`JoinHandle::join`]: the thread's result, or the payload of its panic.
pub type Result<T> = std::result::Result<T, Box<dyn Any + Send + 'static>>;

/// Starts a thread on the caller's machine. It ends when its closure returns, or with its machine.
///
/// In std, a panic is lost if nobody joins the thread. Here it fails the test.
///
/// ```
/// let sum = labrt::thread::spawn(|| 1 + 2);
/// assert_eq!(sum.join().unwrap(), 3);
/// ```
#[track_caller]
pub fn spawn<T: Send + 'static>(f: impl FnOnce() -> T + Send + 'static) -> JoinHandle<T> {
    Builder::new().spawn(f).expect("failed to spawn thread")
}

/// Starts threads with a name, which reports then show.
///
/// ```
/// let ticker = labrt::thread::Builder::new().name("ticker".to_owned()).spawn(|| ()).unwrap();
/// ticker.join().unwrap();
/// ```
#[derive(Debug, Default)]
pub struct Builder {
    name: Option<String>,
}

impl Builder {
    /// A builder for a thread without a name. Reports name such a thread after the place that
    /// spawned it.
    pub fn new() -> Self {
        Self::default()
    }

    /// Gives the thread a name.
    pub fn name(mut self, name: String) -> Self {
        self.name = Some(name);
        self
    }

    /// Starts the thread.
    ///
    /// # Errors
    /// Outside a run, if the system refuses a thread. In a run, a refusal fails the run.
    #[track_caller]
    pub fn spawn<T: Send + 'static>(
        self,
        f: impl FnOnce() -> T + Send + 'static,
    ) -> io::Result<JoinHandle<T>> {
        labrt_host::thread::spawn(self.name, Place::caller(), f)
    }
}

/// Lets other threads run.
#[track_caller]
pub fn yield_now() {
    match dispatch::current() {
        Current::Outside => std::thread::yield_now(),
        Current::Real(thread) => {
            thread.check();
            std::thread::yield_now();
        }
        Current::Virtual(engine) => engine.yield_now(Place::caller()),
    }
}

/// The calling thread.
pub fn current() -> Thread {
    match dispatch::current() {
        Current::Outside => {
            let thread = std::thread::current();
            Thread { id: ThreadId(None), name: thread.name().map(str::to_owned) }
        }
        Current::Real(thread) => {
            Thread { id: ThreadId(Some(thread.ordinal)), name: Some(thread.name.to_string()) }
        }
        Current::Virtual(engine) => {
            Thread { id: ThreadId(Some(engine.current_uid())), name: Some(engine.current_name()) }
        }
    }
}

/// A lab thread's identity, for messages and maps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Thread {
    id: ThreadId,
    name: Option<String>,
}

/// Identifies a lab thread within its run. Outside a run, all threads have the same ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ThreadId(Option<u64>);

impl Thread {
    /// The thread's number.
    pub fn id(&self) -> ThreadId {
        self.id
    }

    /// The thread's name. In a run, a thread without a name is named after the place that spawned
    /// it.
    pub fn name(&self) -> Option<&str> {
        self.name.as_deref()
    }
}
