//! Finds ports on loopback that stay free while their server is down.

use std::io;
use std::net::{Ipv4Addr, TcpListener};
use std::ops::Range;

use crate::sign::Sign;

/// The system gives outgoing connections higher ports than these, so no connection takes the port
/// of a killed server before it restarts.
const PORTS: Range<u16> = 20_000..32_000;

/// A TCP port that no other cluster on this machine takes.
#[derive(Debug)]
pub(super) struct Reservation {
    pub(super) port: u16,
    pub(super) sign: Sign,
}

impl Reservation {
    pub(super) fn new(port: u16) -> io::Result<Self> {
        let sign = Sign::new(port)?;
        TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        Ok(Self { port, sign })
    }
}

pub(super) fn reserve(count: usize) -> io::Result<Vec<Reservation>> {
    let tries = std::iter::repeat_with(|| rand::random_range(PORTS)).take(1000);
    let reserved: Vec<_> =
        tries.filter_map(|port| Reservation::new(port).ok()).take(count).collect();
    if reserved.len() < count {
        return Err(io::Error::other(format!("too few of {PORTS:?} are free on 127.0.0.1")));
    }
    Ok(reserved)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reserved_port_is_free_for_its_server_and_for_no_other_cluster() {
        let reserved = reserve(1).expect("a port");
        let port = reserved[0].port;
        assert!(Reservation::new(port).is_err(), "another cluster, while the server is down");
        assert!(TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok(), "the server");
    }
}
