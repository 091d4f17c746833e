//! The calls between servers, over TCP.
//!
//! A connection carries one call at a time, and is reused afterwards. So a slow handler delays no
//! other call, and calls are unordered, as in the simulated network.
//!
//! * `peer` is the caller's side, and `listener` passes requests to a `handler`
//! * `membership` keeps out the servers of other clusters, and those with a wrong folder
//! * `lanes` bounds the bytes in flight
//! * `message` defines the protocol's messages, and `frame` and `connection` transmit them

mod connection;
mod frame;
mod handler;
mod lanes;
mod listener;
mod membership;
mod message;
mod network;
mod peer;
#[cfg(test)]
mod tests;

pub(crate) use handler::{Handler, Unanswered, dispatch};
pub(crate) use listener::answer_calls;
pub(crate) use membership::Membership;
pub(crate) use message::Request;
pub(crate) use network::Network;
pub(crate) use peer::Peer;
