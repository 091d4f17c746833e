//! The limits of sizes, numbers and times. `docs/real-cluster.md` states each.

use std::time::Duration;

pub(crate) const SERVERS_MAX: u8 = 9;

pub(crate) const KEY_BYTES_MAX: usize = 1 << 10;
/// The body of one `PUT` or `POST`.
pub(crate) const VALUE_BYTES_MAX: usize = 64 << 10;
/// The first line and the headers of an HTTP request.
pub(crate) const HEAD_BYTES_MAX: usize = 16 << 10;
/// A header has at least three bytes, so only the size of the head limits their number.
pub(crate) const HEADERS_MAX: usize = HEAD_BYTES_MAX / 3;
pub(crate) const HTTP_CONNECTIONS_MAX: usize = 256;
/// How long an HTTP client may take to send the head of its next request, and then the body.
pub(crate) const HTTP_READ_TIMEOUT: Duration = Duration::from_secs(10);
/// A clerk does one operation at a time, so this also limits the operations in flight.
pub(crate) const CLERKS_MAX: usize = 64;

/// The largest size of the data that `cargo xtask bench serve` tests.
pub(crate) const DATA_BYTES_ADVISED: usize = 16 << 20;

/// The size of a request or a reply between servers. A snapshot must fit into one frame.
pub(crate) const FRAME_BYTES_MAX: usize = 64 << 20;
/// The connections that a server accepts from all its peers together.
pub(crate) const RPC_CONNECTIONS_MAX: usize = 1024;
/// The number of calls in flight to one peer. Each has a connection of its own.
pub(crate) const CALLS_MAX: usize = 256;
/// The total size of one method's requests in flight to one peer (a *lane*). A single request may
/// be larger.
pub(crate) const LANE_BYTES_MAX: usize = 1 << 20;
/// A request of at most this size does not count towards its lane, so heartbeats and votes always
/// pass.
pub(crate) const SMALL_REQUEST_BYTES: usize = 4 << 10;
/// A request waits for room in its lane until this long after another request last entered or left.
pub(crate) const LANE_TIMEOUT: Duration = Duration::from_millis(250);
/// A larger request does not wait for room. It is a further copy of a snapshot, which would stay in memory
/// twice while it waits: as a value and as bytes.
pub(crate) const WAITING_REQUEST_BYTES_MAX: usize = 4 << 20;
/// The timeout for connecting to a peer, and then again for the reply to the greeting.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// A call fails if its peer is silent for this long. A clerk can then try two dead servers of five
/// before its HTTP request times out.
pub(crate) const CALL_TIMEOUT: Duration = Duration::from_secs(2);
/// A server closes a peer's connection after this long without a request.
pub(crate) const RPC_IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// Raises the process's limit of open files. Many systems start with fewer than the connections
/// above need. If the system refuses, some connections fail, but the server keeps running.
pub(crate) fn allow_more_open_files() {
    #[cfg(unix)]
    {
        use rustix::process::{Resource, getrlimit, setrlimit};

        const WANTED: u64 = 8192;
        let mut limit = getrlimit(Resource::Nofile);
        if limit.current.is_some_and(|current| current < WANTED) {
            limit.current = Some(limit.maximum.map_or(WANTED, |maximum| maximum.min(WANTED)));
            let _ = setrlimit(Resource::Nofile, limit);
        }
    }
}
