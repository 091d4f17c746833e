//! A solution crashes under the runner if it would crash under `go test`, and only then.

use crate::solution::Solution;

/// A solution whose vote request has one more field, and whose handler begins with `statement`.
fn with_field(field_type: &str, value: &str, statement: &str) -> Solution {
    Solution::correct()
        .edit("VoteArgs struct{", &format!("VoteArgs struct{{ Extra {field_type};"))
        .edit("VoteArgs{rf.", &format!("VoteArgs{{{value}, rf."))
        .edit("*VoteReply) {", &format!("*VoteReply) {{ {statement}"))
}

#[test]
fn a_pointer_to_zero_arrives_as_nil() {
    let run = |value| with_field("*int", value, "_ = *args.Extra").run("initial_election");
    run("&rf.currentTerm").passes();
    run("new(int)").exits(1).says("nil pointer dereference");
}

#[test]
fn a_struct_without_exported_fields_is_refused() {
    let run = |field_type| with_field(field_type, "nil", "").run("initial_election");
    run("[]struct{ a, B int }").passes();
    run("[]struct{ a, b int }").exits(1).says("has no exported fields");
}

#[test]
fn arguments_must_have_the_type_of_the_handler() {
    let by_value = Solution::correct().edit("RequestVote\", &args", "RequestVote\", args");
    by_value
        .run("initial_election")
        .exits(1)
        .says("takes *raft.VoteArgs, and this call passes raft.VoteArgs")
        .says(&by_value.line_of("Raft.RequestVote"));
    by_value.edit("args *VoteArgs", "args VoteArgs").run("initial_election").passes();
}

#[test]
fn an_old_value_in_a_reply_gets_a_note() {
    let run = |reply| Solution::correct().edit("var reply AppendReply", reply).run("basic_agree");
    run("reply := AppendReply{Term: 9}").passes().lacks("old value");
    run("reply := AppendReply{RetryFrom: 1}").passes().says("keeps an old value in `RetryFrom`");
}

/// Exit code 124 is a framework error: the report blames the runner, and not the solution.
#[test]
fn a_handler_that_the_runner_cannot_call_is_no_bug() {
    Solution::correct()
        .edit(
            "args *VoteArgs, reply *VoteReply) {",
            "boxed interface{}, reply *VoteReply) { args := boxed.(*VoteArgs)",
        )
        .run("initial_election")
        .exits(124)
        .says("the fault is the runner's")
        .says("its parameter is an interface");
}

#[test]
fn a_copy_of_a_held_mutex_is_locked() {
    let helper = "package raft\nfunc (rf Raft) touch() { rf.mu.Lock(); rf.mu.Unlock() }";
    let before = |code: &str| {
        let solution = Solution::correct().with("raft/touch.go", helper);
        solution.edit(code, &format!("rf.touch(); {code}")).run("initial_election")
    };
    before("go rf.watchLeader()").passes();
    before("votes := 0").exits(1).says("copied while it was locked").says("raft/touch.go:2");
}

#[test]
fn no_signal_arrives() {
    let handler = r#"package raft
        import ("context"; "os"; "os/signal"; "syscall")
        func init() {
            signals := make(chan os.Signal, 1)
            signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
            go func() { <-signals; os.Exit(1) }()
            _, stop := signal.NotifyContext(context.Background(), os.Interrupt)
            stop()
        }"#;
    Solution::correct().with("raft/signals.go", handler).run("initial_election").passes();
}

/// A solution with a fake tester, whose `start` has this body. The runner only reads the body, to
/// see whether the tester receives from the apply channel before it calls `Make`.
fn with_tester(start: &str) -> Solution {
    let tester = format!(
        "package raft\nimport \"testing\"\ntype config struct{{ t *testing.T }}
        func drain(c chan ApplyMsg) {{}}
        func (*config) start(c chan ApplyMsg) {{ {start} }}"
    );
    Solution::correct().with("raft/config.go", &tester)
}

const RECEIVES_FIRST: &str = "go drain(c); Make(nil, 0, nil, c)";

#[test]
fn make_may_apply_entries_only_if_its_tester_receives_first() {
    let replay = "for rf.lastApplied < rf.commitIndex { rf.lastApplied++; \
        applyCh <- ApplyMsg{CommandValid: true, CommandIndex: rf.lastApplied, Command: rf.log[rf.lastApplied].Command} }";
    // This solution saves and restores its commit index, and applies up to there inside `Make`.
    let replaying = |start| {
        with_tester(start)
            .edit("Term, Vote, Base int", "Commit, Term, Vote, Base int")
            .edit("rf.committed.Signal()", "rf.committed.Signal(); rf.persist()")
            .edit("durable{rf.", "durable{rf.commitIndex, rf.")
            .edit("ReadSnapshot(), rf.base,", "ReadSnapshot(), saved.Commit,")
            .edit("\trf.restore()", &format!("rf.restore(); {replay}"))
    };
    replaying(RECEIVES_FIRST).run("persist1 persist2").passes();
    let late = replaying("Make(nil, 0, nil, c); go drain(c)");
    late.run("persist1").exits(1).says("`Make` sends on the apply").says(&late.line_of(replay));
}

/// The runner's own receiver ends with `Make`, and the report must not list it as an ended thread
/// of the solution. The sleep lets the receiver start, and the missing election fails the run.
#[test]
fn the_goroutine_that_receives_during_make_gets_no_blame() {
    with_tester(RECEIVES_FIRST)
        .edit("\trf.restore()", "rf.restore(); time.Sleep(5 * time.Millisecond)")
        .edit("\t\trf.startElection()", "")
        .run("initial_election")
        .exits(1)
        .lacks("has ended");
}

#[test]
fn a_reply_cannot_be_nil() {
    let solution = Solution::correct().edit("Vote\", &args, &reply", "Vote\", &args, nil");
    solution.run("initial_election").exits(1).says("into nil");
}

#[test]
fn a_logger_finds_the_flags_and_paths_of_a_test() {
    let logger = r#"package raft
        import ("flag"; "os"; "runtime"; "strings"; "testing")
        func debug() {
            if _, err := os.UserHomeDir(); err != nil { panic(err) }
            _, file, _, _ := runtime.Caller(1)
            println(testing.Verbose(), flag.Lookup("test.v").Name, strings.Split(file, "/src/")[1])
        }"#;
    Solution::correct()
        .with("raft/debug.go", logger)
        .edit("\trf.restore()", "debug(); rf.restore()")
        .run("initial_election --replay --prints")
        .passes()
        .says("false test.v raft/raft.go");
}
