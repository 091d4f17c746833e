//! Each specimen in the corpus of hostile submissions must still fit the reference that it changes.
//! The example `corpus` grades them.

#[allow(dead_code, reason = "the example checks the result of each one")]
#[path = "../../examples/support/specimen.rs"]
mod specimen;

use std::path::Path;

use serde_json::{Value, json};
use specimen::{Specimen, has_all_points};

#[test]
fn every_specimen_still_fits_the_reference() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let folder = tempfile::tempdir().expect("a folder");
    let all = Specimen::all(&root.join("selftest/hostile"));
    assert!(all.len() >= 42, "there are only {}", all.len());
    let count = all.len();
    for specimen in all {
        specimen.write(&root, folder.path());
    }
    let written = std::fs::read_dir(folder.path()).expect("the folder").count();
    assert_eq!(written, count, "every specimen makes a submission");
}

#[test]
fn a_selection_has_the_named_specimens_and_refuses_a_mistyped_name() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../selftest/hostile");
    let select = |names: [&str; 2]| Specimen::selected(&folder, &names.map(String::from));

    let found = select(["is_empty", "aborts"]).expect("both exist");
    let names: Vec<&str> = found.iter().map(|specimen| specimen.name.as_str()).collect();
    assert_eq!(names, ["aborts", "is_empty"]);

    let error = select(["is_empty", "abort"]).expect_err("one is mistyped");
    assert!(error.contains("no specimen `abort`"), "{error}");
}

#[test]
fn a_submission_without_a_result_does_not_have_all_points() {
    let graded = |points: f64| json!({"status": "graded", "points": points, "points_max": 7});
    assert!(has_all_points(&graded(7.0)));
    assert!(!has_all_points(&graded(6.5)));
    assert!(!has_all_points(&Value::Null));
}
