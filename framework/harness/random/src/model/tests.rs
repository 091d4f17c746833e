//! Tests which replies the model accepts, and which violation it reports for the others.

use super::*;

fn leader(term: u64, log: &[u64]) -> Leader {
    Leader::with_log(term, log.to_vec())
}

fn answer(term: u64, yes: bool) -> Answer {
    Answer { term, told_term: term, yes }
}

/// The model of a server that has acknowledged two entries of term 2.
fn follower() -> Model {
    let mut model = Model::new(0, 1, &vec![1]);
    assert_eq!(model.answers_entries(&leader(2, &[1, 2, 2]), 1, 3, 1, answer(2, true)), Ok(()));
    model
}

fn breach(check: Check) -> Option<Breach> {
    check.err().map(|violation| violation.breach)
}

#[test]
fn acknowledged_entries_stay_until_a_leader_lacks_them() {
    let refuses_after_3 = |mut model: Model, leader: Leader| {
        model.hears_from(&leader);
        breach(model.answers_entries(&leader, 3, 3, 1, answer(leader.term, false)))
    };
    assert_eq!(refuses_after_3(follower(), leader(3, &[1, 2, 2])), Some(Breach::ENTRIES_LOST));
    let mut cut = follower();
    cut.hears_from(&leader(3, &[1, 2, 3]));
    assert_eq!(refuses_after_3(cut, leader(4, &[1, 2, 2])), None);
}

#[test]
fn a_refused_request_may_commit_the_entries_that_match() {
    let mut model = follower();
    let leader = leader(2, &[1, 2, 2, 2, 2]);
    assert_eq!(model.answers_entries(&leader, 5, 5, 5, answer(2, false)), Ok(()));
    assert_eq!((model.commit_min, model.commit_max), (1, 3));
}

#[test]
fn entries_need_a_matching_one_before_them() {
    let accepts_after = |prev| {
        breach(follower().answers_entries(&leader(3, &[1, 2, 3]), prev, 3, 1, answer(3, true)))
    };
    assert_eq!(accepts_after(2), None);
    assert_eq!(accepts_after(3), Some(Breach::ACCEPTS_WITHOUT_MATCH));
}

#[test]
fn a_candidate_names_an_entry_that_it_may_have() {
    let check_vote_request =
        |index, term| breach(follower().check_vote_request(3, EntryId { index, term }));
    assert_eq!(check_vote_request(3, 2), None);
    assert_eq!(check_vote_request(2, 2), Some(Breach::CANDIDACY_HIDES_ENTRIES));
    assert_eq!(
        [check_vote_request(4, 2), check_vote_request(3, 3)],
        [Some(Breach::CANDIDACY_CLAIMS_ENTRIES); 2]
    );
}

#[test]
fn a_candidacy_before_the_last_request_may_name_an_older_log() {
    assert_eq!(breach(follower().check_vote_request(2, EntryId { index: 1, term: 1 })), None);
}

#[test]
fn a_request_in_the_term_of_its_vote_is_a_second_vote_only_after_a_restart() {
    let stands_after_vote = |restarts| {
        let mut model = follower();
        let last = EntryId { index: 3, term: 2 };
        assert_eq!(model.answers_candidate(5, 1, last, answer(5, true)), Ok(()));
        if restarts {
            model.restart();
        }
        breach(model.check_vote_request(5, last))
    };
    assert_eq!([false, true].map(stands_after_vote), [None, Some(Breach::VOTE_FORGOTTEN)]);
}

#[test]
fn a_vote_goes_to_a_log_that_is_up_to_date() {
    let votes = |index, yes| {
        breach(follower().answers_candidate(50, 1, EntryId { index, term: 2 }, answer(50, yes)))
    };
    assert_eq!([votes(3, true), votes(2, false)], [None, None]);
    assert_eq!(votes(2, true), Some(Breach::VOTE_FOR_STALE_LOG));
    assert_eq!(votes(3, false), Some(Breach::VOTE_WITHHELD));
}

#[test]
fn a_restart_explains_only_the_loss_of_earlier_entries() {
    let votes_for_log_up_to = |index| {
        let mut model = follower();
        model.restart();
        assert_eq!(
            model.answers_entries(&leader(2, &[1, 2, 2, 2]), 3, 4, 1, answer(2, true)),
            Ok(())
        );
        breach(model.answers_candidate(50, 1, EntryId { index, term: 2 }, answer(50, true)))
    };
    assert_eq!(votes_for_log_up_to(2), Some(Breach::VOTE_AFTER_CRASH));
    assert_eq!(votes_for_log_up_to(3), Some(Breach::VOTE_FOR_STALE_LOG));
}

#[test]
fn only_a_voter_of_a_loser_may_vote_again() {
    let votes_again = |first| {
        let mut model = follower();
        let last = EntryId { index: 3, term: 2 };
        assert_eq!(model.answers_candidate(5, first, last, answer(5, true)), Ok(()));
        model.hears_from(&leader(5, &[1, 2, 2])); // This is server 1.
        breach(model.answers_candidate(5, 3, last, answer(5, true)))
    };
    assert_eq!([votes_again(2), votes_again(1)], [None, Some(Breach::TWO_VOTES)]);
}

#[test]
fn a_crash_may_lose_the_term_of_a_refusal_but_not_of_a_vote() {
    let follows_old_leader = |index, has_voted| {
        let mut model = follower();
        let last = EntryId { index, term: 2 };
        assert_eq!(model.answers_candidate(5, 1, last, answer(5, has_voted)), Ok(()));
        model.restart();
        breach(model.answers_entries(&leader(2, &[1, 2, 2]), 3, 3, 1, answer(2, true)))
    };
    assert_eq!(follows_old_leader(2, false), None);
    assert_eq!(follows_old_leader(3, true), Some(Breach::TERM_FORGOTTEN));
}

#[test]
fn a_restart_takes_the_blame_only_if_it_comes_after_the_promise() {
    let last = EntryId { index: 3, term: 2 };
    let breaches = |restarts_again| {
        [(4, answer(4, true)), (3, answer(4, false)), (5, answer(5, true))].map(|(term, second)| {
            let mut model = follower();
            model.restart();
            assert_eq!(model.answers_candidate(5, 1, last, answer(5, true)), Ok(()));
            if restarts_again {
                model.restart();
            }
            breach(model.answers_candidate(term, 2, last, second)).expect("a breach")
        })
    };
    let unexplained = [Breach::STALE_TERM_ACCEPTED, Breach::TERM_FELL, Breach::TWO_VOTES];
    assert_eq!(breaches(false), unexplained);
    let forgotten = [Breach::TERM_FORGOTTEN, Breach::TERM_FORGOTTEN, Breach::VOTE_FORGOTTEN];
    assert_eq!(breaches(true), forgotten);
}
