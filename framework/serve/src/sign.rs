//! Marks a TCP port as belonging to a cluster, and tells other commands on this machine which
//! cluster that is.
//!
//! The marker, or *sign*, is a UDP socket on loopback with the same port number. It stays bound
//! while a server is down, and is released when the cluster's process exits.

use std::io;
use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::time::Duration;

const QUESTION: &[u8] = b"raftlab owner?";
const ANSWER_PREFIX: &str = "raftlab owner: ";
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct Sign(UdpSocket);

impl Sign {
    pub(crate) fn new(port: u16) -> io::Result<Self> {
        UdpSocket::bind((Ipv4Addr::LOCALHOST, port)).map(Self)
    }

    /// Keeps the sign until the process ends, and answers [`owner_of`] with `owner`.
    pub(crate) fn publish(&self, owner: &str) -> io::Result<()> {
        let socket = self.0.try_clone()?;
        let answer = format!("{ANSWER_PREFIX}{owner}");
        let answer_questions = move || {
            let mut buffer = [0; 64];
            while let Ok((length, sender)) = socket.recv_from(&mut buffer) {
                if &buffer[..length] == QUESTION {
                    let _ = socket.send_to(answer.as_bytes(), sender);
                }
            }
        };
        std::thread::Builder::new().spawn(answer_questions).map(drop)
    }
}

/// Asks the cluster that holds this port to describe itself. `None` if no cluster answers.
pub(crate) fn owner_of(port: u16) -> Option<String> {
    if Sign::new(port).is_ok() {
        return None;
    }
    let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).ok()?;
    socket.connect((Ipv4Addr::LOCALHOST, port)).ok()?;
    socket.set_read_timeout(Some(ANSWER_TIMEOUT)).ok()?;
    socket.send(QUESTION).ok()?;
    let mut buffer = [0; 256];
    let length = socket.recv(&mut buffer).ok()?;
    let owner = buffer[..length].strip_prefix(ANSWER_PREFIX.as_bytes())?;
    Some(owner.escape_ascii().to_string())
}

/// The first of `count` consecutive ports above `taken` that are free at `host`, and have no sign.
pub(crate) fn free_ports_above(host: &str, taken: u16, count: u16) -> Option<u16> {
    let is_free =
        |port| Sign::new(port).is_ok() && TcpListener::bind(format!("{host}:{port}")).is_ok();
    let mut candidates = (taken..=u16::MAX - count).skip(1).take(1000);
    candidates.find(|first| (*first..first + count).all(is_free))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggested_ports_leave_out_that_of_a_server_that_is_down() {
        let sign = Sign::new(0).expect("a port");
        let port = sign.0.local_addr().expect("an address").port();
        let first = free_ports_above("127.0.0.1", port - 3, 3).expect("free ports");
        assert!(port < first, "three ports from {first} include {port}");
    }
}
