//! Small helpers that the phases of all labs share.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use lab_cluster::{Capability, Group, GroupKind, World};
use lab_rules::counted;
use labrpc_host::{Delay, Hold};
use labrt::thread;

use super::limits::{patience, round_trip};
use crate::draw::{Random, millis_up_to};

/// Adds `text` to the steps that a failure lists, with the group's name if the run has several
/// groups.
pub(super) fn say<K: GroupKind>(group: &Group<K>, text: impl AsRef<str>) {
    group.describe_phase(&group.with_label(text.as_ref()));
}

pub(super) fn leader_of<K: GroupKind>(group: &Group<K>, among: &[usize]) -> usize {
    group.leader_within(patience(group), among)
}

/// Holds the next few replies that `server` gets from its peers.
pub(super) fn hold_some_replies<K: GroupKind>(group: &Group<K>, server: usize) -> Hold {
    let count = AtomicU32::new(0);
    group.hold(move |it| {
        let is_reply = !it.is_request() && it.caller() == Some(server) && it.called().is_some();
        is_reply && count.fetch_add(1, Ordering::Relaxed) < 4
    })
}

/// Delivers the requests that the network has kept copies of again.
pub fn repeat_old_requests(world: &World, random: &mut Random) {
    if !world.supports(Capability::Duplicates) {
        return;
    }
    let spread = millis_up_to(random, 200);
    let count = world.network().repeat_copies(Delay::uniform(Duration::ZERO, spread));
    let requests = counted(count, "old request arrives", "old requests arrive");
    world.describe_phase(&format!("{requests} again"));
    thread::sleep(spread + 4 * round_trip(world));
}
