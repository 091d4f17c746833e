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

/// All clients of a run share a process, as in MIT's tests. Many take their IDs from a global counter.
fn process_of_clients() -> Arc<Process> {
    static OF_RUN: Mutex<(u64, Weak<Process>)> = Mutex::new((0, Weak::new()));
    let existing = || {
        let (run, process) = &*OF_RUN.lock();
        if *run == engine().id { process.upgrade() } else { None }
    };
    existing().unwrap_or_else(|| {
        let new = Process::boot(Arc::default());
        // Another client may have been faster, if an `init` takes a lock.
        let process = existing().unwrap_or(new);
        *OF_RUN.lock() = (engine().id, Arc::downgrade(&process));
        process
    })
}

impl Client {
    pub(super) fn clerk(constructor: Call, setup: Setup) -> Self {
        Self::new(constructor, |process| Values::new(&setup.into_numbers(process), []))
    }

    /// The first of the `arguments` is the number of its first handle.
    pub(super) fn new(constructor: Call, arguments: impl FnOnce(&Process) -> Values) -> Self {
        // A server's clerk of the controller must crash with it.
        let process = Process::of_caller().unwrap_or_else(process_of_clients);
        let arguments = arguments(&process);
        // Some clerks take the current microsecond as their ID.
        labrt_host::sleep(Duration::from_micros(5 * (1 + arguments.number(0) as u64 % 199)));
        let number = process.call(constructor, arguments).number(0);
        Self { process, number }
    }

    pub(super) fn call(&self, method: Call, mut arguments: Values) -> Values {
        arguments.numbers.insert(0, self.number);
        let results = self.process.call(method, arguments);
        // Each call has a new thread here. For a clerk's own mutex, they are all the same goroutine.
        self.process.forget_users_of_mutexes();
        results
    }
}
