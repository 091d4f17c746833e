//! Tests histories that look like a latent violation but cannot lead to harm, each next to a
//! similar history that can.

use super::History;
use crate::Breach;

#[test]
fn a_second_vote_is_a_latent_violation_unless_the_voter_knows_that_its_first_is_lost() {
    for (voter, hears_winner, breach) in
        [(3, true, Breach::SPARE_VOTE), (3, false, Breach::TWO_VOTES), (1, true, Breach::TWO_VOTES)]
    {
        let mut h = History::new(5);
        h.save(3);
        h.request_votes(3, 1, (0, 0));
        h.elect(0, 1, (0, 0), &[1, 2]);
        h.replicate(0, 1, (0, 0), &[], 0, &[if hears_winner { voter } else { 2 }]);
        h.save(4);
        h.ask_and_vote(4, 1, (0, 0), voter);
        h.breaks(breach);
    }
}

#[test]
fn only_the_winner_may_get_a_late_vote_for_a_shorter_log() {
    let late_vote_for = |candidate| {
        let mut h = History::new(5);
        h.save(candidate);
        let late = h.request_votes(candidate, 1, (0, 0));
        h.elect(0, 1, (0, 0), &[1, 2]);
        h.replicate(0, 1, (0, 0), &[1], 0, &[3]);
        h.arrive(late, 3);
        h.save(3);
        h.vote(late, 3, true);
        h
    };
    late_vote_for(0).is_accepted();
    late_vote_for(4).breaks(Breach::VOTE_FOR_STALE_LOG);
}

/// Index 1 of term 1 is committed on servers 0 and 1. Then `leader` wins term 2.
fn after_commit(leader: usize) -> History {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
    h.replicate(0, 1, (1, 1), &[], 1, &[1]);
    h.elect(leader, 2, (1, 1), &[0]);
    h
}

#[test]
fn a_wrong_term_is_a_stand_in_only_in_a_heartbeat_of_a_leader_that_has_the_entry() {
    for (leader, prev_term, entries, breach) in [
        (1, 2, &[][..], Breach::STAND_IN_TERM),
        (1, 0, &[], Breach::STAND_IN_TERM),
        (1, 2, &[2], Breach::COMMITTED_MISSING),
        (2, 2, &[], Breach::COMMITTED_MISSING),
    ] {
        let mut h = after_commit(leader);
        h.append(leader, 2, (1, prev_term), entries, 0);
        h.breaks(breach);
    }
}

/// The heartbeat's thread has stalled, and its server has meanwhile got the next leader's entry.
#[test]
fn a_late_heartbeat_may_name_an_entry_that_a_later_leader_has_replaced() {
    let mut h = History::new(3);
    h.elect(0, 1, (0, 0), &[1]);
    h.elect(0, 2, (1, 1), &[1]);
    h.append(0, 2, (1, 1), &[], 0);
    h.elect(1, 3, (0, 0), &[2]);
    h.replicate(1, 3, (0, 0), &[3], 0, &[0, 2]);
    h.replicate(1, 3, (1, 3), &[], 1, &[0, 2]);
    h.append(0, 2, (1, 1), &[], 0);
    h.is_accepted();
}

#[test]
fn only_a_follower_with_the_committed_entry_may_accept_a_stand_in() {
    let accepted_by = |follower| {
        let mut h = after_commit(1);
        let heartbeat = h.append(1, 2, (1, 2), &[], 1);
        h.found = None;
        h.arrive(heartbeat, follower);
        h.save(follower);
        h.accept(heartbeat, follower);
        h.save(follower);
        h.request_votes(follower, 3, (1, 1));
        h
    };
    accepted_by(0).is_accepted();
    accepted_by(2).breaks(Breach::SUCCESS_BEYOND_END);
}

#[test]
fn an_unsaved_term_is_a_latent_violation_only_in_a_promise() {
    for (entries, breach) in [(&[][..], Breach::TERM_SAVED_LATE), (&[1], Breach::UNSAVED_TERM)] {
        let mut h = History::new(3);
        h.elect(0, 1, (0, 0), &[1]);
        let sent = h.append(0, 1, (0, 0), entries, 0);
        h.arrive(sent, 2);
        h.accept(sent, 2);
        h.breaks(breach);
    }
}

#[test]
fn a_crash_may_lose_a_term_without_a_promise() {
    let forgets_after = |entries| {
        let mut h = History::new(3);
        h.elect(0, 5, (0, 0), &[1]);
        h.replicate(0, 5, (0, 0), entries, 0, &[2]);
        h.restart(2);
        h.save(2);
        h.request_votes(2, 1, (0, 0));
        h
    };
    forgets_after(&[]).is_accepted();
    forgets_after(&[5]).breaks(Breach::TERM_FORGOTTEN);
}

#[test]
fn a_request_after_a_vote_for_another_is_a_latent_violation_only_if_its_sender_counts_its_own_vote()
{
    let mut h = History::new(3);
    h.save(0);
    h.ask_and_vote(0, 1, (0, 0), 1);
    h.save(1); // This may be the beginning of term 2.
    let asked = h.request_votes(1, 1, (0, 0));
    let stray = h.found.take().expect("a breach of the letter");
    assert_eq!(stray.breach, Breach::STRAY_VOTE_REQUEST);
    assert!(!stray.to_string().contains("itself"), "no message shows its own vote: {stray}");
    h.arrive(asked, 2);
    h.save(2);
    h.vote(asked, 2, true);
    h.deliver(asked);
    h.return_state(1, 1, true);
    h.breaks(Breach::LEADER_WITHOUT_VOTES);
}

#[test]
fn a_vote_in_a_known_term_needs_a_save_unless_it_repeats_the_last_one() {
    let votes_for = |candidate| {
        let mut h = History::new(5);
        h.elect(0, 1, (0, 0), &[1]);
        h.save(4);
        let refused = h.request_votes(4, 2, (0, 0));
        h.arrive(refused, 1);
        h.save(1);
        h.vote(refused, 1, false);
        h.save(candidate);
        let asked = h.request_votes(candidate, 2, (0, 0));
        h.arrive(asked, 1);
        h.vote(asked, 1, true);
        h
    };
    votes_for(0).is_accepted();
    votes_for(2).breaks(Breach::UNSAVED_VOTE);
}

#[test]
fn a_refused_pre_vote_may_name_the_candidate_whose_vote_is_then_saved() {
    let after_answer = |vote_granted| {
        let mut h = History::new(3);
        h.save(0);
        let pre_vote = h.send(1, "pre_vote", 1, &super::TermReply { term: 1 });
        h.arrive(pre_vote, 0);
        h.vote(pre_vote, 0, vote_granted);
        h.deliver(pre_vote);
        h.save(1);
        let asked = h.request_votes(0, 1, (0, 0));
        h.arrive(asked, 1);
        h.vote(asked, 1, true);
        h
    };
    after_answer(false).is_accepted();
    after_answer(true).breaks(Breach::UNSAVED_VOTE);
}

#[test]
fn only_the_leader_itself_may_accept_its_heartbeat_without_a_check() {
    let accepted_by = |server| {
        let mut h = History::new(3);
        h.elect(0, 1, (0, 0), &[1, 2]);
        let heartbeat = h.append(0, 1, (3, 1), &[], 0);
        h.arrive(heartbeat, server);
        h.accept(heartbeat, server);
        h
    };
    accepted_by(0).is_accepted();
    accepted_by(2).breaks(Breach::SUCCESS_BEYOND_END);
}
