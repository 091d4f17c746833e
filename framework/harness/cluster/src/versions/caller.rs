//! Runs the code of a client on its machine, and limits the time of each call.

use lab_rules::{Breach, seconds};
use labrt::channel::{Receiver, unbounded};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Machine, now};

use super::recorded_clerk::RecordedClerk;
use crate::kvsrv::cluster::{SingleServer, Wait};

/// The time limit of every operation.
const LIMIT: Duration = Duration::from_secs(30);
/// The time limit of an operation that no fault delays.
const UNHINDERED_LIMIT: Duration = Duration::from_secs(5);

/// A client's machine, with its clerk or its lock.
pub(crate) struct Caller<T> {
    pub(crate) number: usize,
    pub(crate) server: SingleServer,
    machine: Machine,
    /// `None` only during a call.
    handle: Option<T>,
}

impl SingleServer {
    /// Adds a client. `make` turns the client's clerk into its handle. If `make` hangs, the test
    /// fails with `breach`.
    pub(crate) fn add_caller<T: Send + 'static>(
        &self,
        breach: Breach,
        make: impl FnOnce(RecordedClerk) -> T + Send + 'static,
    ) -> Caller<T> {
        let (number, machine) = self.add_client();
        let name = format!("client {number} -> {}", self.name(0));
        let end = self.network().make_end_on(&machine, &name, self.name(0));
        self.network().enable(&name, true);
        let server = self.clone();
        let make = move || {
            let clerk = server.shared.kind.make_clerk(end);
            make(RecordedClerk { clerk, client: number, server })
        };
        let mut caller = Caller { number, server: self.clone(), machine, handle: None };
        caller.handle = Some(caller.on_machine("`make`".to_owned(), breach, make));
        caller
    }

    /// Ends the test when a call has waited for too long. Never returns.
    pub(crate) fn watch_waits(&self) {
        loop {
            thread::sleep(Duration::from_secs(1));
            let waits = self.shared.kind.waits.lock().clone();
            let longest = waits.into_iter().min_by_key(|(_, wait)| wait.since);
            if let Some((client, Wait { since, what, breach })) = longest
                && since + LIMIT < now()
            {
                let expected = format!("every operation to end in under {}", seconds(LIMIT));
                let seen =
                    format!("client {client} has waited since {} for {what}", seconds(since));
                self.fail_after(LIMIT, breach, expected, seen);
            }
        }
    }
}

impl<T: Send + 'static> Caller<T> {
    /// Runs `operation` with the handle, and waits for it. If it hangs, the test fails with
    /// `breach`.
    pub(crate) fn call<R: Send + 'static>(
        &mut self,
        what: String,
        breach: Breach,
        operation: impl FnOnce(&mut T) -> R + Send + 'static,
    ) -> R {
        let mut handle = self.handle.take().expect("a client does one operation at a time");
        let (result, handle) = self.on_machine(what, breach, || (operation(&mut handle), handle));
        self.handle = Some(handle);
        result
    }

    fn on_machine<R: Send + 'static>(
        &self,
        what: String,
        breach: Breach,
        body: impl FnOnce() -> R + Send + 'static,
    ) -> R {
        let waits = &self.server.shared.kind.waits;
        waits.lock().insert(self.number, Wait { since: now(), what, breach });
        let result = self.machine.call("operation", body).expect("nobody crashes a client");
        waits.lock().remove(&self.number);
        result
    }
}

/// An operation that runs while the scenario goes on.
pub struct Pending<T> {
    done: Receiver<T>,
    what: String,
    breach: Breach,
    server: SingleServer,
}

impl<T: Send + 'static> Pending<T> {
    /// Starts `operation`. `what` names it in failure messages. If it hangs, the test fails with
    /// `breach`.
    pub(crate) fn start(
        server: SingleServer,
        what: String,
        breach: Breach,
        operation: impl FnOnce() -> T + Send + 'static,
    ) -> Self {
        let (sender, done) = unbounded();
        thread::spawn(move || drop(sender.send(operation())));
        Self { done, what, breach, server }
    }

    /// Whether the operation has ended.
    pub fn is_done(&self) -> bool {
        !self.done.is_empty()
    }

    /// Waits for the result. Call it when nothing hinders the operation any more. `why` explains
    /// that in the failure message.
    pub fn end(self, why: &str) -> T {
        let breach = self.breach;
        self.end_or(breach, why)
    }

    /// Like `end`, but reports a hang as `breach`.
    pub fn end_or(self, breach: Breach, why: &str) -> T {
        self.done.recv_timeout(UNHINDERED_LIMIT).unwrap_or_else(|_| {
            let limit = seconds(UNHINDERED_LIMIT);
            let expected = format!("{} to end in under {limit}: {why}", self.what);
            self.server.fail_after(UNHINDERED_LIMIT, breach, expected, "it still waits")
        })
    }
}
