//! The picture of a submission's failure. The grader writes it from the data that the battery's
//! process sends.

use std::io::{BufRead, BufReader};
use std::process::Stdio;

use crate::drawing::{DRAWING, with};
use crate::small_lab::Lab;

#[test]
fn the_report_has_a_link_to_the_page_of_the_grader() {
    let event = r#"{"at":1,"lane":0,"words":"<script>alert(1)</script>"}"#;
    let picture =
        format!(r#"{{"format":1,"failure":"","servers":3,"others":"","events":[{event}]}}"#);
    let lab = Lab::new();
    lab.write("lab/tests/src/lib.rs", DRAWING);
    lab.write("lab/raft/src/lib.rs", with(""));
    lab.submit("ann", &with(&picture));
    lab.submit("bob", &with("<script>alert(1)</script>"));
    lab.write("secret", "0123456789abcdef");
    let output = lab.grade(&["--secret", "secret"]);
    assert_eq!(output.code, 1, "{}\n{}", output.out, output.err);

    let page = lab.read("ann/pictures/2A-passes.html");
    assert!(page.contains("2A::passes FAIL") && page.contains("alert(1)"), "{page}");
    assert!(
        !page.contains("<script>alert"),
        "the page shows the text and does not execute it: {page}"
    );
    let report = lab.read("ann/report.md");
    assert!(
        report.contains("\n[The picture: what the servers did](pictures/2A-passes.html)\n"),
        "{report}"
    );
    let case = &lab.json("ann/results.json")["tests"][0];
    assert_eq!(case["output_format"], "ansi", "{case}");
    assert!(case["output"].as_str().is_some_and(|text| text.contains("server 2")), "{case}");
    assert_eq!(case["visibility"], "visible", "otherwise Gradescope hides the total: {case}");
    let seed = lab.json("ann/grading.json")["parts"][0]["tests"][0]["runs"][0]["seed"].to_string();
    assert!(report.contains(&seed) && !case.to_string().contains(&seed), "it is secret: {case}");

    let report = lab.read("bob/report.md");
    assert!(report.contains("\nThere is no picture: "), "{report}");
    assert_eq!(lab.json("bob/results.json")["tests"][0]["output_format"], "text", "no story");

    let again = lab.grade(&["--secret", "secret"]);
    assert!(!again.err.contains("built"), "nothing is left to run\n{}", again.err);
    assert_eq!(lab.json("ann/results.json")["tests"][0], *case, "the picture is still there");
}

#[test]
fn a_grading_that_was_killed_after_its_last_run_still_gets_its_pictures() {
    let lab = Lab::new();
    let slowly = "{ std::thread::sleep(std::time::Duration::from_millis(500)); make() }";
    lab.write("lab/tests/src/lib.rs", DRAWING.replace("{ make() }", slowly));
    lab.write("lab/raft/src/lib.rs", with(""));
    let picture = r#"{"format":1,"failure":"","servers":3,"others":"","events":[]}"#;
    lab.submit("ann", &with(picture));
    let mut command = lab.command("submissions", "results", &[]);
    let mut grader = command.stderr(Stdio::piped()).spawn().expect("the grader starts");
    let output = BufReader::new(grader.stderr.take().expect("a pipe"));
    let has_score =
        output.lines().map_while(Result::ok).any(|line| line.ends_with("0 of 10 points"));
    grader.kill().and_then(|()| grader.wait()).expect("the grader ends");
    assert!(has_score, "all runs were over");

    lab.grade(&[]);
    assert!(lab.read("ann/pictures/2A-passes.html").contains("2A::passes FAIL"));
}
