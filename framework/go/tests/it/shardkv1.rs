//! `shardkv1`: the correct solution passes with each design that the assignment allows, and each planted bug
//! is found.

use crate::present::in_layout_of_2025;
use crate::solution::{Output, Solution};

const TARGETED_AT_CONTROLLERS: &str =
    "lost_replies rival_controllers late_move late_publication skipped_config";
const MOVE: &str = "c.move(shard, current, next)";
const PUBLISH: &str = r#"c.store.Put("current", next.String(), version)"#;

#[track_caller]
fn finds(solution: &Solution, tests: &str, symptom: &str) -> Output {
    solution.run(tests).exits(1).says(symptom).lacks(".rs:").lacks("cargo").lacks("request number")
}

fn edit(old: &str, new: &str) -> Solution {
    Solution::sharded().edit_in("shardkv1/", old, new)
}

/// The correct solution, with a goroutine for each move.
fn with_parallel_moves() -> Solution {
    let in_parallel =
        format!("all.Add(1); go func(shard shardcfg.Tshid) {{ {MOVE}; all.Done() }}(shard)");
    edit(MOVE, &in_parallel)
        .edit_in("shardkv1/shardctrler/", "\"time\"", "\"sync\"; \"time\"")
        .edit(
            "for shard := shardcfg.Tshid(0);",
            "var all sync.WaitGroup; for shard := shardcfg.Tshid(0);",
        )
        .edit(PUBLISH, &format!("all.Wait(); {PUBLISH}"))
        .edit(
            "c.groups.Ask(servers, request)",
            "shardgrp.MakeClerk(c.network).Ask(servers, request)",
        )
        .edit("groups *shardgrp.Clerk\n}", "network *tester.Clnt\n}")
        .edit(", shardgrp.MakeClerk(network)}", ", network}")
}

#[test]
fn edition_2025_passes_every_test() {
    in_layout_of_2025(Solution::sharded())
        .run("shardkv1")
        .passes()
        .says("5A    5A         14      14")
        .says("5C    5C          7       7")
        .says("in 42 runs of shardkv1")
        .lacks("Warnings");
}

#[test]
fn edition_2026_is_never_killed() {
    in_layout_of_2025(Solution::sharded())
        .with("tester1/flags.go", "package tester\nfunc (p *Persister) Checkpoint() {}")
        .edit("[]tester.IService", "[]interface{}")
        .edit("Kill() {}", "Kill() { panic(\"killed\") }")
        .run("TestInitQuery5A TestJoinLeave5B")
        .passes()
        .says("the edition of 2026")
        .says("in 2 runs of shardkv1");
}

#[test]
fn a_controller_may_move_in_parallel_and_delete_after_it_has_published() {
    let delete = r#"c.insist(current.Servers(shard), shardgrp.Request{Method: "DeleteShard", Shard: shard, Num: next.Num})"#;
    let delete_all = format!(
        "for i := range next.Shards {{ if shard := shardcfg.Tshid(i); current.Shards[i] != next.Shards[i] {{ {delete} }} }}"
    );
    with_parallel_moves()
        .edit(delete, "")
        .edit(PUBLISH, &format!("{PUBLISH}; {delete_all}"))
        .run(&format!("{TARGETED_AT_CONTROLLERS} former_owner silent_source restart_during_change recover_ctrler"))
        .passes();
}

#[test]
fn a_controller_may_hold_a_lease_and_return_errors() {
    let lease = r#"package shardctrler
import ("strconv"; "time")
var count int
// acquire takes the lease, unless another controller has renewed it in the last three seconds.
func (c *ShardCtrler) acquire() {
    if c.name == "" { count++; c.name = strconv.Itoa(count) }
    for {
        holder, version, _ := c.store.Get("lease")
        if holder != "" && holder != c.name { time.Sleep(3 * time.Second) }
        c.store.Put("lease", c.name, version)
        if holder, _, _ = c.store.Get("lease"); holder == c.name { return }
    }
}
func (c *ShardCtrler) holds() bool { holder, _, _ := c.store.Get("lease"); return holder == c.name }
"#;
    edit("store  kvtest.IKVClerk", "name string; store kvtest.IKVClerk")
        .with("shardkv1/shardctrler/lease.go", lease)
        .edit("&ShardCtrler{", "&ShardCtrler{\"\", ")
        .edit("InitController() {", "InitController() error { c.acquire()")
        .edit("c.finish(open)", "c.finish(open); return nil")
        .edit("if c.claim(next) {", "if c.holds() && c.claim(next) {")
        .run(&format!("{TARGETED_AT_CONTROLLERS} concurrent_reliable partition_controller_join"))
        .passes();
}

#[test]
fn a_replaced_controller_may_wait_forever_for_a_group_that_is_gone() {
    edit(" || c.Query().Num >= request.Num", "")
        .run("concurrent_reliable partition_recovery_reliable_no_clerk late_publication")
        .passes();
}

#[test]
fn a_clerk_may_query_each_time_never_sleep_and_doubt_every_refusal() {
    Solution::sharded()
        .edit("if c.config == nil {", "{")
        .edit_in("shardkv1/clerk.go", "time.Sleep(50 * time.Millisecond)", "_ = time.Now")
        .edit("wasInDoubt && reply.Err", "(wasInDoubt || true) && reply.Err")
        // No new owner has a later write, as long as the old one still has the shard.
        .edit("!s.IsHere || s.IsFrozen {", "!s.IsHere || s.IsFrozen && request.Method != \"Get\" {")
        .run(
            "former_owner slow_move silent_source moved_before_reply one_concurrent_clerk_reliable",
        )
        .passes();
}

#[test]
fn the_store_may_be_replicated() {
    let tester = r#"package shardkv
import ("testing"; "6.5840/tester1")
type Test struct{}
const storeSize = 5
func MakeTest(t *testing.T) { tester.MakeConfig(t, storeSize, true, nil) }
"#;
    let servers =
        r#"[]string{"server-0-2", "server-0-3", "server-0-4", "server-0-0", "server-0-1"}"#;
    edit(r#"kvsrv "6.5840/kvsrv1""#, r#"kvsrv "6.5840/kvraft1""#)
        .edit_in("shardkv1/", r#""server-0-0""#, servers)
        .with("shardkv1/test.go", tester)
        .run("TestInitQuery5A join_basic late_move")
        .passes()
        .says("in 3 runs");
}

#[test]
fn a_server_may_take_a_client_of_its_own() {
    let call = r#"go func() {
        for !make().Call("server-0-0", "KVServer.Get", &rpc.Request{}, &rpc.Reply{}) {}
        own.Call("server-1-0", "KVServer.Get", &Request{Method: "Get"}, &Reply{})
        println("has called")
    }(); kv := &KVServer{}"#;
    edit("limit int) []", "limit int, make func() *tester.Clnt, own *tester.Clnt) []")
        .edit("kv := &KVServer{}", call)
        .run("TestShutdown5A --replay --prints")
        .passes()
        .says("has called");
}

#[test]
fn a_solution_without_recovery_gets_the_tests_of_5a() {
    let without = edit("open, _ := c.read(\"next\")\n\tc.finish(open)", "println(\"to do\")");
    without
        .run("join_basic slow_move 5B 5R::faults")
        .exits(1)
        .says("failed  5B, because part 5B is not written yet: `InitController` does nothing")
        .says("0 bugs and 0 risks found in 3 runs");
    edit("InitController()", "unused()").run("TestJoinBasic5A").passes();
}

#[test]
fn a_solution_without_moves_gets_two_tests() {
    edit("if c.claim(next) {\n\t\tc.finish(next)\n\t}", "")
        .run("shardkv1")
        .exits(0)
        .says("12 tests of 5A")
        .says("part 5A is not finished: `ChangeConfigTo` does not use its configuration")
        .says("in 2 runs");
}

#[test]
fn the_constructor_resets_the_restored_owners() {
    let make = "kv.machine = rsm.MakeRSM(peers, me, disk, limit, kv)";
    let solution = edit(
        &format!("kv.takeFirstShards(group)\n\t{make}"),
        &format!("{make}; if group == 1 {{ kv.takeFirstShards(group) }}"),
    );
    solution.run("TestShutdown5A former_owner").passes();
    finds(&solution, "restored_owners", "a group answers for a shard that it has given away")
        .says("configuration 2 gives its shard to group 2")
        .says("restored a snapshot")
        .says("if group == 1 { kv.takeFirstShards(group) }")
        .says("group 1 answers DeleteShard with Num 2")
        .says("give group 1 its shards before `MakeRSM`");
    finds(&solution, "restart_during_change", "a group answers for a shard that it has given away")
        .says("it has confirmed DeleteShard at")
        .says("in `StartServerShardGrp`");
}

#[test]
fn a_snapshot_lacks_the_owners() {
    let keep_records = "for i := range restored { kv.shards[i].Records = restored[i].Records }";
    let solution = edit("kv.shards = restored", keep_records);
    finds(&solution, "restored_owners", "a group keeps refusing a shard that it owns")
        .says("code    shardkv1/shardgrp/server.go:")
        .says("in `Restore`");
    finds(&solution, "5R::faults", "snapshots above");
}

#[test]
fn decoding_keeps_an_old_owner() {
    let solution = edit("kv.shards = restored", "decode(data, &kv.shards)").edit(
        "kv.takeFirstShards(group)",
        "if len(disk.ReadSnapshot()) == 0 { kv.takeFirstShards(group) }",
    );
    solution.run("restored_owners").passes();
    finds(&solution, "installed_owners", "a group answers for a shard that it has given away")
        .says("in `Restore`");
}

#[test]
fn a_snapshot_lacks_the_numbers() {
    let solution = edit(
        "kv.shards = restored",
        "for i := range restored { restored[i].Num = 0 }; kv.shards = restored",
    );
    solution.run("restored_owners").passes();
    solution.run("late_move_after_restart").exits(1).says("1 bug");
}

#[test]
fn a_resumed_controller_publishes_an_old_configuration() {
    let solution = edit(PUBLISH, &format!("_, version = c.read(\"current\"); {PUBLISH}"));
    finds(&solution, "late_publication", "an older configuration than an earlier query (rule G3)")
        .says(&format!("code    {}, in `finish`", solution.line_of(PUBLISH)));
    finds(&solution, "paused_controllers --runs 2", "an older configuration than an earlier query");
}

#[test]
fn an_install_with_the_same_number_overwrites_later_writes() {
    let solution = edit("if num > s.Num {", "if num >= s.Num {");
    finds(&solution, "late_move", "a read lacks a write that was acknowledged before it")
        .says("left the state")
        .says("in `install`");
}

#[test]
fn a_pause_reaches_the_installs_of_a_controller_that_polls_the_store() {
    let solution = edit("if num > s.Num {", "if num >= s.Num {").edit(
        "reply, _ := c.groups.Ask(",
        "c.Query(); c.Query(); c.Query(); reply, _ := c.groups.Ask(",
    );
    solution.run("late_move --runs 4").exits(1).says("4 of 4 runs");
}

#[test]
fn a_group_that_has_left_serves_its_frozen_shards() {
    let solution =
        edit("!s.IsHere || s.IsFrozen {", "!s.IsHere || s.IsFrozen && request.Method != \"Get\" {")
            .edit(
                "Data: frozen.Data})",
                "Data: frozen.Data})\nif next.Groups[current.Shards[shard]] == nil { return }",
            );
    finds(&solution, "former_owner", "a group answers for a shard that it has given away")
        .says("group 1 answers FreezeShard with Num 3")
        .says("M3");
}

#[test]
fn a_controller_gives_up_on_a_delete_and_the_frozen_shard_serves_reads() {
    let delete = r#"(current.Servers(shard), shardgrp.Request{Method: "DeleteShard""#;
    let solution = with_parallel_moves()
        .edit("!s.IsHere || s.IsFrozen {", "!s.IsHere || s.IsFrozen && request.Method != \"Get\" {")
        .edit(&format!("c.insist{delete}"), &format!("shardgrp.MakeClerk(c.network).Ask{delete}"));
    solution.run("former_owner").passes();
    finds(&solution, "silent_source", "a group answers for a shard that it has given away");
}

#[test]
fn a_controller_gives_up_after_err_maybe() {
    let solution = edit("if err == rpc.ErrMaybe {", "if false {");
    finds(&solution, "lost_replies", "returns without its change, although it has no rival")
        .says("but that reply was lost")
        .says("in `claim`");
}

#[test]
fn a_controller_assumes_that_it_has_won() {
    let solution = edit("return winner.String() == next.String()", "return winner != nil");
    solution.run("lost_replies").passes();
    solution.run("rival_controllers").exits(1).says("1 bug");
}

#[test]
fn a_new_controller_leaves_the_change_open() {
    let solution = edit("c.finish(open)", "_ = open");
    finds(&solution, "TestRecoverCtrler5B", "does not finish an interrupted change (rule M8)")
        .says("M8 a new controller finishes the moves");
}

#[test]
fn a_recovery_mixes_configurations_that_are_two_changes_apart() {
    let solution = edit("open, _ := c.read(\"next\")\n\tc.finish(open)", "old, at := c.read(\"current\"); open, _ := c.read(\"next\"); c.advance(old, open, at)")
        .edit("if current.Num+1 != next.Num {", "c.advance(current, next, version) }\nfunc (c *ShardCtrler) advance(current, next *shardcfg.ShardConfig, version rpc.Tversion) { if current.Num >= next.Num {")
        .edit("if frozen.Err == rpc.OK {", "if frozen.Data == nil { frozen.Data = shardgrp.Nothing }\nif frozen.Err != shardgrp.ErrSilent {")
        .edit("type Record struct {\n\tValue   string\n\tVersion rpc.Tversion\n}\n\ntype Shard", "var Nothing = encode(map[string]Record{})\ntype Record struct { Value string; Version rpc.Tversion }\ntype Shard");
    solution.run("TestRecoverCtrler5B late_recovery").passes();
    finds(&solution, "skipped_config", "a read lacks a write that was acknowledged before it")
        .says("M2 a controller skips no configuration");
}

#[test]
fn a_clerk_forgets_its_doubt_within_one_round() {
    let solution = edit("return reply, isInDoubt", "return reply, false && isInDoubt");
    finds(&solution, "new_leader_before_reply", "although it took effect (rule V5)");
}

#[test]
fn a_put_that_must_be_refused_creates_the_key() {
    let solution = edit(" || request.Version > 0):", "):").edit(
        "case request.Version != found.Version:",
        "case exists && request.Version != found.Version:",
    );
    finds(&solution, "versions_in_shards", "a put returns a wrong outcome");
}

#[test]
fn a_controller_skips_a_group_that_is_down() {
    let solution = edit("c.Query().Num >= request.Num", "true");
    finds(&solution, "TestJoinLeave5B", "a change ends while one of its groups is down");
}

#[test]
fn a_replaced_controller_repeats_its_put_forever() {
    let solution = edit(PUBLISH, &format!("for {PUBLISH} != rpc.OK {{ time.Sleep(time.Second) }}"));
    finds(&solution, "partition_controller_join", "keeps repeating its calls").says("in `finish`");
}

#[test]
fn a_group_keeps_the_keys_of_a_shard_that_has_left() {
    let solution = edit("*s = Shard{Num: num}", "s.IsHere = false");
    finds(&solution, "TestDeleteBasic5A", "a group keeps more bytes than its shards need");
}

#[test]
fn a_clerk_asks_a_departed_group_forever() {
    let solution = edit("c.config = nil", "if reply.Err == rpc.ErrWrongGroup { c.config = nil }");
    finds(&solution, "departed_group", "a group that no longer owns the shard (rule M11)")
        .says("the shard belongs to group 1")
        .says("a group may be gone for good");
}

#[test]
fn a_clerk_forgets_its_doubt_at_the_next_group() {
    let solution = edit("wasInDoubt = wasInDoubt || isInDoubt", "wasInDoubt = isInDoubt");
    finds(&solution, "moved_before_reply", "although it took effect (rule V5)")
        .says("even to another group");
}

#[test]
fn a_clerk_gives_up_during_a_long_move() {
    let solution = edit("for {\n\t\tif c.config", "for tries := 0; ; tries++ {\n\t\tif c.config")
        .edit(
            "if reply.Err != rpc.ErrWrongGroup &&",
            "if tries > 100 || reply.Err != rpc.ErrWrongGroup &&",
        );
    solution.run("many_concurrent_clerk_reliable").passes();
    finds(&solution, "slow_move", "a clerk gives up")
        .says("it returned \"ErrWrongGroup\"")
        .says("sent FreezeShard")
        .says("however long that takes");
}

#[test]
fn the_picture_has_the_owners_of_twelve_shards() {
    Solution::sharded()
        .run("TestJoinBasic5A --replay")
        .passes()
        .says("configuration 2: [1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 2, 2]")
        .says("shards 6, 7, 8, 9, 10, 11: 1 → 2");
}
