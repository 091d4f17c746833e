//! Minor failures share a cap for each rule, and never lower the penalty for harm.

use std::fs;

use serde_json::Value;

use crate::common::{Fixture, grader, run};

const RESULTS: &str = "target/results/grade";

fn points_lost_in(fixture: &Fixture, folder: &str) -> f64 {
    let file = fixture.path(&format!("{folder}/working tree/grading.json"));
    let report: Value = serde_json::from_slice(&fs::read(file).expect("a report")).expect("JSON");
    let number = |name: &str| report[name].as_f64().expect("a number");
    number("points_max") - number("points")
}

fn points_lost(fixture: &Fixture, args: &[&str]) -> f64 {
    assert_eq!(fixture.run(args).code, 1, "a minor failure is a failure");
    points_lost_in(fixture, RESULTS)
}

#[test]
fn the_minor_failures_of_one_rule_cost_two_points_also_when_they_are_read_again() {
    let fixture = Fixture::new(&["bends_p1", "bends_p1_too"]);
    let out = fixture.run(&[]).out;
    assert!(out.contains("(2 tests, 2 points)"), "{out}");
    assert!(
        out.contains("at most 2 points for each rule, so failed tests keep 18 points"),
        "{out}"
    );
    let mut merge = grader();
    merge.current_dir(&fixture.folder).args(["merge", RESULTS, "--out", "all"]);
    run(merge);
    assert_eq!([RESULTS, "all"].map(|folder| points_lost_in(&fixture, folder)), [2.0; 2]);
}

#[test]
fn each_rule_has_its_own_cap_and_harm_has_none() {
    assert_eq!(points_lost(&Fixture::new(&["bends_p1", "bends_a5", "fails"]), &[]), 14.0);
}

#[test]
fn the_points_file_sets_the_cap() {
    for (cap, lost) in [(0, 0.0), (13, 13.0), (99, 20.0)] {
        let fixture = Fixture::new(&["bends_p1", "bends_p1_too"]);
        let fixture = fixture.changed("[runs]", &format!("minor_cap = {cap}\n[runs]"));
        assert_eq!(points_lost(&fixture, &[]), lost, "cap {cap}");
    }
}

#[test]
fn minor_failures_cancel_no_later_seed() {
    let fixture = Fixture::new(&["bends_p1_and_fails_from_seed_6"]);
    assert_eq!(points_lost(&fixture, &["--clock", "virtual", "--runs", "10"]), 7.5 + 2.0);
}

#[test]
fn minor_failures_do_not_cancel_the_real_clock() {
    let fixture = Fixture::new(&["bends_p1", "fails_under_the_real_clock"]);
    let fixture = fixture.changed("[runs]", "real_only_if_virtual_passes = true\n[runs]");
    assert_eq!(points_lost(&fixture, &[]), 2.0 + 2.0);
}

#[test]
fn harm_comes_first_even_if_it_costs_less() {
    let fixture = Fixture::new(&["bends_p1", "fails_under_the_real_clock"]);
    let out = fixture.changed("[runs]", "minor_cap = 9\n[runs]").run(&[]).out;
    assert!(out.contains("cause 2 of 2: rule P1"), "{out}");
}

#[test]
fn a_stress_run_says_which_failures_are_minor() {
    for (test, is_minor) in [("bends_p1", true), ("fails", false)] {
        let fixture = Fixture::new(&[test]);
        let out = run(fixture.subcommand("stress", &["--runs", "2"])).out;
        assert_eq!(out.contains("(minor)"), is_minor, "{out}");
    }
}
