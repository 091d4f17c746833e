//! The handler's side: accepts connections, and passes their requests to the server's services.

use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Semaphore;

use super::connection::Connection;
use super::frame::FrameError;
use super::handler::{Handler, Unanswered};
use super::message::{self, Greeting, Request};
use super::network::Network;
use crate::limits::{CALL_TIMEOUT, FRAME_BYTES_MAX, RPC_CONNECTIONS_MAX, RPC_IDLE_TIMEOUT};
use crate::output::warn;

/// Why a connection ends. None of these ends the server.
#[derive(Debug, thiserror::Error)]
enum Refusal {
    #[error("this server has {RPC_CONNECTIONS_MAX} connections, and that is the limit")]
    TooManyConnections,
    #[error("this port is for the servers of the cluster; clients use the address of --http")]
    NoPeer,
    #[error(
        "the call is for server {} of {}, and this is server {me} of {server_count}; \
         --peers must have the same order everywhere",
        .greeting.to, .greeting.server_count
    )]
    OtherServer { greeting: Greeting, me: u8, server_count: u8 },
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
        let (handler, network) = (current(), Arc::clone(network));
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
    warn(format_args!("refused {from}: {}", why.replace(char::is_control, " ")));
    let _ = connection.send(|to| message::write_refusal(to, &why));
}

/// Returns `Ok` if this server is cut off from the caller.
fn answer_connection(
    connection: &mut Connection,
    handler: &impl Handler,
    network: &Network,
) -> Result<(), Refusal> {
    let caller = read_greeting(connection, network)?;
    connection.send(|to| message::write_reply(to, &[]))?;
    connection.set_read_timeout(RPC_IDLE_TIMEOUT).map_err(FrameError::Io)?;
    loop {
        let body = connection.receive(FRAME_BYTES_MAX)?;
        if !network.reaches(caller) {
            return Ok(());
        }
        let request = Request::decode(&body).ok_or(Unanswered::NoService)?;
        let reply = handler.answer(caller, &request)?;
        if !network.reaches(caller) {
            return Ok(());
        }
        connection.send(|to| message::write_reply(to, &reply))?;
    }
}

/// Returns the number of the caller.
fn read_greeting(connection: &mut Connection, network: &Network) -> Result<u8, Refusal> {
    let greeting = match connection.receive(Greeting::BYTES) {
        Ok(body) => Greeting::decode(&body).ok_or(Refusal::NoPeer)?,
        Err(error @ FrameError::Io(_)) => return Err(error.into()),
        Err(_) => return Err(Refusal::NoPeer),
    };
    let Network { me, server_count, .. } = *network;
    if (greeting.to, greeting.server_count) != (me, server_count) {
        return Err(Refusal::OtherServer { greeting, me, server_count });
    }
    Ok(greeting.from)
}
