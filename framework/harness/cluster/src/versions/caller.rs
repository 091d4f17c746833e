//! Runs the code of a client on its machine, and limits the time of each call.

use lab_rules::{Breach, Violation, seconds};
use labrt::channel::{Receiver, unbounded};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::{Machine, now};

use super::clients::{Clients, Wait};
use crate::core::events::{ClientRequest, Event};

/// The time limit of an operation that no fault delays.
const UNHINDERED_LIMIT: Duration = Duration::from_secs(5);

/// A client's machine, with its clerk or its lock.
pub struct Caller<T> {
    /// The number by which failure messages and the history name the client.
    pub number: usize,
    pub(crate) clients: Clients,
    machine: Machine,
    /// `None` only during a call.
    handle: Option<T>,
}

impl<T: Send + 'static> Caller<T> {
    /// Lets `make` create the handle of the new client `number`. If `make` hangs, the test fails
    /// with `breach`.
    pub fn new(
        clients: &Clients,
        (number, machine): (usize, Machine),
        breach: Breach,
        make: impl FnOnce() -> T + Send + 'static,
    ) -> Self {
        let mut caller = Self { number, clients: clients.clone(), machine, handle: None };
        caller.handle = Some(caller.on_machine("`make`".to_owned(), breach, make));
        caller
    }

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

    /// Runs an operation that is neither a get nor a put. The picture shows it as `request`, with
    /// the text that `describe` makes of its result.
    pub fn call_and_show<R: Send + 'static>(
        &mut self,
        request: String,
        what: String,
        breach: Breach,
        operation: impl FnOnce(&mut T) -> R + Send + 'static,
        describe: impl FnOnce(&R) -> String,
    ) -> R {
        let world = self.clients.world.clone();
        world.referee.emit(|| Event::Calls(self.number, ClientRequest::Other(request)));
        let result = self.call(what, breach, operation);
        world.referee.emit(|| Event::Returns(self.number, describe(&result)));
        result
    }

    fn on_machine<R: Send + 'static>(
        &self,
        what: String,
        breach: Breach,
        body: impl FnOnce() -> R + Send + 'static,
    ) -> R {
        let Clients { world, waits, is_replicated, .. } = &self.clients;
        if *is_replicated {
            world.referee.attempts.lock().begin(self.number, self.machine.id(), now());
        }
        waits.lock().insert(self.number, Wait { since: now(), what, breach });
        let result = self.machine.call("operation", body).expect("nobody crashes a client");
        waits.lock().remove(&self.number);
        result
    }
}

/// An operation that runs while the scenario goes on.
pub struct Pending<T> {
    done: Receiver<T>,
    /// The number of its client.
    pub client: usize,
    what: String,
    breach: Breach,
    clients: Clients,
}

impl<T: Send + 'static> Pending<T> {
    /// Starts `operation` of `client`. `what` names it in failure messages. If it hangs, the test
    /// fails with `breach`.
    #[doc(hidden)]
    pub fn start(
        clients: Clients,
        client: usize,
        what: &str,
        breach: Breach,
        operation: impl FnOnce() -> T + Send + 'static,
    ) -> Self {
        let (sender, done) = unbounded();
        thread::spawn(move || drop(sender.send(operation())));
        Self { done, client, what: format!("{what} of client {client}"), breach, clients }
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
            self.clients.world.fail_after(UNHINDERED_LIMIT, breach, expected, "it still waits")
        })
    }

    /// Like `end`, for any number of calls. Each may take `limit`, counted from now at the earliest.
    pub fn finish(self, limit: Duration, why: &str) -> T {
        self.wait(limit, why).unwrap_or_else(|hangs| self.clients.world.fail_for_wait(*hangs))
    }

    /// Like `finish`, but returns the violation.
    pub fn wait(&self, limit: Duration, why: &str) -> Result<T, Box<Violation>> {
        let began = now();
        let wait = || self.clients.waits.lock().get(&self.client).cloned();
        let deadline = |wait: &Wait| wait.since.max(began) + limit;
        loop {
            let left = wait().map_or(limit, |it| deadline(&it).saturating_sub(now()));
            if let Ok(result) = self.done.recv_timeout(left) {
                return Ok(result);
            }
            if let Some(wait) = wait().filter(|it| deadline(it) <= now()) {
                return Err(Box::new(self.violation(&wait, limit, why)));
            }
        }
    }

    /// The violation if the client's current call has already taken longer than `limit`.
    pub fn lateness(&self, limit: Duration, why: &str) -> Option<Violation> {
        let wait = self.clients.waits.lock().get(&self.client).cloned()?;
        (wait.since + limit < now()).then(|| self.violation(&wait, limit, why))
    }

    fn violation(&self, wait: &Wait, limit: Duration, why: &str) -> Violation {
        let expected = format!("{} to end in under {}: {why}", self.what, seconds(limit));
        wait.violation(self.client, expected).within(limit)
    }
}
