//! A grade that the learning platform may have computed itself is not adopted as a decision. Any
//! other changed grade is.

use crate::canvas_class::{
    ALL, CHANGES, Class, DOV, FLAGS, LAB, assert_says, export, grade_with, upload,
};

fn decided(class: &Class) -> Vec<String> {
    class.lab.columns("results/decisions.csv", &["student"])
}

#[test]
fn a_zero_is_automatic_only_for_a_student_without_a_punctual_upload() {
    let class = Class::new();
    class.lab.write("download/4104.zip", upload(true));
    let output = grade_with(&class, "download 2A", ["", "", "0.00", "0.00"]);
    assert_says(
        &output,
        &["either the zero for missing work, or entered by hand", "set `points` to 0"],
    );
    assert_eq!(class.imported(ALL, LAB), ["4101 10", "4102 0", "4103 10", "4104 10"]);
    grade_with(&class, "download", ["10", "", "10", "10"]);
    grade_with(&class, "download", ["0.00", "", "10", "10"]);
    assert_eq!(class.finals("results"), ["0", "0", "10", "10"], "it has replaced our grade");
}

#[test]
fn a_zero_that_an_extension_may_have_left_is_neither_adopted_nor_replaced() {
    let class = Class::new();
    let output = grade_with(&class, "download 2A --column 2A", ["0.00", "", "", ""]);
    assert_says(&output, &["no row for ada_4101 (`0.00`, not 10)"]);
    assert_says(&class.run("decide results"), &["no row for ada_4101"]);
    assert_eq!(class.imported(ALL, LAB), ["4102 0", "4103 10"]);
    assert!(decided(&class).is_empty());

    ["typed", "cleared"].iter().for_each(|copy| class.copy("results", copy));
    class.decide("typed", "student,points\nada,0\n");
    grade_with(&class, "download --out cleared", ["", "0", "", ""]);
    class.grade("download --overwrite");
    for (folder, row) in [("typed", "4101 0"), ("cleared", "4101 10"), ("results", "4101 10")] {
        assert!(!class.run(&format!("decide {folder}")).err.contains("no row"), "{folder}");
        assert_eq!(class.imported(&format!("{folder}/gradebook.csv"), LAB)[0], row);
    }
}

#[test]
fn a_grade_for_missing_work_does_not_outlast_the_upload() {
    let class = Class::new();
    let output = grade_with(&class, "download 2A --column 2A", ["", "", "", "5"]);
    assert_says(&output, &["no row for dov_4104 (`5`, not none)"]);
    assert_says(&grade_with(&class, DOV, ["10", "", "", "5"]), &["dov_4104 (`5`, not 10)"]);
    assert!(decided(&class).is_empty());
    assert_eq!(class.imported(ALL, LAB), ["4101 10", "4102 0", "4103 10"]);

    let cells = ["10,,", ",,", ",,", "5,,"];
    class.lab.write("next.csv", export("Lab 2A (1),Lab 2B (2),Labs (3)", cells));
    class.grade("download 2B --roster next.csv --out second");
    let merge = "merge results second --out term --column Labs --no-scale";
    assert_says(&class.run(merge), &["no row for dov_4104"]);
    assert_eq!(class.imported("term/gradebook.csv", "Labs (3)").len(), 3);
    class.decide("results", "student,points\ndov,10\n");
    class.run(merge);
    assert_eq!(class.imported("term/gradebook.csv", "Labs (3)").len(), 4);
}

#[test]
fn a_late_deduction_fixes_no_grade() {
    let class = Class::new();
    class.grade(&format!("download {FLAGS}"));
    let output = grade_with(&class, "download", ["6.00", "0", "6.00", ""]);
    assert_says(
        &output,
        &[
            "either an imported grade less a late deduction, or entered by hand",
            "cyd_4103 may pay twice",
        ],
    );
    assert_eq!(decided(&class), ["ada_4101"], "Canvas deducts nothing from a punctual upload");
    assert_eq!(class.imported(ALL, LAB), ["4101 6", "4102 0"], "somebody may have typed Cyd's 6");

    class.lab.write("next.csv", export("Lab 2A (1),Lab 2B (2)", [",", ",", "5.00,", ","]));
    class.grade("download 2B --roster next.csv --out second");
    assert_says(&class.run("merge results second --out term"), &["note    cyd_4103 has `5.00`"]);
    assert_eq!(class.finals("term")[2], "18");
    assert_eq!(class.imported("term/gradebook.csv", LAB)[2], "4103 5");

    class.decide("results", &(class.lab.read("decisions.csv") + "cyd,,,,,1\n"));
    assert_eq!(class.imported(CHANGES, LAB), ["4103 9"]);
    class.run("undo results");
    assert_eq!(class.imported(CHANGES, LAB), ["4103 8"], "the 9 may have been imported");
    grade_with(&class, "download", ["6", "0", "9.50", ""]);
    assert_eq!(class.finals("results")[2], "9.5", "no deduction raises a grade");
}

#[test]
fn the_instructor_can_choose_either_reading() {
    let class = Class::new();
    class.grade(&format!("download {FLAGS}"));
    let output = grade_with(&class, "download", ["10", "0", "6", ""]);
    assert_says(&output, &["unless you add --overwrite", "set `points` to 6"]);
    class.copy("results", "other");
    class.decide("other", "student,points\ncyd,6\n");
    class.grade("download --overwrite");
    for (folder, row) in [("other", "4103 6"), ("results", "4103 8")] {
        assert!(
            !class.run(&format!("decide {folder}")).err.contains("or entered by hand"),
            "{folder}"
        );
        assert_eq!(class.imported(&format!("{folder}/gradebook.csv"), LAB)[2], row);
    }
}

#[test]
fn not_assigned_lasts_only_while_the_export_says_so() {
    let class = Class::new();
    let output = grade_with(&class, "download 2A", ["N/A", "", "", "N/A"]);
    assert_says(&output, &["is not assigned to ada_4101", "fill `excused`"]);
    assert_eq!(class.imported(ALL, LAB), ["4102 0", "4103 10"]);
    assert!(decided(&class).is_empty());
    grade_with(&class, DOV, [""; 4]);
    assert_eq!(class.imported(CHANGES, LAB), ["4101 10", "4104 10"]);
}

#[test]
fn an_excuse_that_release_0_7_made_of_not_assigned_ends_with_it() {
    let class = Class::new();
    grade_with(&class, "download 2A", ["excused", "EX", "", "excused"]);
    let stored =
        class.lab.read(".exports.json").replace("\"text\": \"excused\"", "\"text\": \"N/A\"");
    class.lab.write("results/.exports.json", stored);
    class.lab.write("results/.roster", class.lab.read(".roster").replace("excused", "N/A"));
    class.grade(&format!("{DOV} 2B --roster export.csv --out second"));
    assert_says(
        &class.run("merge results second --out term"),
        &["2A excuses dov_4104 as not assigned"],
    );
    assert!(class.imported("term/gradebook.csv", LAB).contains(&"4104 ".to_owned()));
    grade_with(&class, DOV, ["N/A", "", "", ""]);
    assert_eq!(class.finals("results"), ["", "", "10", "10"]);
}

#[test]
fn moodle_rounds_and_takes_nothing_above_the_maximum() {
    let class = Class::new();
    class.lab.write("moodle/Ada_1_assignsubmission_file/lab.zip", upload(true));
    let grade = |cell: &str| {
        let headings = "Identifier,Full name,Status,Grade,Maximum grade";
        class
            .lab
            .write("export.csv", format!("{headings}\nParticipant 1,Ada,Submitted,{cell},10\n"));
        class.grade(&format!("moodle {FLAGS}"))
    };
    grade("");
    class.decide("results", "student,adjustment\nAda,-1.5\n");
    assert_says(&grade("9"), &["either 8.5 after rounding"]);
    assert_says(
        &class.decide("results", "student,adjustment\nAda,2\n"),
        &["gets 10 for Ada_1, and not 12"],
    );
    assert_eq!(class.lab.columns(CHANGES, &["Grade"]), ["10"]);
    for (cell, points) in [("10", "12"), ("7", "7")] {
        grade(cell);
        assert_eq!(class.finals("results"), [points]);
    }
}

#[test]
fn moodle_may_skip_a_zero_so_those_students_are_named() {
    let class = Class::new();
    class.lab.write("moodle/Ada_1_assignsubmission_file/lab.zip", upload(true));
    let headings = "Identifier,Full name,Status,Grade,Maximum grade";
    class.lab.write("export.csv", format!("{headings}\nParticipant 1,Ada,Submitted,,10\n"));
    let first = class.grade(&format!("moodle {FLAGS}"));
    assert!(!(first.out + &first.err).contains("skip a 0"), "nobody has 0 points yet");
    assert_says(
        &class.decide("results", "student,points\nAda,0\n"),
        &["some versions of Moodle skip the 0 of Ada_1"],
    );
}

#[test]
fn brightspace_gives_zeros_and_caps() {
    let class = Class::new();
    class.lab.write("all/51-88 - Ada Quill - Nov 2, 2026 910 PM/lab.zip", upload(true));
    let grade = |cell: &str| {
        let headings =
            "OrgDefinedId,Last Name,First Name,Lab 2A Points Grade <Numeric MaxPoints:10>";
        class.lab.write("export.csv", format!("{headings}\n#1,Quill,Ada,{cell}\n"));
        class.grade("all 2A --roster export.csv")
    };
    class.lab.write("results/decisions.csv", "student,adjustment\n1,2\n");
    assert_says(&grade("0"), &["the zero for missing work"]);
    assert_says(&grade("10"), &["12 capped at the maximum"]);
    assert_eq!(class.finals("results"), ["12"]);
    class.lab.write(
        "next.csv",
        "OrgDefinedId,Last Name,First Name,Lab 2B Points Grade\n#1,Quill,Ada,\n",
    );
    class.grade("all 2B --roster next.csv --out second");
    class.run("merge results second --out term");
    assert_eq!(
        class.lab.columns("term/gradebook.csv", &["Lab 2A Points Grade <Numeric MaxPoints:10>"]),
        ["12"]
    );
    assert_says(&grade("0"), &["Ada_Quill from 12 to 0"]);
}

#[test]
fn a_term_repeats_no_old_grade_in_a_hidden_cell() {
    let class = Class::new();
    grade_with(&class, "download 2A", ["10", "", "0", ""]);
    class.lab.write("hidden.csv", export("Lab 2A (1),Lab 2B (2)", ["N/A,", ",", "N/A,", ","]));
    class.grade("download 2B --roster hidden.csv --out second");
    assert!(!class.run("merge results second --out term").err.contains("has `0`"));
    assert_eq!(class.imported("term/gradebook.csv", LAB), ["4101 N/A", "4102 0", "4103 N/A"]);
}

#[test]
fn a_deducted_cell_is_left_alone_once_it_shows_the_correction() {
    let class = Class::new();
    class.grade(&format!("download {FLAGS}"));
    grade_with(&class, "download", ["10", "0", "6", ""]);
    class.decide("results", "student,points\ncyd,7\n");
    grade_with(&class, "download", ["10", "0", "6", ""]);
    assert_eq!(class.imported(CHANGES, LAB), ["4103 7"], "it is not imported yet");
    for cell in ["5", "0"] {
        assert_says(
            &grade_with(&class, "download", ["10", "0", cell, ""]),
            &["leaves the cell alone"],
        );
        assert_eq!(class.imported(ALL, LAB), ["4101 10", "4102 0"]);
    }
}

#[test]
fn a_grade_that_is_not_imported_yet_stays_in_the_gradebook() {
    let class = Class::new();
    class.grade(&format!("download {FLAGS}"));
    let output = grade_with(&class, "download", ["", "", "0", ""]);
    assert_says(&output, &["no row for cyd_4103 (`0`, not 8)"]);
    grade_with(&class, "download", ["", "", "8", ""]);
    class.decide("results", "student,days_late\ncyd,0\n");
    grade_with(&class, "download", ["", "", "6", ""]);
    assert_eq!(class.imported(CHANGES, LAB), ["4103 10"], "Canvas may have deducted from the 8");
}
