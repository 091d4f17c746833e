//! Tests the checks of snapshots: a snapshot matches its index, in messages and in the saved state.

use super::{History, SnapshotSource};
use crate::Breach;

/// Server 0 leads term 1, and has a snapshot of the first two entries.
fn with_snapshot() -> History {
    let mut h = History::with(3, SnapshotSource::Battery);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1, 1, 1], 0, &[1]);
    h.make_snapshot(0, 2, b"two");
    h.save_with(0, b"two");
    h
}

#[test]
fn the_snapshot_of_an_index_is_accepted() {
    let mut h = with_snapshot();
    h.install(0, 1, (2, 1), b"two");
    h.make_snapshot(0, 3, b"three");
    h.save_with(0, b"three");
    // The request was built before the newer snapshot.
    h.install(0, 1, (2, 1), b"two");
    h.is_accepted();
}

#[test]
fn a_server_needs_a_snapshot_only_if_it_never_got_the_entries() {
    let mut h = with_snapshot();
    assert_eq!(h.known.snapshot_of_leader(), Some((0, 2)));
    assert!(!h.known.never_got(1, 2), "server 1 has the entries, although it has applied none");
    assert!(h.known.never_got(2, 2), "no message has reached server 2");
    let snapshot = h.install(0, 1, (2, 1), b"two");
    h.arrive(snapshot, 2);
    assert!(!h.known.never_got(2, 2), "the snapshot has arrived");
}

#[test]
fn only_a_restart_begins_with_a_snapshot() {
    let mut h = with_snapshot();
    assert_eq!(h.known.servers[0].first_snapshot, 0, "it saved the snapshot later");
    h.restart(0);
    h.make_snapshot(0, 3, b"three");
    h.save_with(0, b"three");
    assert_eq!(h.known.servers[0].first_snapshot, 2);
}

#[test]
fn another_term_than_that_of_the_last_entry_is_named() {
    let mut h = with_snapshot();
    h.install(0, 1, (2, 0), b"two");
    h.breaks(Breach::SNAPSHOT_TERM);
}

#[test]
fn a_snapshot_for_another_index_is_named() {
    let mut h = with_snapshot();
    h.install(0, 1, (3, 1), b"two");
    h.breaks(Breach::SNAPSHOT_CONTENT);
}

#[test]
fn the_snapshot_of_another_index_is_named() {
    let mut h = with_snapshot();
    h.make_snapshot(0, 3, b"three");
    h.install(0, 1, (3, 1), b"two");
    h.breaks(Breach::SNAPSHOT_CONTENT);
}

#[test]
fn a_snapshot_that_is_sent_packed_is_accepted() {
    let mut h = with_snapshot();
    h.install(0, 1, (2, 1), b"a header, and two");
    h.is_accepted();
}

#[test]
fn a_state_saved_without_the_snapshot_is_named() {
    let mut h = with_snapshot();
    h.save_with(0, b"");
    h.breaks(Breach::SNAPSHOT_LOST);
}

#[test]
fn an_older_snapshot_saved_over_a_newer_one_is_named() {
    let mut h = with_snapshot();
    h.make_snapshot(0, 3, b"three");
    h.save_with(0, b"three");
    h.save_with(0, b"two");
    h.breaks(Breach::OLDER_SNAPSHOT_TAKEN);

    let mut h = with_snapshot();
    h.make_snapshot(0, 3, b"three");
    for (index, data) in [(3, &b"three"[..]), (2, b"two")] {
        let snapshot = h.install(0, 1, (index, 1), data);
        h.arrive(snapshot, 2);
        h.save_with(2, data);
    }
    h.breaks(Breach::SNAPSHOT_WENT_BACK);
}

/// The last piece may have arrived without the first one. Only the next AppendEntries shows that.
#[test]
fn a_reply_to_a_piece_of_a_snapshot_acknowledges_nothing() {
    for count in 1..=2 {
        let mut h = with_snapshot();
        h.save(2);
        h.install_pieces(0, 1, (2, 1), 2, count);
        h.save(2);
        h.request_votes(2, 2, (0, 0));
        h.is_accepted();
    }
}

#[test]
fn a_reply_to_a_whole_snapshot_acknowledges_it() {
    let mut h = with_snapshot();
    let sent = h.install(0, 1, (2, 1), b"two");
    h.arrive(sent, 2);
    h.save_with(2, b"two");
    h.installed(sent, 2);
    h.save(2);
    h.request_votes(2, 2, (0, 0));
    h.breaks(Breach::CANDIDACY_HIDES_ENTRIES);
}

#[test]
fn an_old_snapshot_explains_a_repeated_entry_better_than_an_old_commit_index() {
    let applies_3_after_4 = |gets_snapshot| {
        let mut h = History::new(3);
        h.elect(0, 1, (0, 0), &[1]);
        h.replicate(0, 1, (0, 0), &[1, 1, 1, 1], 0, &[1]);
        let late = h.append(0, 1, (4, 1), &[], 2);
        h.replicate(0, 1, (4, 1), &[], 4, &[1]);
        h.arrive(late, 1);
        h.accept(late, 1);
        if gets_snapshot {
            let snapshot = h.install(0, 1, (2, 1), b"two");
            h.arrive(snapshot, 1);
        }
        let repeated = crate::Violation::new(Breach::OUT_OF_ORDER, "index 5", "index 3");
        h.known.why_out_of_order(repeated, h.who(1), 4, 3, false).breach
    };
    assert_eq!(applies_3_after_4(false), Breach::COMMIT_WENT_BACK);
    assert_eq!(applies_3_after_4(true), Breach::APPLIED_SET_BACK);
}
