//! The network between the servers of a test, with its faults, counters, tap and holds. Only the
//! tests can use this crate.
//!
//! A [`Network`] is part of a run of `labrt-host`, under either clock. It creates the *ends*
//! (`ClientEnd`) through which servers and clients make calls, knows which server has which name,
//! and decides what happens to every message. It has the classic settings: reliable, long delays,
//! long reordering. In addition, single links can be cut in one direction or have a latency of
//! their own, requests can arrive twice, and there is a latency model. A [tap](Network::tap) sees every
//! message, with its content by field name. A [`Hold`] keeps single messages back until you release
//! them. Neither costs anything while it is not used.
//!
//! ```
//! use labrpc_host::{Network, Server};
//! use labrt_host::{Machine, RunConfig};
//! use std::sync::Arc;
//!
//! labrpc::service! {
//!     /// Doubles numbers.
//!     pub trait Doubling {
//!         /// Twice as much.
//!         fn double(&self, args: u64) -> u64;
//!     }
//!     /// Asks a [`Doubling`] server.
//!     pub client DoublingClient;
//! }
//! struct Doubler;
//! impl Doubling for Doubler {
//!     fn double(&self, args: u64) -> u64 { 2 * args }
//! }
//!
//! let outcome = labrt_host::run(&RunConfig::virtual_time(1), || {
//!     let network = Network::new();
//!     let end = network.make_end("client", "server");
//!     network.enable("client", true);
//!
//!     let machine = Machine::new("server");
//!     let service = Arc::new(Doubler).into_service();
//!     network.add_server("server", Server::new(&machine, [service]));
//!
//!     assert_eq!(DoublingClient::new(end.clone()).double(&21).unwrap(), 42);
//!     machine.crash();
//!     assert!(DoublingClient::new(end).double(&21).is_err());
//!     assert_eq!(network.total_count(), 2);
//! });
//! assert!(outcome.result.is_ok());
//! ```
//!
//! # Compared with the classic network
//! The classic network is the labrpc package of the original Go labs. This one delays, loses, fails
//! and counts the same calls, at the same times and equally often. These things differ:
//! * Delays are events, not threads: no thread runs for a message that is travelling.
//! * All random decisions about a call are drawn when it is made, in the order of the calls.
//! * The classic network checks each running call every 100 ms. This one only checks when a setting
//!   has changed, at the same times: see [`Network::enable`].
//! * Under the real clock a waiting call needs an OS thread. So if several calls of one server
//!   reach nobody, only one at a time waits for seconds. The others wait for up to 100 ms.
//! * A wrong name is a panic. A call to a method that the server has not registered ends the run.
//!   The message lists the existing methods and names the line of the call.
//!
//! # Modules
//! A submission sees none of them, only the ends and clients of `labrpc`.
//!
//! | module | what it has |
//! |---|---|
//! | `network` | the handle: ends, servers, switches, counters |
//! | `registry` | all ends and servers, by name and by number |
//! | `server` | a server: its services and its machine |
//! | `faults` | the faults that can happen to a message, its delays, and the plan for a call |
//! | `delivery` | the life of one call |
//! | `in_flight` | calls whose handlers are running, and the time at which a dead one fails |
//! | `message` | a message, with its content by field name |
//! | `tap` | shows every message to the tests |
//! | `hold` | keeps single messages back |
//! | `copies` | keeps copies of requests, to replay them later |
//! | `state` | the state that all handles of a network share |

#![forbid(unsafe_code)]

mod copies;
mod delivery;
mod faults;
mod hold;
mod in_flight;
mod message;
mod network;
mod registry;
mod server;
mod state;
mod tap;

pub use faults::{Delay, Duplicates};
pub use hold::Hold;
pub use message::{CallId, Direction, Message};
pub use network::Network;
pub use server::Server;
pub use tap::{Cause, Event, Stage};
