//! A grade does not depend on a student's name, and nobody knows the seeds beforehand.

use serde_json::Value;

use crate::canvas_class::assert_says;
use crate::release_files::Release;
use crate::small_lab::{HONEST, Lab};

fn seeds(lab: &Lab, folder: &str) -> Vec<u64> {
    let report = lab.json(&format!("../{folder}/grading.json"));
    let runs = report["parts"][0]["tests"][0]["runs"].as_array().expect("runs");
    runs.iter().map(|run| &run["seed"]).filter_map(Value::as_u64).collect()
}

#[test]
fn a_new_folder_keeps_its_own_secret_and_the_code_decides_the_seeds() {
    let lab = Lab::claiming();
    lab.submit("ann", HONEST);
    lab.submit("bob", &format!("// Bob's\r\n{}", HONEST.replace('\n', "\r\n")));
    lab.submit("cyd", &HONEST.replace("false", "1 < 0"));
    lab.grade(&[]);
    let first = seeds(&lab, "results/ann");
    assert!(first.len() == 2 && first != [1, 2], "{first:?}");
    assert_eq!(seeds(&lab, "results/bob"), first);
    assert_ne!(seeds(&lab, "results/cyd"), first);
    assert_says(&lab.grade(&[]), &["saved   nothing"]);

    lab.run(&["merge", "results", "--out", "copy"]);
    lab.submit("dov", HONEST);
    lab.grade_to("copy", &[]);
    assert_eq!(seeds(&lab, "copy/dov"), first, "a merge keeps the secret");
    lab.grade_to("other", &[]);
    assert_ne!(seeds(&lab, "other/ann"), first);
}

#[test]
fn shares_need_a_common_secret_or_public_seeds() {
    let lab = Lab::claiming();
    lab.submit("ann", HONEST);
    lab.submit("bob", HONEST);
    let output = lab.grade(&["--shard", "1/2"]);
    assert_says(&output, &["--secret secret", "--seed 1"]);
    assert!(output.code == 3 && !lab.folder.path().join("results").exists());

    for flags in [&["--shard", "1/2", "--seed", "7"][..], &["--shard", "1/2"]] {
        assert_eq!(lab.grade(flags).code, 0);
        assert_eq!(seeds(&lab, "results/ann"), [7, 8]);
    }
}

#[test]
fn a_stored_folder_keeps_its_seeds() {
    let lab = Lab::claiming();
    let release = Release::unpack("0.9.0");
    release.copy("grading", &lab.folder.path().join("results"));
    lab.write("secret", release.read("secret"));
    lab.write(
        "lab/tests/src/lib.rs",
        crate::small_lab::CLAIMING.replace("passes", "initial_election"),
    );
    lab.write(
        "points.toml",
        crate::small_lab::POINTS.replace("passes = 10", "initial_election = 10"),
    );
    let before = seeds(&lab, "results/quillada_4101");
    let upload = crate::common::zip(&[("raft/src/lib.rs", HONEST)]);
    for name in ["quillada_4101_900001", "ostrombo_4102_900002", "varncyd_LATE_4103_900003"] {
        lab.write(&format!("submissions/{name}_lab.zip"), &upload);
    }
    let output = lab.grade(&["--secret", "secret"]);
    assert!(lab.read("quillada_4101/report.md").contains("of 10 points"), "{}", output.err);
    assert_eq!(seeds(&lab, "results/quillada_4101"), before);
}
