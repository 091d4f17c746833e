//! Tests the checks of acknowledgements: they must be correct, saved, and stay true.

use super::{History, SnapshotSource};
use crate::Breach;

/// Server 0 leads term 1, and server 1 has acknowledged three entries.
fn with_three_entries(snapshots: SnapshotSource) -> History {
    let mut h = History::with(3, snapshots);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1, 1, 1], 0, &[1]);
    h
}

#[test]
fn refusing_what_was_not_yet_acknowledged_is_accepted() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    let far = h.append(0, 1, (5, 1), &[1], 0);
    h.arrive(far, 1);
    h.refuse(far, 1, 1);
    h.is_accepted();
}

#[test]
fn a_refusal_decided_before_the_acknowledgement_left_is_accepted() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    let second = h.append(0, 1, (1, 1), &[1], 0);
    let first = h.append(0, 1, (0, 0), &[1], 0);
    h.arrive(second, 1);
    h.arrive(first, 1);
    h.save(1);
    h.accept(first, 1);
    h.refuse(second, 1, 1);
    h.is_accepted();
}

#[test]
fn an_acknowledged_entry_that_is_gone_is_named() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    let heartbeat = h.append(0, 1, (3, 1), &[], 0);
    h.arrive(heartbeat, 1);
    h.refuse(heartbeat, 1, 1);
    let found = h.breaks(Breach::ENTRIES_LOST);
    assert!(found.expected.contains("to hold index 3 of term 1, acknowledged at"), "{found}");
    assert!(found.seen.contains("refused AppendEntries after index 3 of term 1"), "{found}");
}

/// Server 2 led term 1, and server 0 leads term 2. After server 1 has acknowledged an entry of
/// term 2, a message of the old leader arrives.
fn lost_after_a_message_of_the_old_leader(entries: &[u64]) -> History {
    let mut h = History::new(3);
    h.elect(2, 1, (0, 0), &[1]);
    let old = h.append(2, 1, (0, 0), entries, 0);
    h.elect(0, 2, (0, 0), &[1]);
    h.replicate(0, 2, (0, 0), &[2], 0, &[1]);
    h.arrive(old, 1);
    h.refuse(old, 1, 2);
    let heartbeat = h.append(0, 2, (1, 2), &[], 0);
    h.arrive(heartbeat, 1);
    h.refuse(heartbeat, 1, 2);
    h
}

#[test]
fn an_entry_that_gives_way_to_one_of_an_old_leader_is_named() {
    let found = lost_after_a_message_of_the_old_leader(&[1]).breaks(Breach::STALE_ENTRIES_STORED);
    assert!(found.seen.contains("from the old leader of term 1"), "{found}");
    // A heartbeat has nothing to store.
    lost_after_a_message_of_the_old_leader(&[]).breaks(Breach::ENTRIES_LOST);
}

#[test]
fn a_leader_that_continues_before_the_end_of_a_short_log_is_noticed() {
    for (after, expected) in [(1, None), (0, Some((2, 0)))] {
        let mut h = History::new(3);
        h.elect(0, 1, (0, 0), &[1]);
        h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1]);
        h.replicate(0, 1, (0, 0), &[1, 1, 1], 0, &[2]);
        h.elect(2, 2, (3, 1), &[0]);
        let beyond = h.append(2, 2, (3, 1), &[], 0);
        h.arrive(beyond, 1);
        h.refuse(beyond, 1, 2);
        let again = h.append(2, 2, (after, after), &[1], 0);
        h.arrive(again, 1);
        h.is_accepted();
        assert_eq!(h.known.servers[1].sent_too_much, expected);
    }
}

#[test]
fn an_acknowledged_entry_that_is_gone_after_a_crash_is_named() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.restart(1);
    let heartbeat = h.append(0, 1, (3, 1), &[], 0);
    h.arrive(heartbeat, 1);
    h.refuse(heartbeat, 1, 1);
    h.breaks(Breach::ENTRIES_FORGOTTEN);
}

#[test]
fn refusing_what_a_snapshot_covers_is_accepted() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.make_snapshot(1, 2, b"two");
    let old = h.append(0, 1, (1, 1), &[1], 0);
    h.arrive(old, 1);
    h.refuse(old, 1, 1);
    h.is_accepted();
}

#[test]
fn an_acknowledged_suffix_that_a_snapshot_takes_away_is_named() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.make_snapshot(0, 2, b"two");
    let snapshot = h.install(0, 1, (2, 1), b"two");
    h.arrive(snapshot, 1);
    h.save_with(1, b"two");
    h.installed(snapshot, 1);
    let heartbeat = h.append(0, 1, (3, 1), &[], 0);
    h.arrive(heartbeat, 1);
    h.refuse(heartbeat, 1, 1);
    h.breaks(Breach::ENTRIES_LOST);
}

#[test]
fn a_later_leader_may_find_another_log() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.elect(2, 2, (3, 1), &[1]);
    let entries = h.append(2, 2, (3, 1), &[], 0);
    h.arrive(entries, 1);
    h.refuse(entries, 1, 2);
    h.is_accepted();
}

#[test]
fn success_after_an_entry_that_was_never_sent_is_named() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    let heartbeat = h.append(0, 1, (3, 1), &[], 0);
    h.arrive(heartbeat, 2);
    h.save(2);
    h.accept(heartbeat, 2);
    let found = h.breaks(Breach::SUCCESS_BEYOND_END);
    assert!(found.expected.contains("a heartbeat after index 3 of term 1"), "{found}");
}

/// The server has refused entries for the same reason, so it checks only requests with entries.
#[test]
fn success_to_a_heartbeat_is_told_from_a_missing_check() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    for entries in [&[1][..], &[]] {
        let request = h.append(0, 1, (3, 1), entries, 0);
        h.arrive(request, 2);
        h.save(2);
        match entries {
            [] => h.accept(request, 2),
            _ => h.refuse(request, 2, 1),
        }
    }
    h.breaks(Breach::HEARTBEAT_UNCHECKED);
}

#[test]
fn success_after_an_entry_of_another_term_is_named() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.elect(2, 2, (3, 1), &[1]);
    let entries = h.append(2, 2, (3, 2), &[2], 0);
    h.arrive(entries, 1);
    h.save(1);
    h.accept(entries, 1);
    h.breaks(Breach::SUCCESS_AT_OTHER_TERM);
}

#[test]
fn success_after_an_entry_that_a_snapshot_covers_is_accepted() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.make_snapshot(0, 3, b"three");
    let snapshot = h.install(0, 1, (3, 1), b"three");
    h.arrive(snapshot, 2);
    h.save_with(2, b"three");
    h.installed(snapshot, 2);
    let heartbeat = h.append(0, 1, (2, 1), &[1], 0);
    h.arrive(heartbeat, 2);
    h.accept(heartbeat, 2);
    h.is_accepted();
}

#[test]
fn success_for_a_leader_whose_term_is_over_is_named() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.elect(2, 2, (3, 1), &[1]);
    let old = h.append(0, 1, (3, 1), &[1], 0);
    h.arrive(old, 1);
    h.save(1);
    h.accept(old, 1);
    let found = h.found.take().expect("the checkers name it");
    assert_eq!(found.breach, Breach::TERM_FELL, "its reply has the old term: {found}");
}

#[test]
fn entries_acknowledged_before_they_are_saved_are_named() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    let entries = h.append(0, 1, (3, 1), &[1], 0);
    h.arrive(entries, 1);
    h.accept(entries, 1);
    h.breaks(Breach::UNSAVED_ENTRIES);
}

/// Server 1 has an entry of term 1. The leader of term 2 sends another one for the same index.
fn replaced(saved: bool) -> History {
    let mut h = History::new(5);
    h.elect(0, 1, (0, 0), &[1, 3]);
    h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
    h.elect(2, 2, (0, 0), &[3, 4]);
    h.replicate(2, 2, (0, 0), &[], 0, &[1]);
    let entries = h.append(2, 2, (0, 0), &[2], 0);
    h.arrive(entries, 1);
    if saved {
        h.save(1);
    }
    h.accept(entries, 1);
    h
}

#[test]
fn an_entry_that_replaces_another_is_saved() {
    replaced(true).is_accepted();
    replaced(false).breaks(Breach::CONFLICT_KEPT);
}

#[test]
fn a_snapshot_acknowledged_before_it_is_saved_is_named() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.make_snapshot(0, 3, b"three");
    h.save(2);
    let snapshot = h.install(0, 1, (3, 1), b"three");
    h.arrive(snapshot, 2);
    h.installed(snapshot, 2);
    let found = h.breaks(Breach::UNSAVED_SNAPSHOT);
    assert!(found.expected.contains("snapshot up to index 3 of term 1"), "{found}");
}

#[test]
fn a_save_without_the_snapshot_does_not_count_for_it() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.make_snapshot(0, 3, b"three");
    let snapshot = h.install(0, 1, (3, 1), b"three");
    h.arrive(snapshot, 2);
    h.save(2);
    h.installed(snapshot, 2);
    h.breaks(Breach::UNSAVED_SNAPSHOT);
}

#[test]
fn the_snapshot_of_a_service_may_equal_its_last_one() {
    let mut h = with_three_entries(SnapshotSource::Submission);
    h.save_with(2, b"no keys");
    let snapshot = h.install(0, 1, (3, 1), b"no keys");
    h.arrive(snapshot, 2);
    h.save(2);
    h.installed(snapshot, 2);
    h.is_accepted();
}

#[test]
fn a_snapshot_whose_entries_overtake_its_handler_need_not_be_saved() {
    let overtaken_by = |entries: &[u64]| {
        let mut h = with_three_entries(SnapshotSource::Battery);
        h.make_snapshot(0, 3, b"three");
        let snapshot = h.install(0, 1, (3, 1), b"three");
        h.arrive(snapshot, 2);
        h.replicate(0, 1, (0, 0), entries, 3, &[2]);
        h.installed(snapshot, 2);
        h
    };
    overtaken_by(&[1, 1, 1]).is_accepted();
    overtaken_by(&[1, 1]).breaks(Breach::UNSAVED_SNAPSHOT);
}

#[test]
fn a_snapshot_that_tells_nothing_new_need_not_be_saved() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    h.make_snapshot(0, 3, b"three");
    h.save(2);
    for (server, saves) in [(1, false), (2, true), (2, false)] {
        let snapshot = h.install(0, 1, (3, 1), b"three");
        h.arrive(snapshot, server);
        if saves {
            h.save_with(server, b"three");
        }
        h.installed(snapshot, server);
    }
    h.is_accepted();
}

#[test]
fn entries_saved_for_another_message_are_accepted() {
    let mut h = with_three_entries(SnapshotSource::Battery);
    let first = h.append(0, 1, (3, 1), &[1], 0);
    let again = h.append(0, 1, (3, 1), &[1], 0);
    h.arrive(first, 1);
    h.arrive(again, 1);
    h.save(1);
    h.accept(again, 1);
    h.accept(first, 1);
    let later = h.append(0, 1, (3, 1), &[1], 0);
    h.arrive(later, 1);
    h.accept(later, 1);
    h.is_accepted();
}
