//! An address as the user writes it: a host and a port.

use std::fmt;
use std::io::ErrorKind;
use std::net::{Ipv4Addr, TcpListener};
use std::str::FromStr;

use crate::error::Error;
use crate::sign;

/// `HOST:PORT`. The host is resolved at each use, because a peer may be offline at startup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    /// A name, an IPv4 address, or an IPv6 address in brackets.
    pub(crate) host: String,
    pub(crate) port: u16,
}

impl Address {
    pub(crate) fn loopback(port: u16) -> Self {
        Self { host: Ipv4Addr::LOCALHOST.to_string(), port }
    }

    /// Binds a listener to this address. An error names `flag`, the option that gave the address.
    pub(crate) fn listen(&self, flag: &'static str) -> Result<TcpListener, Error> {
        self.listen_as_first_of(1, flag)
    }

    /// Like `listen`, for a command that needs `count` consecutive ports. If the port is taken, the
    /// error suggests a free range.
    pub(crate) fn listen_as_first_of(
        &self,
        count: u16,
        flag: &'static str,
    ) -> Result<TcpListener, Error> {
        let address = self.to_string();
        TcpListener::bind(&address).map_err(|source| {
            if source.kind() == ErrorKind::AddrInUse
                && let Some(port) = sign::free_ports_above(&self.host, self.port, count)
            {
                let owner = sign::owner_of(self.port).unwrap_or_else(|| "another program".into());
                let free = Self { port, ..self.clone() }.to_string();
                return Error::PortTaken { address, flag, owner, free };
            }
            Error::Listen { address, flag, source }
        })
    }
}

impl FromStr for Address {
    type Err = &'static str;

    /// Parses `HOST:PORT`. A port without a host is on loopback.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        const FORM: &str = "write HOST:PORT, such as 127.0.0.1:7000 or [::1]:7000, or only a port";
        let text = text.trim();
        let (host, port) = text.rsplit_once(':').unwrap_or(("", text));
        let port = port.parse().map_err(|_| FORM)?;
        if host.is_empty() {
            return Ok(Self::loopback(port));
        }
        let is_bracketed = host.starts_with('[') && host.ends_with(']');
        if host.contains(['/', ' ']) || host.contains(':') && !is_bracketed {
            return Err(FORM);
        }
        Ok(Self { host: host.to_ascii_lowercase(), port })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

/// Formats the addresses as a value for `--peers`.
pub(crate) fn list(addresses: &[Address]) -> String {
    addresses.iter().map(Address::to_string).collect::<Vec<_>>().join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_without_a_host_is_on_loopback() {
        let read = |text: &str| text.parse::<Address>().map(|address| address.to_string()).ok();
        for text in ["7000", ":7000", " 127.0.0.1:7000"] {
            assert_eq!(read(text).as_deref(), Some("127.0.0.1:7000"), "{text}");
        }
        assert_eq!(read("[::1]:1").as_deref(), Some("[::1]:1"));
        for text in ["", "host", "host:", "host:65536", "::1", "http://host:80"] {
            assert_eq!(read(text), None, "{text}");
        }
    }
}
