//! The limits of a trial under extreme parameters: timeouts and log sizes for the servers, and a
//! budget for the trial's own cost.

use std::time::Duration;

use lab_cluster::{Capability, Dimension, Group, GroupKind, World};
use labrpc_host::Delay;
use labrt::thread;
use labrt_host::{Clock, clock, now};

use super::dimensions::{JITTER, ROUND_TRIP, SIZE, SNAPSHOT_LIMIT};

/// The traffic budget of a trial. Once it is used up, the trial shortens its long waits, so that a
/// solution that sends many messages does not exceed the CPU time limit.
const CALLS_MAX: u64 = 22_000;
const BYTES_MAX: u64 = 40_000_000;

/// A trial has only a few requests of this size or more, because each save copies them.
const LARGE_BYTES: u64 = 10_000;

/// The longest time for a request and its reply.
pub fn round_trip(world: &World) -> Duration {
    Duration::from_micros(world.draw(&ROUND_TRIP))
}

/// The delay of each message.
pub(super) fn latency(world: &World) -> Delay {
    let longest = round_trip(world) / 2;
    Delay::uniform(longest * (100 - world.draw(&JITTER) as u32) / 100, longest)
}

pub(super) fn set_latency(world: &World) {
    if clock() == Some(Clock::Virtual) {
        world.network().set_latency(latency(world));
    }
}

/// The timeout for a request while a majority is connected. A follower may first have to catch up,
/// with only a few entries per round trip.
pub(super) fn patience(world: &World) -> Duration {
    Duration::from_secs(20) + 250 * round_trip(world)
}

/// Whether the trial has traffic budget left for optional work.
pub fn has_budget(world: &World) -> bool {
    world.network().total_count() < CALLS_MAX && world.network().total_bytes() < BYTES_MAX
}

/// Sleeps for `time`, or until the trial's budget is used up.
pub fn dwell(world: &World, time: Duration) {
    let end = now() + time;
    loop {
        thread::sleep(end.saturating_sub(now()).min(Duration::from_secs(1)));
        if end <= now() || !has_budget(world) {
            break;
        }
    }
}

/// Whether this trial's requests are large. Labs whose requests have a size draw `SIZE` before the
/// first phase.
pub fn has_large_requests(world: &World) -> bool {
    world.drawn(&SIZE).is_some_and(|bytes| bytes >= LARGE_BYTES)
}

/// Draws a parameter that multiplies the work. With large requests, it returns the ordinary value.
pub(super) fn draw_count(world: &World, dimension: &'static Dimension) -> u64 {
    if has_large_requests(world) { dimension.values[0].0 } else { world.draw(dimension) }
}

pub(super) fn snapshot_above(world: &World) -> Option<usize> {
    if !world.supports(Capability::Snapshots) {
        return None;
    }
    Some(world.draw(&SNAPSHOT_LIMIT) as usize).filter(|above| *above > 0)
}

/// Checks that the logs of these servers of a service become small. The servers must be connected
/// to a leader.
pub(super) fn check_service_logs<K: GroupKind>(group: &Group<K>, servers: &[usize]) {
    let Some(above) = snapshot_above(group) else { return group.check_no_snapshot() };
    if !has_large_requests(group) {
        let time = Duration::from_secs(3) + 250 * round_trip(group);
        crate::check_service_logs(group, servers, above, time);
    }
}
