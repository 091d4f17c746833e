//! No exit code, group, cause or score depends on the text of a failure.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lab_mutants::{Catalogue, apply};
use lab_report::{Failure, causes};
use serde_json::Value;

/// Mutants whose failures together cover harm, timeouts, minor failures and earlier violations.
const MUTANTS: [&str; 4] = ["A2a", "C4a", "E5a", "P1a"];
/// The fields that `scramble` skips. They may contain a space, but are not sentences.
const NAMES: [&str; 6] = ["family", "name", "replay", "lines", "function", "test"];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn write_class(folder: &Path) {
    let catalogue = Catalogue::read(&root()).expect("the catalogue");
    for (_, mutant) in catalogue.mutants().filter(|(_, it)| MUTANTS.contains(&&*it.name)) {
        let submission = folder.join(&mutant.name);
        fs::create_dir_all(submission.join("raft/src")).expect("a folder");
        for file in fs::read_dir(root().join("raft/src")).expect("the reference").flatten() {
            fs::copy(file.path(), submission.join("raft/src").join(file.file_name()))
                .expect("a copy");
        }
        for (file, text) in apply(&mutant.changes, &root()).expect("the changes fit") {
            fs::write(submission.join(file), text).expect("a file");
        }
    }
}

/// Replaces each sentence with a text of another length. Equal sentences get different texts.
fn scramble(value: &mut Value, count: &mut usize) {
    match value {
        Value::String(text) if text.contains(' ') => {
            *count += 1;
            *text = format!(
                "scrambled {}",
                "abc".chars().cycle().skip(*count).take(*count % 89).collect::<String>()
            );
        }
        Value::Array(items) => items.iter_mut().for_each(|it| scramble(it, count)),
        Value::Object(fields) => {
            for (_, field) in fields.iter_mut().filter(|(name, _)| !NAMES.contains(&name.as_str()))
            {
                scramble(field, count);
            }
        }
        _ => {}
    }
}

fn log_of(out: &Path, mutant: &str) -> PathBuf {
    out.join(mutant).join("runs.jsonl")
}

fn read_log(file: &Path) -> Vec<Value> {
    let log = fs::read_to_string(file).expect("a log");
    log.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect()
}

fn scramble_log(file: &Path) {
    let mut count = 0;
    let mut log = String::new();
    for mut line in read_log(file) {
        if line["line"] == "run" {
            scramble(&mut line, &mut count);
        }
        log += &format!("{line}\n");
    }
    assert!(count > 100, "{} has few failures", file.display());
    fs::write(file, log).expect("a log");
}

/// The members, the example and the consequences of each cause.
fn causes_in(log: &Path) -> Vec<(Vec<usize>, usize, Vec<usize>)> {
    let mut failures: Vec<Failure> = Vec::new();
    for line in read_log(log).into_iter().filter(|line| line["failure"].is_object()) {
        failures.push(serde_json::from_value(line["failure"].clone()).expect("a failure"));
    }
    let found = causes(&Vec::from_iter(&failures), |_| ());
    let places = |cause: lab_report::Cause| {
        let consequences = cause.consequences.iter().map(|it| it.example).collect();
        (cause.members, cause.example, consequences)
    };
    found.into_iter().map(places).collect()
}

fn grade_sh(arguments: &[&str], folder: &Path) -> (Option<i32>, String) {
    let mut command = Command::new(root().join("grade.sh"));
    let output = command.args(arguments).current_dir(folder).output().expect("grade.sh runs");
    (output.status.code(), String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Grades the class, and returns all that the grader has decided. A second grading reads the logs.
fn decisions(folder: &Path) -> Vec<String> {
    let grade = "class 2A 2B 2C 2X --clock virtual --runs 2 --seed 1 --profile dev --out out";
    let (exit_code, table) = grade_sh(&grade.split(' ').collect::<Vec<_>>(), folder);
    let out = folder.join("out");
    let scores = fs::read_to_string(out.join("scores.csv")).expect(&table);
    let mut decisions = vec![format!("exit code {exit_code:?}"), scores];
    for mutant in MUTANTS {
        decisions.push(format!("{mutant}: {:?}", causes_in(&log_of(&out, mutant))));
        // Without its plan, the log is that of a stress run, whose table has groups of failures.
        let mut log = read_log(&log_of(&out, mutant));
        for head in log.iter_mut().filter(|line| line["line"] == "head") {
            head["report"] = Value::Null;
            head["sources"] = Value::Null;
        }
        let lines: String = log.iter().map(|line| format!("{line}\n")).collect();
        fs::create_dir_all(folder.join("stress")).expect("a folder");
        fs::write(folder.join("stress/runs.jsonl"), lines).expect("a log");
        let (exit_code, table) = grade_sh(&["merge", "stress"], folder);
        let groups: Vec<_> = table.lines().filter(|line| line.starts_with("in      ")).collect();
        assert!(!groups.is_empty(), "{table}");
        decisions.push(format!("{mutant}: exit code {exit_code:?}, {groups:?}"));
    }
    decisions
}

#[test]
fn scrambled_sentences_change_no_decision() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("sentences");
    let _ = fs::remove_dir_all(&folder); // it may not exist
    write_class(&folder.join("class"));
    let before = decisions(&folder);
    let out = folder.join("out");
    MUTANTS.iter().for_each(|mutant| scramble_log(&log_of(&out, mutant)));
    let after = decisions(&folder);

    for mutant in MUTANTS {
        let report = fs::read_to_string(out.join(mutant).join("report.md")).expect("a report");
        assert!(report.contains("scrambled"), "the second grading has not read the log:\n{report}");
    }
    for (before, after) in before.iter().zip(&after) {
        assert_eq!(before, after);
    }
}
