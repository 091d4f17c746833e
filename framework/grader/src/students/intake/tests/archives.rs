//! Tests the intake on archives made by real tools. `tests/archives.toml` lists the commands.
//!
//! If a tool is not installed, the test leaves out its archives and says so. With `CI=true` it fails
//! instead, and `cargo xtask setup` installs them all.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::*;

/// For each tool, the names of the submissions and the commands that make them.
type Scripts = BTreeMap<String, BTreeMap<String, String>>;

#[derive(Deserialize)]
struct Archives {
    taken: Scripts,
    not_graded: Scripts,
    refused: Scripts,
    /// Texts that a remark or a refusal must have.
    says: BTreeMap<String, String>,
}

/// The fewest archives that must be tested, so that missing tools cannot skip nearly all unnoticed.
const TAKEN_MIN: usize = 15;

#[test]
#[allow(clippy::print_stdout, reason = "`--nocapture` shows the remarks to a person")]
fn archives_by_the_tools_of_honest_students_are_taken() {
    let archives = include_str!("../../../../tests/archives.toml");
    let archives: Archives = toml::from_str(archives).expect("a list");
    let project = project();
    let mut wrong = Vec::new();
    let mut counts = BTreeMap::<&str, usize>::new();
    for (expected, by_tool) in [
        ("taken", &archives.taken),
        ("not_graded", &archives.not_graded),
        ("refused", &archives.refused),
    ] {
        for (tool, scripts) in by_tool {
            if !is_installed(tool) {
                assert!(!std::env::var("CI").is_ok_and(|it| it == "true"), "CI needs `{tool}`");
                println!("left out, since `{tool}` is not installed: {} archives", scripts.len());
                continue;
            }
            for (name, script) in scripts {
                let place = make(name, script, project.path());
                let (found, remarks_text) = match take(&place.path().join("made").join(name)) {
                    Ok(sources) if is_complete(&sources) => ("taken", sources.remarks.join("\n  ")),
                    Ok(sources) => ("taken in part", format!("{:?}", sources.files.keys())),
                    Err(refusal) => (status(&refusal), refusal.to_string()),
                };
                println!("{found}: {name}\n  {remarks_text}");
                *counts.entry(found).or_default() += 1;
                let says = archives.says.get(name).map_or("", String::as_str);
                let is_explained = expected == "taken" || !says.is_empty();
                if found != expected || !remarks_text.contains(says) || !is_explained {
                    wrong.push(format!(
                        "{name} is {found}: {remarks_text}\n  expected: {expected} {says}"
                    ));
                }
            }
        }
    }
    println!("{counts:?}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(counts["taken"] >= TAKEN_MIN, "only few archives could be made here: {counts:?}");
}

/// Whether the result has the solution, and nothing else.
fn is_complete(sources: &Sources) -> bool {
    let mut files = sources.files.clone();
    files.remove("kvraft/src/lib.rs");
    let plain = |text: &String| text.trim_start_matches('\u{feff}').replace('\r', "");
    let texts: Vec<String> = files.values().map(plain).collect();
    files.keys().eq(["raft/src/lib.rs", "raft/src/log.rs"]) && texts == [LIB, LOG]
}

fn is_installed(tool: &str) -> bool {
    let found = Command::new("sh").args(["-c", &format!("command -v {tool}")]).output();
    found.is_ok_and(|found| found.status.success())
}
