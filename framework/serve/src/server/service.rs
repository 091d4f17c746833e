//! Calls the students' server and clerks for HTTP requests, on lab threads and with a time limit.

use std::sync::Arc;
use std::time::Duration;

use kvraft::Clerk;
use labapi::{KvClerk as _, State};
use labrt::rand::SliceRandom;
use parking_lot::Mutex;
use tokio::sync::{Semaphore, oneshot};
use tokio::time::{Instant, timeout_at};

use super::incarnation::Server;
use super::surroundings::Surroundings;
use crate::inside::shortened;
use crate::limits::CLERKS_MAX;

/// How many threads may wait in `state`. They pile up if the Raft is in a deadlock.
const STATE_CALLS_MAX: usize = 8;

#[derive(Debug)]
pub(super) enum Operation {
    Get,
    Put(String),
    Append(String),
}

impl Operation {
    fn describe(&self, key: &str) -> Vec<String> {
        let quoted = |text: &str| format!("\"{}\"", shortened(text));
        match self {
            Self::Get => vec!["get".to_owned(), quoted(key)],
            Self::Put(value) => vec!["put".to_owned(), quoted(key), quoted(value)],
            Self::Append(value) => vec!["append".to_owned(), quoted(key), quoted(value)],
        }
    }
}

/// Why a call of the students' code has no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unanswered {
    /// Earlier calls occupied all threads until the timeout, so this call never began.
    NotBegun,
    /// The call is still running. A clerk cannot be stopped, so it keeps retrying.
    TimedOut,
    /// Some thread has panicked, and the server is ending.
    Panicked,
}

pub(super) struct Service {
    server: Arc<Server>,
    pub(super) surroundings: Arc<Surroundings>,
    pub(super) timeout: Duration,
    /// Clerks are reused, because the servers remember each clerk forever (rule K6).
    idle_clerks: Mutex<Vec<Clerk>>,
    operations: Arc<Semaphore>,
    state_calls: Arc<Semaphore>,
}

impl Service {
    pub(super) fn new(
        server: Arc<Server>,
        surroundings: Arc<Surroundings>,
        timeout: Duration,
    ) -> Self {
        Self {
            server,
            surroundings,
            timeout,
            idle_clerks: Mutex::default(),
            operations: Arc::new(Semaphore::new(CLERKS_MAX)),
            state_calls: Arc::new(Semaphore::new(STATE_CALLS_MAX)),
        }
    }

    pub(super) async fn state(self: &Arc<Self>) -> Result<State, Unanswered> {
        let service = Arc::clone(self);
        self.on_lab_thread("status", &self.state_calls, move || service.server.state()).await
    }

    /// Does an operation with a clerk. Returns the value that a get has read.
    pub(super) async fn operate(
        self: &Arc<Self>,
        key: String,
        operation: Operation,
    ) -> Result<Option<String>, Unanswered> {
        let service = Arc::clone(self);
        let operate = move || service.recorded(&key, &operation);
        self.on_lab_thread("clerk", &self.operations, operate).await
    }

    /// Does `write` only if a read finds a value, and returns whether it did. No operation deletes a
    /// key, so the key still exists at the write.
    pub(super) async fn write_if_present(
        self: &Arc<Self>,
        key: String,
        write: Operation,
    ) -> Result<bool, Unanswered> {
        let service = Arc::clone(self);
        let operate = move || {
            let read = service.recorded(&key, &Operation::Get);
            let is_present = read.is_some_and(|value| !value.is_empty());
            if is_present {
                service.recorded(&key, &write);
            }
            is_present
        };
        self.on_lab_thread("clerk", &self.operations, operate).await
    }

    fn recorded(&self, key: &str, operation: &Operation) -> Option<String> {
        let operate = || self.with_clerk(key, operation);
        match &self.surroundings.recorder {
            Some(recorder) => recorder.operates(operation.describe(key), operate),
            None => operate(),
        }
    }

    fn with_clerk(&self, key: &str, operation: &Operation) -> Option<String> {
        let mut clerk = self.take_clerk();
        let mut read = None;
        match operation {
            Operation::Get => read = Some(clerk.get(key)),
            Operation::Put(value) => clerk.put(key, value),
            Operation::Append(value) => clerk.append(key, value),
        }
        self.idle_clerks.lock().push(clerk);
        read
    }

    fn take_clerk(&self) -> Clerk {
        let idle = self.idle_clerks.lock().pop();
        idle.unwrap_or_else(|| {
            let mut ends = self.surroundings.ends();
            ends.shuffle(&mut labrt::rand::rng()); // as `KvClerk::make` says
            Clerk::make(ends)
        })
    }

    /// Runs `call` on a labrt thread, which holds one of the `permits` until `call` returns. The
    /// result is held back until all saves are on the disk, because it goes to a client.
    async fn on_lab_thread<T: Send + 'static>(
        &self,
        name: &str,
        permits: &Arc<Semaphore>,
        call: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Unanswered> {
        let deadline = Instant::now() + self.timeout;
        let Ok(Ok(permit)) = timeout_at(deadline, Arc::clone(permits).acquire_owned()).await else {
            return Err(Unanswered::NotBegun);
        };
        let (sender, result) = oneshot::channel();
        let saves = Arc::clone(&self.surroundings.saves);
        let thread = labrt::thread::Builder::new().name(name.to_owned()).spawn(move || {
            let result = call();
            saves.wait_for_disk();
            let _ = sender.send(result);
            drop(permit);
        });
        thread.map_err(|_| Unanswered::NotBegun)?;
        let result = timeout_at(deadline, result).await.map_err(|_| Unanswered::TimedOut)?;
        result.map_err(|_| Unanswered::Panicked)
    }
}
