//! The limits of a trial under extreme parameters: those of the servers, and those of its own cost.

use std::time::Duration;

use lab_cluster::{Capability, Dimension, Group, GroupKind, World};
use labrpc_host::Delay;
use labrt::thread;
use labrt_host::{Clock, clock, now};

use super::dimensions::{JITTER, ROUND_TRIP, SIZE, SNAPSHOT_LIMIT};

/// A trial that has used this much cuts its long waits short. So a solution that sends much does not
/// run into the limit of CPU time.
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

/// The time for a request while a majority is connected. A follower may first have to catch up, with
/// a few entries in each round trip.
pub(super) fn patience(world: &World) -> Duration {
    Duration::from_secs(20) + 250 * round_trip(world)
}

/// Whether the trial may still do something that it can leave out.
pub fn has_budget(world: &World) -> bool {
    world.network().total_count() < CALLS_MAX && world.network().total_bytes() < BYTES_MAX
}

/// Lets `time` pass, or less if the trial has no budget left.
pub fn dwell(world: &World, time: Duration) {
    let end = now() + time;
    loop {
        thread::sleep(end.saturating_sub(now()).min(Duration::from_secs(1)));
        if end <= now() || !has_budget(world) {
            break;
        }
    }
}

/// A lab whose requests have a size draws it before the first phase.
pub fn has_large_requests(world: &World) -> bool {
    world.drawn(&SIZE).is_some_and(|bytes| LARGE_BYTES <= bytes)
}

/// The drawn value of a parameter that multiplies the work. It stays ordinary with large requests.
pub(super) fn draw_count(world: &World, dimension: &'static Dimension) -> u64 {
    if has_large_requests(world) { dimension.values[0].0 } else { world.draw(dimension) }
}

pub(super) fn snapshot_above(world: &World) -> Option<usize> {
    if !world.supports(Capability::Snapshots) {
        return None;
    }
    Some(world.draw(&SNAPSHOT_LIMIT) as usize).filter(|above| 0 < *above)
}

/// The logs of these servers of a service must become small. They are connected with a leader.
pub(super) fn check_service_logs<K: GroupKind>(group: &Group<K>, servers: &[usize]) {
    let Some(above) = snapshot_above(group) else { return group.check_no_snapshot() };
    if !has_large_requests(group) {
        let time = Duration::from_secs(3) + 250 * round_trip(group);
        crate::check_service_logs(group, servers, above, time);
    }
}
