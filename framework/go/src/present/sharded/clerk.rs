//! A clerk of the solution, whose operations go into the notes.

use std::sync::Arc;

use lab_history::KvInput;
use lab_rules::{Breach, Moment, Violation, seconds};
use labapi::{PutOutcome, Versioned, VersionedStore};
use labrt_host::now;

use super::links::Links;
use super::service::Service;
use crate::adapter::{Client, WrongError};

pub(super) struct Clerk {
    clerk: Client,
    client: usize,
    links: Arc<Links>,
    service: Service,
}

impl Clerk {
    /// Makes the clerk of `client`, on that client's machine.
    pub(super) fn new(service: Service, client: usize, links: Arc<Links>) -> Self {
        Self { clerk: Client::sharded(links.clone()), client, links, service }
    }

    fn operate<T>(
        &self,
        input: &KvInput,
        operation: impl FnOnce(&Client) -> Result<T, WrongError>,
    ) -> T {
        let Self { client, ref service, .. } = *self;
        let called = now();
        self.links.begin_operation();
        service.notes.shards.begin_operation(client, input);
        let result = operation(&self.clerk);
        service.notes.shards.end_operation(client);
        service.notes.record().end_operation(client, &input.key, called);
        result.unwrap_or_else(|WrongError { method, error, allowed }| {
            let violation = Violation::new(
                Breach::CLERK_RETURNS_ERROR,
                format!("`{method}` of client {client} to return one of {allowed}"),
                format!(
                    "it returned {error} for the key `{}`, after {}",
                    input.key,
                    seconds(now() - called)
                ),
            )
            .recalling([Moment::Client(client, called)]);
            let explained =
                service.notes.record().explain_error(&violation, client, &input.key, called);
            service.fail_with(violation, explained)
        })
    }
}

impl VersionedStore for Clerk {
    fn get(&mut self, key: &str) -> Option<Versioned> {
        self.operate(&KvInput::get(key), |clerk| clerk.try_get(key))
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        self.operate(&KvInput::put(key, value), |clerk| clerk.try_put(key, value, version))
    }
}
