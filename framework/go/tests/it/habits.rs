//! Coding styles that Go and MIT's tests allow do not fail any test of the battery.

use crate::solution::Solution;

#[test]
fn ways_to_wait_and_to_lock() {
    let helpers = r#"package raft
        import ("context"; "math/rand"; "sync"; "time")
        var source = rand.New(rand.NewSource(1))
        func pause(length time.Duration) {
            var done sync.WaitGroup
            done.Add(1)
            time.AfterFunc(length/2, done.Done)
            done.Wait()
            timeout, cancel := context.WithTimeout(context.Background(), length/2)
            defer cancel()
            <-timeout.Done()
        }"#;
    Solution::correct()
        .with("raft/config.go", helpers)
        .edit("time.Sleep(20 *", "pause(20 *")
        .edit(
            "applyCh <- message",
            "select { case applyCh <- message: case <-time.After(time.Hour): }",
        )
        .edit(
            "*VoteReply) {\n\trf.mu.Lock()\n\tdefer rf.mu.Unlock()",
            "*VoteReply) { rf.mu.Lock(); defer func() { go rf.mu.Unlock() }()",
        )
        .edit("rand.Intn", "source.Intn")
        .edit("rf.deadline = ", "rand.Seed(time.Now().Unix()); rf.deadline = ")
        .run("2A 2B snapshot_install random_timeouts 2X::no_wait_under_lock")
        .passes()
        .lacks("busy");
}

#[test]
fn a_loop_that_polls_is_named_and_a_long_one_is_not() {
    let on_clock = "for end := time.Now().Add(20 * time.Millisecond); time.Now().Before(end); {}";
    let long = "for sum, i := 0, 0; i < 100000; i++ { sum += i }";
    let solution = Solution::correct()
        .edit("time.Sleep(20 * time.Millisecond)", on_clock)
        .edit("rf.committed.Wait()", "rf.mu.Unlock(); rf.mu.Lock()")
        .edit("\trf.restore()", &format!("{long}; rf.restore()"));
    let note = |code| format!("the loop at {} is busy", solution.line_of(code));
    solution
        .run("2A basic_agree")
        .passes()
        .says(&note(on_clock))
        .says(&note("for !rf.stopped"))
        .lacks(&note(long));
}

#[test]
fn log_files_and_listeners_reach_nothing() {
    // The guest can listen on the same port only because its sockets are not the machine's.
    let taken = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let setup = r#"package raft
        import ("net"; "os"; "time"; "example.org/must")
        func init() {
            must.Succeed(os.MkdirAll("logs/raft", 0o755))
            must.Succeed(os.WriteFile("logs/raft/1.log", []byte("into my file\n"), 0o644))
            file, err := os.OpenFile("old.log", os.O_WRONLY, 0)
            must.Succeed(err)
            must.Succeed(file.Truncate(0))
            listener, err := net.Listen("tcp", "localhost:PORT")
            must.Succeed(err)
            go listener.Accept()
            _, err = time.LoadLocation("Asia/Shanghai")
            must.Succeed(err)
            if _, err := os.ReadFile("my lab/src/go.mod"); err == nil { panic("a file of the user") }
            if os.ExpandEnv("$PATH") != "" { panic("a variable of the user") }
        }"#;
    Solution::correct()
        .with(
            "raft/setup.go",
            &setup.replace("PORT", &taken.local_addr().expect("a port").port().to_string()),
        )
        .with(
            "vendor/example.org/must/must.go",
            "package must\nfunc Succeed(err error) { if err != nil { panic(err) } }",
        )
        .run("initial_election --replay --all")
        .passes()
        .says("into my file");
}

#[test]
fn go_mod_decides_about_loop_variables_and_timers() {
    let check = "package raft\nimport \"time\"\nfunc init() { var all []*int; for i := 0; i < 2; i++ { all = append(all, &i) }\n\
        println(\"shared\", all[0] == all[1], cap(time.NewTimer(1).C)) }";
    for (line, is_old) in [("go 1.15", true), ("go 1.24.1", false)] {
        let solution = Solution::correct().with("raft/check.go", check).edit("go 1.15", line);
        let output = solution.run("initial_election --replay --all").passes();
        // From Go 1.27 on, no go.mod brings the old timers back.
        let release = output.after("found").rsplit(' ').next();
        let capacity = u8::from(is_old && release < Some("go1.27"));
        output.says(&format!("shared {is_old} {capacity}"));
    }
}

#[test]
fn demands_of_this_lab_do_not_change_the_exit_code() {
    Solution::correct()
        .edit("rf.committed.Broadcast()", "")
        .edit("\n\tcount()\n", "\n\tvotes++\n")
        .edit("if index > rf.base {", "if true {")
        .edit(
            "isCurrent := rf.follows(args.Term)\n\treply.Term = rf.currentTerm",
            "reply.Term = rf.currentTerm; isCurrent := rf.follows(args.Term)",
        )
        .edit("op.Sequence <= s.", "op.Sequence == s.")
        .run("late_duplicates kill_ends_threads single_server snapshot_again told_by_a_reply")
        .exits(0)
        .says("Requirements of this lab alone")
        .says("goroutines live on after `Kill` (rule S5)")
        .says("a cluster of one server")
        .says("an old index")
        .says("no known harm")
        .says("request twice");
}

#[test]
fn a_server_that_orders_requests_by_time_is_not_blamed_for_the_order_of_copies() {
    Solution::correct()
        .edit("type AppendArgs struct {", "type AppendArgs struct { Sent int64")
        .edit("AppendArgs{rf.", "AppendArgs{time.Now().UnixNano(), rf.")
        .edit("busy []bool", "busy []bool; newest int64")
        .edit("case !isCurrent:", "case !isCurrent || args.Sent < rf.newest: reply.RetryFrom = prev + 1")
        .edit(
            "rf.store(prev+1, args.Entries)",
            "rf.store(prev+1, args.Entries); rf.newest = args.Sent
            if last := prev + len(args.Entries); last >= rf.commitIndex { rf.log = rf.log[:last+1-rf.base] }",
        )
        .run("conflicts")
        .exits(0)
        .says("does not take the requests of scripted peers");
}

#[test]
fn a_request_of_an_earlier_term_may_get_no_answer() {
    let ignoring = |lock: &str| {
        let wait = format!("if args.Term < rf.currentTerm {{ {lock} }}");
        Solution::correct()
            .edit("lastTerm := rf.termAt(", &format!("{wait}; lastTerm := rf.termAt("))
            .run("old_requests old_snapshots")
    };
    ignoring("rf.mu.Unlock(); select {}").passes();
    ignoring("select {}").exits(1);
}

#[test]
fn no_server_gets_a_call_after_kill() {
    let solution = Solution::correct()
        .edit("observe(term int) {", "observe(term int) { if rf.stopped { panic(1) }");
    solution
        .edit(
            "rf.stopped = true",
            "go func() { time.Sleep(time.Millisecond); rf.stopped = true }()",
        )
        .run("2R::faults")
        .passes();
}

#[test]
fn one_copy_of_the_snapshot_in_the_state_is_no_long_log() {
    let with_copies = |count: usize| {
        let save = format!("buffer.Write(bytes.Repeat(rf.snapshot, {count})); rf.disk.Save(");
        Solution::correct().edit("rf.disk.Save(", &save).run("snapshot_install_crash")
    };
    with_copies(1).passes();
    with_copies(2).exits(1).says("the saved state stays large").says("-byte copy of its snapshot");
}
