//! Tests the checks of applied entries: a server applies only entries that it has received, and
//! that it can know to be committed.

use std::sync::Arc;

use serde::Serialize;

use super::{History, VoteArgs, command};
use crate::Breach;

/// Server 0 leads term 1. All servers have two committed entries, but the followers do not know yet
/// that they are committed.
fn committed() -> History {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    for index in [1, 2] {
        h.start(0, &command(index, 1));
    }
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[1, 2]);
    h
}

#[test]
fn a_committed_entry_is_applied() {
    let mut h = committed();
    h.apply(0, 1, &command(1, 1));
    h.apply(0, 2, &command(2, 1));
    let heartbeat = h.append(0, 1, (2, 1), &[], 2);
    h.arrive(heartbeat, 1);
    // A server may apply the entry before it sends its reply.
    h.apply(1, 1, &command(1, 1));
    h.accept(heartbeat, 1);
    h.apply(1, 2, &command(2, 1));
    h.is_accepted();
}

#[test]
fn a_commit_index_counts_for_all_entries_of_the_same_leader() {
    let mut h = committed();
    let heartbeat = h.append(0, 1, (1, 1), &[], 2);
    h.arrive(heartbeat, 1);
    h.accept(heartbeat, 1);
    // The leader of this term has confirmed index 2 before.
    h.apply(1, 2, &command(2, 1));
    h.is_accepted();
}

#[test]
fn applying_before_a_majority_holds_it_is_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.start(0, &command(1, 1));
    h.replicate(0, 1, (0, 0), &[], 0, &[1]);
    h.append(0, 1, (0, 0), &[1], 0);
    h.apply(0, 1, &command(1, 1));
    h.breaks(Breach::COMMIT_UNACKNOWLEDGED);
}

/// The leader cannot have miscounted replicas here, because it had no acknowledgement to count.
#[test]
fn a_leader_that_applies_a_command_before_any_acknowledgement_is_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[], 0, &[1]);
    h.start(0, &command(1, 1));
    h.apply(0, 1, &command(1, 1));
    assert_eq!(h.breaks(Breach::APPLIED_UNCOMMITTED).rules()[0], "C3");
}

#[test]
fn applying_before_the_leader_says_that_it_is_committed_is_named() {
    let mut h = committed();
    h.apply(1, 1, &command(1, 1));
    h.breaks(Breach::APPLIED_UNCOMMITTED);
}

#[test]
fn a_commit_index_beyond_the_entries_of_the_message_is_named() {
    let cases: [(&[u64], _); 2] = [(&[], "A1"), (&[1], "A6")];
    for (entries, also) in cases {
        let mut h = committed();
        h.elect(2, 2, (2, 1), &[1]);
        h.replicate(2, 2, (2, 1), &[2], 0, &[0]);
        let sent = h.append(2, 2, (1 - entries.len() as u64, 1 - entries.len() as u64), entries, 3);
        h.arrive(sent, 1);
        h.accept(sent, 1);
        h.apply(1, 2, &command(2, 1));
        let found = h.breaks(Breach::APPLIED_UNVERIFIED);
        assert!(found.seen.contains("it has received commit index 3"), "{found}");
        assert_eq!(found.rules()[..2], ["A5", also]);
    }
}

#[test]
fn a_commit_index_from_a_refused_message_is_named() {
    let mut h = committed();
    let heartbeat = h.append(0, 1, (2, 1), &[], 2);
    h.elect(2, 2, (2, 1), &[1]);
    h.arrive(heartbeat, 1);
    h.refuse(heartbeat, 1, 2);
    h.apply(1, 1, &command(1, 1));
    h.breaks(Breach::STALE_COMMIT_ADOPTED);
}

#[test]
fn a_command_that_no_client_submitted_is_named() {
    let mut h = committed();
    h.apply(0, 1, b"not that");
    h.breaks(Breach::APPLIED_FROM_NOWHERE);
}

#[test]
fn a_command_that_start_refused_is_named() {
    let mut h = committed();
    h.start(1, b"refused");
    h.step(|known| known.start_refused(1, &Arc::from(*b"refused")));
    h.apply(1, 1, b"refused");
    h.breaks(Breach::REFUSED_COMMAND_APPLIED);
}

/// Server 1 knows that the first of its two entries is committed.
#[test]
fn a_restarted_server_that_applies_more_than_it_knew_to_be_committed_is_named() {
    let mut h = committed();
    let heartbeat = h.append(0, 1, (2, 1), &[], 1);
    h.arrive(heartbeat, 1);
    h.accept(heartbeat, 1);
    h.restart(1);
    h.apply(1, 1, &command(1, 1));
    h.is_accepted();
    h.apply(1, 2, &command(2, 1));
    h.breaks(Breach::APPLIED_AFTER_RESTART);
}

#[test]
fn a_command_that_only_other_servers_received_is_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.start(0, &command(1, 1));
    h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
    h.apply(2, 1, &command(1, 1));
    h.breaks(Breach::APPLIED_FROM_NOWHERE);
}

#[derive(Serialize)]
struct RefusalWithCommit {
    term: u64,
    vote_granted: bool,
    commit: u64,
}

/// Server 1 is refused as a candidate, and learns the commit index from the refusal.
fn refused_and_told(h: &mut History, method: &'static str, commit: u64) {
    h.save(1);
    let args = VoteArgs { term: 2, candidate_id: 1, last_log_index: 2, last_log_term: 1 };
    let asked = h.send(1, method, 2, &args);
    h.arrive(asked, 0);
    h.save(0);
    h.reply(asked, 0, &RefusalWithCommit { term: 2, vote_granted: false, commit });
    h.deliver(asked);
}

#[test]
fn a_refused_candidate_may_use_the_commit_index_of_the_refusal() {
    for method in ["request_vote", "request_pre_vote"] {
        let mut h = committed();
        refused_and_told(&mut h, method, 2);
        h.apply(1, 1, &command(1, 1));
        h.apply(1, 2, &command(2, 1));
        h.is_accepted();
    }
}

#[test]
fn a_refused_candidate_that_applies_more_is_named() {
    let mut h = committed();
    refused_and_told(&mut h, "request_vote", 1);
    h.apply(1, 2, &command(2, 1));
    h.breaks(Breach::APPLIED_UNCOMMITTED);
}

/// A snapshot up to index 1 also removed the next entry, so all later entries have wrong indexes.
#[test]
fn a_wrong_entry_right_after_a_snapshot_points_to_the_snapshot() {
    for (made, rule) in [(true, "N1"), (false, "L1")] {
        let mut h = committed();
        if made {
            h.make_snapshot(1, 1, b"1");
        }
        h.apply(1, 2, b"what nobody sent for index 2");
        assert_eq!(h.breaks(Breach::APPLIED_FROM_NOWHERE).rules()[..2], ["C3", rule]);
    }
}

#[test]
fn an_entry_at_another_index_than_it_was_sent_for_is_named() {
    let moved = |has_snapshot: bool| {
        let mut h = committed();
        if has_snapshot {
            h.make_snapshot(1, 1, b"1");
        }
        h.apply(1, 2, &command(1, 1));
        h
    };
    let found = moved(false).breaks(Breach::ENTRY_MOVED);
    assert!(found.seen.contains("it received this entry for index 1"), "{found}");
    moved(true).breaks(Breach::LOG_MOVED_BY_SNAPSHOT);
}
