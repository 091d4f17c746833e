//! The scenarios. Each part of the lab has one file or more. The X parts have a file for each
//! topic.
//!
//! A scenario reads top-down: set up, act, check. `fail` ends the run. After a minor violation,
//! `check` and `report` return, and the run fails at its end. `not_reached` ends a run that missed
//! the test's precondition, and the runner then tries other seeds.
//!
//! `one(command, n)` submits a command and waits until `n` servers have applied it. `agree(n)` does
//! so with a random command, and retries. `hold` keeps matching messages in the network: dropping
//! the hold delivers them, and `discard` loses them.
//!
//! Server numbers begin with 0 and log indexes with 1. `after(leader, 1)`
//! is the next server, and server 0 follows the last one.

pub(crate) mod part_1a;
pub(crate) mod part_1b;
pub(crate) mod part_1r;
pub(crate) mod part_1x_clerks;
pub(crate) mod part_1x_locks;
pub(crate) mod part_2a;
pub(crate) mod part_2b;
pub(crate) mod part_2b_limits;
pub(crate) mod part_2c;
pub(crate) mod part_2c_churn;
pub(crate) mod part_2d;
pub(crate) mod part_2r;
pub(crate) mod part_2x_crashes;
pub(crate) mod part_2x_figure8;
pub(crate) mod part_2x_follower;
pub(crate) mod part_2x_old_requests;
pub(crate) mod part_2x_partitions;
pub(crate) mod part_2x_replies;
pub(crate) mod part_2x_snapshots;
pub(crate) mod part_2x_stalls;
pub(crate) mod part_2x_terms;
pub(crate) mod part_2x_timers;
pub(crate) mod part_2x_traffic;
pub(crate) mod part_2x_votes;
pub(crate) mod part_2x_waits;
pub(crate) mod part_3a;
pub(crate) mod part_3b;
pub(crate) mod part_3r;
pub(crate) mod part_3x_costs;
pub(crate) mod part_3x_leaders;
pub(crate) mod part_3x_repeats;
pub(crate) mod part_3x_stalls;
pub(crate) mod part_3x_storms;
pub(crate) mod part_4a;
pub(crate) mod part_4b;
pub(crate) mod part_4c;
pub(crate) mod part_4r;
pub(crate) mod part_4x_configs;
pub(crate) mod part_4x_controller;
pub(crate) mod part_4x_costs;
pub(crate) mod part_4x_crashes;
pub(crate) mod part_4x_repeats;

// All scenarios use these.
use labrpc_host::{Delay, Direction, Duplicates, Hold, Stage};
use labrt::thread::{self, JoinHandle};
use labrt::time::{Duration, Instant};
use labrt_host::{Clock, Machine, Stalls, clock, now};

use lab_harness::Party;
use lab_harness::cluster::*;
use lab_harness::messages::{EntryId, Field, Kind, request_term};
use lab_harness::rules::k_service::marker;
use lab_harness::rules::{
    Act, Breach, Violation, b_backing_up, check_at_most, counted, k_service, r_replies,
    s_structure, seconds, shown, term_in_reply,
};
