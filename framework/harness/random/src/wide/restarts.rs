//! The crash loop that ends some trials of the services. It alternates a few writes with a restart.
//!
//! A restarted service loses its volatile state, and passes through its old states again as it
//! replays its log. The loop checks that old requests do no harm during that recovery, and that the
//! log stays small although no server runs for long.

use std::time::Duration;

use lab_cluster::{Capability, Group, GroupKind, Lab};
use lab_rules::{Occasion, servers};
use labrt::thread;
use labrt_host::Stalls;
use rand::{RngExt, SeedableRng};

use super::limits::{check_service_logs, has_budget, round_trip, snapshot_above};
use super::steps::{leader_of, say};
use super::trial::TrialKind;
use crate::draw::{Random, millis_up_to, pick};
use crate::logs::{LOG_FACTOR_MAX, SNAPSHOT_LIMIT_MIN};
use crate::plan::OCCASION_LIMIT;

const TRIAL_ODDS: f64 = 0.2;
/// After this many restarts, the loop continues only while a snapshot is overdue. So it is short
/// for a correct service.
const RESTARTS_MIN: usize = 4;
const RESTARTS_MAX: usize = 70;
/// These stalls stretch the replay of the log, which otherwise takes no virtual time.
const SLOW_REPLAY: Stalls = Stalls { one_in: 8, longest: Duration::from_millis(10) };

/// Decides whether this trial has a crash loop, and if so returns its generator. The generator does
/// not depend on earlier steps.
pub(super) fn draw(lab: &Lab, trial: TrialKind) -> Option<Random> {
    let mut random = Random::seed_from_u64(labrt_host::random::stream("crash loop").random());
    let is_cheap = matches!(trial, TrialKind::Schedules) && has_budget(lab);
    (is_cheap && random.random_bool(TRIAL_ODDS)).then_some(random)
}

/// Runs the crash loop. `work` does a few writes and reads, and waits for them. `disturb` runs
/// after each of the first `RESTARTS_MIN` restarts, once there is a new leader.
pub(super) fn run<K: GroupKind>(
    group: &Group<K>,
    seeds: &mut Random,
    mut work: impl FnMut(&mut Random),
    disturb: impl Fn(&mut Random),
) {
    let hits_all = seeds.random_bool(0.8);
    work(seeds);
    for count in 0..RESTARTS_MAX {
        if !has_budget(group) || (count >= RESTARTS_MIN && !is_snapshot_overdue(group)) {
            break;
        }
        // Each step has its own random numbers, so it keeps its choices when others are left out.
        let random = &mut Random::seed_from_u64(seeds.random());
        if group.begin_step().is_some() {
            continue;
        }
        let everyone = group.everyone();
        let hit = if hits_all { everyone } else { vec![leader_of(group, &everyone)] };
        say(group, format!("restart of {}", servers(&hit)));
        group.restart_servers(&hit);
        group.wait_for_occasion(Occasion::NewLeader, None, OCCASION_LIMIT + 4 * round_trip(group));
        if count < RESTARTS_MIN {
            disturb(random);
        }
        work(random);
    }
    check_service_logs(group, &group.everyone());
}

/// Calls `repeat` a few times while the servers replay their logs.
pub(super) fn repeat_during_replay<K: GroupKind>(
    group: &Group<K>,
    random: &mut Random,
    repeat: impl Fn(),
) {
    if !group.supports(Capability::Duplicates) {
        return;
    }
    say(group, "threads stall for a moment, and recent requests arrive again");
    group.stall_all(Some(SLOW_REPLAY));
    let gap_ms = pick(random, &[20, 60]);
    for _ in 0..3 {
        repeat();
        thread::sleep(millis_up_to(random, gap_ms) + round_trip(group));
    }
    group.stall_all(None);
}

/// Whether the largest log is above the snapshot limit, but would still pass the check.
fn is_snapshot_overdue<K: GroupKind>(group: &Group<K>) -> bool {
    let Some(above) = snapshot_above(group) else { return false };
    let above = above.max(SNAPSHOT_LIMIT_MIN);
    let largest = group.all().map(|server| group.raft_state_bytes(server)).max();
    (above..=LOG_FACTOR_MAX * above).contains(&largest.unwrap_or_default())
}
