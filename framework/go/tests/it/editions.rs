//! The correct solution passes in the layout of each edition.

use crate::solution::Solution;

/// A course's test support file. It compiles only with the course's `labrpc`, and has a function
/// that the solution may use.
const TESTER: &str = r#"package raft
import ("testing"; "math"; "6.5840/labrpc")
type config struct { t *testing.T; network *labrpc.Network }
func half(n int) int { return int(math.Floor(float64(n) / 2)) }
"#;

fn with_old_persister() -> Solution {
    let save_state =
        "package raft\nfunc (p *Persister) SaveRaftState(state []byte) { p.state = state }";
    Solution::correct()
        .with("raft/save.go", save_state)
        .edit(") Save(", ") SaveStateAndSnapshot(")
        .edit(
            "rf.disk.Save(buffer.Bytes(), rf.snapshot)",
            "if bytes.Equal(rf.snapshot, rf.disk.ReadSnapshot()) { rf.disk.SaveRaftState(buffer.Bytes()) \
             } else { rf.disk.SaveStateAndSnapshot(buffer.Bytes(), rf.snapshot) }",
        )
}

#[test]
fn edition_2023() {
    Solution::correct()
        .with("raft/config.go", TESTER)
        .edit("2*count > len(rf.peers)", "count > half(len(rf.peers))")
        .run("2A 2B 2C 2D 2X 2R::scripted 2R::single_server unreliable_one_key snapshot_rpc lost_replies crash_before_reply")
        .passes()
        .says("the edition of 2023")
        .says("all message checks are on")
        .says("in 79 runs")
        .lacks("only MIT's tests")
        .lacks("busy");
}

#[test]
fn edition_2021_installs_snapshots_when_the_service_asks() {
    let conditional = "package raft
        func (rf *Raft) CondInstallSnapshot(term, index int, data []byte) bool {
            rf.mu.Lock()
            defer rf.mu.Unlock()
            if index <= rf.commitIndex { return false }
            rf.compact(index, term, data)
            rf.lastApplied = index
            return true
        }
        func (rf *Raft) offer(args *SnapshotArgs) {
            rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: args.LastIncludedIndex, SnapshotTerm: args.LastIncludedTerm}
        }";
    with_old_persister()
        .with("raft/conditional.go", conditional)
        .edit("6.5840", "6.824")
        .edit("busy []bool", "busy []bool; applyCh chan ApplyMsg")
        .edit("me: me,", "me: me, applyCh: applyCh,")
        .edit("close(applyCh)", "")
        .edit("rf.compact(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)", "go rf.offer(args)")
        .edit("kv.restore(message.Snapshot)", "if !kv.consensus.CondInstallSnapshot(message.SnapshotTerm, message.SnapshotIndex, message.Snapshot) { return }; kv.restore(message.Snapshot)")
        .run("2D snapshot_rpc")
        .passes()
        .says("the edition of 2021");
}

#[test]
fn edition_2020_has_no_module_and_gets_no_snapshot_tests() {
    with_old_persister()
        .without("go.mod")
        .edit("\"6.5840/", "\"../")
        .edit(") Snapshot(", ") Discard(")
        .run("persist1 2D old_snapshots one_vote")
        .passes()
        .says("the edition of 2020")
        .says("skipped 2D, 2X::old_snapshots, because the solution has no snapshots")
        .says("in 2 runs");
}

#[test]
fn a_limit_is_a_bug_only_since_the_edition_that_tests_it() {
    let slow = |solution: Solution| {
        let pause = "Start(command interface{}) (int, int, bool) {";
        solution.edit(pause, &format!("{pause} time.Sleep(45 * time.Millisecond)"))
    };
    let edition_2020 = || {
        with_old_persister()
            .edit(") Snapshot(", ") Discard(")
            .edit("consensus.Snapshot(", "consensus.Discard(")
    };
    slow(Solution::correct()).run("3A::speed").exits(1).says("Bugs with observable harm");
    slow(edition_2020()).run("3A::speed").exits(0).says("a test that your edition does not have");
    edition_2020().edit("+= op.Value", "= op.Value").run("3A::speed").exits(1);
}

#[test]
fn only_an_old_edition_delivers_arguments_without_exported_fields() {
    let ping = "package raft
        type PingArgs struct{ from int }
        type PingReply struct{ Ok bool }
        func (rf *Raft) Ping(args PingArgs, reply *PingReply) { reply.Ok = args.from == 0 }
        func (rf *Raft) ping() {
            var reply PingReply
            if rf.peers[0].Call(\"Raft.Ping\", PingArgs{1}, &reply) && !reply.Ok { panic(\"sent\") }
        }";
    let run = |solution: Solution| {
        let solution = solution.with("raft/ping.go", ping);
        solution.edit("votes := 0", "go rf.ping(); votes := 0").run("initial_election")
    };
    run(with_old_persister().edit(") Snapshot(", ") Discard("))
        .passes()
        .says("the edition of 2020");
    run(Solution::correct()).exits(1).says("has no exported fields");
}

#[test]
fn edition_2017_has_a_gopath_and_another_apply_msg() {
    with_old_persister()
        .without("go.mod")
        .edit("\"6.5840/", "\"")
        .edit("CommandValid, ", "")
        .edit("CommandValid: true, ", "")
        .edit("CommandIndex", "Index")
        .edit("SnapshotValid", "UseSnapshot")
        .run("basic_agree persist1 conflicts snapshot_rpc")
        .passes()
        .says("the edition of 2017")
        .says("in 4 runs");
}

#[test]
fn edition_2026_has_other_packages_and_no_kill() {
    let annotations = "package tester\nimport \"example.org/viewer\"\n\
        func Annotate(tag string) int64 { return viewer.Draw(tag) }";
    Solution::correct()
        .without("kvraft/")
        .moved("raft/persister.go", "tester1/persister.go")
        .moved("raft/message.go", "raftapi/message.go")
        .moved("raft/", "raft1/")
        .edit("go 1.15", "go 1.23\nrequire example.org/viewer v1.0.0")
        .with("tester1/annotation.go", annotations)
        .with(
            "raft1/server.go",
            "package raft\nimport \"6.5840/tester1\"\ntype rfsrv struct{ tester.Daemon }",
        )
        .edit_in("tester1/", "package raft", "package tester")
        .edit_in(
            "raftapi/",
            "package raft",
            "package raftapi\ntype Raft interface{ GetState() (int, bool) }",
        )
        .edit_in(
            "raft1/",
            "\"6.5840/labrpc\"",
            "\"6.5840/labrpc\"; \"6.5840/raftapi\"; \"6.5840/tester1\"",
        )
        .edit_in("raft1/", "ApplyMsg", "raftapi.ApplyMsg")
        .edit_in("raft1/", "*Persister", "*tester.Persister")
        .edit(") *Raft {", ") raftapi.Raft { tester.Annotate(\"start\")")
        // Only this edition's labrpc accepts a value for a pointer.
        .edit("RequestVote\", &args", "RequestVote\", args")
        .edit(") Kill()", ") unused()")
        .run("2A persist1 snapshot_install_crash kill_ends_threads")
        .passes()
        .says("the edition of 2026")
        .says("2C    3C")
        .says("skipped 2X::kill_ends_threads");
}

#[test]
fn a_lone_folder_with_another_name() {
    Solution::correct()
        .without("lab")
        .without("kvraft")
        .without("go.mod")
        .with("raft/raft_test.go", "package raft\nfunc init() { spread = 400 }")
        .with("raft/spread.go", "package raft\nvar spread int")
        .edit("rand.Intn(400)", "rand.Intn(spread)")
        .moved("raft/", "Lab2/")
        .run("2A persist1")
        .passes();
}

#[test]
fn passing_only_mits_tests_leads_to_the_other_parts() {
    Solution::correct().run("2A").passes().says("only MIT's tests; parts 2X and 2R");
}
