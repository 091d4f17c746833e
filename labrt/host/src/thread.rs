//! Threads for the host side. Student code uses `labrt::thread`.

use std::any::Any;
use std::borrow::Cow;
use std::fmt;
use std::io;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::Place;
use crate::dispatch::{Current, OUTSIDE, current};
use crate::domain::Domain;
use crate::engine::lifecycle::TaskHandle;
use crate::engine::task::Name;
use crate::oneshot::{Completion, oneshot};
use crate::operation::Operation;
use crate::real;
use crate::thread_report::place_name;

/// Lets its owner wait for a thread. If it is dropped, the thread goes on.
pub struct JoinHandle<T> {
    thread: Thread,
    result: Arc<Mutex<Option<T>>>,
}

/// A thread without its result type, so that the code that starts and ends threads is compiled only
/// once.
enum Thread {
    Outside(std::thread::JoinHandle<()>),
    Real(Completion<std::thread::Result<()>>),
    Virtual(TaskHandle),
}

/// Starts a lab thread on the caller's machine. Outside a run, starts a thread of std.
///
/// # Errors
/// Outside a run, if the system refuses a thread. In a run, a refusal fails the run.
pub fn spawn<T: Send + 'static>(
    name: Option<String>,
    place: Place,
    body: impl FnOnce() -> T + Send + 'static,
) -> io::Result<JoinHandle<T>> {
    let (body, result) = keeping_result(move || {
        crate::wait::stall(place);
        body()
    });
    Ok(JoinHandle { thread: start_here(name, place, body)?, result })
}

fn start_here(name: Option<String>, place: Place, body: Body) -> io::Result<Thread> {
    let domain = match current() {
        Current::Outside => {
            let mut builder = std::thread::Builder::new();
            if let Some(name) = name {
                builder = builder.name(name);
            }
            return builder.spawn(body).map(Thread::Outside);
        }
        Current::Real(thread) => thread.domain.clone(),
        Current::Virtual(engine) => engine.current_domain(),
    };
    Ok(start(&domain, name.map(Cow::from), place, body))
}

/// Starts a lab thread on a machine of the current run.
pub(crate) fn spawn_on<T: Send + 'static>(
    domain: &Arc<Domain>,
    name: Name,
    place: Place,
    body: impl FnOnce() -> T + Send + 'static,
) -> JoinHandle<T> {
    let (body, result) = keeping_result(body);
    JoinHandle { thread: start(domain, name, place, body), result }
}

type Body = Box<dyn FnOnce() + Send>;

/// Wraps `body` in a closure that returns nothing. Returns that closure, and the slot in which it
/// stores the result.
pub(crate) fn keeping_result<T: Send + 'static>(
    body: impl FnOnce() -> T + Send + 'static,
) -> (Body, Arc<Mutex<Option<T>>>) {
    let result = Arc::new(Mutex::new(None));
    let slot = result.clone();
    (Box::new(move || keep(body(), slot)), result)
}

/// Stores a thread's result. Not inlined, so that it is compiled once for each type of result, and
/// not for each closure.
#[inline(never)]
fn keep<T>(value: T, slot: Arc<Mutex<Option<T>>>) {
    // Nobody gets the result of a killed thread.
    if crate::wait::is_alive() {
        *slot.lock() = Some(value);
    }
}

fn start(domain: &Arc<Domain>, name: Name, place: Place, body: Body) -> Thread {
    crate::wait::point(place);
    match current() {
        Current::Outside => panic!("{OUTSIDE}"),
        Current::Real(thread) => {
            let name = name.unwrap_or_else(|| place_name(place).into());
            let (completer, completion) = oneshot();
            real::launch(&thread.run, domain, name, place, body, |result| {
                completer.complete(result)
            });
            Thread::Real(completion)
        }
        Current::Virtual(engine) => {
            Thread::Virtual(engine.spawn(domain.clone(), name, place, body))
        }
    }
}

impl<T: Send + 'static> JoinHandle<T> {
    /// Waits for the thread's end and returns its result.
    ///
    /// # Errors
    /// If the thread panicked, or if its machine crashed first.
    #[track_caller]
    pub fn join(self) -> Result<T, Box<dyn Any + Send>> {
        self.wait(Operation::Join, Place::caller())
    }

    /// Like [`JoinHandle::join`]. Reports show this wait as `operation` at `place`.
    pub(crate) fn wait(self, operation: Operation, place: Place) -> Result<T, Box<dyn Any + Send>> {
        self.thread.wait(operation, place)?;
        let result = self.result.lock().take();
        result.ok_or_else(|| Box::new("it ended without a result") as _)
    }

    /// Whether the thread has ended, so that `join` would not wait.
    pub fn is_finished(&self) -> bool {
        match (&self.thread, current()) {
            (Thread::Outside(thread), _) => thread.is_finished(),
            (Thread::Real(thread), _) => thread.is_over(),
            (Thread::Virtual(task), Current::Virtual(engine)) => engine.is_finished(task),
            (Thread::Virtual(_), _) => true,
        }
    }
}

impl Thread {
    fn wait(self, operation: Operation, place: Place) -> std::thread::Result<()> {
        match (self, current()) {
            (Thread::Outside(thread), _) => thread.join(),
            (Thread::Real(thread), Current::Real(_)) => {
                let result = thread.wait(operation, place);
                result.unwrap_or_else(|| Err(Box::new("it never began, or the caller is dead")))
            }
            (Thread::Virtual(task), Current::Virtual(engine)) => {
                engine.join(&task, operation, place);
                Ok(())
            }
            _ => Err(Box::new("a thread of a run that is over")),
        }
    }
}

impl<T> fmt::Debug for JoinHandle<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad("JoinHandle { .. }")
    }
}
