//! Tests the checks of commits: commit indexes follow from acknowledgements, and later leaders have
//! all committed entries.

use serde::Serialize;

use super::{History, SnapshotSource, command};
use crate::Breach;

#[test]
fn an_entry_that_a_majority_acknowledged_is_committed() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1]);
    h.append(0, 1, (2, 1), &[], 2);
    h.is_accepted();
}

#[test]
fn an_entry_that_only_the_leader_has_is_not_committed() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    let entries = h.append(0, 1, (0, 0), &[1], 0);
    h.arrive(entries, 1);
    h.save(1);
    h.append(0, 1, (1, 1), &[], 1);
    let found = h.breaks(Breach::COMMIT_UNACKNOWLEDGED);
    assert!(found.seen.starts_with("it sent commit index 1; of 3 servers"), "{found}");
}

#[derive(Serialize)]
struct ReplyWithMatch {
    term: u64,
    success: bool,
    match_index: u64,
}

/// The reply to a heartbeat arrives before the reply to the entries, and its match index covers
/// them.
fn named_by_the_reply_to_a_heartbeat(delivered: bool) -> History {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    let entries = h.append(0, 1, (0, 0), &[1, 1], 0);
    if delivered {
        h.arrive(entries, 1);
        h.save(1);
    }
    let heartbeat = h.append(0, 1, (0, 0), &[], 0);
    h.arrive(heartbeat, 1);
    h.reply(heartbeat, 1, &ReplyWithMatch { term: 1, success: true, match_index: 2 });
    h.deliver(heartbeat);
    h.append(0, 1, (2, 1), &[], 2);
    h
}

#[test]
fn a_reply_may_name_entries_of_earlier_messages() {
    named_by_the_reply_to_a_heartbeat(true).is_accepted();
}

#[test]
fn a_reply_that_names_a_lost_entry_commits_nothing() {
    named_by_the_reply_to_a_heartbeat(false).breaks(Breach::COMMIT_UNACKNOWLEDGED);
}

#[test]
fn two_of_five_are_no_majority() {
    let mut h = History::new(5);
    h.elect(0, 1, (0, 0), &[1, 2]);
    h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
    h.append(0, 1, (1, 1), &[], 1);
    h.breaks(Breach::COMMIT_WITHOUT_MAJORITY);
}

/// Figure 8, up to (c): server 0 leads term 4, and a majority holds the entry of term 2.
fn figure_8() -> History {
    let mut h = History::new(5);
    h.elect(0, 2, (0, 0), &[1, 2]);
    h.replicate(0, 2, (0, 0), &[2], 0, &[1]);
    h.elect(4, 3, (0, 0), &[2, 3]);
    h.append(4, 3, (0, 0), &[3], 0);
    h.elect(0, 4, (1, 2), &[1, 2]);
    h.replicate(0, 4, (0, 0), &[2], 0, &[1, 2]);
    h
}

#[test]
fn an_old_entry_on_a_majority_is_not_committed() {
    let mut h = figure_8();
    h.append(0, 4, (1, 2), &[], 1);
    let found = h.breaks(Breach::COMMIT_OF_OLD_TERM);
    assert!(found.seen.contains("no entry of the leader's own term"), "{found}");
    assert_eq!(found.proven_rule(), Some("C1"));
}

#[test]
fn a_majority_of_an_earlier_term_does_not_prove_that_copies_were_counted() {
    let mut h = figure_8();
    h.elect(0, 5, (1, 2), &[1, 2]);
    h.append(0, 5, (1, 2), &[], 1);
    let found = h.found.expect("a checker must name this");
    assert_eq!(found.proven_rule(), Some("C2"), "{found}");
}

#[test]
fn a_snapshot_beyond_the_commit_index_is_called_a_snapshot() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.install(0, 1, (1, 1), b"one");
    let found = h.breaks(Breach::COMMIT_UNACKNOWLEDGED);
    assert!(found.seen.starts_with("it sent a snapshot up to index 1;"), "{found}");
    assert_eq!(found.proven_rule(), None);
}

#[test]
fn a_leader_with_an_entry_of_its_own_may_have_committed_that_one() {
    let mut h = figure_8();
    h.append(0, 4, (1, 2), &[4], 0);
    h.apply(0, 1, &command(1, 2));
    assert_eq!(h.breaks(Breach::OLD_ENTRY_APPLIED).proven_rule(), None);
}

#[test]
fn a_leader_that_applies_an_old_entry_on_a_majority_breaks_the_same_rule() {
    let mut h = figure_8();
    h.apply(0, 1, &command(1, 2));
    h.breaks(Breach::COMMIT_OF_OLD_TERM);
}

#[test]
fn an_old_entry_follows_one_of_the_leaders_own_term() {
    let mut h = figure_8();
    h.replicate(0, 4, (1, 2), &[4], 0, &[1, 2]);
    h.append(0, 4, (2, 4), &[], 2);
    h.is_accepted();
}

/// Server 4 leads a later term, without the entries that a majority had in term 4.
fn a_later_leader(committed: bool) -> History {
    let mut h = figure_8();
    h.replicate(0, 4, (1, 2), &[4], 0, &[1, 2]);
    if committed {
        h.append(0, 4, (2, 4), &[], 2);
    }
    h.elect(4, 6, (1, 3), &[3]);
    // Adds the third vote directly. A real vote from a server that has the entry would be a violation,
    // too.
    h.known.elections.receive(6, 2, 4);
    h.append(4, 6, (0, 0), &[3], 0);
    h
}

#[test]
fn a_later_leader_without_a_committed_entry_is_named() {
    a_later_leader(true).breaks(Breach::COMMITTED_MISSING);
}

/// The leader may have sent the entry before it saved it, and crashed before it counted itself.
#[test]
fn an_entry_that_no_leader_called_committed_may_be_lost() {
    a_later_leader(false).is_accepted();
}

/// Any message with a large number may be an acknowledgement, such as a request that is passed on.
#[test]
fn a_message_during_a_former_leaders_request_does_not_replace_a_committed_entry() {
    #[derive(serde::Serialize)]
    struct Forwarded {
        client: u64,
    }
    let mut h = History::new(3);
    h.elect(2, 1, (0, 0), &[1]);
    h.replicate(2, 1, (0, 0), &[1], 0, &[0, 1]);
    let late = h.append(2, 1, (1, 1), &[1], 1);
    h.elect(0, 2, (1, 1), &[1]);
    h.replicate(0, 2, (1, 1), &[2], 1, &[2]);
    h.arrive(late, 1);
    h.send(1, "forwarded", 0, &Forwarded { client: 99 });
    h.append(0, 2, (2, 2), &[], 2);
    h.append(0, 2, (2, 2), &[], 2);
    h.is_accepted();
}

#[test]
fn entries_of_an_old_leader_may_leave_after_they_were_replaced() {
    let mut h = figure_8();
    h.replicate(0, 4, (1, 2), &[4], 0, &[1, 2]);
    h.append(4, 3, (0, 0), &[3], 0);
    h.is_accepted();
}

#[test]
fn a_snapshot_counts_for_what_it_covers() {
    let mut h = History::with(3, SnapshotSource::Battery);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1]);
    h.make_snapshot(0, 2, b"two");
    let snapshot = h.install(0, 1, (2, 1), b"two");
    h.arrive(snapshot, 2);
    h.save_with(2, b"two");
    h.installed(snapshot, 2);
    h.replicate(0, 1, (2, 1), &[1], 2, &[2]);
    h.append(0, 1, (3, 1), &[], 3);
    h.is_accepted();
}

#[test]
fn entries_behind_a_snapshot_whose_term_is_taken_as_zero_are_named() {
    let mut h = History::with(3, SnapshotSource::Battery);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1]);
    h.make_snapshot(0, 2, b"two");
    h.save_with(0, b"two");
    h.append(0, 1, (2, 0), &[], 2);
    h.breaks(Breach::SNAPSHOT_TERM);
}

#[test]
fn nothing_stands_before_the_first_entry_and_its_term_is_zero() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
    h.append(0, 1, (0, 0), &[], 1);
    h.is_accepted();
}

/// Server 0 leads again. Only server 2 has acknowledged its log in the new term. Server 1 has done so
/// in the first term, and this reply arrives `late` or in time.
fn leads_again(late: bool) -> History {
    let mut h = History::new(5);
    h.elect(0, 1, (0, 0), &[1, 2]);
    let old = h.append(0, 1, (0, 0), &[1], 0);
    h.arrive(old, 1);
    h.save(1);
    h.accept(old, 1);
    if !late {
        h.deliver(old);
    }
    h.elect(0, 2, (1, 1), &[2, 3]);
    h.replicate(0, 2, (0, 0), &[1], 0, &[2]);
    if late {
        h.deliver(old);
    }
    h.append(0, 2, (1, 1), &[], 1);
    h
}

#[test]
fn a_leader_that_counts_what_it_knew_in_an_earlier_term_is_named() {
    let found = leads_again(false).breaks(Breach::OLD_COPIES_COUNTED);
    assert!(found.seen.contains("server 1 acknowledged index 1"), "{found}");
}

#[test]
fn a_leader_that_counts_a_late_reply_is_named() {
    let found = leads_again(true).breaks(Breach::LATE_REPLY_COUNTED);
    assert!(found.seen.contains("a late reply from server 1"), "{found}");
}

#[test]
fn a_candidate_may_tell_its_commit_index() {
    #[derive(Serialize)]
    struct Extra {
        commit: u64,
    }
    let run = |commit| {
        let mut h = History::new(3);
        h.elect(0, 1, (0, 0), &[1]);
        h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
        h.save(0);
        let asked = h.request_votes(0, 2, (1, 1));
        h.arrive(asked, 1);
        let request = labgob::to_bytes(&Extra { commit }).expect("a number");
        h.known.learn_from_candidate(1, asked.call, &request);
        h.apply(1, 1, &command(1, 1));
        h
    };
    run(1).is_accepted();
    run(0).breaks(Breach::APPLIED_UNCOMMITTED);
}
