//! A fake store for the tests of a lock. Students get this file, so it must not solve part 1A.
//!
//! All clients share the store's memory, and no answer crosses the network. An operation only sends
//! a *ticket* with its number there and back. So a test's network faults decide when the operation
//! takes effect, and when the store injects `Maybe`.

use std::collections::BTreeMap;
use std::sync::Arc;

use lab_history::versions::{Answer, Request, outcome_of};
use labapi::{PutOutcome, Versioned, VersionedServer, VersionedStore};
use labrpc::{ClientEnd, Service};
use labrt::thread;
use labrt::time::Duration;
use parking_lot::Mutex;

/// The number of an operation, and its description for the picture.
type Ticket = (u64, String);

labrpc::service! {
    /// Tells the store that the ticket of an operation has arrived.
    trait Arrivals {
        /// The ticket of a get.
        fn get(&self, ticket: Ticket) -> ();
        /// The ticket of a put.
        fn put(&self, ticket: Ticket) -> ();
    }
    /// Sends tickets.
    client Link;
}

/// The name of the method for the ticket of a put.
pub(super) const PUT: &str = "put";
/// The time after which a lost ticket is sent again.
const PAUSE: Duration = Duration::from_millis(50);

/// The fake store. Clones are the same store.
#[derive(Clone, Default)]
pub(super) struct FakeStore(Arc<Mutex<Model>>);

#[derive(Default)]
struct Model {
    /// All values that each key has had.
    writes: BTreeMap<String, Vec<String>>,
    /// The operations that have not returned, by number.
    open: BTreeMap<u64, Operation>,
    next_number: u64,
}

struct Operation {
    key: String,
    request: Request,
    /// `None` until its ticket has arrived.
    answer: Option<Answer>,
    /// The outcomes that the client will not learn, because a ticket was lost.
    hidden: &'static [PutOutcome],
}

impl Model {
    fn begin(&mut self, key: &str, request: Request) -> Ticket {
        let ticket = (self.next_number, request.describe(key));
        self.next_number += 1;
        let operation = Operation { key: key.to_owned(), request, answer: None, hidden: &[] };
        self.open.insert(ticket.0, operation);
        ticket
    }

    fn arrive(&mut self, number: u64) {
        // A test may repeat the ticket of an operation that has returned.
        let Some(Operation { key, request, answer, .. }) = self.open.get_mut(&number) else {
            return;
        };
        let writes = self.writes.entry(key.clone()).or_default();
        let count = writes.len() as u64;
        match request {
            Request::Get => {
                let last = writes.last().cloned().map(|value| Versioned { value, version: count });
                *answer = Some(Answer::Found(last));
            }
            Request::Put { .. } if answer.is_some() => {}
            Request::Put { value, version } => {
                let outcome = outcome_of(*version, count);
                writes.extend((outcome == PutOutcome::Done).then(|| value.clone()));
                *answer = Some(Answer::Outcome(outcome));
            }
        }
    }

    fn lose(&mut self, number: u64) {
        let operation = self.open.get_mut(&number).expect("its client still waits");
        operation.hidden = match operation.answer {
            None => &[PutOutcome::WrongVersion],
            Some(_) => &[PutOutcome::WrongVersion, PutOutcome::Done],
        };
    }

    fn end(&mut self, number: u64) -> Answer {
        let Operation { answer, hidden, .. } = self.open.remove(&number).expect("it is open");
        match answer.expect("the ticket has come back") {
            Answer::Outcome(it) if hidden.contains(&it) => Answer::Outcome(PutOutcome::Maybe),
            answer => answer,
        }
    }
}

impl Arrivals for FakeStore {
    fn get(&self, (number, _): Ticket) {
        self.0.lock().arrive(number);
    }

    fn put(&self, (number, _): Ticket) {
        self.0.lock().arrive(number);
    }
}

impl VersionedServer for FakeStore {
    fn make() -> Self {
        Self::default()
    }

    fn services(&self) -> Vec<Service> {
        vec![Arc::new(self.clone()).into_service()]
    }
}

impl FakeStore {
    /// The handle of the client that has this `end` to the store's machine.
    pub(super) fn handle(&self, end: ClientEnd) -> Box<dyn VersionedStore> {
        Box::new(Handle { store: self.clone(), link: Link::new(end) })
    }
}

struct Handle {
    store: FakeStore,
    link: Link,
}

impl Handle {
    fn operate(&self, key: &str, request: Request) -> Answer {
        let send = if request == Request::Get { Link::get } else { Link::put };
        let ticket = self.store.0.lock().begin(key, request);
        while send(&self.link, &ticket).is_err() {
            self.store.0.lock().lose(ticket.0);
            thread::sleep(PAUSE);
        }
        self.store.0.lock().end(ticket.0)
    }
}

impl VersionedStore for Handle {
    fn get(&mut self, key: &str) -> Option<Versioned> {
        match self.operate(key, Request::Get) {
            Answer::Found(found) => found,
            Answer::Outcome(_) => unreachable!("only a put has an outcome"),
        }
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        match self.operate(key, Request::Put { value: value.to_owned(), version }) {
            Answer::Outcome(outcome) => outcome,
            Answer::Found(_) => unreachable!("only a get finds a value"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ARRIVE: fn(&mut Model, u64) = Model::arrive;
    const LOSE: fn(&mut Model, u64) = Model::lose;

    /// The outcome of a put to a key of version 1 after these steps, and the key's version then.
    fn put(version: u64, steps: &[fn(&mut Model, u64)]) -> (Answer, usize) {
        let writes = BTreeMap::from([("k".to_owned(), vec!["old".to_owned()])]);
        let mut model = Model { writes, ..Model::default() };
        let (number, _) = model.begin("k", Request::Put { value: "new".to_owned(), version });
        steps.iter().for_each(|step| step(&mut model, number));
        let answer = model.end(number);
        model.arrive(number);
        (answer, model.writes["k"].len())
    }

    #[test]
    fn maybe_is_injected_only_where_a_correct_clerk_would_be_in_doubt() {
        use PutOutcome::{Done, Maybe, WrongVersion};
        for (version, steps, outcome, version_after) in [
            (1, &[ARRIVE][..], Done, 2),
            (1, &[ARRIVE, ARRIVE], Done, 2),
            (1, &[LOSE, ARRIVE], Done, 2),
            (1, &[ARRIVE, LOSE, ARRIVE], Maybe, 2),
            (0, &[ARRIVE], WrongVersion, 1),
            (0, &[LOSE, ARRIVE], Maybe, 1),
            (0, &[ARRIVE, LOSE, ARRIVE], Maybe, 1),
        ] {
            assert_eq!(put(version, steps), (Answer::Outcome(outcome), version_after));
        }
    }
}
