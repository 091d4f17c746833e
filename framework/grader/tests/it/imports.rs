//! A gradebook file for the learning platform sets the grader's grades in its column, and nothing
//! else.

use crate::canvas_class::{
    ALL, BO, CHANGES, Class, DOV, FLAGS, LAB, assert_says, export, grade_with, upload,
};

#[test]
fn a_column_with_other_grades_is_never_guessed() {
    let class = Class::new();
    class.lab.write("one/bo_4102_900001_lab.zip", upload(false));
    for (headings, cells, why) in [
        ("Elections (1),Project 2a (2)", ",9.50", "`Project 2a` has other grades: ada_4101 9.5"),
        ("Elections (1),Quiz 12A (2)", ",", "no single column for 2A"),
        ("Midterm (2)", "9.50", "no single column for 2A"),
        ("Lab 2A (1),Quiz 2A (2)", "9.50,", "no single column for 2A"),
    ] {
        class.lab.write("export.csv", export(headings, [cells; 4]));
        assert_says(&class.grade("one 2A --roster export.csv"), &[why, "--column"]);
        assert!(!class.path(ALL).exists(), "{headings}");
    }
}

#[test]
fn excuses_and_grades_by_hand_stay_and_are_listed() {
    let class = Class::punctual();
    class.lab.write("results/decisions.csv", "student,points\n4104,3\n");
    class.lab.write("export.csv", export(LAB, ["7.50", "EX", "", "3"]));
    let output = class.grade(&format!("download {FLAGS} --column 2A"));
    assert_says(
        &output,
        &[
            "ada_4101 has `7.50` in `Lab 2A (1)` (entered by hand), and not 10",
            "bo_4102 has `EX` in `Lab 2A (1)` (excused)",
            "gradebook.csv: 3 students, in the column `Lab 2A (1)`",
        ],
    );
    assert_eq!(class.imported(ALL, LAB), ["4101 7.5", "4103 10", "4104 3"]);
    assert_says(&class.grade("download --overwrite"), &["of ada_4101 from 7.5 to 10"]);
    class.grade("download");
    assert_eq!(class.imported(ALL, LAB), ["4101 10", "4103 10", "4104 3"]);
    class.run("undo results");
    assert_eq!(class.imported(ALL, LAB), ["4101 7.5", "4103 10", "4104 3"]);
}

#[test]
fn a_second_import_has_only_the_corrections() {
    let class = Class::graded();
    assert_eq!(
        class.lab.read("gradebook.csv").lines().next(),
        Some("Student,ID,SIS Login ID,Section,Lab 2A (1)")
    );
    assert!(!class.path(CHANGES).exists());
    class.grade("late/dov_4104_900003_lab.zip");
    assert_eq!(class.imported(CHANGES, LAB), ["4104 10"]);
    assert_says(&class.grade(BO), &["ready to import", "take results/gradebook-changes.csv"]);
    assert_eq!(class.imported(CHANGES, LAB), ["4102 10", "4104 10"], "no export shows Dov's yet");

    // Dov's points were imported, and Bo's were not. Cyd's were raised, and the lab has a new title.
    let renamed = "Elections (1)";
    class.lab.write("new.csv", export(renamed, ["10.00", "0.00", "9.00", "10.00"]));
    assert_says(
        &class.grade("download --roster new.csv"),
        &["cyd_4103 has `9.00`", "of bo_4102 from 0 to 10"],
    );
    assert_eq!(class.imported(CHANGES, renamed), ["4102 10"]);

    assert_says(&class.run("undo results --to 1"), &["dov_4104 had 10 in an earlier gradebook"]);
    assert_eq!(class.imported(CHANGES, LAB), ["4102 0", "4103 8"]);
}

#[test]
fn a_merge_keeps_what_a_later_export_shows_for_an_earlier_deadline() {
    let class = Class::punctual();
    class.grade("download 2A --roster export.csv");
    class.lab.write("export.csv", export("Lab 2A (1),Lab 2B (2)", ["10.00,", "EX,", "9.00,", ","]));
    class.grade(&format!("download {} --out second", FLAGS.replace("2A", "2B")));
    for (folders, out) in [("results second", "term"), ("second results", "reversed")] {
        assert_says(&class.run(&format!("merge {folders} --out {out}")), &["cyd_4103 has `9.00`"]);
        let file = format!("{out}/gradebook.csv");
        assert_eq!(class.imported(&file, LAB), ["4101 10", "4102 EX", "4103 9"]);
        assert_eq!(class.imported(&file, "Lab 2B (2)"), ["4101 10", "4102 0", "4103 10"]);
    }

    class.lab.write("total.csv", export("Labs (3)", [""; 4]));
    for flags in ["--roster total.csv --column Labs --no-scale", ""] {
        class.run(&format!("merge results second --out term {flags}"));
        assert_eq!(
            class.imported("term/gradebook.csv", "Labs (3)"),
            ["4101 20", "4102 0", "4103 19"]
        );
    }
}

#[test]
fn moodle_needs_a_new_worksheet_for_a_late_student_and_a_tick_for_a_correction() {
    let class = Class::new();
    let worksheet = |status: &str| {
        format!(
            "Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)\n\
             Participant 1,Ada,Submitted for grading,,10,-\nParticipant 2,Bo,{status},,10,-\n"
        )
    };
    class
        .lab
        .write("export.csv", worksheet("No submission - Assignment is overdue by: 2 days 9 hours"));
    class.lab.write("moodle/Ada_1_assignsubmission_file/lab.zip", upload(false));
    class.lab.write("later/Bo_2_assignsubmission_file/lab.zip", upload(true));
    class.grade(&format!("moodle {FLAGS}"));
    let output = class.grade("later/Bo_2_assignsubmission_file");
    assert_says(&output, &["no grade for Bo_2: the late policy needs the days late"]);
    class.lab.write("export.csv", worksheet("Submitted for grading - 2 days 10 hours late"));
    let output = class.grade("later/Bo_2_assignsubmission_file --roster export.csv");
    assert_says(&output, &["Bo_2 from 10 (not final) to 8: 3 days late", "Allow updating records"]);
}

#[test]
fn blackboard_gets_quotes_and_no_points_for_a_column_of_percentages() {
    let class = Class::new();
    let heading = "Lab 2A [Total Pts: 10 Percentage] |88";
    class.lab.write(
        "export.csv",
        format!("Last Name,First Name,Username,{heading}\nQuill,Ada,aq,Needs Grading\n"),
    );
    class.lab.write("one/Lab 2A_aq_attempt_2026-11-02-21-11-05_lab.zip", upload(false));
    assert_says(&class.grade("one 2A --roster export.csv"), &["does not display a score"]);
    assert!(!class.path(ALL).exists());
    class.lab.write("export.csv", class.lab.read(".roster").replace("Percentage", "Score"));
    class.grade("one --roster export.csv");
    assert!(class.lab.read("gradebook.csv").ends_with("\"Quill\",\"Ada\",\"aq\",\"0\"\r\n"));
}

#[test]
fn a_grade_by_hand_is_listed_once_and_follows_the_platform() {
    let class = Class::graded();
    assert_says(&grade_with(&class, "download", ["10", "9", "8", "EX"]), &["bo_4102 has `9`"]);
    assert!(!grade_with(&class, "download", ["10", "9.0", "8", "EX"]).err.contains("adopted"));
    assert_eq!(class.finals("results"), ["10", "9", "8", ""]);
    assert!(!class.path(CHANGES).exists(), "the platform has these grades");
    grade_with(&class, "download", ["10", "0", "8", ""]);
    assert_eq!(class.lab.columns("results/decisions.csv", &["student"]), ["dov_4104"]);
}

#[test]
fn an_old_export_takes_nothing_back() {
    let class = Class::graded();
    class.lab.write("old.csv", export(LAB, ["10", "0", "8", ""]));
    class.grade(&format!("{BO} --roster old.csv"));
    grade_with(&class, "download", ["7", "10", "8", ""]);
    assert_says(&class.grade("download --roster old.csv"), &["this export is older"]);
    assert_eq!(class.finals("results"), ["7", "10", "8", "0"]);
}

#[test]
fn a_penalty_that_was_waived_by_hand_stays_waived() {
    let class = Class::new();
    grade_with(&class, "download 2A", [""; 4]);
    class.grade("download --roster export.csv --grading late.toml");
    assert_says(
        &grade_with(&class, "download", ["10", "0", "10", ""]),
        &["adopted cyd_4103", "may only have skipped an import"],
    );
    assert_eq!(class.finals("results"), ["10", "0", "10", "0"]);
}

#[test]
fn a_correction_that_is_not_imported_yet_is_no_grade_by_hand() {
    let class = Class::graded();
    grade_with(&class, BO, [""; 4]);
    grade_with(&class, "download", ["10", "0", "8", ""]);
    assert_eq!(class.imported(CHANGES, LAB), ["4102 10"]);
}

#[test]
fn overwrite_affects_only_the_named_students() {
    let class = Class::graded();
    grade_with(&class, DOV, ["A-", "9", "8", "1"]);
    class.grade(&format!("{DOV} --overwrite"));
    assert_eq!(class.imported(ALL, LAB), ["4102 9", "4103 8", "4104 10"]);
    assert_eq!(class.imported(CHANGES, LAB), ["4104 10"]);
}

#[test]
fn a_zero_for_a_missing_submission_is_no_decision() {
    let class = Class::new();
    grade_with(&class, "download 2A", ["", "", "", "0.00"]);
    assert_says(&class.grade(DOV), &["of dov_4104 from 0 to 10"]);
    assert_eq!(class.imported(CHANGES, LAB), ["4104 10"]);

    let class = Class::graded();
    class.grade(DOV);
    for (cell, points) in [("0", "10"), ("10", "10"), ("0", "0")] {
        grade_with(&class, "download", ["", "", "", cell]);
        assert_eq!(class.finals("results")[3], points, "a zero after his import is by hand");
    }
}

#[test]
fn a_grade_by_hand_does_not_replace_a_decision() {
    let class = Class::graded();
    class.decide("results", "student,points\nbo,5\n");
    class.lab.write("new.csv", export(LAB, ["", "6", "", ""]));
    class.assert_stops(
        "results",
        class.grading("download --roster new.csv"),
        &["bo_4102 has `6`", "and 5 by the decision"],
    );
    class.grade("download --roster new.csv --overwrite");
    assert_eq!(class.imported(CHANGES, LAB), ["4102 5"]);
    grade_with(&class, "download --overwrite", ["", "EX", "", ""]);
    grade_with(&class, "download", ["3", "EX", "", ""]);
    assert_eq!(class.finals("results"), ["3", "5", "8", "0"]);
    class.decide("results", &class.lab.read("decisions.csv").replace(",3,", ",4,"));
    assert!(!class.lab.read("scores.csv").contains("platform"), "it has no 4");
}

#[test]
fn the_grades_of_a_wrong_column_leave_with_it() {
    let class = Class::punctual();
    class.lab.write("export.csv", export("Lab 2A (1),Quiz (2)", [",3"; 4]));
    class.grade(&format!("download {FLAGS} --column Quiz"));
    class.grade("download --column 2A");
    assert_eq!(class.finals("results"), ["10", "0", "10", "0"]);
}

#[test]
fn deleting_an_adopted_grade_leaves_the_instructors_row() {
    let class = Class::punctual();
    class.grade(&format!("download {FLAGS}"));
    class.decide("results", "student,adjustment,days_late\ncyd,-2,1\n");
    grade_with(&class, "download", ["10", "0", "7", ""]);
    grade_with(&class, "download", ["10", "0", "5", ""]);
    assert_eq!(class.finals("results")[2], "5");

    let table = class.lab.read("decisions.csv");
    let output = class.decide("results", &table.replace("-2", "-1"));
    assert_says(&output, &["points set to 5 here, and points adjusted by -1"]);
    let own = table.lines().filter(|row| !row.contains("entered")).collect::<Vec<_>>().join("\n");
    assert_says(
        &class.decide("results", &own),
        &["cyd_4103 from 5 to 7", "has lost the grader's row for cyd_4103"],
    );
    assert!(!class.decide("results", "student,points\n").err.contains("has lost"));
}

#[test]
fn a_correction_can_be_imported_without_repeating_an_earlier_one() {
    let class = Class::graded();
    let latest = "results/gradebook-latest.csv";
    class.decide("results", "student,points\nbo,5\n");
    assert!(!class.path(latest).exists(), "the changes have no earlier correction");
    let output = class.decide("results", "student,points\nbo,5\nada,9\n");
    assert_says(&output, &[&format!("also the changes for bo_4102: take {latest}, for ada_4101")]);
    assert_eq!(class.imported(CHANGES, LAB), ["4101 9", "4102 5"]);
    assert_eq!(class.imported(latest, LAB), ["4101 9"]);
}
