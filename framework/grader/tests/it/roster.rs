//! The scores show the columns of the roster, and late submissions lose points.

use serde_json::json;

use crate::class_page::data;
use crate::common::run;
use crate::small_lab::{HONEST, Lab, POINTS};

const POLICY: &str = "[late]\npercent_off = [10, 25]\n";

/// A class of three, whose runs all pass. The roster has two of them, and one student more.
fn class() -> Lab {
    let lab = Lab::claiming();
    ["ann", "bob", "cleo"].iter().for_each(|name| lab.submit(name, HONEST));
    let roster = "file,student_id,days_late\nann,007,0\nbob,008,3\ndan,009,\n";
    lab.write("submissions/roster.csv", roster);
    lab
}

#[test]
fn every_file_shows_the_points_that_a_late_submission_loses() {
    let lab = class();
    lab.write("points.toml", format!("{POINTS}{POLICY}"));
    let output = lab.grade(&[]);
    assert!(output.err.contains("note    there is no submission of dan"), "{}", output.err);
    assert!(output.err.contains("no grade for cleo"), "{}", output.err);
    let scores = lab.read("scores.csv");
    let expected = "\
        submission,status,2A,total,of,undecided,message,student_id,days_late,percent_off,final,grader_lateness\r\n\
        ann,graded,10,10,10,0,,007,0,0,10,\r\n\
        bob,graded,10,10,10,0,,008,3,25,7.5,3 days late\r\n\
        cleo,graded,10,10,10,0,\"no grade yet: the late policy needs the days late, and the roster lacks them\",,,,,\r\n\
        dan,no submission,0,0,10,0,no file was found,009,,,0,\r\n";
    assert_eq!(scores, expected);
    let late = "3 days late: 25 % off, which leaves 7.5 points";
    assert!(lab.read("bob/report.md").contains(&format!("\n10 of 10 points. {late}.\n")));
    assert!(!lab.read("ann/report.md").contains("late"));
    assert_eq!(lab.json("bob/results.json")["score"], 7.5);
    let bob = &data(&lab.read("class.html"))["submissions"][1];
    assert_eq!((&bob["roster"][0], &bob["lateness"]), (&"008".into(), &late.into()));

    // A corrected roster needs no new run.
    lab.write("excused.csv", "file,days late\nbob,1\n");
    let output = lab.grade(&["--roster", "excused.csv"]);
    assert!(!output.err.contains("built"), "{}", output.err);
    let lines = lab.columns("results/scores.csv", &["submission", "student_id", "final"]);
    assert_eq!(
        lines,
        ["ann 007 10", "bob  9", "cleo  "],
        "a student without a row keeps the old one"
    );
    assert!(
        output.err.contains("the points of bob from 7.5 to 9: 1 day late: 10 % off"),
        "{}",
        output.err
    );

    // Without `--roster`, the grader must not go back to the roster among the submissions.
    lab.grade(&[]);
    assert_eq!(lab.columns("results/scores.csv", &["final"]), ["10", "9", ""]);
}

#[test]
fn the_grader_reports_a_policy_without_a_roster() {
    let lab = class();
    lab.write("points.toml", format!("{POINTS}{POLICY}"));
    lab.write("submissions/roster.csv", "file,student_id\nann,007\n");
    let output = lab.grade(&[]);
    assert!(output.err.contains("no grade for ann, bob, cleo"), "{}", output.err);
}

#[test]
fn classroom_50_gets_whole_points() {
    let lab = class();
    lab.write("points.toml", format!("{POINTS}{POLICY}"));
    let mut command = lab.command("submissions/bob", "results", &[]);
    command.env("CLASSROOM", "os").env("SUBMISSION_TAG", "submit/1").env("COMMIT_URL", "url");
    run(command);
    let result = lab.json("bob/classroom50.json");
    let test = json!({ "test-name": "2A::passes", "passed": true, "score": 8, "max-score": 10 });
    assert_eq!((&result["score"], &result["tests"]), (&json!(8), &json!([test])), "7.5 points");
    assert_eq!((&result["review"], &result["submission"]), (&json!("url"), &json!("submit/1")));
    lab.grade(&[]);
    assert!(
        !lab.folder.path().join("results/ann/classroom50.json").exists(),
        "nobody asked for it"
    );
}

#[test]
fn without_a_policy_nobody_loses_points() {
    let lab = class();
    lab.grade(&[]);
    let scores = lab.read("scores.csv");
    assert!(scores.contains("message,student_id,days_late,grader_lateness\r\n"), "{scores}");
    assert!(scores.contains("bob,graded,10,10,10,0,,008,3,3 days late\r\n"), "{scores}");
    assert_eq!(lab.json("summary.json")["submissions"][1]["points_final"], 10.0);
}

#[test]
fn a_policy_of_more_than_100_percent_is_refused() {
    let lab = class();
    lab.write("points.toml", format!("{POINTS}{}", POLICY.replace("25", "250")));
    let output = lab.grade(&[]);
    assert_eq!(output.code, 3, "{}", output.err);
    let line = POINTS.lines().count() + 1;
    let error = format!("points.toml:{line}  250 percent are more than all");
    assert!(output.err.contains(&error), "{}", output.err);
}
