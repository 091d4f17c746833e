//! Tests that a server's votes and candidacies must match the end of its own log.

use super::History;
use crate::Breach;

/// Server 0 leads term 1, and server 1 has acknowledged two of its entries.
fn with_two_entries() -> History {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1]);
    h
}

#[test]
fn a_vote_for_a_longer_or_newer_log_is_accepted() {
    let mut h = with_two_entries();
    h.elect(2, 2, (2, 1), &[1]);
    h.elect(0, 3, (3, 1), &[1]);
    h.is_accepted();
}

#[test]
fn a_vote_for_a_shorter_log_of_the_same_term_is_named() {
    let mut h = with_two_entries();
    h.elect(2, 2, (1, 1), &[1]);
    let found = h.breaks(Breach::VOTE_FOR_STALE_LOG);
    assert!(found.expected.contains("reaches index 2 of term 1, acknowledged at"), "{found}");
    assert!(found.seen.contains("whose log ends at index 1 of term 1"), "{found}");
}

#[test]
fn a_vote_for_a_longer_log_of_an_older_term_is_named() {
    let mut h = History::new(3);
    h.elect(0, 2, (0, 0), &[1]);
    h.replicate(0, 2, (0, 0), &[2], 0, &[1]);
    h.elect(2, 3, (9, 1), &[1]);
    h.breaks(Breach::VOTE_FOR_STALE_LOG);
}

#[test]
fn a_vote_decided_before_the_acknowledgement_left_is_accepted() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.save(2);
    let asked = h.request_votes(2, 2, (0, 0));
    h.arrive(asked, 1);
    let entries = h.append(0, 1, (0, 0), &[1], 0);
    h.arrive(entries, 1);
    h.save(1);
    h.accept(entries, 1);
    h.save(1);
    h.vote(asked, 1, true);
    h.is_accepted();
}

#[test]
fn a_log_that_a_later_leader_may_have_cut_is_not_held_against_its_server() {
    let mut h = History::new(5);
    h.elect(0, 2, (0, 0), &[1, 3]);
    h.replicate(0, 2, (0, 0), &[2], 0, &[1]);
    // The leader of term 3 has two entries of term 1, and sends them one after the other.
    h.elect(2, 3, (2, 1), &[3, 4]);
    let entries = h.append(2, 3, (0, 0), &[1], 0);
    h.save(4);
    let asked = h.request_votes(4, 4, (1, 1));
    h.arrive(asked, 1);
    h.arrive(entries, 1);
    h.save(1);
    h.vote(asked, 1, true);
    h.is_accepted();
}

#[test]
fn a_candidate_that_lost_acknowledged_entries_is_named() {
    let mut h = with_two_entries();
    let older = h.append(0, 1, (0, 0), &[1], 0);
    h.arrive(older, 1);
    h.save(1);
    h.request_votes(1, 2, (1, 1));
    h.breaks(Breach::ENTRIES_LOST);
}

#[test]
fn a_candidate_with_a_shorter_log_than_before_is_named() {
    let mut h = with_two_entries();
    h.save(1);
    h.request_votes(1, 2, (1, 1));
    h.breaks(Breach::CANDIDACY_HIDES_ENTRIES);
}

#[test]
fn a_candidate_with_old_entries_after_a_new_one_is_named() {
    let mut h = History::new(5);
    h.elect(0, 1, (0, 0), &[1, 3]);
    h.replicate(0, 1, (0, 0), &[1, 1, 1], 0, &[1]);
    h.elect(2, 2, (0, 0), &[3, 4]);
    h.replicate(2, 2, (0, 0), &[2], 0, &[1]);
    h.save(1);
    h.request_votes(1, 3, (3, 1));
    assert_eq!(h.breaks(Breach::REPLACED_ENTRY_KEPT).proven_rule(), Some("A2"));
}

/// Server 1 has three entries of term 1. Server 2 leads term 2, and has committed its first entry.
fn with_entries_of_a_former_leader() -> History {
    let mut h = History::new(5);
    h.elect(0, 1, (0, 0), &[1, 3]);
    h.replicate(0, 1, (0, 0), &[1, 1, 1], 0, &[1]);
    h.elect(2, 2, (0, 0), &[3, 4]);
    h.replicate(2, 2, (0, 0), &[2], 0, &[3, 4]);
    h
}

#[test]
fn old_entries_after_a_snapshot_point_to_the_snapshot() {
    let mut h = with_entries_of_a_former_leader();
    h.make_snapshot(2, 1, b"one");
    let snapshot = h.install(2, 2, (1, 2), b"one");
    h.arrive(snapshot, 1);
    h.save_with(1, b"one");
    h.installed(snapshot, 1);
    h.save(1);
    h.request_votes(1, 3, (3, 1));
    let found = h.breaks(Breach::REPLACED_ENTRY_KEPT);
    assert_eq!((found.proven_rule(), found.rules()[0]), (None, "N5"));
}

#[test]
fn a_last_entry_that_the_candidate_never_got_was_not_kept() {
    let mut h = with_entries_of_a_former_leader();
    h.replicate(2, 2, (0, 0), &[2], 0, &[1]);
    h.save(1);
    h.request_votes(1, 3, (4, 1));
    let found = h.breaks(Breach::REPLACED_ENTRY_KEPT);
    assert_eq!((found.proven_rule(), found.rules()[0]), (None, "E6"));
}

#[test]
fn a_candidate_that_lost_acknowledged_entries_in_a_crash_is_named() {
    let mut h = with_two_entries();
    h.restart(1);
    h.save(1);
    h.request_votes(1, 2, (0, 0));
    let found = h.breaks(Breach::ENTRIES_FORGOTTEN);
    assert!(found.expected.ends_with("before it crashed"), "{found}");
}

#[test]
fn a_crash_may_lose_entries_that_a_leader_sent_before_saving() {
    let mut h = with_two_entries();
    h.restart(0);
    h.save(0);
    h.request_votes(0, 2, (0, 0));
    h.is_accepted();
}

#[test]
fn a_leader_that_lost_entries_without_a_crash_is_named() {
    let mut h = with_two_entries();
    h.save(0);
    h.request_votes(0, 2, (0, 0));
    h.breaks(Breach::CANDIDACY_HIDES_ENTRIES);
}

#[test]
fn a_snapshots_last_term_taken_as_zero_is_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1]);
    let snapshot = h.install(0, 1, (2, 1), b"two");
    h.arrive(snapshot, 2);
    h.save_with(2, b"two");
    h.installed(snapshot, 2);
    h.save_with(2, b"two");
    h.request_votes(2, 2, (2, 0));
    h.breaks(Breach::SNAPSHOT_TERM);
}

#[test]
fn a_crashed_leader_that_lost_entries_it_counted_itself_for_is_named() {
    let mut h = with_two_entries();
    h.append(0, 1, (2, 1), &[], 2);
    h.restart(0);
    h.save(0);
    h.request_votes(0, 2, (0, 0));
    let found = h.breaks(Breach::ENTRIES_FORGOTTEN);
    assert!(found.expected.contains("for which it counted itself"), "{found}");
}

#[test]
fn a_crash_may_lose_entries_that_enough_other_servers_have() {
    let mut h = History::new(5);
    h.elect(0, 1, (0, 0), &[1, 2]);
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1, 2, 3]);
    h.append(0, 1, (2, 1), &[], 2);
    h.restart(0);
    h.save(0);
    h.request_votes(0, 2, (0, 0));
    h.is_accepted();
}

#[test]
fn a_vote_after_a_crash_lost_acknowledged_entries_is_named() {
    let mut h = with_two_entries();
    h.restart(1);
    h.elect(2, 2, (0, 0), &[1]);
    let found = h.breaks(Breach::VOTE_AFTER_CRASH);
    assert!(found.expected.ends_with("before it crashed"), "{found}");
    assert_eq!(found.rules()[..2], ["P1", "E6"]);
}

/// After its crash, server 0 asks for votes in term 1 again. Server 1 has forgotten its log, too.
#[test]
fn a_vote_for_a_candidate_that_forgot_its_term_points_to_the_reading() {
    let mut h = with_two_entries();
    h.restart(1);
    h.restart(0);
    h.elect(0, 1, (0, 0), &[1]);
    let found = h.breaks(Breach::VOTE_AFTER_CRASH);
    assert_eq!(found.rules()[..2], ["P1", "P3"]);
}

#[test]
fn a_vote_after_a_crash_lost_committed_entries_is_named() {
    let mut h = with_two_entries();
    h.append(0, 1, (2, 1), &[], 2);
    h.restart(0);
    h.elect(2, 2, (0, 0), &[0]);
    h.breaks(Breach::VOTE_AFTER_CRASH);
}

#[test]
fn a_vote_of_a_leader_that_had_not_counted_itself_yet_is_accepted() {
    let mut h = with_two_entries();
    h.restart(0);
    h.elect(2, 2, (0, 0), &[0]);
    h.is_accepted();
}

#[test]
fn a_log_that_was_read_back_with_other_terms_is_named() {
    let mut h = History::new(5);
    h.elect(0, 2, (1, 1), &[1, 2]);
    h.replicate(0, 2, (0, 0), &[1, 2], 0, &[1]);
    h.restart(1);
    h.save(1);
    h.request_votes(1, 3, (2, 1));
    h.breaks(Breach::ENTRY_TERM_LOST);
}

#[test]
fn a_log_that_was_read_back_without_terms_is_named() {
    let mut h = with_two_entries();
    h.restart(1);
    h.save(1);
    h.request_votes(1, 2, (2, 0));
    h.breaks(Breach::ENTRY_TERM_LOST);
}
