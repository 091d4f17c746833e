//! `kvsrv1` and its lock: the correct solution passes in both editions, and each planted bug is found.

use crate::solution::{Output, Solution};

#[track_caller]
fn with_bug(old: &str, new: &str, tests: &str) -> Output {
    Solution::lab_1().edit(old, new).run(tests).exits(1).lacks(".rs:").lacks("cargo")
}

#[test]
fn edition_2025_passes_without_a_raft() {
    Solution::lab_1()
        .run("1A 1B 1X 1R --runs 3")
        .passes()
        .says("the edition of 2025")
        .says("1A    lab 2")
        .says("skipped 1A::many_clerks (TestMemPutManyClientsReliable), because the lab cannot measure Go's heap")
        .says("in 66 runs")
        .lacks("Warnings");
}

#[test]
fn edition_2026_has_another_constructor() {
    Solution::lab_1()
        .edit("type Tgid int", "type Tgid int\ntype TesterClnt struct{}")
        .edit("StartKVServer(", "StartKVServer(_ *tester.TesterClnt, ")
        .edit("[]tester.IService", "[]interface{}")
        .edit("func (kv *KVServer) Kill() {}", "")
        .run("")
        .passes()
        .says("the edition of 2026")
        .says("in 22 runs");
}

#[test]
fn an_early_skeleton_of_2025_returns_the_server_alone() {
    Solution::lab_1()
        .with(
            "raft/raft.go",
            "package raft\nimport \"6.5840/labrpc\"\ntype Raft struct{ End *labrpc.ClientEnd }",
        )
        .edit_in("tester1/", "package tester\n", "package tester\nimport \"6.5840/raft\"\n")
        .edit("interface{ Kill() }", "interface{ Raft() *raft.Raft }")
        .edit_in("kvsrv1/server.go", "\"sync\"", "\"sync\"; \"6.5840/raft\"")
        .edit("Kill() {}", "Raft() *raft.Raft { return nil }")
        .edit("Persister) []tester.IService", "Persister, _ int) tester.IService")
        .edit(
            "[]tester.IService{&KVServer{records: map[string]record{}}}",
            "&KVServer{records: map[string]record{}}",
        )
        .run("1A::one_client")
        .passes();
}

#[test]
fn an_unwritten_lock_gets_a_short_answer() {
    let solution = Solution::lab_1().edit("l.store.Put(l.name, l.id, version)", "_ = version");
    solution
        .edit("l.store.Put(l.name, free, version)", "_ = version")
        .run("1A 1B 1X")
        .exits(1)
        .says("failed  1B, because part 1B (your lab 2) is not written yet")
        .says("skipped 5 tests of 1X, because")
        .says("in 10 runs");
}

#[test]
fn a_clerk_may_hold_its_own_mutex_during_a_call_but_no_shared_one() {
    let with_mutex = |mutex: &str| {
        Solution::lab_1()
            .with(
                "kvsrv1/mutex.go",
                "package kvsrv\nimport \"sync\"\ntype mutex = sync.Mutex\nvar shared mutex",
            )
            .edit("server  string", "server string; own mutex")
            .edit("&Clerk{network, server}", "&Clerk{network: network, server: server}")
            .edit(
                "for !c.network",
                &format!("{mutex}.Lock(); defer {mutex}.Unlock()\nfor !c.network"),
            )
            .run("racing_puts")
            .exits(0)
    };
    with_mutex("c.own").lacks("L4");
    with_mutex("shared").says("rule L4: waits for an RPC reply");
}

#[test]
fn a_cautious_clerk_misses_only_a_requirement_of_this_lab() {
    Solution::lab_1()
        .edit("isRetry && reply.Err == rpc.ErrVersion", "isRetry")
        .run("1A 1X 1R::clerks")
        .exits(0)
        .says("a retried put ends as `ErrMaybe`")
        .says("tests   1X::lost_request\n");
}

#[test]
fn a_retried_put_is_reported_as_refused() {
    with_bug("return rpc.ErrMaybe", "return rpc.ErrVersion", "1A")
        .says("(rule V5)")
        .says("to return `ErrMaybe`")
        .says("it returned `ErrVersion`");
}

#[test]
fn a_server_that_remembers_requests_fails_as_in_mits_tester() {
    let repeated =
        "case request.Version+1 == current && kv.records[request.Key].value == request.Value:
        reply.Err = rpc.OK";
    let accepted = "case request.Version == current:";
    with_bug(accepted, &format!("{repeated}\n{accepted}"), "1A::lost_messages")
        .says("no put ends as `ErrMaybe`, although replies are lost");
}

#[test]
fn a_put_with_version_0_always_succeeds() {
    let write = "kv.records[request.Key] = ";
    let solution = Solution::lab_1().edit("== current:", "== current || request.Version == 0:");
    solution
        .run("every_version")
        .exits(1)
        .says("a put returns a wrong outcome")
        .says("records[\"k\"].version  1 -> 2")
        .says(&solution.marked(write));
}

#[test]
fn a_handler_unlocks_between_its_check_and_its_write() {
    let check = "case request.Version == current:";
    with_bug(check, &format!("{check} kv.mu.Unlock(); kv.mu.Lock()"), "stalled_handlers")
        .says("not linearizable");
}

#[test]
fn a_clerk_returns_an_error_that_the_course_does_not_have() {
    with_bug("return reply.Err\n", "return \"\"\n", "one_client")
        .says("the clerk's `Put` returns the error \"\"");
}

#[test]
fn acquire_trusts_its_put() {
    let put = "l.store.Put(l.name, l.id, version)";
    with_bug(put, &format!("if {put} != \"ErrVersion\" {{ return }}"), "lost_acquire")
        .says("two clients hold one lock")
        .says("`Acquire` of client")
        .says("client 0 got ErrMaybe for put(\"a\", ")
        .says("kvsrv1/lock/lock.go:");
}

#[test]
fn release_panics_after_a_lost_reply() {
    let put = "l.store.Put(l.name, free, version)";
    with_bug(
        put,
        &format!("if {put} != \"OK\" {{ panic(`not released`) }}"),
        "unconfirmed_release",
    )
    .says("panic: not released")
    .says("client 0 got ErrMaybe for put(\"a\", \"\", 1)");
}

#[test]
fn release_waits_for_a_free_lock() {
    let put = "l.store.Put(l.name, free, version)";
    let wait = "for holder := l.id; holder != free; { holder, _, _ = l.store.Get(l.name) }";
    with_bug(put, &format!("{put}; {wait}"), "unconfirmed_release")
        .says("`Release` does not return");
}
