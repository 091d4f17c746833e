//! The handler's side: accepts connections, and passes their requests to the server's services.

use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Semaphore;

use super::connection::Connection;
use super::frame::FrameError;
use super::handler::{Handler, Unanswered};
use super::membership::Stranger;
use super::message::{self, Greeting, Opening, Request};
use super::network::Network;
use crate::limits::{CALL_TIMEOUT, FRAME_BYTES_MAX, RPC_CONNECTIONS_MAX, RPC_IDLE_TIMEOUT};
use crate::output::warn;

/// Why the server closes a connection. None of these stops the server.
#[derive(Debug, thiserror::Error)]
enum Refusal {
    #[error("this server has {RPC_CONNECTIONS_MAX} connections, and that is the limit")]
    TooManyConnections,
    #[error("this port is for the servers of the cluster; clients use the address of --http")]
    NoPeer,
    #[error("the two servers run different releases; all must run the same code")]
    OtherVersion,
    #[error(
        "the call is for server {to} of {their_count}, and this is server {me} of {our_count}; \
         --peers must have the same order everywhere"
    )]
    OtherServer { to: u8, their_count: usize, me: u8, our_count: usize },
    #[error(transparent)]
    Stranger(#[from] Stranger),
    #[error(transparent)]
    Request(#[from] Unanswered),
    #[error(transparent)]
    Frame(#[from] FrameError),
}

/// Answers calls forever. Each connection has a thread, and stays with the handler that is `current`
/// when it begins.
pub(crate) fn answer_calls<H: Handler>(
    listener: &TcpListener,
    network: &Arc<Network>,
    current: impl Fn() -> Arc<H>,
) {
    let connections = Arc::new(Semaphore::new(RPC_CONNECTIONS_MAX));
    loop {
        let (stream, from) = match listener.accept() {
            Ok(accepted) => accepted,
            Err(error) => {
                warn(format_args!("cannot accept a connection of a peer: {error}"));
                labrt::thread::sleep(Duration::from_millis(50));
                continue;
            }
        };
        let Ok(mut connection) = Connection::new(stream, CALL_TIMEOUT) else { continue };
        let Ok(permit) = Arc::clone(&connections).try_acquire_owned() else {
            refuse(&mut connection, from, &Refusal::TooManyConnections);
            continue;
        };
        let handler = current();
        let network = Arc::clone(network);
        Arc::clone(&handler).spawn(move || {
            match answer_connection(&mut connection, &*handler, &network) {
                Ok(()) | Err(Refusal::Frame(FrameError::Io(_))) => {}
                Err(refusal) => refuse(&mut connection, from, &refusal),
            }
            drop(permit);
        });
    }
}

fn refuse(connection: &mut Connection, from: SocketAddr, refusal: &Refusal) {
    let why = refusal.to_string();
    warn(format_args!("refused a call from {}: {}", from.ip(), why.replace(char::is_control, " ")));
    let _ = connection.send(|to| message::write_refusal(to, &why));
}

/// Answers the requests of one connection. Returns `Ok` if this server is cut off from the caller,
/// or if the caller only asked for the folder's ID.
fn answer_connection(
    connection: &mut Connection,
    handler: &impl Handler,
    network: &Network,
) -> Result<(), Refusal> {
    let Some(greeting) = answer_opening(connection, network)? else { return Ok(()) };
    let caller = greeting.from;
    // The caller has our members by now, so it can tell its operator why it is refused.
    network.membership.admit(caller, &greeting.members)?;
    connection.set_read_timeout(RPC_IDLE_TIMEOUT).map_err(FrameError::Io)?;
    loop {
        let body = connection.receive(FRAME_BYTES_MAX)?;
        if !network.reaches(caller) {
            return Ok(());
        }
        network.membership.check(caller, greeting.members.own)?;
        let request = Request::decode(&body).ok_or(Unanswered::NoService)?;
        let reply = handler.answer(caller, &request)?;
        if !network.reaches(caller) {
            return Ok(());
        }
        connection.send(|to| message::write_reply(to, &reply))?;
    }
}

/// Answers the first frame. Returns the greeting, if requests follow.
fn answer_opening(
    connection: &mut Connection,
    network: &Network,
) -> Result<Option<Greeting>, Refusal> {
    let opening = match connection.receive(Opening::BYTES_MAX) {
        Ok(body) => Opening::decode(&body).ok_or(Refusal::NoPeer)?,
        Err(error @ FrameError::Io(_)) => return Err(error.into()),
        Err(_) => return Err(Refusal::NoPeer),
    };
    let (greeting, reply) = match opening {
        Opening::Greeting(greeting) => {
            confirm(&greeting, network)?;
            (Some(greeting), message::to_json(&network.membership.members()))
        }
        Opening::FolderIdRequest => (None, network.membership.members().own.to_le_bytes().to_vec()),
        Opening::OtherVersion => return Err(Refusal::OtherVersion),
    };
    connection.send(|to| message::write_reply(to, &reply))?;
    Ok(greeting)
}

fn confirm(greeting: &Greeting, network: &Network) -> Result<(), Refusal> {
    let to = greeting.to;
    let their_count = greeting.members.server_count();
    let me = network.me;
    let our_count = network.membership.addresses.len();
    if (to, their_count) != (me, our_count) {
        return Err(Refusal::OtherServer { to, their_count, me, our_count });
    }
    Ok(network.membership.confirm(greeting.from, &greeting.members)?)
}
