//! `./grade.sh mutants`: what its arguments select, and its errors.

use std::path::Path;
use std::process::Command;

use crate::common::{GraderOutput, grader, run};

/// A catalogue with a change of `raft/src/vote.rs`.
const GOOD: &str = include_str!("../../mutants/tests/fixtures/good.toml");

fn root() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
}

fn mutants(args: &[&str]) -> Command {
    let mut command = grader();
    command.env("LAB_WORKSPACE", root()).arg("mutants").args(args);
    command
}

#[track_caller]
fn output_of(args: &[&str], code: i32) -> GraderOutput {
    let output = run(mutants(args));
    assert_eq!(output.code, code, "{args:?} says\n{}\n{}", output.out, output.err);
    output
}

#[test]
fn rules_breaks_and_mutants_are_selected_by_name() {
    let by_rule = output_of(&["E5", "--list"], 0).out;
    assert_eq!(by_rule.lines().count(), 3, "E5a, E5b and E5c, and no other rule:\n{by_rule}");
    let by_break = output_of(&["E10a", "--list"], 0).out;
    assert_eq!(by_break.lines().count(), 2, "E10a and E10a2:\n{by_break}");
    let one = output_of(&["E10a2", "--list"], 0).out;
    assert!(one.starts_with("E10a2 "), "one mutant, with its description:\n{one}");
    let variants = output_of(&["--variants", "--list"], 0).out;
    assert!(variants.lines().any(|line| line.starts_with("pre-vote ")), "{variants}");
}

#[test]
fn a_reader_who_closes_the_pipe_causes_no_failure() {
    // As in `./grade.sh mutants --list 2>&1 | head`: both streams go to a pipe that nobody reads.
    let (reader, writer) = std::io::pipe().expect("a pipe");
    drop(reader);
    let mut command = mutants(&["--list"]);
    command.stdout(writer.try_clone().expect("its end")).stderr(writer);
    let status = command.status().expect("the grader runs");
    assert_eq!(status.code(), Some(0), "{status}");
}

#[test]
fn unknown_names_are_refused_with_a_reason() {
    let unknown = output_of(&["E99"], 3).err;
    assert!(unknown.contains("there is no rule and no mutant `E99`"), "{unknown}");
    let listed = output_of(&["C6b"], 4).err;
    assert!(listed.contains("C6b has no mutant: This is safe"), "{listed}");
    let misspelt = output_of(&["--variants", "--tests", "2A,figure_eight"], 3).err;
    assert!(misspelt.contains("no test whose name contains `figure_eight`"), "{misspelt}");
    assert_eq!(run(mutants(&["--seeds", "0"])).code, 3, "no seeds, no answer");
}

#[test]
fn an_error_names_a_change_that_does_not_fit_before_the_build() {
    let folder = tempfile::tempdir().expect("a folder");
    let write = |path: &str, text: &str| {
        let path = folder.path().join(path);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        std::fs::write(path, text).expect("a file");
    };
    write("selftest/mutants/good.toml", GOOD);
    write("selftest/variants/none.toml", "variant = []\n");
    write("raft/src/vote.rs", "let vote = tell();\n");
    let points = std::fs::read_to_string(root().join("tests/grading.toml")).expect("the points");
    write("tests/grading.toml", &points);
    let mut command = mutants(&[]);
    command.env("LAB_WORKSPACE", folder.path());
    let output = run(command);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("the change E5a does not fit the reference"), "{}", output.err);
    assert!(output.err.contains("occurs 0 times in `raft/src/vote.rs`"), "{}", output.err);
}
