//! A report says only what is true of its run, and quotes no unrelated code.

use crate::solution::Solution;

#[test]
fn a_voter_that_has_truncated_its_log_is_not_told_to_compare_logs() {
    Solution::correct()
        .edit(
            "entries []Entry) {",
            "entries []Entry) {
            if end := first + len(entries); end > rf.base && end <= rf.lastIndex() { rf.log = rf.log[:end-rf.base]; rf.persist() }",
        )
        // Clear the term of a refusal, so that it does not reveal the lost entries before the vote
        // does.
        .edit("reply.RetryFrom = rf.lastIndex() + 1", "reply.Term, reply.RetryFrom = 0, rf.lastIndex()+1")
        .run("2X::old_requests")
        .says("earlier a server votes for a candidate whose log is behind")
        .says("hint A2")
        .lacks("hint E6");
}

#[test]
fn a_log_with_a_snapshot_is_not_said_to_have_index_0() {
    let refusing = |condition: &str| {
        let refusal = format!("case !isCurrent:\ncase {condition}: reply.RetryFrom = 1");
        Solution::correct()
            .edit("case !isCurrent:", &refusal)
            .edit("next\n\t\trf.send(peer)", "next")
    };
    refusing("prev == 0").run("basic_agree").says("which every log has");
    refusing("prev < rf.base")
        .run("lost_acknowledgements")
        .says("PrevLogIndex: 0")
        .says("hint N7")
        .lacks(" A4");
}

#[test]
fn a_send_under_the_lock_that_has_ended_explains_no_timeout() {
    Solution::correct()
        .edit("rf.mu.Unlock()\n\t\tapplyCh <- message\n\t\trf.mu.Lock()", "applyCh <- message")
        .edit("\tisFree :=", "rf.postponeElection(); isFree :=")
        .run("refused_candidates")
        .says("hint E1")
        .lacks("in `applyCommitted`");
}

#[test]
fn the_lock_of_a_logger_is_not_quoted() {
    let logger = r#"package raft
        import "sync"
        var output sync.Mutex
        func debugf(format string, values ...interface{}) { output.Lock(); output.Unlock() }"#;
    Solution::correct()
        .with("raft/debug.go", logger)
        .edit("reply *VoteReply) {", "reply *VoteReply) {\ndebugf(`vote`)")
        .edit("args.LastLogTerm == lastTerm && ", "")
        .run("up_to_date")
        .says("in `RequestVote`")
        .lacks("debug.go");
}

#[test]
fn a_cause_lists_the_symptom_of_each_of_its_tests() {
    Solution::correct()
        .edit("rf.votedFor == nobody ||", "true ||")
        .run("one_vote crash_at_vote")
        .says("also    ");
}

#[test]
fn a_stale_term_in_replies_does_not_take_the_hint_of_another_bug() {
    Solution::correct()
        .edit(
            "isCurrent := rf.follows(args.Term)\n\treply.Term = rf.currentTerm",
            "reply.Term = rf.currentTerm; isCurrent := rf.follows(args.Term)",
        )
        .edit("rf.commit(last)", "rf.commit(rf.lastIndex())")
        .run("vouched")
        .says("hint A5")
        .lacks(" E3");
}

#[test]
fn the_trail_shows_the_request_that_installed_a_snapshot_and_not_its_repetition() {
    let delivery = "rf.lastApplied = rf.base; data := rf.snapshot; rf.mu.Unlock(); \
        rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: data, SnapshotIndex: args.LastIncludedIndex}; \
        rf.mu.Lock()";
    let compact = "args.LastIncludedTerm, args.Data)";
    Solution::correct()
        .edit("stopped   bool", "stopped bool; applyCh chan ApplyMsg")
        .edit("disk: disk,", "disk: disk, applyCh: applyCh,")
        .edit("close(applyCh)", "")
        .edit(compact, &format!("{compact}\n{delivery}"))
        // Without this, the leader would not repeat a request that is still under way.
        .edit("rf.busy[peer] = true", "")
        .run("stalled_deliveries --runs 5")
        .says("but not the snapshot")
        .says("saved a new snapshot");
}
