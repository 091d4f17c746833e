//! Collects a server's log, operations and watched variables from all its threads.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_messages::{Reply, Request};
use labrt_host::watch;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use super::command::shortened;
use super::log::Log;
use super::operations::{OperationView, Operations};

const VARIABLE_CHARS_MAX: usize = 200;

/// The answer to `GET /inside`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Inside {
    pub(crate) log: Log,
    operations: Vec<OperationView>,
    variables: BTreeMap<String, String>,
}

impl Inside {
    /// Forgets everything that ends with the server's process.
    pub(crate) fn keep_only_log(&mut self) {
        self.operations.clear();
        self.variables.clear();
    }
}

#[derive(Debug, Default)]
pub(crate) struct Recorder {
    log: Mutex<Log>,
    operations: Mutex<Operations>,
    variables: Mutex<BTreeMap<String, String>>,
}

impl Recorder {
    /// Continues `log`, which is from the server's last process, and listens to `watch!`.
    pub(crate) fn start(mut log: Log, snapshot_bytes: usize) -> Arc<Self> {
        log.restarts(snapshot_bytes);
        let recorder = Arc::new(Self { log: Mutex::new(log), ..Self::default() });
        let viewer = Arc::clone(&recorder);
        watch::view_variables(VARIABLE_CHARS_MAX, move |name, value| {
            viewer.variables.lock().insert(watch::name_of_row(name).to_owned(), value);
        });
        recorder
    }

    pub(crate) fn sends(&self, method: &str, args: &[u8]) {
        let request = Request::read(method, args);
        self.log.lock().sends(&request);
    }

    /// Runs `handle`, and records the request before it and the reply after it.
    pub(crate) fn handles<E>(
        &self,
        method: &str,
        args: &[u8],
        handle: impl FnOnce() -> Result<Vec<u8>, E>,
    ) -> Result<Vec<u8>, E> {
        let request = Request::read(method, args);
        self.log.lock().receives(&request);
        handle().inspect(|reply| self.log.lock().answers(&request, Reply::read(reply)))
    }

    pub(crate) fn saves_snapshot(&self, bytes: usize) {
        self.log.lock().saves_snapshot(bytes);
    }

    /// Runs `operate`, and shows it as an operation in flight meanwhile. `operate` returns the
    /// value of a read.
    pub(crate) fn operates(
        &self,
        words: Vec<String>,
        operate: impl FnOnce() -> Option<String>,
    ) -> Option<String> {
        let number = self.operations.lock().begin(words);
        let read = operate();
        let result = read.as_deref().map(|value| format!("read \"{}\"", shortened(value)));
        self.operations.lock().end(number, result.unwrap_or_else(|| "done".to_owned()));
        read
    }

    pub(crate) fn inside(&self) -> Inside {
        let log = self.log.lock().clone();
        let operations = self.operations.lock().views();
        Inside { log, operations, variables: self.variables.lock().clone() }
    }
}
