//! `rsm` and `kvraft1`: the correct solution passes in each layout and with each known habit, and each planted
//! bug is found.

use crate::solution::{Output, Solution};

/// The part of the course's tester that is in package `rsm`, without `_test` in its name.
const TESTER: &str = r#"package rsm
import ("6.5840/labgob"; "6.5840/tester1")
type Null struct{}
type rsmSrv struct { config *tester.Config }
func makeRsmSrv() { labgob.Register(Op{}); labgob.Register(Null{}) }
"#;

fn edition_2025() -> Solution {
    in_layout_of_2025(Solution::present())
}

/// The solution in the course's layout since 2025: the tester has the Persister, and Raft is an interface.
pub(crate) fn in_layout_of_2025(solution: Solution) -> Solution {
    let api = "package raftapi\ntype Raft interface {
        Start(interface{}) (int, int, bool); GetState() (int, bool); Snapshot(int, []byte); Kill() }";
    solution
        .with("kvraft1/rsm/server.go", TESTER)
        .edit_in("tester1/", "type Persister struct{}", "")
        .moved("raft/persister.go", "tester1/persister.go")
        .moved("raft/message.go", "raftapi/message.go")
        .moved("raft/", "raft1/")
        .edit_in("tester1/", "package raft", "package tester")
        .edit_in("raftapi/", "package raft", api)
        .edit_in(
            "raft1/",
            "\"6.5840/labrpc\"",
            "\"6.5840/labrpc\"; \"6.5840/raftapi\"; \"6.5840/tester1\"",
        )
        .edit_in("raft1/", "ApplyMsg", "raftapi.ApplyMsg")
        .edit_in("raft1/", "*Persister", "*tester.Persister")
        .edit(") *Raft {", ") raftapi.Raft {")
        .edit_in(
            "kvraft1/rsm/",
            "\"6.5840/raft\"",
            "\"6.5840/raft1\"; \"6.5840/raftapi\"; \"6.5840/tester1\"",
        )
        .edit("\"6.5840/raft\"", "")
        .edit("raft.Persister", "tester.Persister")
        .edit("raft.ApplyMsg", "raftapi.ApplyMsg")
        .edit("*raft.Raft", "raftapi.Raft")
}

#[track_caller]
fn finds(solution: &Solution, tests: &str, symptom: &str) -> Output {
    solution.run(tests).exits(1).says(symptom).lacks(".rs:").lacks("cargo").lacks("request number")
}

#[test]
fn edition_2025_passes_every_test() {
    edition_2025()
        .run("rsm kvraft")
        .passes()
        .says("the edition of 2025")
        .says("3S    4A          7       7")
        .says("in 44 runs of rsm and kvraft1")
        .lacks("Warnings");
}

#[test]
fn edition_2026_is_never_killed_and_has_its_limit_in_a_flag() {
    edition_2025()
        .with(
            "tester1/flags.go",
            "package tester\nvar MaxRaftState int\nfunc (p *Persister) Checkpoint() {}",
        )
        .edit("[]tester.IService", "[]interface{}")
        .edit("limit: limit", "limit: tester.MaxRaftState")
        .edit("Kill() {}", "Kill() { panic(\"killed\") }")
        .edit("rf.stopped = true", "panic(\"killed\")")
        .run("TestPersist13C TestRestartSubmit4A TestSnapshot4C TestSnapshotSize4C")
        .passes()
        .says("the edition of 2026")
        .says("in 4 runs");
}

#[test]
fn a_clerk_may_doubt_every_refusal_and_submit_may_take_one_caller_at_a_time() {
    Solution::present()
        .edit(
            "isRetry && reply.Err == rpc.ErrVersion",
            "(isRetry || true) && reply.Err == rpc.ErrVersion",
        )
        .edit(
            "done := make(chan outcome, 1)",
            "done := make(chan outcome, 1); r.turn.Lock(); defer r.turn.Unlock()",
        )
        .edit("mu        sync.Mutex\n\tconsensus", "mu, turn sync.Mutex\n\tconsensus")
        .run("3S same_index early_result 3A::concurrent every_version")
        .exits(0)
        .says("in 11 runs");
}

#[test]
fn an_applier_that_sleeps_under_its_lock_starves_nobody() {
    Solution::present()
        .edit(
            "rf.committed.Wait()",
            "rf.mu.Unlock(); rf.mu.Lock(); time.Sleep(10 * time.Millisecond)",
        )
        .run("3S::basic 3S::restart_replay 3A::basic --runs 5")
        .exits(0)
        .says("sleeps at");
}

#[test]
fn unwritten_code_gets_a_short_answer() {
    let without_snapshots = Solution::present()
        .edit("machine.Restore(saved)", "")
        .edit("r.machine.Restore(message.Snapshot)", "");
    without_snapshots
        .run("3B TestBasic4A")
        .exits(1)
        .says("failed  3B, because part 3B (your 4C) is not written yet: rsm never calls `Restore`")
        .says("in 1 run of rsm");
    Solution::present()
        .edit(", Request: request", "")
        .run("kvraft1")
        .exits(1)
        .says("part 3S (your 4A) is not written yet: `Submit` does not use its request");
}

#[test]
fn a_part_keeps_its_meaning_and_the_output_says_so() {
    let solution = Solution::present();
    solution.run("3A::basic").passes().says("3A tests kvraft1 here; for your 3A, write 2A");
    solution.run("3C").exits(3).says("for your 3C, write 2C");
    solution.run("TestRejoin3B --replay").exits(0).says("2B::rejoin (TestRejoin3B) passed");
}

#[test]
fn a_put_is_refused_although_a_deposed_leader_has_logged_it() {
    let solution = Solution::present().edit("isRetry = true", "isRetry = isRetry || !isAnswered");
    finds(&solution, "deposed_before_reply", "although it took effect (rule V5)")
        .says("to return `ErrMaybe`")
        .says("every further request is a retry");
}

#[test]
fn a_waiter_registers_after_start() {
    let start = "index, term, isLeader := r.consensus.Start(op)";
    let solution = Solution::present()
        .edit(&format!("r.mu.Lock()\n\t{start}"), &format!("{start}\nr.mu.Lock()"));
    finds(&solution, "early_result", "`Submit` does not succeed or return").says("in `Submit`");
    let impatient =
        solution.edit("for isLeader {", "for round := 0; isLeader && round < 40; round++ {");
    finds(&impatient, "early_result", "`Submit` misses the result of its operation");
}

#[test]
fn two_servers_count_their_operations_alike() {
    let solution = Solution::present()
        .edit("Ticket: rand.Int63()", "Ticket: r.next()")
        .with(
            "kvraft1/rsm/next.go",
            "package rsm\nvar count int64\nfunc (r *RSM) next() int64 { count++; return count }",
        )
        .edit("const pollInterval", "var _ = rand.Int\nconst pollInterval");
    finds(&solution, "same_index", "without the result of its own operation (rule K2)")
        .says("if applied.ticket != op.Ticket");
}

#[test]
fn a_restarted_server_repeats_its_ids() {
    let solution = Solution::present()
        .edit("Ticket: rand.Int63()", "Ticket: r.next()")
        .with(
            "kvraft1/rsm/next.go",
            "package rsm\nvar count int64\nfunc (r *RSM) next() int64 { count++; return 100*int64(r.me) + count }",
        )
        .edit("const pollInterval", "var _ = rand.Int\nconst pollInterval")
        .edit("executed int", "executed, me int")
        .edit("&RSM{", "&RSM{me: me, ")
        .edit("index, term, isLeader := r.consensus.Start(op)", "_, term, isLeader := r.consensus.Start(op); index := int(op.Ticket)")
        .edit("r.executed = index", "r.executed = index; index = int(op.Ticket)");
    solution.run("same_index").passes();
    finds(&solution, "replayed_operations", "without the result of its own operation");
}

#[test]
fn a_waiter_at_a_deposed_leader_hangs() {
    let solution = Solution::present().edit("isLeader = r.leads(term)", "_ = term");
    finds(&solution, "3X::deposed_leader", "`Submit` does not succeed or return")
        .says("in `Submit`");
    finds(&solution, "TestShutdown4A", "3S::shutdown (TestShutdown4A) FAIL")
        .says("its Raft was killed");
}

#[test]
fn a_short_timeout_fails_as_in_mits_tester() {
    let solution = Solution::present()
        .edit("for isLeader {", "for round := 0; isLeader && round < 10; round++ {");
    finds(&solution, "3S", "`Submit` gives up too soon")
        .says("tests   3S::leader_partition (TestLeaderPartition4A)\n");
}

#[test]
fn a_snapshot_has_another_state_than_its_index() {
    let save = "r.consensus.Snapshot(r.executed, r.machine.Snapshot())";
    let solution = Solution::present().edit(
        save,
        &format!("go func(index int) {{ {} }}(r.executed)", save.replace("r.executed", "index")),
    );
    solution.run("rsm_snapshot").passes();
    finds(&solution, "3X::stalled_snapshots", "a state machine skips or repeats an operation")
        .says(&format!("code    {}, in `trim`", solution.line_of("go func(index int)")));
}

#[test]
fn a_put_that_must_be_refused_creates_the_key() {
    let solution = Solution::present().edit("current == 0 && request.Version > 0", "false");
    finds(&solution, "every_version", "a put returns a wrong outcome").says("to return `ErrNoKey`");
}

#[test]
fn a_follower_ignores_the_state_in_a_snapshot() {
    let solution = Solution::present()
        .edit("kv.records = restored", "if len(kv.records) == 0 { kv.records = restored }");
    finds(&solution, "every_replica", "a read lacks a write that was acknowledged before it")
        .says("took the snapshot, which has that value")
        .says("in `Restore`");
}

#[test]
fn a_follower_keeps_a_value_that_is_empty_in_the_snapshot() {
    let merge = "for key, it := range restored { if it.Value == \"\" { it.Value = kv.records[key].Value }; kv.records[key] = it }";
    let solution = Solution::present().edit("kv.records = restored", merge);
    finds(&solution, "every_replica", "K8").lacks("no entry in the messages");
}

#[test]
fn a_deposed_leader_answers_a_read() {
    let read = "if _, leads := kv.machine.Raft().GetState(); leads { *reply = kv.get(request.Key); return }; kv.submit(Read{";
    let solution = Solution::present().edit("kv.submit(Read{", read);
    finds(&solution, "3X::stale_leader", "a read lacks a write").says("K1");
}
