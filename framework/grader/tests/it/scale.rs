//! `--scale` fits the gradebook to the column. All other files keep the lab's points.

use crate::canvas_class::{ALL, CHANGES, Class, DOV, LAB, assert_says, export};

/// Writes an export whose three columns have maximums of 300, 10 and 50 points.
fn write_export(class: &Class, cells: [&str; 4]) {
    let text = export("Lab 2A (1),Lab 2B (2),Labs (3)", cells);
    class.lab.write("new.csv", text.replace(",,,,10\n", ",,,,300,10,50\n"));
}

#[test]
fn scaled_points_go_out_and_come_back() {
    let class = Class::graded();
    write_export(&class, ["10", "100", "8", ""]);
    assert_says(&class.grade("download --roster new.csv"), &["decide results --scale"]);
    assert_says(
        &class.grade("download --scale"),
        &["--scale from off to on", "scaled from 10 to 300"],
    );
    assert_eq!(class.imported(ALL, LAB), ["4101 300", "4102 100", "4103 240"]);
    assert_eq!(class.imported(CHANGES, LAB), ["4101 300", "4103 240"]);
    assert_eq!(class.finals("results"), ["10", "3.33", "8", "0"]);
    assert_says(&class.run("decide results"), &["saved   nothing"]);

    write_export(&class, ["300", "150", "240", ""]);
    class.grade(&format!("{DOV} --roster new.csv"));
    assert_eq!(class.imported(CHANGES, LAB), ["4104 300"]);
    assert_eq!(class.lab.columns("results/decisions.csv", &["student", "points"]), ["bo_4102 5"]);
    class.grade("download --no-scale");
    assert_eq!(class.imported(ALL, LAB), ["4101 10", "4102 150", "4103 8", "4104 10"]);
    class.run("undo results");
    class.grade("download --overwrite");
    assert_eq!(class.imported(ALL, LAB), ["4101 300", "4102 0", "4103 240", "4104 300"]);
}

#[test]
fn a_term_scales_like_its_deadlines_and_a_total_by_each_students_maximum() {
    let class = Class::graded();
    write_export(&class, ["", "", ",EX", ""]);
    class.grade("download 2B --roster new.csv --out second");
    let merge = "merge results second --out term";
    class.assert_stops(
        "term",
        class.command(&format!("{merge} --scale")),
        &["the grading of 2A with --scale"],
    );
    class.grade("download --roster new.csv --scale");
    for flag in ["", "--scale"] {
        class.run(&format!("{merge} {flag}"));
        assert_eq!(class.imported("term/gradebook.csv", LAB), ["4101 300", "4102 0", "4103 240"]);
    }
    class.run(&format!("{merge} --column Labs"));
    assert_eq!(class.imported("term/gradebook.csv", "Labs (3)"), ["4101 50", "4102 0", "4103 40"]);
}

#[test]
fn scaling_needs_a_maximum() {
    let class = Class::new();
    class.assert_stops("results", class.grading("download 2A --scale"), &["needs the export"]);
    let grading = class.grading("download 2B --roster export.csv --scale");
    class.assert_stops("results", grading, &["the export has none for `Lab 2B (2)`"]);
}

#[test]
fn all_folders_of_a_column_have_the_same_scale() {
    let class = Class::graded();
    write_export(&class, [""; 4]);
    class.grade("download 2B --roster new.csv --out second");
    for (text, row) in [
        ("download --roster new.csv --scale --out results", "4101 300"),
        ("decide results --no-scale", "4101 10"),
    ] {
        class.run(text);
        class.run("merge results second --out term");
        assert_eq!(class.imported("term/gradebook.csv", LAB)[0], row);
    }
    class.run("undo results --to 1");
    class.run("merge results second --out term");
    assert!(!class.path("term/gradebook.csv").exists(), "the term's copy does not decide it");
    class.lab.write("other-secret", "the secret of the second chance");
    class.grade(&format!("{DOV} 2A --roster new.csv --secret other-secret --scale --out again"));
    class.assert_stops(
        "term",
        class.command("merge again --out term"),
        &["only one of 2A and 2A-2 scales"],
    );
}
