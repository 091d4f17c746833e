//! Randomized tests: the seed determines the faults, their targets and their timing.
//!
//! Each run uses only a few kinds of faults, targets and triggers, so that one kind does not mask
//! another (swarm testing; Groce and others, 2012). A *trigger* is an event that a fault waits for,
//! such as an election. No generator is written for a particular bug.
//!
//! * A [`Plan`] holds random steps and [`Conditions`], and a [`Nemesis`] applies them to a group.
//! * A [`ShardNemesis`] does the same with [`MoveStep`]s, for several groups and their shards.
//! * A [`Workload`] generates the operations of a service's clients.
//! * [`wide`] also draws sizes, rates and durations, and checks progress during lasting faults.
//! * [`disturb_single_server`] draws and applies the faults of lab 1.
//! * [`play_history`] tests one server against scripted peers.
//! * [`escalate`] tries to turn a latent violation into harm.
//!
//! `docs/design/randomized-tests.md` explains the design.

#![forbid(unsafe_code)]

mod conditions;
mod delays;
mod draw;
mod escalation;
mod fit;
mod history;
mod history_generator;
mod history_run;
mod logs;
mod model;
mod moves;
mod nemesis;
mod network;
mod plan;
mod service_faults;
mod single_server;
pub mod wide;
mod workload;

pub use conditions::Conditions;
pub use draw::{Random, millis_up_to, pick};
pub use escalation::escalate;
pub use history_run::play_history;
pub use logs::{LogLoad, check_raft_logs, check_service_logs};
pub use moves::{MoveStep, ShardNemesis};
pub use nemesis::Nemesis;
pub use plan::{Features, Plan, Step};
pub use single_server::disturb_single_server;
pub use workload::Workload;
