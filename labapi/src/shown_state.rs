//! Makes the state of a server visible in the report and the picture of a failure.

use std::fmt::Debug;

use labrt::sync::{Arc, Mutex, RwLock};
use labrt_host::{Place, watch};

/// Shows the state under a lock of `server` in the report and the picture of a failure: which fields
/// each step has changed, and at which line.
///
/// Call it once for each lock, before the server's threads start. The state needs `Debug`. It is
/// formatted only while the battery replays a failed run, and no verdict depends on it.
///
/// ```
/// use labrt::sync::{Arc, Mutex};
///
/// #[derive(Debug)]
/// struct State {
///     current_term: u64,
/// }
///
/// struct Server {
///     state: Mutex<State>,
/// }
///
/// let server = Arc::new(Server { state: Mutex::new(State { current_term: 0 }) });
/// labapi::extensions::show_state(&server, |server| &server.state);
/// ```
#[track_caller]
pub fn show_state<S: 'static, L: StateLock + 'static>(server: &Arc<S>, lock: fn(&S) -> &L) {
    watch::show_state(server, move |server, read| lock(server).try_lend(read), Place::caller());
}

/// A lock that [`show_state`] can read: a `Mutex` or an `RwLock` of labrt, or an `Arc` of one.
pub trait StateLock: sealed::Lend {}

impl<L: sealed::Lend> StateLock for L {}

mod sealed {
    pub trait Lend {
        type State: std::fmt::Debug + 'static;

        /// Calls `read` if the lock is free.
        fn try_lend(&self, read: &mut dyn FnMut(&Self::State));
    }
}

use sealed::Lend;

impl<T: Debug + 'static> Lend for Mutex<T> {
    type State = T;

    fn try_lend(&self, read: &mut dyn FnMut(&T)) {
        if let Some(state) = self.try_lock() {
            read(&state);
        }
    }
}

impl<T: Debug + 'static> Lend for RwLock<T> {
    type State = T;

    fn try_lend(&self, read: &mut dyn FnMut(&T)) {
        // Not `try_read`, which fails while a writer is waiting, even if the lock is free.
        if let Some(state) = self.try_write() {
            read(&state);
        }
    }
}

impl<L: Lend> Lend for Arc<L> {
    type State = L::State;

    fn try_lend(&self, read: &mut dyn FnMut(&L::State)) {
        L::try_lend(self, read);
    }
}
