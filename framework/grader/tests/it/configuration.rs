//! The grader checks the points file before it runs a test. Each error has its own message, and
//! exit code 3.

use std::path::Path;

use crate::common::{Fixture, grader, run};

#[track_caller]
fn assert_refused(fixture: &Fixture, expected: &str) {
    let output = fixture.run(&["--clock", "virtual"]);
    assert_eq!(output.code, 3, "{}{}", output.out, output.err);
    assert_eq!(output.out, "", "the grader ran no test");
    assert_eq!(output.err.trim_end(), expected.trim());
}

fn two_tests() -> Fixture {
    Fixture::new(&["passes", "fails"])
}

#[test]
fn a_correct_file_is_accepted() {
    let output = Fixture::new(&["passes"]).run(&["--clock", "virtual"]);
    assert_eq!(output.code, 0, "{}{}", output.out, output.err);
}

#[test]
fn the_tests_of_a_part_share_its_points() {
    let fixture = two_tests().changed("fails = 10", "fails = 20");
    let output = fixture.run(&["--clock", "virtual", "--json", "out.json"]);
    assert!(output.out.contains("total 6.67 of 20 points"), "{}{}", output.out, output.err);
    assert!(output.out.contains("0 / 13.33"), "{}", output.out);
    let json = std::fs::read_to_string(fixture.path("out.json")).expect("the results");
    assert!(json.contains("\"points_max\": 20,"), "a whole maximum stays an integer");
}

#[test]
fn a_part_with_points_needs_a_test_with_points() {
    assert_refused(
        &two_tests().changed("fails = 10", "fails = 0").changed("passes = 10", "passes = 0"),
        "
error[config]: part 2A has 20 points to share
  points.toml:17  none of its tests has points
run     fix line 17, then the same command again
means   nothing was graded and no result was changed; exit code 3",
    );
}

#[test]
fn a_part_without_points_needs_no_sum_and_gives_no_points() {
    let fixture = two_tests().changed("points = 20", "points = 0");
    let output = fixture.run(&["--clock", "virtual"]);
    assert_eq!(output.code, 1, "its tests run nevertheless\n{}", output.err);
    assert!(
        output.out.contains("total 0 of 0 points; 4 runs: 2 passed, 2 failed"),
        "{}",
        output.out
    );
}

#[test]
fn a_part_can_set_the_number_of_runs() {
    let fixture =
        two_tests().changed("points = 20", "points = 20\nruns = { virtual = 3, real = 2 }");
    let by_part = fixture.run(&[]);
    assert!(by_part.out.contains("10 runs: 5 passed, 5 failed"), "{}", by_part.out);
    let by_flag = fixture.run(&["--runs", "1"]);
    assert!(
        by_flag.out.contains("6 runs: 3 passed, 3 failed"),
        "--runs is stronger than the file: {}",
        by_flag.out
    );
    assert_eq!(
        fixture.changed("virtual = 3", "virtual = 0").run(&[]).code,
        3,
        "no runs, no points"
    );
}

#[test]
fn a_part_can_name_the_tests_for_the_real_clock() {
    let fixture = two_tests().changed("points = 20", "points = 20\nreal_tests = [\"passes\"]");
    let both_clocks = fixture.run(&["--runs", "1"]);
    assert!(both_clocks.out.contains("3 runs: 2 passed, 1 failed"), "{}", both_clocks.out);
    let real_only = fixture.run(&["--clock", "real"]);
    assert!(real_only.out.contains("2 runs: 1 passed, 1 failed"), "{}", real_only.out);
    assert_refused(
        &fixture.changed("[\"passes\"]", "[\"pases\"]"),
        "
error[config]: `real_tests` of part 2A names `pases`
  points.toml:18  the part has no such test
run     fix line 18, then the same command again
means   nothing was graded and no result was changed; exit code 3",
    );
}

#[test]
fn weights_must_add_up() {
    assert_refused(
        &two_tests().changed("real = 20", "real = 30"),
        "
error[config]: clock weights must add up to 100, not 110
  points.toml:5  virtual 80 and real 30
run     fix line 5, then the same command again
means   nothing was graded and no result was changed; exit code 3",
    );
}

#[test]
fn a_test_that_the_battery_lacks_is_named() {
    assert_refused(
        &Fixture::new(&["passes"]).changed("passes = 10", "pases = 10"),
        "
error[config]: `2A::pases` has points, and the battery has no such test
  points.toml:20  the battery has 1 tests; the nearest is `2A::passes`
run     fix line 20, then the same command again
means   nothing was graded and no result was changed; exit code 3",
    );
}

#[test]
fn tests_and_parts_without_a_line_do_not_count_and_only_the_tests_get_a_note() {
    let fixture = Fixture::new(&["passes"]);
    let output = fixture.run(&["--clock", "virtual"]);
    assert!(!output.err.contains("note"), "the file names every test\n{}", output.err);
    let tests = "2A::passes\n2A::fails\n3A::fails\n3A::aborts\n";
    std::fs::write(fixture.path("battery.tests"), tests).expect("the list");
    let output = fixture.run(&["--clock", "virtual"]);
    assert_eq!((output.code, output.counts().as_str()), (0, "2 runs: 2 passed"), "{}", output.err);
    let notes: Vec<&str> = output.err.lines().filter(|line| line.starts_with("note")).collect();
    let note = "note    `points.toml` does not name 1 of the battery's tests, so they do not run and \
                do not count: 2A::fails";
    assert_eq!(notes, [note]);
}

#[test]
fn a_crate_that_students_do_not_write_is_named() {
    let with_crate =
        |name| two_tests().changed("points = 20", &format!("points = 20\ncrate = {name:?}"));
    assert_eq!(with_crate("kvraft").run(&["--clock", "virtual"]).code, 1);
    let output = with_crate("kvrat").run(&["--clock", "virtual"]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("part 2A needs the crate `kvrat`"), "{}", output.err);
}

#[test]
fn a_misspelt_key_is_named_with_its_line() {
    let fixture = two_tests().changed("real_cpu_s", "real_cpus");
    let output = fixture.run(&[]);
    assert_eq!(output.code, 3, "{}", output.err);
    let what = "error[config]: `points.toml` is not a valid points file\n  \
                points.toml:12  unknown field `real_cpus`, expected one of";
    assert!(output.err.starts_with(what), "{}", output.err);
}

#[test]
fn half_points_are_named() {
    for half in ["fails = 9.5", "fails = { points = 9.5, real_s = 1 }"] {
        let output = two_tests().changed("fails = 10", half).run(&[]);
        assert!(
            output.err.contains("points.toml:21  `9.5` is not a whole number"),
            "{}",
            output.err
        );
    }
}

#[test]
fn a_curve_that_leaves_no_room_is_named() {
    let fixture = two_tests().changed("\"quadratic\"", "{ linear-above = 100 }");
    let output = fixture.run(&[]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(
        output.err.contains("the curve of part 2A is linear above 100 percent"),
        "{}",
        output.err
    );
}

#[test]
fn an_error_names_the_missing_file() {
    let fixture = two_tests();
    std::fs::remove_file(fixture.path("points.toml")).expect("the file exists");
    assert_refused(
        &fixture,
        "
error[config]: `points.toml` cannot be read
  No such file or directory (os error 2)
run     put the file in its place, or name another with --grading FILE, then the same command again
means   nothing was graded and no result was changed; exit code 3",
    );
}

/// Checks the project's own points file. The grader reports the unknown part `9Z` only after it has
/// accepted that file.
#[test]
fn the_points_of_the_battery_add_up() {
    let workspace =
        Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the workspace");
    let mut command = grader();
    command.arg("--workspace").arg(workspace).arg("9Z");
    let output = run(command);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(
        output.err.starts_with("error[usage]: there is no part and no test `9Z`"),
        "{}",
        output.err
    );
}
