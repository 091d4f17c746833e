//! Tests that a leader may send an entry before it saves it, and lose it in a crash. Thesis
//! §10.2.1.

use super::History;
use crate::Breach;

/// Server 0 has led term 1, and only servers 3 and 4 have its two entries. Server 1 leads term 2.
fn lost_by_the_leader() -> History {
    let mut h = History::new(5);
    h.elect(0, 1, (0, 0), &[3, 4]);
    h.replicate(0, 1, (0, 0), &[1, 1], 0, &[3, 4]);
    h.restart(0);
    h.elect(1, 2, (0, 0), &[0, 2]);
    h
}

/// Server 3 leads term 3, and commits the entries of term 1 after all.
fn commit_the_lost_entries(h: &mut History, voter: usize) {
    h.elect(3, 3, (2, 1), &[4, voter]);
    h.replicate(3, 3, (0, 0), &[1, 1, 3], 0, &[4, voter]);
    h.append(3, 3, (3, 3), &[], 3);
}

/// The `slow` followers acknowledge an entry of term 1 after term 2 has committed another one.
fn acknowledged_late(slow: &[usize]) -> History {
    let mut h = History::new(5);
    h.elect(0, 1, (0, 0), &[3, 4]);
    let calls: Vec<_> = slow.iter().map(|&to| (h.append(0, 1, (0, 0), &[1], 0), to)).collect();
    for &(call, follower) in &calls {
        h.arrive(call, follower);
        h.save(follower);
    }
    h.restart(0);
    h.elect(1, 2, (0, 0), &[0, 2]);
    h.replicate(1, 2, (0, 0), &[2], 0, &[0, 2]);
    h.append(1, 2, (1, 2), &[], 1);
    for (call, follower) in calls {
        h.accept(call, follower);
    }
    h
}

#[test]
fn a_minority_may_acknowledge_a_replaced_entry_late() {
    acknowledged_late(&[3, 4]).is_accepted();
}

#[test]
fn a_majority_of_followers_may_not() {
    acknowledged_late(&[2, 3, 4]).breaks(Breach::COMMITTED_OVERWRITTEN);
}

#[test]
fn a_leader_between_the_loss_and_the_commit_need_not_have_the_entries() {
    let mut h = lost_by_the_leader();
    commit_the_lost_entries(&mut h, 0);
    h.append(1, 2, (0, 0), &[2], 0);
    h.is_accepted();
}

#[test]
fn two_leaders_in_a_row_may_lose_their_entries() {
    let mut h = lost_by_the_leader();
    h.replicate(1, 2, (0, 0), &[2], 0, &[0, 2]);
    h.restart(1);
    commit_the_lost_entries(&mut h, 1);
    h.append(3, 3, (0, 0), &[1, 1, 3], 3);
    h.is_accepted();
}

/// Paper §5.4.2: a leader may commit an entry of an older term that all servers have.
#[test]
fn an_old_entry_that_all_servers_have_may_replace_a_lost_one() {
    let mut h = lost_by_the_leader();
    h.replicate(1, 2, (0, 0), &[2], 0, &[0]);
    h.elect(1, 3, (1, 2), &[0, 2]);
    h.replicate(1, 3, (0, 0), &[2], 0, &[0, 2, 3, 4]);
    h.replicate(1, 3, (1, 2), &[], 1, &[0, 2]);
    h.is_accepted();
}

#[test]
fn an_old_entry_that_all_servers_have_must_stay() {
    let mut h = lost_by_the_leader();
    h.elect(3, 3, (2, 1), &[4, 0]);
    h.replicate(3, 3, (0, 0), &[1, 1], 0, &[0, 1, 2, 4]);
    h.append(3, 3, (2, 1), &[], 2);
    h.elect(4, 4, (2, 1), &[3, 0]);
    h.append(4, 4, (1, 1), &[4], 0);
    h.breaks(Breach::COMMITTED_MISSING);
}
