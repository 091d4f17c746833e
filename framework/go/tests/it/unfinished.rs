//! An unfinished solution runs every test that needs only the parts that it has.

use crate::solution::Solution;

fn without_persistence() -> Solution {
    Solution::correct().edit("rf.disk.Save(buffer.Bytes(), rf.snapshot)", "")
}

#[test]
fn no_test_blames_a_solution_that_does_not_persist_yet() {
    without_persistence()
        .run("unreliable_agree figure8_unreliable 2X 2R 3X 3R")
        .passes()
        .says("2X::crash_at_vote")
        .says("part 2C is not written yet")
        .says("in 47 runs")
        .says("result  incomplete")
        .lacks("no bug and no risk")
        .lacks("Warnings");
}

#[test]
fn a_named_part_or_test_fails_if_its_code_is_not_written() {
    for named in ["2C", "2A 2c", "persist1", "2X::crash_at_vote", "2C::persist1 --replay"] {
        without_persistence().run(named).exits(1).says("failed  ").says("2C is not written yet");
    }
    Solution::correct().without("kvraft").run("2A 3A").exits(1).says("there is no folder kvraft");
}

#[test]
fn a_name_of_several_tests_needs_only_one_with_written_code() {
    Solution::correct().without("kvraft").run("deposed_leader").passes().says("in 1 run of raft;");
}

#[test]
fn a_bug_is_found_without_persistence() {
    let cutting = without_persistence().edit("rf.termAt(index) != entry.Term", "entry.Term > 0");
    cutting.run("old_requests").exits(1).says("A2");
    let counting = without_persistence().edit(" && rf.currentTerm == args.Term {", " {");
    counting.run("late_votes").exits(1).says("a vote of an earlier term");
}

#[test]
fn a_test_that_only_happens_to_use_snapshots_runs_without_them() {
    Solution::correct()
        .edit(
            "if index > rf.base {\n\t\trf.compact(index, rf.termAt(index), data)\n\t}",
            "_ = data; panic(`not written`)",
        )
        .run("short_absences no_wait_under_lock crash_before_reply duplicate_table")
        .exits(1)
        .says("0 bugs and 0 risks")
        .says("failed  3X::duplicate_table, because part 2D is not written yet")
        .says("in 4 runs");
}

#[test]
fn a_persist_that_returns_at_once_is_not_written_yet() {
    Solution::correct()
        .edit("persist() {", "persist() { return")
        .run("persist1 one_vote stalled_handlers")
        .exits(1)
        .says("0 bugs and 0 risks")
        .says("failed  2C::persist1 (TestPersist12C),\n        because part 2C is not written yet")
        .says("in 2 runs");
}

/// If a rival learns the raised term early, its term can keep up with that of the chosen candidate.
/// That affects about one run of a hundred, hence the many runs.
#[test]
fn the_chosen_server_is_always_elected_without_restarts() {
    without_persistence().run("deep_conflict late_votes --runs 300").passes();
}
