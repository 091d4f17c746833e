//! `./grade.sh mutants` builds a mutant and says which tests caught it.

use std::path::Path;
use std::process::Command;

/// Builds the battery in the project's own target folder; the first time this is slow.
#[test]
fn a_mutant_is_built_and_caught() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("mutants.json");
    let output = Command::new(root.join("grade.sh"))
        .args(["mutants", "C7c", "--seeds", "2", "--tests", "2B::basic_agree", "--json"])
        .arg(&file)
        .output()
        .expect("grade.sh runs");
    let out = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{out}\n{}", String::from_utf8_lossy(&output.stderr));
    let row = out.lines().find(|line| line.starts_with("C7c ")).expect("its row");
    assert!(row.contains(" 2/2 "), "the battery catches it with both seeds: {row}");
    assert!(row.ends_with("2B::basic_agree 2/2"), "the only selected test catches it: {row}");
    let text = std::fs::read_to_string(&file).expect("the matrix as JSON");
    let matrix: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(matrix["rows"][0]["caught"], 2, "{text}");
    let headline = matrix["rows"][0]["messages"][0]["headline"].as_str().expect("a headline");
    assert!(headline.starts_with("2B::basic_agree FAIL  rule "), "{headline}");

    let merged = Command::new(root.join("grade.sh"))
        .arg("merge")
        .arg(root.join("target/results/mutants/C7c"))
        .output()
        .expect("grade.sh runs");
    let out = String::from_utf8_lossy(&merged.stdout);
    assert!(out.contains("total 2 runs: 0 passed, 2 failed"), "the log has both runs: {out}");
}
