//! The scenarios of lab 5. Each passes if it reaches its end.

pub(crate) mod part_5a;
pub(crate) mod part_5b;
pub(crate) mod part_5c;
pub(crate) mod part_5r_calls;
pub(crate) mod part_5r_changes;
pub(crate) mod part_5r_links;
mod part_5r_successions;

// All scenarios use these.
use std::time::Duration;

use lab_harness::cluster::{Cluster, Lab, Net};
use lab_harness::random::Random;
use labrpc_host::Delay;
use labrt::thread;
use rand::SeedableRng;

use crate::background::Repeating;
use crate::links::{Cuts, TWO_TIMEOUTS, heal};
use crate::overlaps;
use crate::progress::{AGREEMENT_LIMIT, check_majority_commits};
use crate::tenure::Tenure;

const SECOND: Duration = Duration::from_secs(1);
/// The stalls and the late replies of earlier faults are over after this time.
const AFTERMATH: Duration = Duration::from_millis(2500);
/// The longest delay of a message on a slow link. Scenarios that try a fault at several moments
/// space them by this time.
const HOP_MS: u64 = 25;

/// The latency of a slow link: round trips take up to 50 ms, and messages overtake each other.
fn slow_link() -> Delay {
    let hop = Duration::from_millis(HOP_MS);
    Delay::uniform(hop * 3 / 4, hop)
}

/// Starts a cluster in which a call to an unreachable server fails quickly. Lab 2 tests calls that
/// take seconds to fail; here they would only blur the time limits.
fn cluster(lab: &Lab, servers: usize) -> Cluster {
    let cluster = lab.cluster(servers, Net::Reliable);
    cluster.network().set_long_delays(false);
    cluster
}

fn settle(cluster: &Cluster) -> Tenure {
    Tenure::settle(cluster, AGREEMENT_LIMIT)
}

fn crash(cluster: &Cluster, server: usize) {
    cluster.describe_phase(&format!("server {server} crashes"));
    cluster.crash(server);
}

fn generator(lab: &Lab) -> Random {
    Random::seed_from_u64(lab.random(0..u64::MAX))
}
