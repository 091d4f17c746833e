//! A student gets no row in the gradebook while the grader cannot be sure of the grade.

use std::fs;

use crate::canvas_class::{ALL, Class, FLAGS, LAB, assert_says, export, upload};
use crate::common::zip;
use crate::small_lab::HONEST;

const DAYS: &str = "Lab 2A (1),days_late";

fn other_good_upload() -> Vec<u8> {
    zip(&[("raft/src/lib.rs", format!("{HONEST}// again\n"))])
}

#[test]
fn a_late_upload_needs_its_days_and_zero_is_an_extension() {
    let class = Class::new();
    class.lab.write("export.csv", export(LAB, [""; 4]));
    let output = class.grade(&format!("download {FLAGS}"));
    assert_says(&output, &["no grade for cyd_4103: the late policy needs", "decide results"]);
    assert!(!output.err.contains("ready to import"));
    assert_eq!(class.imported(ALL, LAB), ["4101 10", "4102 0"]);
    assert_eq!(class.finals("results"), ["10", "0", "", "0"]);
    assert!(class.lab.read("cyd_4103/report.md").contains("not final yet"));

    class.grade("download 2B --out second");
    assert_says(&class.run("merge results second --out term"), &["a deadline has no final grade"]);
    class.copy("results", "other");
    assert_says(&class.decide("other", "student,days_late\ncyd,1\n"), &["ready to import"]);
    assert_eq!(class.imported("other/gradebook-changes.csv", LAB), ["4103 9"]);
    assert!(!class.lab.read("../other/cyd_4103/report.md").contains("not final yet"));
    class.lab.write("export.csv", export(DAYS, [",", ",", ",0", ","]));
    class.grade("download --roster export.csv");
    assert_eq!(class.imported(ALL, LAB)[2], "4103 10");
}

#[test]
fn without_a_policy_a_late_upload_has_its_grade() {
    let class = Class::new();
    assert_says(&class.grade("download 2A --roster export.csv"), &["ready to import"]);
    assert_eq!(class.imported(ALL, LAB)[2], "4103 10");
}

#[test]
fn days_late_do_not_count_for_a_punctual_upload_or_for_a_later_one() {
    let class = Class::new();
    class.lab.write("export.csv", export(DAYS, [",1", ",", ",2", ","]));
    let output = class.grade(&format!("download {FLAGS}"));
    assert_says(&output, &["no grade for ada_4101: the roster has days late, but"]);
    assert_eq!(class.imported(ALL, LAB), ["4102 0", "4103 8"]);

    class.lab.write("late/cyd_LATE_4103_900009_lab.zip", other_good_upload());
    for command in ["late/cyd_LATE_4103_900009_lab.zip", "download --roster export.csv"] {
        assert_says(&class.grade(command), &["no grade for cyd_4103: the roster is older"]);
        assert_eq!(class.imported(ALL, LAB), ["4102 0"]);
    }
    class.lab.write("export.csv", export(DAYS, [",", ",", ",3", ","]));
    let output = class.grade("late/cyd_LATE_4103_900009_lab.zip --roster export.csv");
    assert_says(&output, &["no grade for ada_4101"]);
    assert_says(&class.grade("download"), &["ready to import"]);
    assert_eq!(class.imported(ALL, LAB), ["4101 10", "4102 0", "4103 8"]);
}

#[test]
fn a_late_student_of_an_own_roster_needs_a_new_one() {
    let class = Class::new();
    class.lab.write("own/ann.zip", upload(true));
    class.lab.write("own/roster.csv", "file,id,days_late\nann.zip,1,\nbob.zip,2,\n");
    assert_says(
        &class.grade("own 2A --grading late.toml"),
        &["ready to import results/scores.csv"],
    );
    class.lab.write("own/bob.zip", upload(true));
    class.grade("own");
    assert_eq!(class.finals("results"), ["10", ""]);
    class.lab.write("own/roster.csv", "file,id,days_late\nann.zip,1,\nbob.zip,2,1\n");
    class.grade("own");
    assert_eq!(class.finals("results"), ["10", "9"]);
}

#[test]
fn extra_credit_is_exported_and_a_decision_far_above_the_maximum_is_not() {
    let class = Class::graded();
    let output = class.decide("results", "student,points,adjustment\nada,,2\nbo,90,\ncyd,,1e308\n");
    assert_says(&output, &["no grade for bo_4102: a decision gives 90 points, far above"]);
    assert_eq!(class.imported(ALL, LAB), ["4101 12"]);
}

#[test]
fn an_earlier_grade_does_not_stand_in_for_an_upload_that_cannot_be_opened() {
    let class = Class::graded();
    fs::remove_file(class.path("download/ada_4101_900001_lab.zip")).expect("her upload");
    class.lab.write("download/ada_4101_900007_lab.7z", b"7z\xbc\xaf\x27\x1c and more");
    class.grade("download");
    assert_says(&class.run("decide results"), &["no grade for ada_4101: the latest upload"]);
    assert_eq!(class.imported(ALL, LAB), ["4102 0", "4103 8"]);
    class.lab.write("download/ada_4101_900008_lab.zip", upload(true));
    assert_says(&class.grade("download"), &["ready to import"]);
}

#[test]
fn a_regrade_does_not_take_the_download_of_the_next_deadline() {
    let class = Class::graded();
    for name in ["ada_4101", "bo_4102", "cyd_LATE_4103"] {
        class.lab.write(&format!("next/{name}_910001_lab.zip"), upload(true));
    }
    class.assert_stops("results", class.grading("next"), &["download of another deadline"]);
    class.grade("next 2A");
    assert_eq!(class.finals("results")[1], "10");
}

#[test]
fn decided_days_late_do_not_pass_to_a_new_upload_but_an_extension_does() {
    for (days, points) in [(1, ""), (0, "10")] {
        let class = Class::graded();
        class.decide("results", &format!("student,days_late\ncyd,{days}\n"));
        class.grade("download");
        assert_ne!(class.finals("results")[2], "", "it is the same upload");
        class.lab.write("download/cyd_LATE_4103_900009_lab.zip", other_good_upload());
        for _ in 0..2 {
            class.grade("download");
            assert_eq!(class.finals("results")[2], points);
        }
        class.decide("results", "student,days_late,reason\ncyd,1,the same day\n");
        class.grade("download");
        assert_eq!(class.finals("results")[2], "9");
    }
}
