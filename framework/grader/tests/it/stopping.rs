//! A stress run says when to stop, and what to run next.

use std::fs;

use crate::common::{Fixture, GraderOutput, run};
use crate::small_lab::{HONEST, Lab, PANICKING};

fn stress(fixture: &Fixture, args: &[&str]) -> GraderOutput {
    run(fixture.subcommand("stress", &[args, &["--jobs", "1"]].concat()))
}

#[track_caller]
fn assert_ends(output: &GraderOutput, code: i32, text: &str) {
    assert!(
        output.code == code && output.out.contains(text),
        "{}\n{}{}",
        output.code,
        output.out,
        output.err
    );
}

#[test]
fn the_advice_after_a_failure_fails_until_the_bug_is_fixed() {
    let fixture = Fixture::new(&["passes", "has_a_rare_bug", "fails"]);
    fixture.set_bug(true);
    let output = stress(&fixture, &["passes", "has_a_rare_bug", "--runs", "80"]);
    let command = "./grade.sh stress 2A::has_a_rare_bug --battery ./battery --grading points.toml --below 1/40\n";
    assert_ends(&output, 1, command);
    assert_ends(
        &output,
        1,
        "target rule C4, and may show the bug sooner\n        ./grade.sh stress 2A::fails ",
    );

    let again = || stress(&fixture, &["has_a_rare_bug", "--below", "1/40"]);
    let output = again();
    assert_ends(&output, 1, " 1 failed;");
    assert!(!output.out.contains("is excluded"), "{}", output.out);
    assert_ends(&stress(&fixture, &["has_a_rare_bug", "--below", "1%"]), 1, " --below 1%\n");
    fixture.set_bug(false);
    assert_ends(&again(), 0, "1/40 is excluded with 95 % confidence: 119 seeds passed every test");
}

#[test]
fn only_decided_seeds_exclude_a_rate() {
    let fixture = Fixture::new(&["passes", "is_inconclusive_with_seed_2", "is_inconclusive"]);
    let output = stress(&fixture, &["passes", "is_inconclusive_with_seed_2", "--below", "50%"]);
    assert_ends(&output, 0, "50% is excluded with 95 % confidence: 5 seeds");
    assert_ends(&output, 0, "total 12 runs: 11 passed, 1 inconclusive");
    assert_ends(
        &stress(&fixture, &["is_inconclusive", "--below", "50%"]),
        2,
        "not excluded yet: 0 of 5",
    );
    assert_ends(
        &stress(&fixture, &["passes", "--below", "50%", "--runs", "4"]),
        2,
        "not excluded yet: 4 of 5",
    );
    assert_eq!(stress(&fixture, &["passes", "--below", "300"]).code, 3, "that is no rate");
}

#[test]
fn a_resumed_run_with_a_failure_excludes_nothing() {
    let fixture = Fixture::new(&["fails_on_odd_seeds"]);
    let args = ["--below", "0.5", "--out", "night", "--resume"];
    stress(&fixture, &args);
    let output = stress(&fixture, &[&args[..], &["--seed", "100"]].concat());
    assert_ends(&output, 1, " 1 failed;");
    assert!(!output.out.contains("excluded"), "{}", output.out);
}

#[test]
fn an_undecided_run_is_repeated_by_the_same_command() {
    let fixture = Fixture::new(&["is_inconclusive_twice"]);
    assert_ends(&stress(&fixture, &["--runs", "2"]), 0, "total 2 runs: 2 passed");
}

#[test]
fn only_the_kept_failures_are_explained_and_junit_has_one() {
    let fixture = Fixture::new(&["passes", "has_a_bug"]);
    fixture.set_bug(true);
    let output = stress(&fixture, &["--runs", "9", "--keep", "2", "--out", "night"]);
    assert_ends(&output, 1, "time of a seed");
    assert_eq!(fs::read_to_string(fixture.path("battery.explanations")).expect("a count"), "2");
    let xml = fs::read_to_string(fixture.path("night/junit.xml")).expect("the JUnit file");
    for expected in ["tests=\"2\"", "failures=\"1\"", "9 of 9 runs failed", "step 30 of the trail"]
    {
        assert!(xml.contains(expected), "{expected} is not in {xml}");
    }
}

#[test]
fn a_submission_runs_instead_of_the_working_tree_and_resumes_only_with_its_own_sources() {
    let lab = Lab::claiming();
    let stress = |count| {
        let flags = ["--grading", "points.toml", "--out", "night", "--resume", "--runs", count];
        lab.run(&[&["stress", "submissions/ann"], &flags[..]].concat())
    };
    lab.submit("ann", PANICKING);
    assert_ends(&stress("1"), 1, "replay  ./grade.sh replay 2A::passes --seed 1 submissions/ann");
    let output = stress("2");
    assert!(output.err.contains("resumed 1 runs"), "{}", output.err);
    lab.submit("ann", HONEST);
    assert_eq!(stress("2").code, 3, "these are other sources");
}
