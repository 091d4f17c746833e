//! Tests that `VoterHistory` accepts each safe path to a target configuration, and that the other
//! checks count no fixed majority if the voters can change.

use std::time::Duration;

use labapi::extensions::Voters;

use super::History;
use crate::voters::{ServerSet, can_commit_alone};
use crate::{Breach, Check, SnapshotSource, VoterHistory, VotersAnswer};

/// Parses a set of servers: "012" is servers 0, 1 and 2.
fn set(digits: &str) -> ServerSet {
    digits.bytes().map(|digit| usize::from(digit - b'0')).collect()
}

/// Makes an answer of `voters_at`. In `sets`, "012+345" is a joint configuration.
fn answer(index: u64, sets: &str) -> VotersAnswer {
    let voters = Voters { sets: sets.split('+').map(set).collect() };
    VotersAnswer { server: 1, index, voters, at: Duration::ZERO }
}

/// Records and checks a series of answers. `way` has the voters at each index from 0.
fn walk(targets: &str, way: &str) -> (VoterHistory, Check) {
    let mut steps = way.split(' ');
    let mut history = VoterHistory::new(7, set(steps.next().expect("founders")));
    targets.split_whitespace().for_each(|target| history.add_target(&set(target)));
    let check =
        (1..).zip(steps).try_for_each(|(index, sets)| history.record(&answer(index, sets), false));
    (history, check)
}

fn breach(check: Check) -> Option<Breach> {
    check.err().map(|violation| violation.breach)
}

#[test]
fn each_safe_way_to_a_target_is_accepted() {
    for (targets, way) in [
        ("013", "012 012 0123 013"),
        ("013", "012 01 013"),
        ("345", "012 012+345 345"),
        ("345 6", "012 012+345 345+6 6"),
        ("345 012", "012 012+345 012"),
        ("0124", "0123 0124"),
    ] {
        assert_eq!(walk(targets, way).1, Ok(()), "{way}");
    }
}

#[test]
fn a_wrong_step_is_named() {
    for (targets, way, expected) in [
        ("013", "012 013", Breach::UNSAFE_STEP),
        ("345 6", "012 012+345 6", Breach::UNSAFE_STEP),
        ("", "012 0123", Breach::STEP_WITHOUT_GOAL),
        ("0123", "012 0124", Breach::STEP_WITHOUT_GOAL),
        ("0123", "012 01", Breach::STEP_WITHOUT_GOAL),
        ("0123", "012 012+", Breach::VOTERS_UNKNOWN),
        ("0123", "012 0127", Breach::VOTERS_UNKNOWN),
    ] {
        assert_eq!(breach(walk(targets, way).1), Some(expected), "{way}");
    }
}

#[test]
fn only_an_empty_command_changes_the_voters() {
    let (mut history, _) = walk("0123", "012");
    assert_eq!(history.record(&answer(1, "012"), true), Ok(()));
    assert_eq!(breach(history.record(&answer(2, "0123"), true)), Some(Breach::STEP_WITH_COMMAND));
}

#[test]
fn a_settled_target_ends_the_earlier_ones() {
    let (mut history, _) = walk("01 012", "012");
    assert_eq!(history.clone().record(&answer(1, "01"), false), Ok(()));
    history.settle(&set("012"));
    assert_eq!(breach(history.record(&answer(1, "01"), false)), Some(Breach::STEP_WITHOUT_GOAL));
}

#[test]
fn a_fork_names_the_quorums_of_both_branches() {
    let (mut history, _) = walk("01234 01235", "0123 0123 01235");
    assert_eq!(
        history.record(&answer(1, "0123"), false),
        Ok(()),
        "a late server may repeat an answer"
    );
    let found = history.record(&answer(1, "01234"), false).expect_err("index 1 has other voters");
    let quorums =
        "the quorum {0, 1, 5} of {0, 1, 2, 3, 5} and the quorum {2, 3, 4} of {0, 1, 2, 3, 4}";
    assert!(found.breach == Breach::VOTERS_DIFFER && found.seen.contains(quorums), "{found}");
}

#[test]
fn a_side_may_commit_if_one_safe_step_gives_it_a_majority() {
    for (side, start, target, expected) in [
        ("0", "01", "0", true),
        ("01", "0123", "01", true),
        ("014", "0123", "01234", true),
        ("01", "0123", "123", false),
        ("01", "01234", "01", false),
        ("034", "012", "034", false),
    ] {
        assert_eq!(
            can_commit_alone(&set(side), &set(start), &set(target)),
            expected,
            "{side} of {start}"
        );
    }
}

#[test]
fn two_of_five_servers_may_elect_and_commit_only_if_the_voters_can_change() {
    let run = |has_fixed_voters| {
        let mut h = History::new(5);
        h.known.has_fixed_voters = has_fixed_voters;
        h.elect(0, 1, (0, 0), &[1]);
        h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
        h.append(0, 1, (1, 1), &[], 1);
        h
    };
    run(false).is_accepted();
    run(true).breaks(Breach::LEADER_WITHOUT_VOTES);
}

#[test]
fn only_the_author_holds_an_entry_that_no_message_has_shown() {
    let run = |follower| {
        let mut h = History::new(3);
        h.known.has_fixed_voters = false;
        h.return_state(0, 1, true);
        h.save(1);
        h.replicate(1, 2, (9, 1), &[2], 9, &[follower]);
        h
    };
    run(0).is_accepted();
    run(2).breaks(Breach::SUCCESS_BEYOND_END);
}

#[test]
fn a_server_may_ignore_a_snapshot_only_if_it_can_be_a_newcomer() {
    let run = |has_fixed_voters| {
        let mut h = History::with(3, SnapshotSource::Battery);
        h.known.has_fixed_voters = has_fixed_voters;
        h.elect(0, 1, (0, 0), &[1, 2]);
        h.replicate(0, 1, (0, 0), &[1], 0, &[1]);
        h.make_snapshot(0, 1, b"one");
        h.save_with(0, b"one");
        let snapshot = h.install(0, 1, (1, 1), b"one");
        h.arrive(snapshot, 2);
        h.installed(snapshot, 2);
        h
    };
    run(false).is_accepted();
    run(true).breaks(Breach::UNSAVED_SNAPSHOT);
}
