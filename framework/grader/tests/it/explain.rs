//! `explain` prints a rule with its bugs, and `-h` fits a hand-out's screen.

use std::fs;
use std::path::Path;
use std::process::Command;

use regex_lite::Regex;

use crate::common::{GraderOutput, grader, run};
use crate::handout::{handout_with, project};

fn explain(lab: &Path, rules: &[&str]) -> GraderOutput {
    let mut command = grader();
    command.env("LAB_WORKSPACE", lab).arg("explain").args(rules);
    run(command)
}

#[test]
fn every_rule_of_the_guides_is_explained_without_markup() {
    let anchor = Regex::new(r#"<a id="([A-Z]\d+)">"#).expect("a valid pattern");
    let pages = ["student-guide", "lab1", "lab2", "lab3", "lab4", "lab5"];
    let text: String = pages
        .iter()
        .map(|it| fs::read_to_string(project().join(format!("docs/{it}.md"))).expect(it))
        .collect();
    let ids: Vec<&str> =
        anchor.captures_iter(&text).filter_map(|it| Some(it.get(1)?.as_str())).collect();
    let output = explain(project(), &ids);
    assert!(output.code == 0 && ids.len() > 100, "{}", output.err);
    assert_eq!(output.out.matches("\nread    docs/").count(), ids.len());
    for markup in ["<a ", "**", "](", "\n>"] {
        assert!(!output.out.contains(markup), "{markup} is in the text");
    }
}

#[test]
fn a_hand_out_explains_as_the_project_does_and_has_a_short_help() {
    let folder = tempfile::tempdir().expect("a folder");
    assert_eq!(handout_with(project(), folder.path(), &["2A"]).code, 0);
    let output = explain(folder.path(), &["e5b"]);
    assert_eq!(output.out, explain(project(), &["E5"]).out);
    assert!(output.out.starts_with("E5 A server votes") && output.out.contains("* E5b The server"));
    assert!(
        !output.out.contains("E7a") && !output.out.contains("A leader needs"),
        "{}",
        output.out
    );
    for (word, listed) in [("E55", "E11, E12"), ("é", "Locks: L1"), ("", "Locks: L1")] {
        let output = explain(folder.path(), &[word]);
        assert!(output.code == 3 && output.err.contains(listed), "{word}: {}", output.err);
    }

    let help = |lab: &Path| {
        let mut door = Command::new("/bin/sh");
        door.arg(lab.join("grade.sh")).arg("-h").env("PATH", "/usr/bin:/bin");
        run(door).out
    };
    let short = help(folder.path());
    assert!(short.lines().count() < 24 && short.lines().all(|line| line.len() <= 80), "{short}");
    assert!(!short.contains("--roster") && help(project()).contains("--roster"));
}
