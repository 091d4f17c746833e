//! Wrong input and unfinished code get a short answer that names the cause.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use crate::solution::Solution;

#[test]
fn a_wrong_folder_or_part() {
    Solution::correct().without("raft/").run("").exits(3).says("has no folder `raft` or `raft1`");
    let two = Solution::correct()
        .moved("", "old/")
        .with("new/raft/raft.go", "package raft; func Make() {}");
    two.run("").exits(3).says("several solutions").says("src/new/raft");
    Solution::correct().run("TestBackup2B").exits(3).says("the nearest test is 2B::backup");
    Solution::correct()
        .run("2A::reelection")
        .exits(3)
        .says("part 2A has initial_election, re_election");
}

#[test]
fn a_compile_error_has_the_users_line() {
    for (code, error) in [
        ("votes := := 0", "expected"),
        ("votes := zero", "undefined: zero"),
        ("votes, idle := 0, 0", "not used"),
    ] {
        let solution = Solution::correct().edit("votes := 0", code);
        solution.run("2A").exits(5).says(&format!("\n  {}:", solution.line_of(code))).says(error);
    }
}

#[test]
fn a_missing_module_is_named() {
    let solution =
        Solution::correct().with("raft/log.go", "package raft\nimport _ \"example.org/logger\"");
    solution.run("2A").exits(5).says("a module is missing").says("example.org/logger");
}

#[test]
fn a_service_with_another_interface_does_not_stop_raft() {
    let solution = Solution::correct().edit("limit int)", "limit int, name string)");
    solution
        .run("2A 3A")
        .exits(5)
        .says("the interface of MIT's lab")
        .says("skipped 3A")
        .says("in 3 runs");
}

#[test]
fn a_missing_or_old_go() {
    let folder = tempfile::tempdir().expect("a folder");
    let run = || {
        Solution::correct().run_with("2A", &[("PATH", &folder.path().to_string_lossy())]).exits(120)
    };
    run().says("`go` does not run");
    let go = folder.path().join("go");
    fs::write(&go, "#!/bin/sh\necho go1.19.8; echo /go").expect("a script");
    fs::set_permissions(go, fs::Permissions::from_mode(0o755)).expect("a script");
    run().says("go1.19.8 is too old");
}

#[test]
fn only_the_written_parts_run() {
    let solution = Solution::correct()
        .edit("rf.currentTerm, command}", "rf.currentTerm, nil}")
        .with("mr/worker.go", "package mr");
    let output = solution
        .run("")
        .passes()
        .says("part 2B is not written yet")
        .says("result  incomplete")
        .says("in 3 runs of raft;")
        .says("not tested: mr");
    assert!(output.text.lines().count() <= 18, "{}", output.text);
    solution.run("2C").exits(1).says("no test was run");
}
