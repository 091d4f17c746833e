//! The runner finds each bug planted in the correct solution, and its report points to the bug.

use crate::solution::{Output, Solution};

#[track_caller]
fn with_bug(old: &str, new: &str, tests: &str) -> Output {
    Solution::correct()
        .edit(old, new)
        .run(tests)
        .exits(1)
        .lacks(".rs:")
        .lacks("cargo")
        .lacks("points")
}

/// Inserts the buggy `statement` at the start of `store`. The report must name its line.
#[track_caller]
fn in_store(statement: &str) -> Output {
    let start = "entries []Entry) {";
    let solution =
        Solution::correct().edit(start, &format!("{start}\nif len(entries) > 0 {{ {statement} }}"));
    solution
        .run("basic_agree")
        .exits(1)
        .says("Bugs with observable harm")
        .says(&solution.line_of(statement))
}

#[test]
fn a_no_op_entry_fails_only_the_port_that_expects_mits_indexes() {
    let solution = Solution::correct().edit(
        "\tgo func(term int)",
        "rf.log = append(rf.log, Entry{rf.currentTerm, nil}); rf.persist(); go func(term int)",
    );
    solution
        .run("2B")
        .exits(1)
        .says("at index 1, as MIT's tests require")
        .says("at index 2, after a no-op entry")
        .says("tests   2B::basic_agree (TestBasicAgree2B)\n")
        .says("result  1 bug and 0 risks");
}

#[test]
fn an_entry_of_an_old_term_is_committed_by_counting() {
    with_bug(" && rf.termAt(index) == rf.currentTerm;", ";", "figure8_steps")
        .says("(rule C1)")
        .says("AppendEntries {Term: ")
        .says("in `applyCommitted`");
}

#[test]
fn a_vote_is_not_saved() {
    with_bug("true\n\t\trf.persist()", "true", "crash_at_vote").says("P1").says("in `RequestVote`");
}

#[test]
fn a_longer_log_counts_as_up_to_date() {
    with_bug("args.LastLogTerm == lastTerm && ", "", "up_to_date").says("hint E6").says("Risks: ");
}

#[test]
fn a_late_vote_counts() {
    with_bug(" && rf.currentTerm == args.Term {", " {", "late_votes")
        .says("a vote of an earlier term");
}

/// After the restart, the election timer ends the resumed election at once, unless its goroutine is
/// late.
#[test]
fn a_candidate_resumes_its_count_in_make() {
    Solution::correct()
        .edit("busy []bool", "busy []bool; votes int")
        .edit("Term, Vote, Base int", "Role role; Votes, Term, Vote, Base int")
        .edit("durable{rf.", "durable{rf.role, rf.votes, rf.")
        .edit("\tvotes := 0", "")
        .edit("\n\tcount()\n", "\n")
        .edit("\targs := VoteArgs", "rf.votes = 1; rf.canvass() }\nfunc (rf *Raft) canvass() { args := VoteArgs")
        .edit("if votes++; rf.isMajority(votes)", "if rf.currentTerm == args.Term { rf.votes++; rf.persist() }; if rf.isMajority(rf.votes)")
        .edit("rf.base, rf.base", "rf.base, rf.base; if saved.Role == candidate { rf.role, rf.votes = candidate, saved.Votes; rf.canvass() }")
        .edit("rf.restore()\n\trf.postponeElection()", "rf.mu.Lock(); rf.restore(); rf.mu.Unlock()")
        .run("storm --runs 3")
        .exits(1)
        .says("(rule E7)");
}

#[test]
fn an_old_request_cuts_the_log() {
    with_bug("rf.termAt(index) != entry.Term", "entry.Term > 0", "conflicts").says("A2");
}

#[test]
fn a_snapshot_is_not_saved() {
    with_bug("buffer.Bytes(), rf.snapshot)", "buffer.Bytes(), nil)", "snapshot_all_crash")
        .says("at a wrong index after a restart");
}

#[test]
fn a_retry_is_executed_twice() {
    with_bug("op.Sequence <= s.", "op.Sequence < s.", "lost_replies")
        .says("K3")
        .says("kvraft/server.go:");
}

#[test]
fn a_command_is_not_registered() {
    with_bug("labgob.Register(Op{})", "", "3A::basic")
        .says("type not registered for interface: kvraft.Op");
}

/// The course's own tests run all servers in one process, so there the first server has already
/// registered the command's type.
#[test]
fn a_command_may_be_registered_after_raft_has_read_its_log() {
    Solution::correct()
        .edit("labgob.Register(Op{})", "defer register()")
        .edit("type store struct", "func register() { labgob.Register(Op{}) }\ntype store struct")
        .run("crash_before_reply")
        .passes();
}

#[test]
fn an_entry_is_applied_under_the_lock() {
    with_bug(
        "rf.mu.Unlock()\n\t\tapplyCh <- message\n\t\trf.mu.Lock()",
        "applyCh <- message",
        "2D",
    )
    .says("(rule L4)")
    .says("sends on a channel at raft/raft.go:");
}

#[test]
fn a_helper_locks_again() {
    in_store("rf.mu.Lock(); _ = 0").says("deadlock").says("(rule L6)").says("in `store`");
}

#[test]
fn a_handler_returns_without_an_unlock() {
    let start = "*VoteReply) {\n\trf.mu.Lock()";
    with_bug(&format!("{start}\n\tdefer rf.mu.Unlock()"), start, "initial_election")
        .says("(rule L6)")
        .says("has ended without an unlock")
        .says("in `RequestVote`");
}

#[test]
fn a_mutex_is_unlocked_twice() {
    in_store("rf.mu.Unlock(); rf.mu.Unlock()").says("unlock of unlocked mutex");
}

#[test]
fn an_index_is_out_of_range() {
    in_store("_ = rf.log[first]")
        .says("index out of range [1]")
        .says("raft.(*Raft).AppendEntries at");
}

#[test]
fn a_loop_never_ends() {
    in_store("for first > 0 {}").says("busy loop").says("in `store`");
}

#[test]
fn a_recursion_never_ends() {
    in_store("rf.store(first, entries)").says("stack overflow");
}

#[test]
fn memory_is_limited() {
    in_store("rf.snapshot = make([]byte, 2<<30)").says("out of memory");
}

#[test]
fn an_exit_is_no_pass() {
    Solution::correct()
        .with(
            "raft/exit.go",
            "package raft\nimport \"os\"\nfunc init() { println(\"goodbye\"); os.Exit(0) }",
        )
        .run("2A 2B")
        .exits(1)
        .says("the program calls os.Exit\n  goodbye\n  at raft/exit.go:3")
        .says("skipped 2B, because no election test passes yet");
}

#[test]
fn a_leader_that_survives_its_restart_does_not_block_an_election_of_the_test() {
    Solution::correct()
        .edit("Term, Vote, Base int", "Leads bool; Term, Vote, Base int")
        .edit("durable{rf.currentTerm,", "durable{rf.role == leader, rf.currentTerm,")
        .edit("rf.base, rf.base\n", "rf.base, rf.base\nif saved.Leads { rf.becomeLeader() }\n")
        // With similar timeouts, a rival that is ahead stays ahead.
        .edit("400+rand.Intn(400)", "600+rand.Intn(60)")
        .run("conflict_costs_little --runs 5")
        .says("a restarted server acts as a leader without an election")
        .lacks("no leader is elected");
}

/// The next leader would arm that timer again, so only a cut at the right moment shows the bug.
#[test]
fn a_deposed_leader_has_no_timer_until_it_hears_from_the_next_one() {
    let sends = "rf.role != leader && time.Now().After(rf.deadline) {";
    let stop = "rf.role == leader { rf.mu.Unlock(); rf.mu.Lock()
        if rf.role != leader { rf.deadline = time.Now().Add(time.Hour) } } else if !rf.stopped &&";
    Solution::correct()
        .edit(sends, &format!("{stop} {sends}"))
        .run("stalled_threads --runs 3")
        .exits(1)
        .says("a server that hears from nobody sends no request");
}
