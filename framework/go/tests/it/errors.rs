//! Wrong input and unfinished code get a short answer that names the cause.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use crate::solution::{Output, Solution};

#[test]
fn a_wrong_folder_or_part() {
    Solution::correct().without("raft/").run("").exits(3).says("has no folder `raft` or `raft1`");
    let two = Solution::correct()
        .moved("", "old/")
        .with("new/raft/raft.go", "package raft; func Make() {}");
    two.run("").exits(3).says("several solutions").says("src/new/raft");
    Solution::correct()
        .run("TestBackUps2B")
        .exits(3)
        .says("the nearest test is 2B::backup (TestBackup2B)");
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

fn with_address_space(mebibytes: u64, solution: &Solution, arguments: &str) -> Output {
    solution.run_by(arguments, |command| {
        let mut limited = Command::new("sh");
        limited.args(["-c", &format!("ulimit -v {} && exec \"$@\"", mebibytes << 10), "sh"]);
        limited.arg(command.get_program()).args(command.get_args());
        limited.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
        limited.current_dir(command.get_current_dir().expect("a folder")).output()
    })
}

#[test]
fn a_limited_address_space_gives_the_same_run() {
    let arguments = "2A::many_elections --replay";
    let limited = with_address_space(8192, &Solution::correct(), arguments).passes();
    assert_eq!(limited.after("version"), Solution::correct().run(arguments).after("version"));
}

#[test]
fn a_run_that_exceeds_the_address_space_names_that_limit() {
    let greedy = Solution::lab_1()
        .with("kvsrv1/ballast.go", "package kvsrv\nvar ballast = make([]byte, 200<<20)")
        .edit("kv.mu.Lock()", "kv.mu.Lock(); ballast[0]++");
    greedy.run("1A::one_client").passes();
    with_address_space(8192, &greedy, "1A::one_client").exits(122).says("`ulimit -v`");
}

#[test]
fn an_address_space_that_is_too_small_for_go_itself_is_named() {
    with_address_space(300, &Solution::correct(), "2A").exits(122).says("`ulimit -v`");
}

#[test]
fn a_compiler_that_runs_out_of_a_resource_is_no_compile_error() {
    let path = std::env::var("PATH").expect("a PATH");
    let folder = tempfile::tempdir().expect("a folder");
    let go = folder.path().join("go");
    for message in ["fatal error: out of memory", "compile: write a.o: no space left on device"] {
        let script = format!(
            "#!/bin/sh\ncase \"$*\" in *solution.wasm*) echo '{message}' >&2; exit 1;; esac\n\
             PATH='{path}' exec go \"$@\""
        );
        fs::write(&go, script).expect("a script");
        fs::set_permissions(&go, fs::Permissions::from_mode(0o755)).expect("a script");
        let variables = [("PATH", &*folder.path().to_string_lossy())];
        Solution::correct().run_with("2A", &variables).exits(122).says(message);
    }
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
