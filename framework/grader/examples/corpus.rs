//! Grades the hostile and broken submissions of `selftest/hostile/`, together with correct ones.
//!
//! ```text
//! cargo run -p raftlab --example corpus                     all, under both clocks
//! cargo run -p raftlab --example corpus -- aborts is_empty  these, and an innocent one
//! cargo run -p raftlab --example corpus -- --quick          one of each kind: for CI
//! ```
//!
//! Each file there describes a change of the reference, and the result that it must get: the
//! status, the verdicts that its runs may have, and a text of the grader. The innocent submissions
//! are the unchanged reference; they must have all points, whatever the other submissions do.
//!
//! The exit code is 0 if all results are as expected. The command is slow, because it compiles
//! each submission. `tests/it/corpus.rs` checks that every change still fits the reference.

#[path = "support/specimen.rs"]
mod specimen;

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use serde_json::Value;
use specimen::{Specimen, has_all_points};

/// The names of the unchanged submissions, which sort into the middle, the front and the back. A
/// selection of specimens uses only the first.
const INNOCENT: [&str; 3] = ["m_innocent", "a_innocent", "z_innocent"];
/// The first test only checks who leads, the second one gives commands, and the third would pass
/// even if servers could not read messages.
const TESTS: [&str; 3] = ["initial_election", "basic_agree", "kill_ends_threads"];

fn main() -> ExitCode {
    let own = || Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let root = std::env::var_os("LAB_WORKSPACE").map_or_else(own, PathBuf::from);
    let asked: Vec<String> = std::env::args().skip(1).collect();
    let specimens = match Specimen::selected(&root.join("selftest/hostile"), &asked) {
        Ok(specimens) => specimens,
        Err(error) => {
            eprintln!("{error}");
            return ExitCode::FAILURE;
        }
    };
    let folder = tempfile::tempdir().expect("a folder");
    let submissions = folder.path().join("submissions");
    for specimen in &specimens {
        specimen.write(&root, &submissions);
    }
    let innocent = if asked.is_empty() { &INNOCENT[..] } else { &INNOCENT[..1] };
    for name in innocent {
        Specimen::innocent(name).write(&root, &submissions);
    }
    let out = folder.path().join("results");
    let points = points(&root, folder.path());
    let mut grader = Command::new(root.join("grade.sh"));
    grader.arg(&submissions).args(TESTS).arg("--out").arg(&out).arg("--grading").arg(&points);
    grader.args(["--runs", "1", "--seed", "1"]);
    let status = grader.status().expect("the grader runs");

    let mut wrong = Vec::new();
    let results: Vec<_> = specimens.iter().map(|specimen| result(&out, &specimen.name)).collect();
    let is_open = |found: &Value| found["status"] == "not_graded";
    let code = if results.iter().any(|found| !has_all_points(found) && !is_open(found)) {
        1
    } else if results.iter().any(is_open) {
        124
    } else {
        0
    };
    if status.code() != Some(code) {
        wrong.push(format!("the grader ended with {status} instead of exit code {code}"));
    }
    for specimen in &specimens {
        let found = result(&out, &specimen.name);
        let report = out.join(&specimen.name).join("report.md");
        let report = std::fs::read_to_string(report).unwrap_or_default();
        wrong.extend(
            specimen.check(&found, &report).map(|what| format!("{}: {what}", specimen.name)),
        );
    }
    for name in innocent {
        let found = result(&out, name);
        if !has_all_points(&found) {
            wrong.push(format!("{name} does not have all points: {}", found["points"]));
        }
    }
    for what in &wrong {
        println!("wrong   {what}");
    }
    println!("{} specimens, {} findings", specimens.len(), wrong.len());
    if wrong.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn result(out: &Path, name: &str) -> Value {
    let text = std::fs::read_to_string(out.join(name).join("grading.json")).unwrap_or_default();
    serde_json::from_str(&text).unwrap_or(Value::Null)
}

/// Writes a points file that gives less CPU time to endless compilers and runs, and lets every
/// submission run under both clocks.
fn points(root: &Path, folder: &Path) -> PathBuf {
    let mut text = std::fs::read_to_string(root.join("tests/grading.toml")).expect("the points");
    for (from, to) in [
        ("virtual_passes = true", "virtual_passes = false"),
        ("\ncpu_s = 300", "\ncpu_s = 60"),
        ("virtual_cpu_s = 40", "virtual_cpu_s = 10"),
        ("real_cpu_s = 120", "real_cpu_s = 20"),
        ("output_mib = 64", "output_mib = 8"),
        ("memory_mib = 2048", "memory_mib = 512"),
    ] {
        assert!(text.contains(from), "`{from}` is missing in the points file");
        text = text.replacen(from, to, 1);
    }
    let path = folder.join("points.toml");
    std::fs::write(&path, text).expect("a file");
    path
}
