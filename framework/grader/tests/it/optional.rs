//! A part of lab 5 is in a grading or in a hand-out only if somebody names it.

use std::fs;
use std::path::Path;

use crate::common::{Fixture, grader, run};

const PART_5A: &str =
    "[part.5A]\ntitle = \"stable\"\npoints = 7\ncurve = \"quadratic\"\ntests.chain = 7\n";

/// A lab with `2A::passes`, and with the optional `5A::chain`.
fn lab() -> Fixture {
    let fixture = Fixture::new(&["passes"]);
    fs::write(fixture.path("battery.tests"), "2A::passes\n5A::chain\n").expect("a list");
    fs::create_dir_all(fixture.path("tests/extensions/points")).expect("a folder");
    fs::write(fixture.path("tests/extensions/points/5A.toml"), PART_5A).expect("a file");
    fixture
}

/// The highest possible total of a grading with these arguments.
fn maximum(lab: &Fixture, text: &[&str]) -> u64 {
    let output = lab.run(&[text, &["--clock", "virtual", "--json", "report.json"]].concat());
    assert!(output.code != 3 && !output.err.contains("does not name"), "{}", output.err);
    let report = fs::read(lab.path("report.json")).expect(&output.err);
    let report: serde_json::Value = serde_json::from_slice(&report).expect("JSON");
    report["points_max"].as_u64().expect("a number")
}

#[test]
fn a_part_counts_only_if_a_word_names_it() {
    let lab = lab();
    assert_eq!(maximum(&lab, &[]), 10);
    assert_eq!(maximum(&lab, &["2A", "5A"]), 17);
    assert_eq!([["5A::chain"], ["chain"]].map(|text| maximum(&lab, &text)), [7, 7]);
    let misspelt = lab.run(&["5A::chian"]);
    assert!(
        misspelt.code == 3 && misspelt.err.contains("part 5A has 5A::chain"),
        "{}",
        misspelt.err
    );
}

#[test]
fn the_points_of_the_course_come_first() {
    let lab = lab().changed("[part.2A]", &format!("{}[part.2A]", PART_5A.replace('7', "3")));
    assert_eq!([maximum(&lab, &[]), maximum(&lab, &["5A"])], [13, 3]);
    let left_out = lab.run(&["5A::hub"]);
    assert!(left_out.err.contains("part 5A has 5A::chain"), "{}", left_out.err);
}

/// Writes or updates a hand-out. Returns its parts among 2A and lab 5, whether `cargo test` builds lab 5,
/// and whether a student can name further parts.
fn hand_out(folder: &Path, text: &[&str]) -> (String, bool, bool) {
    let mut command = grader();
    command.env("LAB_WORKSPACE", concat!(env!("CARGO_MANIFEST_DIR"), "/../.."));
    command.arg("handout").arg(folder).args(text);
    let output = run(command);
    assert_eq!(output.code, 0, "{}", output.err);
    let read = |file: &str| fs::read_to_string(folder.join(file)).expect(file);
    let mut parts = vec!["2A", "5A", "5B", "5R"];
    parts.retain(|part| read("tests/grading.toml").contains(&format!("[part.{part}]")));
    let is_built = read("tests/Cargo.toml").contains("default = [\"extensions\"");
    (parts.join(" "), is_built, folder.join("tests/extensions/points/5R.toml").exists())
}

#[test]
fn a_whole_hand_out_keeps_the_parts_that_its_course_has_added() {
    let folder = tempfile::tempdir().expect("a folder");
    let folder = folder.path();
    assert_eq!(hand_out(folder, &[]), ("2A".into(), false, true));
    assert_eq!(hand_out(folder, &["5A", "--update"]), ("2A 5A".into(), true, false));
    assert_eq!(hand_out(folder, &["--update"]), ("2A 5A".into(), true, false));
    assert!(!folder.join(".stage").exists(), "it still gets the parts of later releases");
}

#[test]
fn a_staged_hand_out_has_only_the_named_parts() {
    let [early, alone] = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
    assert_eq!(hand_out(early.path(), &["2A"]), ("2A".into(), false, false));
    assert_eq!(hand_out(early.path(), &["5B", "--update"]), ("2A 5B".into(), true, false));
    assert_eq!(hand_out(alone.path(), &["5A"]), ("5A".into(), true, false));
}
