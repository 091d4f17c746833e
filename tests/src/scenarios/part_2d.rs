//! Part 2D: snapshots.

use super::*;

/// The fault of one server while the others continue.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fault {
    None,
    Disconnect,
    Crash,
}

/// Goal: the log stays short with snapshots.
pub(crate) fn snapshot_basic(lab: &Lab) {
    go_on_without_one(lab, Net::Reliable, Fault::None);
}

/// Goal: a server that was disconnected gets a snapshot with the entries that it missed.
pub(crate) fn snapshot_install(lab: &Lab) {
    go_on_without_one(lab, Net::Reliable, Fault::Disconnect);
}

/// Goal: the same over a network that loses messages.
pub(crate) fn snapshot_install_unreliable(lab: &Lab) {
    go_on_without_one(lab, Net::Unreliable, Fault::Disconnect);
}

/// Goal: a server that crashed gets a snapshot with the entries that it missed.
pub(crate) fn snapshot_install_crash(lab: &Lab) {
    go_on_without_one(lab, Net::Reliable, Fault::Crash);
}

/// Goal: the same over a network that loses messages.
pub(crate) fn snapshot_install_unreliable_crash(lab: &Lab) {
    go_on_without_one(lab, Net::Unreliable, Fault::Crash);
}

/// In each of thirty rounds, one server has a fault. Meanwhile the others commit enough entries for
/// a snapshot to replace the ones that it missed.
fn go_on_without_one(lab: &Lab, net: Net, fault: Fault) {
    let cluster = lab.snapshotting_cluster(3, net);
    cluster.agree(3);
    let mut leader = cluster.check_one_leader();

    for iteration in 0..30 {
        let next = cluster.after(leader, 1);
        let (victim, sender) = if iteration % 3 == 1 { (leader, next) } else { (next, leader) };
        match fault {
            Fault::None => {}
            Fault::Disconnect => cluster.disconnect(victim),
            Fault::Crash => cluster.crash(victim),
        }
        if fault != Fault::None {
            cluster.agree(2);
        }

        // Submits a few commands that may be lost, so that the snapshots have different indexes.
        cluster.start_many(sender, cluster.random(5..=14));
        cluster.agree(if fault == Fault::None { 3 } else { 2 });
        cluster.check_saved_state_bytes();

        match fault {
            Fault::None => continue,
            Fault::Disconnect => cluster.connect(victim),
            Fault::Crash => cluster.restart(victim),
        }
        cluster.agree(3);
        leader = cluster.check_one_leader();
    }
}

/// Goal: all servers crash and restart from their snapshots, five times.
pub(crate) fn snapshot_all_crash(lab: &Lab) {
    let cluster = lab.snapshotting_cluster(3, Net::Reliable);
    cluster.agree(3);

    for _ in 0..5 {
        cluster.agree_times(cluster.random(5..=14), 3);
        let before = cluster.agree(3);
        cluster.crash_and_restart_all();
        let after = cluster.agree(3);
        cluster.check_follows(after, before);
    }
}

/// Goal: a restarted server that saves its state again keeps its snapshot.
pub(crate) fn snapshot_init(lab: &Lab) {
    let cluster = lab.snapshotting_cluster(3, Net::Reliable);
    cluster.agree(3);

    // This is enough for a snapshot at index 9 and a log after it.
    cluster.agree_times(11, 3);
    cluster.crash_and_restart_all();

    // For this command, all servers save their state again.
    cluster.agree(3);
    cluster.crash_and_restart_all();
    cluster.agree(3);
}
