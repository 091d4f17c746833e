//! A Go clerk of any service, or a lock.

use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;

use super::handle::Setup;
use super::process::{Process, engine};
use crate::wasm::protocol::{Call, Values};

pub(crate) struct Client {
    process: Arc<Process>,
    number: i64,
}

/// Returns the process that all clients of a run share, as in MIT's tests. Many clerks take their
/// IDs from a global counter, which would repeat in separate processes.
fn process_of_clients() -> Arc<Process> {
    static SHARED_BY_RUN: Mutex<(u64, Weak<Process>)> = Mutex::new((0, Weak::new()));
    let existing = || {
        let (run, process) = &*SHARED_BY_RUN.lock();
        if *run == engine().id { process.upgrade() } else { None }
    };
    existing().unwrap_or_else(|| {
        let new = Process::boot(Arc::default());
        // If a Go `init` function takes a lock, another client may have booted a process meanwhile.
        let process = existing().unwrap_or(new);
        *SHARED_BY_RUN.lock() = (engine().id, Arc::downgrade(&process));
        process
    })
}

impl Client {
    pub(super) fn clerk(constructor: Call, setup: Setup) -> Self {
        Self::new(constructor, |process| Values::new(&setup.into_numbers(process), []))
    }

    /// Creates a client with `constructor`. The first number in `arguments` must be that of the
    /// client's first handle.
    pub(super) fn new(constructor: Call, arguments: impl FnOnce(&Process) -> Values) -> Self {
        // A server's own clerk runs in that server's process, so that both crash together.
        let process = Process::for_caller().unwrap_or_else(process_of_clients);
        let arguments = arguments(&process);
        // Some clerks take the current microsecond as their ID, so the delay differs between
        // clients.
        labrt_host::sleep(Duration::from_micros(5 * (1 + arguments.number(0) as u64 % 199)));
        let number = process.call(constructor, arguments).number(0);
        Self { process, number }
    }

    pub(super) fn call(&self, method: Call, mut arguments: Values) -> Values {
        arguments.numbers.insert(0, self.number);
        let results = self.process.call(method, arguments);
        // Each call runs on a new thread here, but a clerk's own mutex must treat all these threads
        // as one goroutine.
        self.process.forget_users_of_mutexes();
        results
    }
}
