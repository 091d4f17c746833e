//! Extreme parameters: randomized tests in which the seed also draws sizes, rates and durations.
//!
//! A trial is either a few *phases*, such as a lasting fault or an idle time (`phases`), or a few
//! *fault schedules*, which make faults, clients and shard moves coincide (`script`, `schedules`).
//! All labs share these generators. A lab defines only its workload and how to observe progress
//! (`subject`). [`dimensions`] lists the parameters that the seed draws.

mod clients;
mod controller;
pub mod dimensions;
mod interlude;
mod lasting;
mod limits;
mod phases;
mod rafts;
mod restarts;
mod schedules;
mod script;
mod service;
mod shard_phases;
mod shard_schedules;
mod shard_trial;
mod shards;
mod steps;
mod subject;
mod trial;
mod workloads;

pub use controller::{run_controller, run_controller_as};
pub use interlude::Boundary;
#[doc(hidden)]
pub use limits::{dwell, has_budget, has_large_requests, round_trip};
pub use rafts::{RaftSubject, run_rafts, run_rafts_as};
pub use service::{run_service, run_service_as};
pub use shard_trial::{run_shards, run_shards_as};
#[doc(hidden)]
pub use steps::repeat_old_requests;
pub use trial::TrialKind;
