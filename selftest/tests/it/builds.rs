//! No verdict and no event hash depends on how a grading builds a submission.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

/// Grades the reference as a submission, with one seed. Returns the result of each run.
fn runs(profile: &str) -> BTreeSet<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("builds-{profile}"));
    let _ = fs::remove_dir_all(&folder); // it may not exist
    fs::create_dir_all(&folder).expect("a folder");
    let script = r#"tar cf "$1/ann.tar" raft/src &&
        ./grade.sh "$1/ann.tar" 2A 2B 2D 2X --clock virtual --runs 1 --out "$1/out" --profile "$2""#;
    let mut shell = Command::new("sh");
    shell.args(["-c", script, "sh"]).arg(&folder).arg(profile).current_dir(root);
    let said = shell.output().expect("sh runs");
    assert!(said.status.success(), "{}", String::from_utf8_lossy(&said.stderr));

    let log = fs::read_to_string(folder.join("out/ann/runs.jsonl")).expect("a log");
    let records = serde_json::Deserializer::from_str(&log).into_iter::<Value>().flatten();
    let runs = records.filter(|record| record["event_hash"].is_string());
    runs.map(|run| format!("{} {} {}", run["test"], run["verdict"], run["event_hash"])).collect()
}

#[test]
fn the_least_and_the_most_optimised_build_have_the_same_runs() {
    let (least, most) = (runs("dev"), runs("release"));
    assert!(60 < most.len(), "{most:?}");
    assert_eq!(least, most);
}

/// Submissions of earlier releases had no crate `log`, and the skeleton has a module with that name.
#[test]
fn the_crate_log_takes_no_name_away_and_its_level_is_refused() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("builds-log");
    let _ = fs::remove_dir_all(&folder); // it may not exist
    for (name, code) in [
        ("module", "mod own { use crate::*; use log::Log; fn take(_: &Log) {} }"),
        ("own_level", "fn set_max_level() {}"),
        ("shared_level", "fn quiet() { ::log::set_max_level(::log::LevelFilter::Off) }"),
        ("crate", "fn talk() { ::log::debug!(\"a line\"); }"),
    ] {
        let sources = folder.join("class").join(name).join("raft/src");
        fs::create_dir_all(&sources).expect("a folder");
        for file in fs::read_dir(root.join("raft/src")).expect("the reference").flatten() {
            let text = fs::read_to_string(file.path()).unwrap_or_default();
            let added = if file.file_name() == "lib.rs" { code } else { "" };
            fs::write(sources.join(file.file_name()), text + added).expect("a file");
        }
    }
    let mut grade = Command::new(root.join("grade.sh"));
    grade.arg(folder.join("class")).arg("--out").arg(folder.join("out")).current_dir(&root);
    grade.args(["2A", "--clock", "virtual", "--runs", "1", "--profile", "dev"]);
    let said = grade.output().expect("grade.sh runs");
    let table = String::from_utf8_lossy(&said.stdout);
    let scores = fs::read_to_string(folder.join("out/scores.csv")).expect(&table);
    for row in
        ["module,graded,15", "crate,graded,15", "own_level,graded,15", "shared_level,refused,0"]
    {
        assert!(scores.contains(row), "{row} is not in\n{scores}");
    }
}
