//! Failures with the same cause are reported once, in the terminal and in the student's report.

use std::fs;

use crate::common::{Fixture, grader, run};

const REPORTS: &str = "target/results/grade";

#[test]
fn failures_with_one_rule_are_one_cause_with_their_shortest_text_and_its_picture() {
    let fixture = Fixture::new(&["passes", "loses_an_entry", "loses_an_entry_too"]);
    let output = fixture.run(&["--clock", "virtual"]);
    let ending = "cause 1 of 2: rule C1: an entry is lost (2 tests, 15 points)\n\
                  cause 2 of 2: no agreement (1 test, 5 points)\n        \
                  ./grade.sh replay 2A::loses_an_entry_too --seed 2 --expect 0000000000000bad\n\n\
                  fix cause 1 first\n\
                  fails   2A::loses_an_entry, 2A::loses_an_entry_too\n\n\
                  2A::loses_an_entry FAIL  an entry is lost (rule C1)\n  a fact\nreplay  ";
    assert!(output.out.contains(ending), "{}", output.out);

    let read = |name| {
        fs::read_to_string(fixture.path(&format!("{REPORTS}/working tree/{name}"))).expect(name)
    };
    let picture = "target/failures/2A-loses_an_entry.html";
    assert!(fixture.path(picture).exists() && output.out.contains(picture), "{}", output.out);
    assert_eq!(output.out.matches(" FAIL  ").count(), 1, "only the first cause is in full");
    for text in [read("report.md"), read("report.html")] {
        assert_eq!(text.matches(" FAIL  ").count(), 2, "one failure for each cause\n{text}");
        assert_eq!(text.matches("a vote is not saved").count(), 1, "{text}");
        assert!(text.contains(picture), "{text}");
    }
}

#[test]
fn the_scores_name_unchecked_rules_only_if_there_are_any() {
    for (test, end_of_head, end_of_line) in
        [("passes", ",message", ",0,"), ("loses_an_entry", ",message,unchecked_rules", ",E5 P2")]
    {
        let fixture = Fixture::new(&[test]);
        fixture.run(&["--clock", "virtual"]);
        let mut merge = grader();
        merge.current_dir(&fixture.folder).args(["merge", REPORTS, "--out", "all"]);
        run(merge);
        let scores = fs::read_to_string(fixture.path("all/scores.csv")).expect("the scores");
        let lines: Vec<&str> = scores.lines().collect();
        assert!(lines[0].ends_with(end_of_head) && lines[1].ends_with(end_of_line), "{scores}");
    }
}
