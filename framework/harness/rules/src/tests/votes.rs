//! Tests the checks of votes: a server has one vote in each term, and each term has one leader with
//! a majority.

use std::time::Duration;

use serde::Serialize;

use super::{AppendArgs, History, VoteArgs};
use crate::Breach;

#[test]
fn an_election_and_its_heartbeats_are_accepted() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.append(0, 1, (0, 0), &[], 0);
    h.return_state(0, 1, true);
    h.is_accepted();
}

#[test]
fn a_vote_granted_again_to_the_same_candidate_is_accepted() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1, 1, 2]);
    h.is_accepted();
}

#[test]
fn two_candidates_with_the_vote_of_one_server_are_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[2]);
    h.elect(1, 1, (0, 0), &[2]);
    let found = h.breaks(Breach::TWO_VOTES);
    assert_eq!(
        &*found.expected,
        "one vote of server 2 in term 1: it gave it to server 0 at 0.005 s"
    );
    assert_eq!(found.seen, "it gave it to server 1 too");
}

#[test]
fn a_candidate_that_votes_for_another_is_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[]);
    let asked = h.request_votes(0, 1, (0, 0));
    h.elect(1, 1, (0, 0), &[]);
    h.request_votes(1, 1, (0, 0));
    h.arrive(asked, 1);
    h.save(1);
    h.vote(asked, 1, true);
    h.breaks(Breach::TWO_VOTES);
}

#[test]
fn a_vote_that_is_lost_in_a_crash_is_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[2]);
    h.restart(2);
    h.elect(1, 1, (0, 0), &[2]);
    h.breaks(Breach::VOTE_FORGOTTEN);
}

#[test]
fn a_server_that_stands_in_an_earlier_term_again_has_forgotten_its_state() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[2]);
    h.restart(2);
    h.save(2);
    h.request_votes(2, 1, (0, 0));
    let found = h.breaks(Breach::STATE_FORGOTTEN);
    assert_eq!(found.rules()[..2], ["P1", "P3"], "it had saved its state: {found}");
}

#[test]
fn a_vote_that_was_not_saved_is_named() {
    let mut h = History::new(3);
    h.save(0);
    h.save(1);
    let asked = h.request_votes(0, 1, (0, 0));
    h.arrive(asked, 1);
    h.vote(asked, 1, true);
    h.breaks(Breach::UNSAVED_VOTE);
}

#[test]
fn a_vote_saved_for_an_earlier_request_of_the_same_candidacy_is_accepted() {
    let mut h = History::new(3);
    h.save(0);
    let first = h.request_votes(0, 1, (0, 0));
    let again = h.request_votes(0, 1, (0, 0));
    h.arrive(first, 1);
    h.save(1);
    h.arrive(again, 1);
    h.vote(again, 1, true);
    h.vote(first, 1, true);
    h.is_accepted();
}

#[test]
fn a_vote_saved_when_a_reply_named_the_candidate_is_accepted() {
    let mut h = History::new(3);
    h.save(0);
    let later = h.request_votes(0, 2, (0, 0));
    h.save(1);
    let earlier = h.request_votes(1, 1, (0, 0));
    h.arrive(earlier, 0);
    h.reply(earlier, 0, &super::VoteReply { term: 2, vote_granted: false });
    h.deliver(earlier);
    h.save(1);
    h.arrive(later, 1);
    h.vote(later, 1, true);
    h.is_accepted();
}

#[test]
fn a_vote_saved_when_a_scenario_asked_for_it_is_accepted() {
    let mut h = History::new(3);
    let asked = h.ask_for_scenario(0, 1, 1);
    h.save(1);
    h.vote(asked, 1, true);
    h.save(0);
    let again = h.request_votes(0, 1, (0, 0));
    h.arrive(again, 1);
    h.vote(again, 1, true);
    h.is_accepted();
}

#[test]
fn an_unsaved_vote_for_a_scenario_is_named() {
    let mut h = History::new(3);
    h.save(1);
    let asked = h.ask_for_scenario(0, 1, 1);
    h.vote(asked, 1, true);
    h.breaks(Breach::UNSAVED_VOTE);
}

#[test]
fn a_leader_with_half_of_the_votes_is_named() {
    let mut h = History::new(4);
    h.elect(0, 1, (0, 0), &[1]);
    h.append(0, 1, (0, 0), &[], 0);
    let found = h.breaks(Breach::LEADER_WITHOUT_VOTES);
    assert_eq!(
        &*found.expected,
        "server 0 to lead term 1 only with the votes of a majority of 4 servers"
    );
    assert!(found.seen.ends_with("with the votes of servers 0 and 1"), "{found}");
}

#[test]
fn a_vote_that_is_still_under_way_does_not_count() {
    let mut h = History::new(3);
    h.save(0);
    h.ask_and_vote(0, 1, (0, 0), 1);
    h.return_state(0, 1, true);
    h.breaks(Breach::LEADER_WITHOUT_VOTES);
}

#[test]
fn a_vote_of_an_earlier_term_does_not_count() {
    let mut h = History::new(3);
    h.save(0);
    let voted = h.ask_and_vote(0, 1, (0, 0), 1);
    h.save(0);
    h.request_votes(0, 2, (0, 0));
    h.deliver(voted);
    h.append(0, 2, (0, 0), &[], 0);
    h.breaks(Breach::LATE_VOTE_COUNTED);
}

#[test]
fn two_leaders_of_one_term_are_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.append(0, 1, (0, 0), &[], 0);
    h.append(2, 1, (0, 0), &[], 0);
    // It has not saved its vote either, but the report is about the second leader.
    h.save(2);
    let found = h.found.take().expect("the checkers name it");
    assert!(matches!(found.breach, Breach::LEADS_OTHER_TERM | Breach::UNSAVED_TERM), "{found}");

    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.append(0, 1, (0, 0), &[], 0);
    h.save(2);
    h.append(2, 1, (0, 0), &[], 0);
    h.breaks(Breach::LEADS_OTHER_TERM);

    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.append(0, 1, (0, 0), &[], 0);
    h.save(2);
    h.request_votes(2, 1, (0, 0));
    h.append(2, 1, (0, 0), &[], 0);
    h.breaks(Breach::TWO_LEADERS);
}

#[test]
fn a_claim_to_lead_the_term_of_another_leader_is_harm() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.append(0, 1, (0, 0), &[], 0);
    h.return_state(0, 1, true);
    h.return_state(2, 1, false);
    h.is_accepted();
    h.return_state(2, 1, true);
    assert!(h.breaks(Breach::CLAIMS_OTHER_TERM).breach.is_harm(), "a service believes it");
}

#[test]
fn heartbeats_that_leave_after_a_later_candidacy_are_accepted() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.save(0);
    h.request_votes(0, 2, (0, 0));
    h.append(0, 1, (0, 0), &[], 0);
    h.is_accepted();
}

#[test]
fn a_server_that_still_leads_after_a_restart_is_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.append(0, 1, (0, 0), &[], 0);
    h.restart(0);
    h.append(0, 1, (0, 0), &[], 0);
    h.breaks(Breach::LEADS_AFTER_RESTART);
}

#[derive(Serialize)]
struct PreVoteArgs {
    term: u64,
    candidate_id: usize,
    last_log_index: u64,
    last_log_term: u64,
    pre_vote: bool,
}

#[test]
fn a_pre_vote_is_not_checked() {
    let mut h = History::new(3);
    for candidate_id in [0, 1] {
        let args = PreVoteArgs {
            term: 1,
            candidate_id,
            last_log_index: 0,
            last_log_term: 0,
            pre_vote: true,
        };
        let asked = h.send(candidate_id, "request_vote", 1, &args);
        h.arrive(asked, 2);
        h.vote(asked, 2, true);
        h.deliver(asked);
    }
    // These votes look like pre-votes, so the votes of the leader are not checked.
    h.save(0);
    h.append(0, 1, (0, 0), &[], 0);
    h.is_accepted();
}

#[test]
fn votes_are_checked_if_pre_votes_have_another_method() {
    let mut h = History::new(3);
    for candidate_id in [0, 1] {
        let args = VoteArgs { term: 1, candidate_id, last_log_index: 0, last_log_term: 0 };
        let asked = h.send(candidate_id, "pre_vote", 1, &args);
        h.arrive(asked, 2);
        h.vote(asked, 2, true);
        h.deliver(asked);
    }
    h.save(0);
    h.request_votes(0, 1, (0, 0));
    h.append(0, 1, (0, 0), &[], 0);
    h.breaks(Breach::LEADER_WITHOUT_VOTES);
}

#[test]
fn votes_of_leaders_are_not_checked_if_they_cannot_be_read() {
    let mut h = History::new(3);
    h.save(0);
    let args = AppendArgs {
        term: 1,
        leader_id: 0,
        prev_log_index: 0,
        prev_log_term: 0,
        entries: Vec::new(),
        leader_commit: 0,
    };
    h.send(0, "append_entries", 1, &args);
    h.is_accepted();
}

/// In each of three terms, these servers start elections and ask server 2, which does not vote.
/// Their requests to the other server are lost.
fn three_lost_elections(candidates: &[usize], last: (u64, u64)) -> Option<Breach> {
    lost_elections(candidates, last, 2)
}

/// Like `three_lost_elections`, but each candidate sends this number of requests.
fn lost_elections(candidates: &[usize], last: (u64, u64), requests: u64) -> Option<Breach> {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[2]);
    h.replicate(0, 1, (0, 0), &[1], 0, &[2]);
    for term in 2..=4 {
        for candidate in candidates {
            h.save(*candidate);
            let asked = h.request_votes(*candidate, term, last);
            for _ in 1..requests {
                h.request_votes(*candidate, term, last);
            }
            h.arrive(asked, 2);
            h.save(2);
            h.vote(asked, 2, false);
        }
    }
    h.is_accepted();
    h.known.why_nobody_won().map(|(breach, _)| breach)
}

#[test]
fn candidates_that_stand_at_once_split_the_votes() {
    assert_eq!(three_lost_elections(&[0, 1], (1, 1)), Some(Breach::VOTES_SPLIT));
}

#[test]
fn a_vote_that_a_good_candidate_never_gets_is_named() {
    assert_eq!(three_lost_elections(&[0], (1, 1)), Some(Breach::VOTES_KEPT));
}

#[test]
fn a_candidate_that_waits_for_one_vote_before_it_asks_for_the_next_is_named() {
    assert_eq!(lost_elections(&[0], (1, 1), 1), Some(Breach::VOTES_ASKED_IN_TURN));
}

#[test]
fn servers_that_wait_for_seconds_before_they_stand_are_named() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    let late = |begin, end| {
        let found =
            h.known.late_candidacy(Duration::from_millis(begin), Duration::from_millis(end));
        found.map(|(breach, _)| breach)
    };
    assert_eq!(late(0, 2), Some(Breach::NOBODY_STANDS), "the first one stood after 2 ms");
    assert_eq!(late(0, 4), None, "it stood in the first half");
    assert_eq!(late(3, 9), None, "nobody has stood since");
}

#[test]
fn a_leader_hears_of_a_later_term_even_from_a_reply_without_a_term() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    let heartbeat = h.append(0, 1, (0, 0), &[], 0);
    h.elect(2, 2, (0, 0), &[1]);
    assert_eq!(h.known.known_state(0).met, 1, "no message of term 2 has reached it");
    h.arrive(heartbeat, 1);
    h.refuse(heartbeat, 1, 0);
    h.found = None; // The reply itself breaks a rule.
    h.deliver(heartbeat);
    assert_eq!(h.known.known_state(0).met, 2);
}

#[test]
fn a_candidate_whose_log_is_behind_may_be_refused_forever() {
    assert_eq!(three_lost_elections(&[1], (0, 0)), None);
}

#[test]
fn a_server_that_refuses_an_old_log_and_later_votes_for_one_has_a_wrong_log() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[2]);
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[2]);
    for (term, is_granted) in [(2, false), (3, true)] {
        h.save(1);
        let asked = h.request_votes(1, term, (0, 0));
        h.arrive(asked, 2);
        h.save(2);
        h.vote(asked, 2, is_granted);
    }
    h.breaks(Breach::VOTE_WITH_WRONG_LOG);
}
