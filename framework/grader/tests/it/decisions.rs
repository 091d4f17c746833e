//! The table of decisions reaches every output, and only the instructor changes it.

use std::fs;

use crate::canvas_class::{ALL, BO, CHANGES, Class, DOV, FLAGS, LAB, assert_says, export};
use crate::class_page::data;

#[test]
fn every_output_has_the_decided_grade() {
    let class = Class::new();
    let mut grading = class.grading(&format!("download {FLAGS}"));
    grading.env("CLASSROOM", "ds").output().expect("a grading");
    let table = "student,points,adjustment,excused,days_late,reason\n\
                 ada,,-3,,,a private matter\n4102,9,,,,\ncyd@,,,,1,\ndov_4104,,,yes,,\n";
    assert_says(
        &class.decide("results", table),
        &["bo_4102 from 0 to 9: a decision", "dov_4104 from none to excused"],
    );
    assert_eq!(class.imported(CHANGES, LAB), ["4101 7", "4102 9", "4103 9", "4104 EX"]);
    for _ in 0..2 {
        assert_eq!(class.finals("results"), ["7", "9", "9", ""]);
        assert_eq!(class.lab.read("decisions.csv"), table);
        let page = data(&class.lab.read("class.html"));
        for (at, (name, points)) in
            [("ada_4101", 7.0), ("bo_4102", 9.0), ("cyd_4103", 9.0)].into_iter().enumerate()
        {
            let json = |file: &str| class.lab.json(&format!("{name}/{file}.json"));
            let all = [
                &json("results")["score"],
                &json("autolab")["scores"]["2A"],
                &json("classroom50")["score"],
                &json("grading")["points_final"],
                &page["submissions"][at]["points"],
                &class.lab.json("summary.json")["submissions"][at]["points_final"],
            ]
            .map(|it| it.as_f64());
            assert_eq!(all, [Some(points); 6], "{name}");
            let report = class.lab.read(&format!("{name}/report.html"));
            assert!(
                report.contains(&format!("Final grade: {points} of 10"))
                    && !report.contains("private"),
                "{report}"
            );
        }
        assert!(
            ["scores.csv", "class.html"]
                .iter()
                .all(|it| class.lab.read(it).contains("a private matter"))
        );
        class.grade("download");
    }
    assert_says(&class.grade(BO), &["the tests now give bo_4102 10 points, but a decision stays"]);
    assert_says(
        &class.decide("results", "student,points\n"),
        &["bo_4102 from 9 to 10: a decision is taken back"],
    );
    assert!(!class.lab.read("ada_4101/report.md").contains("decided"));
}

#[test]
fn a_table_counts_as_spreadsheets_save_it() {
    let class = Class::graded();
    let wide = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
    for table in [
b"Student;Points;Adjustment;Excused;Reason\r\nBO;7,5;;FALSCH;gepr\xfcft\r\n4101.0;;-1;;\r\n;;;;\r\n".to_vec(),
wide("\u{feff}reason\tstudent\tadjustment\tpoints\r\n\"a\nb\"\tbo\t\t7.50\r\n\tada\t−1\t-\r\n"),
"\u{feff}sep=,\nLab 2A\nstudent, points, adjustment, days late\nbo, 7.5\nada,, '-1\nada,,,0\n".into(),
] {
class.lab.write("results/decisions.csv", table);
let output = class.run("decide results");
assert_eq!(class.finals("results"), ["9", "7.5", "8", "0"], "{}", output.err);
class.run("undo results");
assert_eq!(class.finals("results"), ["10", "0", "8", "0"]);
}
}

#[test]
fn a_mistake_in_the_table_stops_each_command() {
    let class = Class::graded();
    for (rows, why) in [
        ("bob,9", "decisions.csv:2  `bob` names no single student"),
        ("bo,nine", "`nine` in `points` is not a number"),
        ("bo,+2", "belongs in `adjustment`"),
        ("bo,,maybe", "neither yes nor no"),
        ("bo,9,yes", "only one of"),
        ("bo,9,,late, but ill", "has no heading"),
        ("bo,9\n4102,8", "points set to 8 here, and points set to 9 in line 2"),
    ] {
        class
            .lab
            .write("results/decisions.csv", format!("student,points,excused,reason\n{rows}\n"));
        for command in [class.command("decide results"), class.grading(DOV)] {
            class.assert_stops("results", command, &[why]);
        }
    }
}

#[test]
fn no_command_loses_an_edit_of_the_decisions() {
    let class = Class::graded();
    class.lab.write("results/decisions.csv", "student,points,ticket\nbo,9,T-17\n");
    for text in ["undo results", "merge results --out other"] {
        class.assert_stops("results", class.command(text), &["edits that do not count yet"]);
    }
    class.lab.write("new.csv", export(LAB, ["4", "", "", ""]));
    assert_says(
        &class.grade("download --roster new.csv"),
        &["the column `ticket` of decisions.csv decides nothing"],
    );
    fs::remove_file(class.path("results/decisions.csv")).expect("the table");
    class.lab.write("results/decisions.xlsx", "PK");
    assert_says(&class.run("decide results"), &["`decisions.xlsx` decides nothing"]);
    assert_eq!(
        class.lab.columns("results/decisions.csv", &["student", "points", "ticket"]),
        ["bo 9 T-17", "ada_4101 4 "]
    );
    assert!(class.run("history results").out.contains("bo_4102 from 0 to 9: a decision"));
}

#[test]
fn an_edit_of_another_table_is_named_and_kept() {
    for has_copies in [true, false] {
        let class = Class::graded();
        if !has_copies {
            fs::remove_dir_all(class.path("results/.written")).expect("as in an earlier release");
        }
        let scores = class.lab.read("scores.csv").replace("refused,0,0", "refused,0,9");
        class.lab.write("results/scores.csv", &scores);
        class.lab.write(ALL, class.lab.read("gradebook.csv").replace("DS,8", "DS,9"));
        assert_says(&class.run("merge results"), &["in the rows of `bo_4102`; a merge reads only"]);
        assert_says(
            &class.grade(DOV),
            &["in the rows of `bo_4102`;", "in the rows of `cyd", ".previous/2"],
        );
        assert_eq!(class.lab.read(".previous/2/scores.csv"), scores);

        class
            .lab
            .write(ALL, class.lab.read("gradebook.csv").replace(',', ";").replace("10.00", "10"));
        assert!(!class.grade(BO).err.contains("to do"), "a spreadsheet has only saved it");
    }
}

#[test]
fn a_dropped_student_does_not_come_back() {
    let class = Class::graded();
    class.decide("results", "student,dropped\nbo,x\n");
    fs::remove_dir_all(class.path("results/bo_4102")).expect("his results");
    assert_eq!(class.grade("download").code, 0, "his refusal does not count");
    assert_eq!(class.finals("results"), ["10", "8", "0"]);
    assert_eq!(class.imported(ALL, LAB), ["4101 10", "4103 8"]);
}

#[test]
fn a_folder_of_submissions_may_have_the_name_of_the_command() {
    let class = Class::new();
    class.copy("late", "decide");
    assert_eq!(class.grade("decide 2A").code, 0);
}

#[test]
fn a_namesake_takes_no_decision_back() {
    let class = Class::graded();
    class.decide("results", "student,points\nbo,9\n");
    class.lab.write("new.csv", export(LAB, [""; 4]) + "bo,4109,bo2@,DS,\n");
    class.assert_stops(
        "results",
        class.grading("download --roster new.csv"),
        &["`bo` names no single student"],
    );
    class.decide("results", "student,points\nbo_4102,9\n");
    class.grade("download --roster new.csv");
    assert_eq!(class.finals("results"), ["10", "9", "0", "8", "0"]);
}
