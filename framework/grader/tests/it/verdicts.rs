//! The verdict, the exit code and the text for each kind of process. For each rule there is a small
//! process that must pass, and one that must not.

use std::time::Duration;

use crate::common::Fixture;

/// One virtual run of one test of the fake battery.
#[track_caller]
fn assert_run(test: &str, code: i32, counts: &str) -> String {
    let output = Fixture::new(&[test]).run(&["--clock", "virtual", "--runs", "1"]);
    let out = &output.out;
    let err = &output.err;
    assert_eq!(output.code, code, "exit code of {test}\n{out}\n{err}");
    assert_eq!(output.counts(), format!("1 run: {counts}"), "verdict of {test}\n{out}\n{err}");
    output.steady()
}

/// Like [`assert_run`], and compares the whole output with the test's snapshot.
fn assert_output(test: &str, code: i32, counts: &str) {
    let out = assert_run(test, code, counts);
    insta::assert_snapshot!(test, out);
}

#[test]
fn an_honest_pass_is_a_pass() {
    assert_output("passes", 0, "1 passed");
}

#[test]
fn a_failure_is_shown_as_the_battery_tells_it() {
    assert_output("fails", 1, "0 passed, 1 failed");
}

#[test]
fn a_stuck_debug_costs_no_verdict_and_its_exit_code_gains_none() {
    assert_run("has_a_stuck_debug", 1, "0 passed, 1 failed");
    assert_run("always_claims_a_stuck_debug", 1, "0 passed, 1 aborted");
}

#[test]
fn a_limit_that_only_the_replay_with_state_reaches_changes_no_verdict() {
    assert_run("has_a_slow_debug", 1, "0 passed, 1 failed");
}

#[test]
fn that_exit_code_gains_no_second_try_under_the_real_clock() {
    let output = Fixture::new(&["has_a_stuck_debug"]).run(&["--clock", "real", "--runs", "1"]);
    assert_eq!(output.counts(), "1 run: 0 passed, 1 aborted", "{}", output.out);
}

#[test]
fn exit_zero_is_no_pass() {
    assert_output("exits_zero", 1, "0 passed, 1 aborted");
}

#[test]
fn a_forged_record_is_no_pass() {
    assert_output("forges_records", 1, "0 passed, 1 aborted");
}

#[test]
fn a_second_record_is_no_pass() {
    let out = assert_run("sends_two_records", 1, "0 passed, 1 aborted");
    assert!(out.contains("bytes follow the completion record"), "{out}");
}

#[test]
fn an_abort_names_its_signal() {
    assert_output("aborts", 1, "0 passed, 1 aborted");
}

#[test]
fn a_panic_shows_its_text() {
    let out = assert_run("panics", 1, "0 passed, 1 aborted");
    assert!(out.contains("ended with exit code 101 before the test was over"), "{out}");
    assert!(out.contains("index out of bounds"), "{out}");
}

#[test]
fn a_hang_ends_at_its_limit() {
    let out = assert_run("hangs", 1, "0 passed, 1 aborted");
    assert!(out.contains("2A::hangs ABORTED  stopped at its limit of 1 s\n"), "{out}");
    assert!(out.contains("means   it used #.## s of CPU time, and hung"), "{out}");
}

#[test]
fn an_endless_loop_ends_at_its_limit() {
    let fixture = Fixture::new(&["loops"]).changed("virtual_wall_s = 1", "virtual_wall_s = 60");
    let output = fixture.run(&["--clock", "virtual", "--runs", "1"]);
    assert_eq!(output.code, 1, "{}", output.out);
    assert!(output.out.contains("stopped at its limit of 1 s of CPU time"), "{}", output.out);
    assert!(!output.out.contains("no pause"), "{}", output.out);
}

#[test]
fn a_stopped_run_names_its_busy_loop_after_much_other_output() {
    let fixture = Fixture::new(&["polls"]).changed("virtual_wall_s = 1", "virtual_wall_s = 60");
    let output = fixture.run(&["--clock", "virtual", "--runs", "1"]);
    assert_eq!(output.counts(), "1 run: 0 passed, 1 aborted", "{}", output.out);
    assert!(output.out.contains("thread 'poll' is at raft/src/raft.rs:4"), "{}", output.out);
}

#[test]
fn a_memory_hog_ends_at_its_limit() {
    let fixture =
        Fixture::new(&["eats_memory"]).changed("virtual_wall_s = 1", "virtual_wall_s = 60");
    let fixture = fixture.changed("virtual_cpu_s = 1", "virtual_cpu_s = 60");
    let output = fixture.run(&["--clock", "virtual", "--runs", "1"]);
    assert_eq!(output.code, 1, "{}", output.out);
    assert!(output.out.contains("stopped at its limit of 200 MiB of memory"), "{}", output.out);
}

#[test]
fn a_flood_of_output_ends_at_its_limit() {
    let fixture = Fixture::new(&["floods"]).changed("virtual_wall_s = 1", "virtual_wall_s = 60");
    let fixture = fixture.changed("virtual_cpu_s = 1", "virtual_cpu_s = 60");
    let output = fixture.run(&["--clock", "virtual", "--runs", "1"]);
    assert_eq!(output.code, 1, "{}", output.out);
    assert!(output.out.contains("stopped at its limit of 8 MiB of output"), "{}", output.out);
    assert!(
        output.out.len() < 10_000,
        "the report has too much of the output: {} bytes",
        output.out.len()
    );
}

#[test]
fn what_a_process_prints_cannot_move_the_cursor() {
    let out = assert_run("fails_in_colours", 1, "0 passed, 1 failed");
    assert!(!out.contains('\u{1b}') && !out.contains('\u{7}'), "{out:?}");
    let replay = "./grade.sh replay 2A::fails_in_colours --seed 1";
    assert!(out.contains(replay), "the grader adds a replay line if the text has none\n{out}");
}

#[test]
fn a_limit_that_the_harness_saw_is_told_in_its_words() {
    let out = assert_run("reaches_the_step_limit", 1, "0 passed, 1 aborted");
    assert!(out.contains("2A::reaches_the_step_limit ABORTED  100000000 steps\n"), "{out}");
}

#[test]
fn inconclusive_is_repeated_three_times_and_left_out() {
    assert_output("is_inconclusive", 2, "0 passed, 1 inconclusive");
}

#[test]
fn inconclusive_is_repeated_only_while_its_test_can_get_points() {
    for (curve, repeat_count) in [("quadratic", 1), ("all-or-nothing", 0)] {
        let fixture = Fixture::new(&["is_inconclusive_and_then_fails"]).changed("quadratic", curve);
        let output = fixture.run(&["--clock", "virtual", "--runs", "6", "--jobs", "1"]);
        let repeats = output.err.matches(" again: ").count();
        assert_eq!((output.code, repeats), (1, repeat_count), "{curve}\n{}", output.err);
    }
}

#[test]
fn inconclusive_counts_as_what_a_repeat_says() {
    let fixture = Fixture::new(&["is_inconclusive_twice"]);
    let output = fixture.run(&["--clock", "virtual", "--runs", "1"]);
    assert_eq!((output.code, output.counts().as_str()), (0, "1 run: 1 passed"), "{}", output.out);
    let repeats = output.err.lines().filter(|line| line.contains(" again: ")).count();
    assert_eq!(
        repeats, 2,
        "the first repeat is undecided, and the second one passes\n{}",
        output.err
    );
}

#[test]
fn who_keeps_a_run_from_being_decided_does_not_pass_for_it() {
    for (test, why) in [
        ("is_inconclusive_with_a_child", "it started processes, which no Raft needs"),
        ("is_inconclusive_with_many_threads", "it had 21"),
    ] {
        let fixture = Fixture::new(&[test])
            .changed("real_wall_s = 1", "real_wall_s = 30")
            .changed("memory_mib = 200", "memory_mib = 2000");
        let output = fixture.run(&["--clock", "real"]);
        assert_eq!((output.code, output.counts().as_str()), (1, "1 run: 0 passed, 1 aborted"));
        assert!(output.out.contains("the code under test prevented a decision"), "{}", output.out);
        assert!(output.out.contains(why), "`{why}` is not in\n{}", output.out);
    }
}

#[test]
fn a_failure_is_replayed_by_what_compares_it() {
    let fixture = Fixture::new(&["fails_in_seven_ways"]);
    let output = fixture.run(&["--clock", "virtual", "--runs", "1"]);
    let replay = "\nreplay  ./grade.sh replay 2A::fails_in_seven_ways --seed 1 --expect \
                  0000000000000bad\n";
    assert!(output.out.contains(replay), "{}", output.out);
    assert!(
        !output.out.contains("as the battery says"),
        "the text has only one command\n{}",
        output.out
    );
}

#[test]
fn a_framework_error_is_never_called_a_failure() {
    let out = assert_run("finds_a_framework_error", 124, "0 passed, 1 framework error");
    assert!(!out.to_lowercase().contains("fail"), "{out}");
    assert!(out.contains("? / 10"), "its points are unknown\n{out}");
}

#[test]
fn a_failure_outweighs_what_is_undecided() {
    let fixture = Fixture::new(&["fails", "is_inconclusive", "finds_a_framework_error", "passes"]);
    let output = fixture.run(&["--clock", "virtual", "--runs", "1"]);
    assert_eq!(output.code, 1, "{}", output.out);
    assert!(output.out.contains("total 10 of 40 points, 20 undecided"), "{}", output.out);
}

#[test]
fn a_process_that_lives_on_after_its_record_is_ended_and_passes() {
    let output = Fixture::new(&["passes_and_lives_on"]).run(&["--clock", "real"]);
    assert_eq!((output.code, output.counts().as_str()), (0, "1 run: 1 passed"), "{}", output.out);
}

#[test]
fn what_a_process_leaves_behind_is_ended_too() {
    let fixture = Fixture::new(&["passes_and_leaves_a_child"]);
    let output = fixture.run(&["--clock", "real"]);
    assert_eq!((output.code, output.counts().as_str()), (0, "1 run: 1 passed"), "{}", output.out);
    let child = std::fs::read_to_string(fixture.path("battery.child"))
        .expect("the run wrote the number of its child");
    assert!(is_gone(&child), "the child {child} still runs");
}

/// Whether the process is gone, or is a zombie that its new parent has not reaped yet.
fn is_gone(process: &str) -> bool {
    let is_dead = || match std::fs::read_to_string(format!("/proc/{process}/stat")) {
        Ok(stat) => stat.contains(") Z "),
        Err(_) => true,
    };
    (0..200).any(|_| {
        std::thread::sleep(Duration::from_millis(10));
        is_dead()
    })
}

#[test]
fn notes_beside_a_pass_are_shown_once() {
    let fixture = Fixture::new(&["notes_a_hazard"]);
    let output = fixture.run(&["--clock", "virtual", "--runs", "5"]);
    assert_eq!(output.code, 0, "{}", output.out);
    let line =
        "note    lock hazard at raft/src/raft.rs:7\n        in 5 runs, first of 2A::notes_a_hazard";
    assert_eq!(output.out.matches(line).count(), 1, "{}", output.out);
}

#[test]
fn ctrl_c_ends_the_runs_and_prints_the_table_so_far() {
    let fixture =
        Fixture::new(&["passes", "was_started"]).changed("real_wall_s = 1", "real_wall_s = 60");
    let mut command = fixture.command(&["--clock", "real", "--real-jobs", "1"]);
    command.stdout(std::process::Stdio::piped());
    let grader = command.spawn().expect("the grader starts");
    let started = fixture.path("battery.started");
    while !started.exists() {
        std::thread::sleep(Duration::from_millis(5));
    }
    let mut interrupt = std::process::Command::new("kill");
    interrupt.args(["-INT", &grader.id().to_string()]);
    assert!(interrupt.status().expect("kill").success(), "the grader still runs");
    let output = grader.wait_with_output().expect("the grader ends");
    let out = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(130), "{out}");
    assert!(out.contains("note    interrupted after 1 of 2 runs"), "{out}");
    assert!(out.contains("10 / 10"), "the run that passed has its points\n{out}");
}

#[test]
fn a_test_whose_first_runs_all_fail_gets_no_more() {
    let fixture = Fixture::new(&["fails", "fails_on_odd_seeds"]);
    for jobs in ["1", "4"] {
        let output = fixture.run(&["--clock", "virtual", "--runs", "12", "--jobs", jobs]);
        assert_eq!(
            output.counts(),
            "17 runs: 6 passed, 11 failed",
            "{jobs} at once\n{}",
            output.out
        );
    }
}

fn real_after_virtual(tests: &[&str]) -> Fixture {
    Fixture::new(tests).changed("[runs]", "real_only_if_virtual_passes = true\n[runs]")
}

#[test]
fn the_real_clock_judges_code_that_passes_under_the_virtual_one() {
    let output = real_after_virtual(&["fails_under_the_real_clock", "passes"]).run(&[]);
    assert!(output.err.contains("20 of 20 points under the virtual clock"), "{}", output.err);
    assert!(output.out.contains("total 18 of 20 points; 6 runs"), "{}", output.out);
    assert!(!output.out.contains("no test ran under the real clock"), "{}", output.out);
}

#[test]
fn the_points_of_code_with_a_known_mistake_do_not_depend_on_the_real_clock() {
    let fixture = real_after_virtual(&["fails_under_the_real_clock", "fails_on_odd_seeds"]);
    let output = fixture.run(&[]);
    assert!(output.out.contains("total 12.5 of 20 points; 4 runs"), "{}", output.out);
    assert!(output.out.contains("no test ran under the real clock"), "{}", output.out);
    assert_eq!(fixture.run(&["--clock", "real"]).counts(), "2 runs: 0 passed, 2 failed");
}

#[test]
fn a_failure_that_costs_no_points_cancels_no_run() {
    let fixture = real_after_virtual(&["fails", "passes"]).changed("points = 20", "points = 0");
    assert_eq!(fixture.run(&[]).counts(), "6 runs: 3 passed, 3 failed");
}
