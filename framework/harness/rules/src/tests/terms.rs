//! Tests the checks of terms: they never fall, even after a crash, and replies have the current
//! term.

use super::{AppendReply, History, VoteReply};
use crate::Breach;

/// Server 1 has shown term 5 to server 0, its leader.
fn at_term_5() -> History {
    let mut h = History::new(3);
    h.elect(0, 5, (0, 0), &[1]);
    h
}

#[test]
fn a_reply_of_an_earlier_term_may_leave_late() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    let heartbeat = h.append(0, 1, (0, 0), &[], 0);
    h.arrive(heartbeat, 2);
    // Another thread still sends the reply while the server starts an election.
    h.save(2);
    h.save(2);
    h.request_votes(2, 2, (0, 0));
    h.accept(heartbeat, 2);
    h.is_accepted();
}

#[test]
fn a_reply_of_a_lower_term_than_was_shown_before_is_named() {
    let mut h = at_term_5();
    h.save(2);
    let asked = h.request_votes(2, 3, (0, 0));
    h.arrive(asked, 1);
    h.reply(asked, 1, &VoteReply { term: 4, vote_granted: false });
    let found = h.breaks(Breach::TERM_FELL);
    assert!(found.expected.starts_with("term 5 or more from server 1"), "{found}");
    assert!(found.seen.starts_with("it showed term 4 with a reply"), "{found}");
}

#[test]
fn a_term_that_is_lost_in_a_crash_is_named() {
    let mut h = at_term_5();
    h.restart(1);
    h.save(1);
    h.request_votes(1, 2, (0, 0));
    let found = h.breaks(Breach::TERM_FORGOTTEN);
    assert!(found.expected.ends_with("before it crashed"), "{found}");
}

#[test]
fn a_reply_without_a_term_is_no_forgotten_term() {
    let mut h = at_term_5();
    h.restart(1);
    h.save(1);
    h.save(1);
    h.request_votes(1, 6, (0, 0));
    h.save(2);
    let asked = h.request_votes(2, 4, (0, 0));
    h.arrive(asked, 1);
    h.reply(asked, 1, &VoteReply { term: 0, vote_granted: false });
    h.breaks(Breach::TERM_HIDDEN);
}

#[test]
fn a_restarted_server_in_a_later_term_is_accepted() {
    let mut h = at_term_5();
    h.restart(1);
    h.save(1);
    h.request_votes(1, 6, (0, 0));
    h.is_accepted();
}

#[test]
fn a_state_with_a_lower_term_than_the_messages_is_named() {
    let mut h = at_term_5();
    h.millis += 500;
    h.return_state(1, 4, false);
    h.breaks(Breach::TERM_FELL);
}

#[test]
fn a_state_with_a_lower_term_than_the_last_state_is_named() {
    let mut h = at_term_5();
    h.return_state(1, 5, false);
    h.return_state(1, 4, false);
    h.breaks(Breach::TERM_FELL);
}

#[test]
fn a_crash_may_lose_a_term_that_no_message_has_shown() {
    for (term, is_lost) in [(5, false), (4, true)] {
        let mut h = at_term_5();
        h.return_state(1, 6, false);
        h.restart(1);
        h.millis += 500;
        h.return_state(1, term, false);
        if is_lost {
            h.breaks(Breach::TERM_FORGOTTEN);
        } else {
            h.is_accepted();
        }
    }
}

/// An event loop may send a reply before it updates the copy that `state` reads.
#[test]
fn a_state_that_is_updated_just_after_a_reply_is_accepted() {
    let mut h = at_term_5();
    h.return_state(1, 4, false);
    h.return_state(1, 5, false);
    h.is_accepted();
}

#[test]
fn one_save_is_enough_for_the_terms_of_several_requests() {
    let mut h = History::new(5);
    let asked = [1, 2, 3].map(|candidate| {
        h.save(candidate);
        let asked = h.request_votes(candidate, candidate as u64, (0, 0));
        h.arrive(asked, 4);
        asked
    });
    h.save(4);
    for asked in asked {
        h.vote(asked, 4, true);
    }
    h.is_accepted();
}

#[test]
fn a_vote_in_a_term_that_was_over_is_named() {
    let mut h = at_term_5();
    h.save(2);
    let asked = h.request_votes(2, 3, (0, 0));
    h.arrive(asked, 1);
    h.save(1);
    h.reply(asked, 1, &VoteReply { term: 5, vote_granted: true });
    h.breaks(Breach::VOTE_IN_OLD_TERM);
}

/// Server 1 votes in term 2. Then the entries of the leader of term 1 arrive.
#[test]
fn entries_accepted_in_a_term_that_was_over_are_named() {
    for (success, found) in [(false, None), (true, Some(Breach::STALE_LEADER_ACCEPTED))] {
        let mut h = History::new(3);
        h.elect(2, 1, (0, 0), &[0]);
        let entries = h.append(2, 1, (0, 0), &[1], 0);
        h.elect(0, 2, (0, 0), &[1]);
        h.arrive(entries, 1);
        h.save(1);
        h.reply(entries, 1, &AppendReply { term: 2, success });
        assert_eq!(h.found.map(|found| found.breach), found, "success: {success}");
    }
}

#[test]
fn a_refusal_in_a_leaders_own_term_is_accepted() {
    // A sticky leader refuses a candidate of a later term, and stays in its own.
    let mut h = at_term_5();
    h.save(2);
    let asked = h.request_votes(2, 6, (0, 0));
    h.arrive(asked, 0);
    h.reply(asked, 0, &VoteReply { term: 5, vote_granted: false });
    h.is_accepted();
}

/// This is wrong by the paper, and a test of part 2X finds it. But it deposes no leader, and does
/// no other harm.
#[test]
fn a_reply_to_a_leader_in_the_term_before_is_accepted() {
    let mut h = at_term_5();
    let heartbeat = h.append(0, 5, (0, 0), &[], 0);
    h.arrive(heartbeat, 2);
    h.save(2);
    h.reply(heartbeat, 2, &AppendReply { term: 4, success: true });
    h.is_accepted();
}

#[test]
fn a_term_shown_before_anything_was_saved_is_named() {
    let mut h = History::new(3);
    h.request_votes(0, 1, (0, 0));
    h.breaks(Breach::UNSAVED_TERM);
}

#[test]
fn each_term_shown_needs_a_save() {
    let mut h = History::new(3);
    h.save(0);
    h.request_votes(0, 1, (0, 0));
    h.request_votes(0, 2, (0, 0));
    h.breaks(Breach::UNSAVED_TERM);
}

#[test]
fn a_refusal_that_hides_its_term_is_only_a_deviation() {
    for told in [0, 3] {
        let mut h = at_term_5();
        h.save(2);
        let asked = h.request_votes(2, 3, (0, 0));
        h.arrive(asked, 1);
        h.reply(asked, 1, &VoteReply { term: told, vote_granted: false });
        assert_eq!(h.breaks(Breach::TERM_HIDDEN).breach.severity, crate::Severity::Deviation);
    }
}
