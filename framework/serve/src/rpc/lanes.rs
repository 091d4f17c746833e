//! Bounds the bytes in flight to one peer.
//!
//! Raft sends its snapshot again after each rejected heartbeat (rule N6). On a slow link, the
//! copies would share the link, and none would arrive. So a request that finds no room is dropped,
//! as on any network. Each method has its own budget, or *lane*, so that a snapshot holds up
//! neither entries nor clerks.

use std::collections::HashMap;
use std::time::Instant;

use labrpc::MethodName;
use parking_lot::{Condvar, Mutex};

use crate::limits::{LANE_BYTES_MAX, LANE_TIMEOUT, SMALL_REQUEST_BYTES, WAITING_REQUEST_BYTES_MAX};

#[derive(Debug, Default)]
pub(super) struct Lanes {
    lanes: Mutex<HashMap<MethodName, Lane>>,
    freed: Condvar,
}

#[derive(Debug)]
struct Lane {
    /// The total size of the requests that wait for their reply.
    bytes: usize,
    /// When a request last entered or left.
    moved_at: Instant,
}

/// A request's share of its lane. Dropping it frees that share.
#[derive(Debug)]
pub(super) struct Room<'a> {
    lanes: &'a Lanes,
    method: MethodName,
    bytes: usize,
}

impl Lanes {
    /// Reserves room for a request, or returns `None`. It waits only if the lane has just moved:
    /// behind a slow transfer, waiting copies would fill the memory, and be outdated when their
    /// turn comes.
    pub(super) fn enter(&self, method: MethodName, bytes: usize) -> Option<Room<'_>> {
        if bytes <= SMALL_REQUEST_BYTES {
            return Some(Room { lanes: self, method, bytes: 0 });
        }
        let mut lanes = self.lanes.lock();
        let mut deadline = None;
        loop {
            let lane = lanes.entry(method).or_insert(Lane { bytes: 0, moved_at: Instant::now() });
            if lane.bytes == 0 || lane.bytes + bytes <= LANE_BYTES_MAX {
                *lane = Lane { bytes: lane.bytes + bytes, moved_at: Instant::now() };
                return Some(Room { lanes: self, method, bytes });
            }
            if WAITING_REQUEST_BYTES_MAX < bytes {
                return None;
            }
            let deadline = *deadline.get_or_insert(lane.moved_at + LANE_TIMEOUT);
            if self.freed.wait_until(&mut lanes, deadline).timed_out() {
                return None;
            }
        }
    }
}

impl Drop for Room<'_> {
    fn drop(&mut self) {
        if self.bytes > 0
            && let Some(lane) = self.lanes.lanes.lock().get_mut(&self.method)
        {
            *lane = Lane { bytes: lane.bytes - self.bytes, moved_at: Instant::now() };
            self.lanes.freed.notify_all();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SNAPSHOT: MethodName = MethodName { service: "Raft", method: "install_snapshot" };
    const ENTRIES: MethodName = MethodName { service: "Raft", method: "append_entries" };

    #[test]
    fn a_large_request_keeps_out_only_further_large_ones_of_its_method() {
        let lanes = Lanes::default();
        let first = lanes.enter(SNAPSHOT, 12 * LANE_BYTES_MAX);
        assert!(first.is_some(), "an empty lane takes any size");
        assert!(lanes.enter(SNAPSHOT, SMALL_REQUEST_BYTES + 1).is_none());
        assert!(lanes.enter(SNAPSHOT, SMALL_REQUEST_BYTES).is_some(), "it may be a heartbeat");
        let halves = [(); 2].map(|()| lanes.enter(ENTRIES, LANE_BYTES_MAX / 2));
        assert!(halves.iter().all(Option::is_some), "another method");
        drop(first);
        assert!(lanes.enter(SNAPSHOT, 12 * LANE_BYTES_MAX).is_some(), "the lane is free again");
    }

    #[test]
    fn a_very_large_request_does_not_wait_for_room() {
        let gets_room = |bytes| {
            let lanes = Lanes::default();
            let first = lanes.enter(SNAPSHOT, bytes);
            // No timeout ends the wait, however slow this machine is.
            lanes.lanes.lock().values_mut().for_each(|lane| lane.moved_at += 1000 * LANE_TIMEOUT);
            std::thread::scope(|scope| {
                let second = scope.spawn(|| lanes.enter(SNAPSHOT, bytes).is_some());
                while !second.is_finished() && lanes.freed.notify_all() == 0 {
                    std::thread::yield_now();
                }
                drop(first);
                second.join().expect("no panic")
            })
        };
        assert!(gets_room(WAITING_REQUEST_BYTES_MAX), "it waits until the first has left");
        assert!(!gets_room(WAITING_REQUEST_BYTES_MAX + 1));
    }
}
