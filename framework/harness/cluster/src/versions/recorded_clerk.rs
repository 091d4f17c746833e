//! Wraps a clerk, to record its operations and their messages in the `ClientLog`.

use lab_history::versions::{Answer, Request};
use lab_rules::v_versions::check_maybe;
use labapi::{PutOutcome, Versioned, VersionedStore};

use super::clients::Clients;
use crate::core::events::{ClientRequest, Event};

/// A clerk whose operations go into the history and into the picture.
pub(crate) struct RecordedClerk {
    clerk: Box<dyn VersionedStore>,
    client: usize,
    clients: Clients,
}

impl Clients {
    pub(crate) fn recorded(&self, client: usize, clerk: Box<dyn VersionedStore>) -> RecordedClerk {
        RecordedClerk { clerk, client, clients: self.clone() }
    }
}

impl RecordedClerk {
    fn record<T: Clone>(
        &mut self,
        key: &str,
        request: Request,
        operate: impl FnOnce(&mut dyn VersionedStore) -> T,
        as_answer: fn(T) -> Answer,
    ) -> T {
        let Self { clerk, client, clients: Clients { world, log, is_replicated, .. } } = self;
        world.referee.emit(|| {
            Event::Calls(*client, ClientRequest::Versioned(key.to_owned(), request.clone()))
        });
        let (number, known) = log.lock().begin(*client, key, request);
        let result = operate(&mut **clerk);
        let answer = as_answer(result.clone());
        world.referee.emit(|| Event::Returns(*client, answer.to_string()));
        let (operation, delivery) = log.lock().end(number, known, answer);
        if !*is_replicated {
            world.check(check_maybe(&operation, delivery));
        }
        result
    }
}

impl VersionedStore for RecordedClerk {
    fn get(&mut self, key: &str) -> Option<Versioned> {
        self.record(key, Request::Get, |clerk| clerk.get(key), Answer::Found)
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        let request = Request::Put { value: value.to_owned(), version };
        self.record(key, request, |clerk| clerk.put(key, value, version), Answer::Outcome)
    }
}
