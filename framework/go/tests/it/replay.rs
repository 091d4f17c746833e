//! Runs of a Go solution are deterministic: the seed decides the whole run.

use crate::solution::Solution;

const HASH: &str = "version event hash ";

#[test]
fn a_shrunk_failure_repeats_with_its_picture() {
    let solution = Solution::correct().edit("saved.Base, saved.Log", "saved.Base, saved.Log[:1]");
    let first = solution.run("2R::scripted").exits(1).says("\nsteps ");
    assert_eq!(first.after("replay  "), "./grade.sh go 'my lab' 2R::scripted --seed 1 --replay");
    let page = std::fs::read_to_string(first.after("picture ")).expect("the picture");
    assert!(page.contains("rf.mu.Lock()"), "the picture quotes Go lines");
    solution.run(&format!("2R::scripted --replay --expect {}", first.after(HASH))).exits(1);
    solution.run("2R::scripted --replay --expect 1").exits(6).says("did not reproduce");
}

#[test]
fn a_print_shows_in_the_trace_and_does_not_change_the_run() {
    let test = "snapshot_install_unreliable_crash --replay --prints";
    let silent = Solution::correct().run(test).passes().lacks("TRACE");
    let logger = r#"package raft
        import ("log"; "os")
        func debug(me int) { if os.Getenv("VERBOSE") != "" { log.SetFlags(0); log.Println("elected", map[int]int{me: 1}) } }"#;
    let talkative = Solution::correct()
        .with("raft/debug.go", logger)
        .edit("becomeLeader() {", "becomeLeader() { debug(rf.me)");
    let output = talkative
        .run_with(test, &[("VERBOSE", "1")])
        .passes()
        .says(" s  server 1  elected map[1:1]");
    assert_eq!(output.after(HASH), silent.after(HASH));
}

#[test]
fn a_stress_run_counts_the_failures() {
    let solution = Solution::correct().edit("rf.committed.Signal()", "");
    solution
        .run("basic_agree --runs 5")
        .exits(1)
        .says("2B::basic_agree (TestBasicAgree2B) (5 of 5 runs)");
}
