//! The controller and the sharded service: the correct solution passes, and each planted bug is found.

use crate::solution::{Output, Solution};

#[track_caller]
fn with_bug(old: &str, new: &str, tests: &str) -> Output {
    Solution::lab_4().edit(old, new).run(tests).exits(1).lacks(".rs:").lacks("cargo")
}

#[test]
fn edition_2023_passes() {
    Solution::lab_4()
        .run("4A 4B 4C 4X 4R::controller 4R::moves_with_snapshots whole_system")
        .passes()
        .says("skipped 4X::steady_memory, because the lab cannot measure Go's heap")
        .says("in 68 runs")
        .lacks("Warnings");
}

#[test]
fn edition_2020_has_a_shardmaster_and_no_module() {
    Solution::lab_4()
        .without("go.mod")
        .edit("\"6.5840/", "\"../")
        .edit("shardctrler", "shardmaster")
        .edit("ShardCtrler", "ShardMaster")
        .moved("shardctrler/", "shardmaster/")
        .edit(") Save(", ") SaveStateAndSnapshot(")
        .edit("disk.Save(", "disk.SaveStateAndSnapshot(")
        .edit(") Snapshot(", ") Discard(")
        .edit("rf.Snapshot(", "rf.Discard(")
        .run("4A::moves 4B::snapshot")
        .passes()
        .says("the edition of 2020")
        .says("in 2 runs");
}

#[test]
fn edition_2024_calls_it_lab_5() {
    Solution::lab_4()
        .with("raft/raft_test.go", "package raft\nfunc TestInitialElection3A() {}")
        .run("4A::moves")
        .passes()
        .says("4A    5A")
        .says("4A tests shardctrler here; for your 4A, write 3A");
}

#[test]
fn a_service_that_moves_no_shard_gets_a_short_answer() {
    let output = Solution::lab_4()
        .edit("kv.makeEnd(call.server).Call(\"ShardKV.Receive\", &Transfer{call.move, data}, &result) && ", "")
        .edit("shard.Stage = awaited", "*shard = shard.copyAt(served)")
        .edit("shard.Stage = leaving", "shard.Stage = elsewhere")
        .run("4A::moves 4B 4C")
        .exits(1)
        .says("because part 4B is not finished: the server never uses `make_end`")
        .says("in 2 runs");
    assert!(output.text.lines().count() <= 20, "{}", output.text);
}

#[test]
fn mits_clerk_may_leave_a_group_at_the_refusal_of_server_0() {
    let file = "shardkv/server.go";
    Solution::lab_4()
        .edit_in(file, "type Result struct {", "type Result struct {\nWrongGroup bool")
        .edit_in(file, "if isServed {", "result.WrongGroup = !isServed\nif isServed {")
        .edit_in("shardkv/clerk.go", "for range servers {", "for _, server := range servers {")
        .edit_in("shardkv/clerk.go", "servers[c.next%len(servers)]", "server")
        .edit_in("shardkv/clerk.go", "c.next++", "if result.WrongGroup { break }")
        .run("snapshot_replaces_shards --runs 8")
        .passes();
}

#[test]
fn a_constructor_may_query_the_controller_but_must_return() {
    let restore = "kv.restore(disk.ReadSnapshot())";
    let with = |code: &str| Solution::lab_4().edit(restore, &format!("{code}\n{restore}"));
    with("kv.controller.Query(0)").run("moves_with_snapshots whole_system --runs 2").passes();
    let wait = "for kv.controller.Query(-1).Num == 0 {}";
    let waiting = with(wait);
    let output = waiting.run("4B::join_leave").exits(1).says("a constructor does not return");
    output.says(&waiting.line_of(wait));
}

#[test]
fn a_missed_challenge_does_not_change_the_exit_code() {
    Solution::lab_4()
        .edit(
            "s.Shards[command.Shard] = Shard{Stage: elsewhere}",
            "s.Shards[command.Shard].Stage = elsewhere",
        )
        .run("4C::delete 4B::join_leave")
        .exits(0)
        .says("Challenges, which are optional")
        .says("a group keeps more bytes than its shards need");
}

#[test]
fn a_balance_after_a_move_is_a_bug_only_if_mits_test_would_fail() {
    let assignment = "next.Shards[change.Shard] = change.Group";
    let with = |code: &str| Solution::lab_4().edit(assignment, code).run("4A::moves");
    with(&format!("{assignment}; next.balance()")).exits(0).says("Requirements of this lab");
    with("next.Shards[change.Shard] = 503").exits(1).says("does not stay with the group");
}

#[test]
fn the_balance_depends_on_the_order_of_a_map() {
    with_bug("sort.Ints(groups)", "", "every_leader")
        .says("two queries return different configurations")
        .says("each iteration over a map has another order");
}

#[test]
fn the_trail_of_a_wrong_balance_follows_its_change() {
    let solution =
        Solution::lab_4().edit("groups[shard%len(groups)]", "groups[shard/9%len(groups)]");
    solution
        .run("4A::join_leave")
        .exits(1)
        .says("(rule G4)")
        .says("for `join [2]` at ")
        .says(&solution.marked("sc.configs = append"));
}

/// The apply loop handles the joins of several clients at one virtual time.
#[test]
fn the_trail_shows_the_entry_that_has_woken_the_handler() {
    let channels = "func (sc *ShardCtrler) of(clerk int64) chan int {
        if sc.channels[clerk] == nil { sc.channels[clerk] = make(chan int, 99) }
        return sc.channels[clerk]
    }";
    Solution::lab_4()
        .with("shardctrler/channels.go", &format!("package shardctrler\n{channels}"))
        .edit_in(
            "shardctrler/",
            "configs   []Config",
            "configs []Config; channels map[int64]chan int",
        )
        .edit_in("shardctrler/", "&ShardCtrler{", "&ShardCtrler{channels: map[int64]chan int{}, ")
        .edit_in("shardctrler/", "changed := sc.changed", "changed := sc.of(request.Clerk)")
        .edit_in("shardctrler/", "close(sc.changed)", "sc.of(request.Clerk) <- 0")
        .edit_in(
            "shardctrler/",
            "\treturn next",
            "if next.Num == 3 { next.Shards[0] = 7 }; return next",
        )
        .run("4A::concurrent")
        .exits(1)
        .says("-> [3 unchanged, {Num: 3, ");
}

#[test]
fn a_retried_change_is_executed_twice() {
    with_bug("request.Sequence <= sc.", "request.Sequence < sc.", "change_without_reply")
        .says("(rule G1)");
}

#[test]
fn the_request_table_stays_behind() {
    with_bug("copied.Sequences[clerk] = sequence", "_, _ = clerk, sequence", "retry_at_new_owner")
        .says("a write takes effect twice")
        .says("look at M6")
        .says("the path of shard 0");
}

#[test]
fn a_configuration_is_adopted_during_a_move() {
    Solution::lab_4()
        .edit("if !isSettled {", "if _ = isSettled; false {")
        .edit(" && s.isSettled()", "")
        .run("relay")
        .exits(1)
        .says("M2");
}

#[test]
fn a_shard_is_confirmed_before_it_is_committed() {
    with_bug(
        "result.Done = kv.replicate(*transfer, hasArrived)",
        "_, _, result.Done = kv.rf.Start(*transfer)",
        "receiver_loses_leader",
    )
    .says("although its move had time to finish");
}

#[test]
fn a_snapshot_lacks_the_configuration() {
    with_bug("kv.store = restored", "kv.store.Shards = restored.Shards", "snapshot_has_everything")
        .says("M9");
}

#[test]
fn a_step_that_writes_nothing_does_not_get_the_changes_of_an_earlier_one() {
    let wake = r#"if request.Kind == "query" { select { case sc.changed <- struct{}{}: default: }; return }"#;
    let answer = r#"if request.Kind == "query" { *reply = Reply{true, sc.config(0)}; return }"#;
    let file = "shardctrler/server.go";
    Solution::lab_4()
        .edit_in(file, "if request.Sequence <= sc", &format!("{wake}\nif request.Sequence <= sc"))
        .edit_in(file, "case <-changed:", &format!("case <-changed:\n{answer}"))
        .run("4A::join_leave")
        .says("woke the handler")
        .lacks("[1 unchanged, {Num: 1");
}
