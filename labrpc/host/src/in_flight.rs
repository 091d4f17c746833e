//! The calls whose handlers are running. If a reply can no longer arrive, its call fails.
//!
//! The classic network (Go's labrpc) checks each of them every 100 ms: is the end still enabled,
//! and does the same server still have the name? If not, the call fails, although its handler goes
//! on. This network only checks when a setting changes. Then each affected call gets one event, at
//! the time of the classic network's next check.

use std::sync::Arc;
use std::time::Duration;

use labrt_host::oneshot::Completer;

use crate::message::CallId;
use crate::registry::{EndId, Registry};
use crate::server::Server;

/// How often the classic network checks.
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// A call whose handler runs.
pub(crate) struct Entry {
    pub(crate) call: CallId,
    pub(crate) completer: Completer<Vec<u8>>,
    pub(crate) end: EndId,
    pub(crate) server: Arc<Server>,
    /// When the handler began.
    pub(crate) began: Duration,
}

impl Entry {
    /// Whether the reply can no longer reach the caller, or another server has taken the place of
    /// the called one.
    pub(crate) fn is_dead(&self, registry: &Registry) -> bool {
        let end = registry.get_end(self.end);
        let server = registry.server(end.destination);
        let is_same = server.is_some_and(|server| Arc::ptr_eq(server, &self.server));
        !end.enabled || end.revoked || !is_same
    }
}

/// The time of the first check after `now`, for a call whose handler began at `began`.
pub(crate) fn first_look_after(began: Duration, now: Duration) -> Duration {
    let looks = now.saturating_sub(began).as_nanos() / LOOK_EVERY.as_nanos() + 1;
    began + LOOK_EVERY * u32::try_from(looks).unwrap_or(u32::MAX)
}

/// Removes a call. There are only a few, so a linear search is the fastest.
pub(crate) fn remove(calls: &mut Vec<Entry>, is_wanted: impl Fn(&Entry) -> bool) -> Option<Entry> {
    let position = calls.iter().rposition(is_wanted)?;
    Some(calls.swap_remove(position))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn next_look(began_ms: u64, now_ms: u64) -> u64 {
        let next = first_look_after(Duration::from_millis(began_ms), Duration::from_millis(now_ms));
        next.as_millis() as u64
    }

    #[test]
    fn checks_happen_at_multiples_of_100_ms_after_the_beginning() {
        assert_eq!(next_look(7, 7), 107, "the first check is after 100 ms, not at once");
        assert_eq!(next_look(7, 106), 107);
        assert_eq!(next_look(7, 107), 207, "the check at this moment happened before the change");
        assert_eq!(next_look(7, 1_000_006), 1_000_007);
    }
}
