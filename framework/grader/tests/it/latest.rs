//! The logs of commands that have no `--out`.

use std::fs;

use crate::common::{Fixture, GraderOutput, grader, run};

fn merge(fixture: &Fixture, folder: &str) -> GraderOutput {
    let mut command = grader();
    command.current_dir(&fixture.folder).args(["merge", folder]);
    run(command)
}

#[test]
fn the_log_of_the_working_tree_has_only_its_last_grading() {
    let fixture = Fixture::new(&["passes", "fails"]);
    for (selection, total, code) in [("2A", "10 / 20", 1), ("2A::passes", "10 / 10", 0)] {
        assert_eq!(fixture.run(&[selection]).code, code);
        let output = merge(&fixture, "target/results/grade");
        assert!(output.out.contains(total), "{}{}", output.out, output.err);
        assert_eq!(output.code, code, "the log has the same verdicts");
    }
}

#[test]
fn a_replay_leaves_its_run_in_a_log() {
    let fixture = Fixture::new(&["passes", "fails"]);
    for (test, total) in [("passes", "1 passed\n"), ("fails", "0 passed, 1 failed\n")] {
        run(fixture.subcommand("replay", &[test, "--seed", "7"]));
        let output = merge(&fixture, "target/results/replay");
        assert!(output.out.contains(total), "{}{}", output.out, output.err);
    }
}

#[test]
fn a_log_that_cannot_be_written_changes_no_verdict() {
    let fixture = Fixture::new(&["passes"]);
    fs::write(fixture.path("target"), "a file in the place of the folder").expect("a file");
    assert_eq!(fixture.run(&[]).code, 0);
    assert_eq!(run(fixture.subcommand("replay", &["passes", "--seed", "7"])).code, 0);
}

#[test]
fn the_report_of_the_working_tree_is_written_after_its_pictures() {
    let fixture = Fixture::new(&["fails"]);
    assert_eq!(fixture.run(&["--clock", "real"]).code, 1);
    let report = fixture.path("target/results/grade/working tree/report.md");
    let report = fs::read_to_string(report).expect("a report");
    // A run under the real clock has no picture. The grader notes that when it draws the pictures.
    assert!(report.contains("\nThere is no picture: "), "{report}");
}
