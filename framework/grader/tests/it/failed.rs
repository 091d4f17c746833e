//! A grading of the working tree explains only what it shows, and remembers what has failed.

use std::fs;

use crate::common::{Fixture, run};
use crate::small_lab::{HONEST, Lab, PANICKING};

const VIRTUAL: [&str; 2] = ["--clock", "virtual"];

#[test]
fn only_the_first_cause_is_explained_and_the_text_ends_with_it() {
    let fixture = Fixture::new(&["passes", "has_a_bug", "has_a_bug_too"]);
    fixture.set_bug(true);
    let output = fixture.run(&VIRTUAL);
    assert_eq!(fs::read_to_string(fixture.path("battery.explanations")).expect("a count"), "1");
    let (_, ending) = output.out.split_once("part 2A").expect("the table comes first");
    let lines = "cause 1 of 1: rule C4: a committed entry is not applied (2 tests, 20 points)\n\
                 fails   2A::has_a_bug, 2A::has_a_bug_too\n";
    for expected in
        [lines, "step 30 of the trail", "rule    ./grade.sh explain C4\n\ntotal 10 of 30"]
    {
        assert!(ending.contains(expected), "{expected} is not in\n{ending}");
    }
    for line in
        ["2A::passes passed  (virtual clock, 2 runs)", "2A::has_a_bug_too FAIL  a committed"]
    {
        assert!(output.err.contains(line), "each verdict has a line:\n{}", output.err);
    }
    assert!(!output.err.contains("has_a_bug passed"), "{}", output.err);
}

#[test]
fn the_json_has_the_trail_of_every_failure() {
    let fixture = Fixture::new(&["has_a_bug", "has_a_bug_too"]);
    fixture.set_bug(true);
    fixture.run(&["--clock", "virtual", "--runs", "1", "--json", "all.json"]);
    let json = fs::read_to_string(fixture.path("all.json")).expect("the results");
    assert_eq!(json.matches("\"words\": \"step 30 of").count(), 2, "{json}");
}

#[test]
fn replay_draws_another_picture_and_those_of_a_fixed_bug_go_away() {
    let fixture = Fixture::new(&["has_a_bug", "has_a_bug_too"]);
    let pictures = || {
        ["has_a_bug", "has_a_bug_too"]
            .map(|it| fixture.path(&format!("target/failures/2A-{it}.html")).exists())
    };
    fixture.set_bug(true);
    fixture.run(&VIRTUAL);
    assert_eq!(pictures(), [true, false]);
    let output = run(fixture.subcommand("replay", &["has_a_bug_too", "--seed", "1"]));
    assert!(output.out.contains("target/failures/2A-has_a_bug_too.html"), "{}", output.out);
    assert_eq!(pictures(), [true, true]);

    fixture.set_bug(false);
    fixture.run(&["has_a_bug", "--clock", "virtual"]);
    assert_eq!(pictures(), [false, true], "the other test has not run again");
}

#[test]
fn failed_repeats_the_failing_seed_until_it_passes() {
    let fixture = Fixture::new(&["passes", "has_a_rare_bug"]);
    assert_eq!(fixture.run(&["--failed"]).code, 4, "nothing has failed yet");
    fixture.set_bug(true);
    assert_eq!(fixture.run(&["--clock", "virtual", "--seed", "79", "--runs", "2"]).code, 1);
    assert_eq!(fixture.run(&VIRTUAL).code, 0, "other seeds pass, with the same code");

    let output = fixture.run(&["--failed"]);
    assert_eq!((output.code, &*output.counts()), (1, "1 run: 0 passed, 1 failed"));
    assert!(output.out.contains("--seed 80") && !output.out.contains("points"), "{}", output.out);

    fixture.set_bug(false);
    let output = fixture.run(&["--failed"]);
    assert!(output.code == 0 && output.out.contains("./grade.sh watch 2A"), "{}", output.out);
    assert_eq!(fixture.run(&["--failed"]).code, 4, "the failure is forgotten");
}

#[test]
fn fail_fast_gives_points_only_if_every_run_passes() {
    let fixture = Fixture::new(&["has_a_bug", "passes"]);
    let args = ["--fail-fast", "--jobs", "1", "--real-jobs", "1"];
    assert!(fixture.run(&args).out.contains("total 20 of 20 points; 6 runs"));
    fixture.set_bug(true);
    let output = fixture.run(&args);
    assert_eq!((output.code, &*output.counts()), (1, "1 run: 0 passed, 1 failed"));
    assert!(output.out.contains("step 30") && !output.out.contains("points"), "{}", output.out);
}

#[test]
fn a_warning_has_its_rule_and_a_command_that_fails_for_it() {
    let fixture = Fixture::new(&["warns"]);
    let output = fixture.run(&VIRTUAL);
    let lines = "warning: a vote is not saved (see rule P1)\n\
                 replay  ./grade.sh replay 2A::warns --seed 1 --fail-on UNSAVED\n";
    assert!(output.code == 0 && output.out.contains(lines), "{}", output.out);

    let replay = |flags: &[&str]| {
        run(fixture.subcommand("replay", &[&["warns", "--seed", "1"], flags].concat()))
    };
    let output = replay(&[]);
    assert!(output.code == 0 && output.out.contains(lines), "{}", output.out);
    let output = replay(&["--fail-on", "UNSAVED"]);
    assert!(output.code == 1 && output.out.contains("FAIL  a vote is not saved"), "{}", output.out);
    assert_eq!(fixture.run(&["--failed"]).code, 4, "a warning is no failure");
}

#[test]
fn a_self_check_names_its_causes_and_its_report_only_if_it_loses_points() {
    let lab = Lab::claiming();
    for (source, loses) in [(PANICKING, true), (HONEST, false)] {
        lab.submit("ann", source);
        let output = run(lab.command("submissions/ann", "checked", &[]));
        for line in ["\ncause 1 of 1: the process ended", "\nreport  checked/ann/report.md\n"] {
            assert_eq!(output.out.contains(line), loses, "{}", output.out);
        }
    }
}

#[test]
fn only_a_run_that_prints_much_is_told_so() {
    for (test, is_told) in [("prints_much", true), ("passes", false)] {
        let output = Fixture::new(&[test]).run(&VIRTUAL);
        assert_eq!(output.out.contains("warning: a run prints more"), is_told, "{}", output.out);
    }
}
