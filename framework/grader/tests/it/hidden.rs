//! An instructor's own tests run with those of the battery, and leave no trace in the lab.

use std::fs;

use crate::small_lab::{CLAIMING, HONEST, Lab, PANICKING, POINTS};

const PART: &str =
    "[part.2H]\ntitle = \"own\"\npoints = 5\ncurve = \"quadratic\"\ntests = { own = 5 }\n";

/// The small lab's `battery.rs`. It has the placeholder for hidden tests, and passes them to
/// `main_with`.
pub(crate) const BINDING: &str =
    "const OWN_TESTS: &[&str] = &[];\nfn main() { lab_tests::main_with(raft::make, OWN_TESTS) }\n";

/// A lab whose battery lists further tests, which are only names here.
fn lab() -> Lab {
    let lab = Lab::claiming();
    let main_with = r#"pub fn main_with(tampers: fn() -> bool, own: &[&str]) {
        if std::env::args().any(|arg| arg == "--list") { own.iter().for_each(|it| println!("{it}: test")) }
        main(tampers)
    }"#;
    lab.write("lab/tests/src/lib.rs", format!("{CLAIMING}{main_with}"));
    lab.write("lab/tests/tests/battery.rs", BINDING);
    lab.write("own/mod.rs", "mod more;\npub const TESTS: &[&str] = &[more::NAME];\n");
    lab.write("own/more.rs", "pub const NAME: &str = \"2H::own\"; // the trick\n");
    lab.write("own/grading.toml", PART);
    lab.submit("ann", HONEST);
    lab
}

#[test]
fn hidden_tests_count_if_the_command_or_the_file_of_points_names_them() {
    let lab = lab();
    lab.submit("eve", "compile_error!(include_str!(\"../../tests/tests/hidden/more.rs\"));");
    let output = lab.grade(&["--hidden", "own"]);
    let points = || lab.columns("results/scores.csv", &["status", "2H", "total"]);
    assert_eq!(points(), ["graded 5 15", "refused 0 0"], "{}", output.err);
    assert!(!lab.read("eve/report.md").contains("the trick"));
    let binding = fs::read_to_string(lab.folder.path().join("lab/tests/tests/battery.rs"));
    assert!(!binding.expect("the binding").contains("hidden"));

    lab.write("points.toml", format!("hidden = \"own\"\n{POINTS}"));
    lab.write("own/more.rs", "pub const NAME: &str = \"2H::own\";\n");
    assert!(lab.grade(&[]).err.contains("changed the hidden tests"));
    assert_eq!(points()[0], "graded 5 15");
    let output = lab.run(&["2H", "--grading", "points.toml"]);
    assert!(
        output.out.contains("total 5 of 5 points"),
        "the working tree\n{}{}",
        output.out,
        output.err
    );
}

#[test]
fn a_mistake_in_hidden_tests_is_named_and_costs_no_student_anything() {
    for (file, text, folder, says) in [
        ("own/more.rs", "pub const NAME: &str = 1;", "own", "own/more.rs:1:"),
        ("own/grading.toml", &PART.replace("= 5 }", "= 0 }"), "own", "own/grading.toml:3 "),
        ("lab/tests/own/mod.rs", "", "lab/tests/own", "a hand-out could have them"),
        ("lab/.stage", "2A", "own", "this hand-out is staged"),
        ("empty/notes.txt", "", "empty", "there is no file `mod.rs`"),
    ] {
        let lab = lab();
        lab.write(file, text);
        let output = lab.grade(&["--hidden", folder]);
        assert!(output.code == 3 && output.err.contains(says), "{}", output.err);
        assert!(!lab.folder.path().join("results").exists());
    }
}

#[test]
fn a_grading_stops_if_it_selects_no_hidden_test() {
    let lab = lab();
    let output = lab.grade(&["2A", "--hidden", "own"]);
    assert!(output.code == 3 && output.err.contains("with 2H among its parts"), "{}", output.err);
    lab.write("points.toml", format!("hidden = \"own\"\n{POINTS}"));
    assert_eq!(lab.grade(&["2A"]).code, 3);

    lab.write("own/grading.toml", format!("{PART}with = \"2A\"\n"));
    let output = lab.grade(&["2A"]);
    assert_eq!(lab.columns("results/scores.csv", &["2H", "total"]), ["5 15"], "{}", output.err);
    assert_eq!(lab.grade_to("other", &["2A::passes"]).code, 0, "they belong to the whole part");
    lab.write("own/grading.toml", format!("{PART}with = \"2a\"\n"));
    assert!(lab.grade(&["2A"]).err.contains("there is no such part"));
}

#[test]
fn students_see_no_hidden_result_on_gradescope_and_no_command_that_they_cannot_run() {
    let lab = lab();
    lab.submit("ann", PANICKING);
    lab.grade(&["--hidden", "own"]);
    let results = lab.json("ann/results.json");
    let visibility = [0, 1].map(|at| results["tests"][at]["visibility"].clone());
    assert_eq!(visibility, ["visible", "after_published"]);
    let output = results["output"].as_str().expect("text");
    assert!(output.contains("0 of 10 points") && !output.contains("2 tests"), "{output}");
    assert!(lab.read("ann/report.md").contains("./grade.sh replay 2A::passes"));

    lab.grade_to("only", &["2H", "--hidden", "own"]);
    let report = lab.read("../only/ann/report.md");
    assert!(report.contains("2H::own") && !report.contains("./grade.sh replay"), "{report}");
}
