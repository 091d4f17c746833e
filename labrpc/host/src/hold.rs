//! Holds single messages back, and releases them on command.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;

use crate::delivery::Call;
use crate::message::{CallId, Message};
use crate::state::Shared;
use crate::tap::Cause;

type Predicate = dyn Fn(&Message<'_>) -> bool + Send + Sync;

/// The part of a `Hold` that the network shares: the predicate, and the messages that it has
/// caught.
pub(crate) struct HoldFilter {
    pub(crate) predicate: Box<Predicate>,
    pub(crate) held: Mutex<BTreeMap<CallId, Call>>,
}

impl HoldFilter {
    pub(crate) fn list(&self) -> Vec<Message<'static>> {
        self.held.lock().values().map(|call| call.packet.to_message()).collect()
    }
}

/// How often [`Hold::wait`] checks.
const LOOK_EVERY: Duration = Duration::from_millis(1);

/// Holds back every message that matches a predicate, until the message is released or dropped.
///
/// [`Network::hold`](crate::Network::hold) creates it. The network does not lose or delay a held
/// message, and its caller waits. A released message arrives at once, **whatever the network's
/// settings are at that time**. A request goes to the server that has the destination's name now,
/// if there is one, so it can reach a later incarnation. A reply goes to the caller even if its
/// server is gone. So you can test a packet that was delayed for a long time.
///
/// Dropping the hold ends it: it holds no new messages, and releases the held ones.
pub struct Hold {
    shared: Weak<Shared>,
    filter: Arc<HoldFilter>,
}

impl Hold {
    pub(crate) fn new(shared: &Arc<Shared>, predicate: Box<Predicate>) -> Self {
        let filter = Arc::new(HoldFilter { predicate, held: Mutex::default() });
        shared.filters.write().push(Arc::clone(&filter));
        shared.has_held.store(true, Relaxed);
        Self { shared: Arc::downgrade(shared), filter }
    }

    /// Copies of the messages that are held now, in the order of the calls.
    pub fn list(&self) -> Vec<Message<'static>> {
        self.filter.list()
    }

    /// Waits until `wanted` messages are held, and returns them. `None` if that takes longer than
    /// `limit`. Only for lab threads.
    #[track_caller]
    pub fn wait(&self, wanted: usize, limit: Duration) -> Option<Vec<Message<'static>>> {
        let late = labrt_host::now() + limit;
        loop {
            let messages = self.list();
            if wanted <= messages.len() {
                return Some(messages);
            }
            if late <= labrt_host::now() {
                return None;
            }
            labrt_host::sleep(LOOK_EVERY);
        }
    }

    /// Releases the held message of this call, if there is one. It arrives now.
    pub fn release(&self, call: CallId) {
        if let Some((shared, call)) = self.take(call) {
            shared.release(call);
        }
    }

    /// Drops the held message of this call, if there is one: it never arrives, and the caller gets
    /// no reply.
    pub fn drop_message(&self, call: CallId) {
        if let Some((shared, call)) = self.take(call) {
            shared.show_dropped(Cause::Lost, &call.packet);
        }
    }

    fn take(&self, call: CallId) -> Option<(Arc<Shared>, Call)> {
        let call = self.filter.held.lock().remove(&call)?;
        Some((self.shared.upgrade()?, call))
    }

    /// Releases all held messages, in the order of the calls. The hold goes on with new messages.
    pub fn release_all(&self) {
        let calls = std::mem::take(&mut *self.filter.held.lock());
        // Outside a run, or if this thread is being killed, nothing can arrive any more.
        let possible = labrt_host::clock().is_some() && !std::thread::panicking();
        if possible && let Some(shared) = self.shared.upgrade() {
            calls.into_values().for_each(|call| shared.release(call));
        }
    }
}

impl Drop for Hold {
    fn drop(&mut self) {
        if let Some(shared) = self.shared.upgrade() {
            shared.filters.write().retain(|other| !Arc::ptr_eq(other, &self.filter));
        }
        self.release_all();
    }
}
