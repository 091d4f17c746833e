//! Acts that look like a hazard and cannot lead to harm, each next to the one that can.

use super::History;
use crate::rules::Breach;

#[test]
fn a_second_vote_is_a_hazard_unless_the_voter_knows_that_its_first_is_lost() {
    for (voter, hears_winner, breach) in
        [(3, true, Breach::SPARE_VOTE), (3, false, Breach::TWO_VOTES), (1, true, Breach::TWO_VOTES)]
    {
        let mut h = History::of(5);
        h.save(3);
        h.ask(3, 1, (0, 0));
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
        let mut h = History::of(5);
        h.save(candidate);
        let late = h.ask(candidate, 1, (0, 0));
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
