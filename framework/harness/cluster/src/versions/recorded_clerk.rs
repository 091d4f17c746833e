//! Wraps a clerk, to record its operations and their messages in the `ClientLog`.

use std::sync::Arc;

use lab_history::versions::{Answer, Request};
use lab_rules::v_versions::check_maybe;
use labapi::{PutOutcome, Versioned, VersionedStore};

use crate::core::events::{ClientRequest, Event};
use crate::kvsrv::cluster::SingleServer;

impl SingleServer {
    pub(crate) fn record_messages(&self) {
        // A weak reference avoids a cycle: the group owns the network, and the network owns the
        // tap.
        let shared = Arc::downgrade(&self.shared);
        self.tap(move |stage, envelope| {
            if let (Some(shared), Some(client)) = (shared.upgrade(), envelope.client()) {
                shared.kind.log.lock().see(client, stage, envelope.message);
            }
        });
    }
}

/// A clerk whose operations go into the history and into the picture.
pub(crate) struct RecordedClerk {
    pub(crate) clerk: Box<dyn VersionedStore>,
    pub(crate) client: usize,
    pub(crate) server: SingleServer,
}

impl RecordedClerk {
    fn record<T: Clone>(
        &mut self,
        key: &str,
        request: Request,
        operate: impl FnOnce(&mut dyn VersionedStore) -> T,
        as_answer: fn(T) -> Answer,
    ) -> T {
        let Self { clerk, client, server } = self;
        server.referee().emit(|| {
            Event::Calls(*client, ClientRequest::Versioned(key.to_owned(), request.clone()))
        });
        let (number, known) = server.shared.kind.log.lock().begin(*client, key, request);
        let result = operate(&mut **clerk);
        let answer = as_answer(result.clone());
        server.referee().emit(|| Event::Returns(*client, answer.to_string()));
        let (operation, delivery) = server.shared.kind.log.lock().end(number, known, answer);
        server.check(check_maybe(&operation, delivery));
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
