//! The command's output: findings, skipped tests, progress, interrupts and the profile.

use std::io::{BufRead, BufReader};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::Stdio;

use rustix::process::{Pid, Signal, kill_process, kill_process_group};

use crate::solution::Solution;

#[test]
fn the_result_line_names_what_was_skipped() {
    let solution = Solution::correct().edit(") Snapshot(", ") Discard(");
    let edition_2020 = solution
        .edit(") Save(", ") SaveStateAndSnapshot(")
        .edit("disk.Save(", "disk.SaveStateAndSnapshot(");
    let output = edition_2020.run("2D one_vote snapshot_once").passes();
    let count = lab_tests::TESTS.iter().filter(|test| test.part == "2X").count();
    assert_eq!(
        output.after("result  "),
        format!(
            "no bug and no risk found in 1 run of raft; skipped all of 2D, 1 of the {count} tests of 2X"
        )
    );
    let unwritten = Solution::correct().edit("rf.currentTerm, command}", "rf.currentTerm, nil}");
    assert_eq!(
        unwritten.run("2B 2C 2D").exits(1).after("result  "),
        "failed, because the selected tests need code that is not written; no test was run"
    );
    edition_2020.run("one_vote").passes().lacks("skipped");
}

#[test]
fn a_warning_of_a_passing_run_is_listed_unless_a_failure_shows_it() {
    let solution = Solution::correct()
        .edit("rf.mu.Unlock()\n\t\tapplyCh <- message\n\t\trf.mu.Lock()", "applyCh <- message");
    solution.run("basic_agree").exits(0).says("1 warning found").says("L4").lacks("no risk");
    let hiding = Solution::correct().edit(
        "isCurrent := rf.follows(args.Term)\n\treply.Term = rf.currentTerm",
        "isCurrent := rf.follows(args.Term)",
    );
    hiding.run("rejoin").exits(0).says("Warnings: ").says("this can fail 2X::stale_leader");
    hiding.run("rejoin 2X::stale_leader").lacks("this can fail 2X::stale_leader");
}

#[test]
fn the_next_step_is_in_the_same_lab() {
    Solution::correct().run("unreliable_one_key").passes().says("parts 3X and 3R");
}

#[test]
fn a_failure_shows_at_once_and_an_interrupt_prints_the_summary() {
    let solution = Solution::correct().edit("rf.committed.Signal()", "");
    for send in [kill_process, kill_process_group] {
        let output = solution.run_by("basic_agree --runs 1000", |command| {
            let mut child =
                command.process_group(0).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
            let mut lines = BufReader::new(child.stderr.take().expect("it is piped")).lines();
            assert!(lines.any(|line| {
                line.is_ok_and(|line| line.contains("bug in TestBasicAgree2B: a server"))
            }));
            send(Pid::from_child(&child), Signal::INT)?;
            let output = child.wait_with_output()?;
            assert_eq!(output.status.signal(), Some(Signal::INT.as_raw()));
            Ok(output)
        });
        output.says("result  1 bug").says("was interrupted").lacks("1000 runs").lacks("Errors of");
    }
}

#[test]
fn the_profile_names_a_slow_helper_and_not_its_caller() {
    let helper = "package raft\nimport \"crypto/md5\"\nvar block [1 << 20]byte\nfunc digest() { md5.Sum(block[:]) }";
    let output = Solution::correct()
        .with("raft/digest.go", helper)
        .edit("isCurrent :=", "if len(rf.peers) == 7 { digest() }; isCurrent :=")
        .run("many_elections --profile")
        .passes();
    let first = output.text.lines().skip_while(|line| !line.starts_with("slowest")).nth(1);
    assert!(
        first.is_some_and(|line| line.ends_with("`digest`, above all at raft/digest.go:4")),
        "{}",
        output.text
    );
}
