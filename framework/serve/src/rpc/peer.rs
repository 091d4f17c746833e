//! The caller's side: the transport under a `ClientEnd`.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};

use labrpc::{MethodName, Place, Transport};
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use super::connection::Connection;
use super::frame::FrameError;
use super::lanes::Lanes;
use super::membership::Stranger;
use super::message::{self, Greeting, Opening, Request};
use super::network::Network;
use crate::address::Address;
use crate::limits::{CALL_TIMEOUT, CALLS_MAX, CONNECT_TIMEOUT, FRAME_BYTES_MAX, RPC_IDLE_TIMEOUT};
use crate::output::warn;

/// A failed call takes at least this long. Failures take time in the simulated network too, so
/// correct code may retry without a pause, and would otherwise use up a core here.
const FAILURE_PAUSE: Duration = Duration::from_millis(20);

/// The transport to one server.
pub(crate) struct Peer {
    number: u8,
    address: Address,
    network: Arc<Network>,
    /// The idle connections, each with the time when its last call ended. The newest is last.
    idle: Mutex<Vec<(Greeted, Instant)>>,
    calls: Semaphore,
    lanes: Lanes,
    /// Whether the last attempt to connect timed out, as with a machine that has no power.
    is_silent: AtomicBool,
    /// The permit for the one call that may try to connect to a silent peer. The other calls fail
    /// at once.
    probe: Semaphore,
}

/// A connection that is ready for requests.
struct Greeted {
    connection: Connection,
    /// The revision of the members in its greeting.
    revision: usize,
}

#[derive(Debug, thiserror::Error)]
enum CallError {
    /// The peer is down or cut off, or its link is full. Raft expects that, so nothing is printed.
    #[error("no reply")]
    Lost,
    #[error("its address cannot be found: {0}")]
    UnknownHost(io::Error),
    #[error("{CALLS_MAX} calls to it are under way, and that is the limit")]
    TooManyCalls,
    #[error("it refuses: {}", .0.escape_debug())]
    Refused(String),
    #[error("its answer is not that of a server")]
    NoServer,
    #[error(transparent)]
    Stranger(#[from] Stranger),
    #[error("{0}")]
    Frame(FrameError),
}

impl From<FrameError> for CallError {
    fn from(error: FrameError) -> Self {
        match error {
            FrameError::Io(_) => Self::Lost,
            error => Self::Frame(error),
        }
    }
}

impl Transport for Peer {
    fn call(&self, method: MethodName, args: Vec<u8>, _: Place) -> Option<Vec<u8>> {
        let Self { number, address, .. } = self;
        match self.try_call(method, &args) {
            Ok(reply) => return Some(reply),
            Err(CallError::Lost) => {}
            Err(error) => warn(format_args!("{method} to server {number} at {address}: {error}")),
        }
        labrt::thread::sleep(FAILURE_PAUSE);
        None
    }
}

impl Peer {
    pub(crate) fn new(number: u8, network: Arc<Network>) -> Self {
        Self {
            number,
            address: network.membership.addresses[usize::from(number)].clone(),
            network,
            idle: Mutex::default(),
            calls: Semaphore::new(CALLS_MAX),
            lanes: Lanes::default(),
            is_silent: AtomicBool::new(false),
            probe: Semaphore::new(1),
        }
    }

    fn try_call(&self, method: MethodName, args: &[u8]) -> Result<Vec<u8>, CallError> {
        self.check_network()?;
        let _call = self.calls.try_acquire().map_err(|_| CallError::TooManyCalls)?;
        let _room = self.lanes.enter(method, args.len()).ok_or(CallError::Lost)?;
        let mut greeted = match self.take_idle() {
            Some(greeted) => greeted,
            None => self.connect()?,
        };
        let connection = &mut greeted.connection;
        let sent = connection.send(|to| Request::write(to, method, args)).map_err(CallError::from);
        let reply = sent.and_then(|()| read_reply(connection));
        match reply {
            Ok(_) => self.idle.lock().push((greeted, Instant::now())),
            // If the peer has restarted, each of its old connections would lose another call.
            Err(_) => self.idle.lock().clear(),
        }
        self.check_network()?;
        reply
    }

    fn check_network(&self) -> Result<(), CallError> {
        if self.network.reaches(self.number) { Ok(()) } else { Err(CallError::Lost) }
    }

    /// Takes the most recently used idle connection. First closes those that the peer may be about
    /// to close, and those with an outdated greeting: the peer must hear of every folder that votes.
    fn take_idle(&self) -> Option<Greeted> {
        let revision = self.network.membership.revision();
        let mut idle = self.idle.lock();
        idle.retain(|(greeted, _)| greeted.revision == revision);
        let old_count = idle.partition_point(|(_, since)| since.elapsed() > RPC_IDLE_TIMEOUT / 2);
        idle.drain(..old_count);
        idle.pop().map(|(greeted, _)| greeted)
    }

    fn connect(&self) -> Result<Greeted, CallError> {
        let probe = self.probe.try_acquire();
        if probe.is_err() && self.is_silent.load(Relaxed) {
            return Err(CallError::Lost);
        }
        let began = Instant::now();
        let connection = self.connect_and_greet();
        self.is_silent.store(connection.is_err() && began.elapsed() > CONNECT_TIMEOUT / 2, Relaxed);
        connection
    }

    fn connect_and_greet(&self) -> Result<Greeted, CallError> {
        let connection = Connection::open(&self.address).map_err(CallError::UnknownHost)?;
        let mut connection = connection.ok_or(CallError::Lost)?;
        let Network { me, membership, .. } = &*self.network;
        let greeting = Greeting { from: *me, to: self.number, members: membership.members() };
        let revision = greeting.members.revision();
        connection.send(|to| Opening::Greeting(greeting).write(to))?;
        let members = serde_json::from_slice(&read_reply(&mut connection)?);
        membership.admit(self.number, &members.map_err(|_| CallError::NoServer)?)?;
        connection.set_read_timeout(CALL_TIMEOUT).map_err(FrameError::Io)?;
        Ok(Greeted { connection, revision })
    }
}

fn read_reply(connection: &mut Connection) -> Result<Vec<u8>, CallError> {
    message::decode_answer(connection.receive(FRAME_BYTES_MAX)?).map_err(CallError::Refused)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rpc::tests::{listeners, network, serve_echo};

    #[test]
    fn only_one_call_waits_for_a_silent_peer_until_it_answers_again() {
        let ([own, silent], addresses) = listeners();
        let peer = Peer::new(1, serve_echo(own, network(0, &addresses)));
        assert!(peer.connect().is_err(), "nobody answers the greeting");

        serve_echo(silent, network(1, &addresses));
        let other_call = peer.probe.try_acquire();
        assert!(peer.connect().is_err(), "it does not even try, while another call does");
        drop(other_call);
        assert!((0..60).any(|_| peer.connect().is_ok()), "the next call tries");
        let _other_call = peer.probe.try_acquire();
        assert!(peer.connect().is_ok(), "many calls may connect to a peer that answers");
    }
}
