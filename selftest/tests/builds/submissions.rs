//! No verdict and no event hash depends on how the grader builds a submission.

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
        ./grade.sh "$1/ann.tar" 2A 2B 2D 2X --clock virtual --runs 1 --seed 1 \
            --out "$1/out" --profile "$2""#;
    let mut shell = Command::new("sh");
    shell.args(["-c", script, "sh"]).arg(&folder).arg(profile).current_dir(root);
    let output = shell.output().expect("sh runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let log = fs::read_to_string(folder.join("out/ann/runs.jsonl")).expect("a log");
    let records = serde_json::Deserializer::from_str(&log).into_iter::<Value>().flatten();
    let runs = records.filter(|record| record["event_hash"].is_string());
    runs.map(|run| format!("{} {} {}", run["test"], run["verdict"], run["event_hash"])).collect()
}

#[test]
fn the_least_and_the_most_optimised_build_have_the_same_runs() {
    let least = runs("dev");
    let most = runs("release");
    assert!(most.len() > 60, "{most:?}");
    assert_eq!(least, most);
}

/// All servers share the level of `log`, so they could signal through it.
#[test]
fn a_submission_may_log_but_not_set_the_level() {
    // The name of each copy of the reference, the extra code in its `lib.rs`, and its grade.
    let class = [
        ("logs", "fn talk() { ::log::debug!(\"a line\"); }", "graded,15"),
        ("sets_level", "fn quiet() { ::log::set_max_level(::log::LevelFilter::Off) }", "refused,0"),
    ];
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("builds-log");
    let _ = fs::remove_dir_all(&folder); // it may not exist
    for (name, code, _) in class {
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
    grade.args(["2A", "--clock", "virtual", "--runs", "1", "--seed", "1", "--profile", "dev"]);
    let output = grade.output().expect("grade.sh runs");
    let table = String::from_utf8_lossy(&output.stdout);
    let scores = fs::read_to_string(folder.join("out/scores.csv")).expect(&table);
    for (name, _, grade) in class {
        assert!(scores.contains(&format!("\n{name},{grade},")), "{name} must be {grade}\n{scores}");
    }
}
