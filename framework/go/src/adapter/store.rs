//! The battery's key/value store, as the clerk of a Go lock.

use std::sync::Arc;
use std::time::Duration;

use labapi::{PutOutcome, Versioned, VersionedStore};
use parking_lot::Mutex;

use crate::wasm::protocol::Values;

const POLL_INTERVAL: Duration = Duration::from_millis(1);

/// The name of the course's constant for this outcome.
pub(super) fn error_of(outcome: PutOutcome) -> &'static str {
    match outcome {
        PutOutcome::Done => "OK",
        PutOutcome::NoKey => "ErrNoKey",
        PutOutcome::WrongVersion => "ErrVersion",
        PutOutcome::Maybe => "ErrMaybe",
    }
}

/// A store that the goroutines of one lock share. The store takes one operation at a time, so the
/// slot is `None` while a goroutine uses it.
#[derive(Clone)]
pub(super) struct SharedStore(Arc<Mutex<Option<Box<dyn VersionedStore>>>>);

impl SharedStore {
    pub(super) fn new(store: Box<dyn VersionedStore>) -> Self {
        Self(Arc::new(Mutex::new(Some(store))))
    }

    /// Performs a put if the request has a version, and a get otherwise.
    pub(super) fn call(&self, mut request: Values) -> Values {
        let mut store = self.take();
        let key = escape(&request.take_bytes(0));
        let answer = if let [version] = request.numbers[..] {
            let outcome = store.put(&key, &escape(&request.take_bytes(1)), version.cast_unsigned());
            Values::new(&[], [error_of(outcome).into()])
        } else if let Some(Versioned { value, version }) = store.get(&key) {
            Values::new(
                &[version.cast_signed()],
                [error_of(PutOutcome::Done).into(), unescape(&value)],
            )
        } else {
            Values::new(&[], [error_of(PutOutcome::NoKey).into()])
        };
        *self.0.lock() = Some(store);
        answer
    }

    /// Waits until the store is free, and takes it. This polls, because reports would attribute a
    /// `labrt` lock or channel to the solution.
    fn take(&self) -> Box<dyn VersionedStore> {
        loop {
            if let Some(store) = self.0.lock().take() {
                return store;
            }
            labrt_host::sleep(POLL_INTERVAL);
        }
    }
}

/// Converts each byte to one character. A lock may use random bytes as its ID, but the store takes
/// only text.
fn escape(bytes: &[u8]) -> String {
    bytes.iter().copied().map(char::from).collect()
}

fn unescape(text: &str) -> Vec<u8> {
    text.chars().map(|character| character as u8).collect()
}
