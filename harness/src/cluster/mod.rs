//! A cluster under test: makes, connects, crashes and calls servers.
//!
//! No method waits while it holds a lock of the harness. Student code never runs on a thread of the
//! harness: every call to a server runs on a thread of that server.
//!
//! A scenario gets a `Lab`, which makes clusters. There are two kinds, `rafts` and `kv`, and both
//! use `net` and `server`. The other files:
//!
//! * `calls` calls single Rafts. `aim` decides who leads and who is connected. `scripted_peers` plays the
//!   peers of one server.
//! * `agreement`, `applied`, `leaders` and `stored` check what the servers do.
//! * `referee` collects the results. `overload` measures whether the machine is overloaded.
//! * `wiretap` records messages. `submission` has the functions of the code under test. `flag` is a
//!   flag that several threads share.

mod agreement;
mod aim;
mod applied;
mod calls;
mod expect_log;
mod expect_votes;
mod flag;
mod kv;
mod lab;
mod leaders;
mod net;
mod overload;
mod rafts;
mod referee;
mod scripted_peers;
mod server;
mod stored;
mod submission;
mod wiretap;

pub use aim::{discard, drop_all};
pub use applied::{AppliedLog, Command, Committed};
pub use calls::command;
pub use flag::Flag;
pub use kv::{Background, Client, Keys, KvCluster, KvSetup, join_all};
pub use lab::Lab;
pub use net::{ClusterOf, Net};
pub(crate) use overload::cpu_time;
pub use rafts::{Cluster, Interval};
pub(crate) use referee::{Notes, Referee, ServerStatus};
pub use scripted_peers::{Answer, Overtaken, PlayResult, PlayedEntry, ScriptedPeers, encoded};
pub use submission::Submission;
pub use wiretap::{RecordedMessage, Wiretap};
