//! The server, the clerks and the locks of a Go `kvsrv1`, and the clerks of `kvraft1`.
//!
//! An answer travels as the name of its error, the value, and the version; see `guest/lab/versions.go`.

use std::sync::Arc;

use labapi::{
    NamedLock, PutOutcome, Raft, Versioned, VersionedClerk, VersionedServer, VersionedStore,
};
use labrpc::{ClientEnd, Service};

use super::client::Client;
use super::handle::{Handle, Setup};
use super::raft::Server;
use super::store::{SharedStore, error_of};
use crate::wasm::protocol::{Call, Values};

impl VersionedServer for Server {
    fn make() -> Self {
        Self::new(Call::MakeSingleServer, Setup::default(), Arc::default())
    }

    fn services(&self) -> Vec<Service> {
        Raft::services(self)
    }
}

impl VersionedClerk for Client {
    fn make(server: ClientEnd) -> Self {
        Self::versioned(vec![server])
    }
}

impl Client {
    pub(crate) fn versioned(servers: Vec<ClientEnd>) -> Self {
        Self::clerk(Call::MakeClerk, Setup { peers: servers, ..Setup::default() })
    }

    pub(crate) fn try_get(&self, key: &str) -> Result<Option<Versioned>, WrongError> {
        let mut answer = self.call(Call::VersionedGet, Values::new(&[], [key.into()]));
        Ok(match outcome("Get", answer.take_text(0), &[PutOutcome::Done, PutOutcome::NoKey])? {
            PutOutcome::NoKey => None,
            _ => Some(Versioned {
                value: answer.take_text(1),
                version: answer.number(0).cast_unsigned(),
            }),
        })
    }

    pub(crate) fn try_put(
        &self,
        key: &str,
        value: &str,
        version: u64,
    ) -> Result<PutOutcome, WrongError> {
        use PutOutcome::{Done, Maybe, NoKey, WrongVersion};
        let arguments = Values::new(&[version.cast_signed()], [key.into(), value.into()]);
        let error = self.call(Call::VersionedPut, arguments).take_text(0);
        outcome("Put", error, &[Done, NoKey, WrongVersion, Maybe])
    }
}

impl VersionedStore for Client {
    fn get(&mut self, key: &str) -> Option<Versioned> {
        self.try_get(key).unwrap_or_else(|error| error.end_run())
    }

    fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        self.try_put(key, value, version).unwrap_or_else(|error| error.end_run())
    }
}

/// An error that a clerk's `method` must not return. The types of a Rust submission rule that out.
pub(crate) struct WrongError {
    pub(crate) method: &'static str,
    pub(crate) error: String,
    /// The names of the errors that it may return.
    pub(crate) allowed: String,
}

impl WrongError {
    fn end_run(self) -> ! {
        let Self { method, error, allowed } = self;
        labrt_host::fail(format!(
            "the clerk's `{method}` returns the error {error}\nit must return one of {allowed}"
        ))
    }
}

/// Converts the name of a Go error to one of the `allowed` outcomes.
fn outcome(
    method: &'static str,
    error: String,
    allowed: &[PutOutcome],
) -> Result<PutOutcome, WrongError> {
    let found = allowed.iter().copied().find(|outcome| error_of(*outcome) == error);
    found.ok_or_else(|| {
        let allowed = allowed.iter().copied().map(error_of).collect::<Vec<_>>().join(", ");
        WrongError { method, error, allowed }
    })
}

impl NamedLock for Client {
    fn make(clerk: Box<dyn VersionedStore>, name: &str) -> Self {
        let store = Handle::Store(SharedStore::new(clerk));
        Self::new(Call::MakeLock, |process| {
            Values::new(&[process.add_handles([store])], [name.into()])
        })
    }

    fn acquire(&mut self) {
        self.call(Call::Acquire, Values::default());
    }

    fn release(&mut self) {
        self.call(Call::Release, Values::default());
    }
}
