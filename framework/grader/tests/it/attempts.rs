//! An attempt that the instructor has chosen stays chosen, and partners are graded on the same
//! upload.

use std::fs;

use crate::canvas_class::{Class, FLAGS, assert_says, export, failing_upload, upload};

const FIRST: &str = "ada_4101_900001_lab.zip";

#[test]
fn the_column_file_chooses_an_attempt() {
    let class = Class::new();
    let name = |day: u32| format!("Lab_aq_attempt_2026-11-0{day}-21-10-05_lab.zip");
    class.lab.write(&format!("all/{}", name(2)), upload(true));
    class.lab.write(&format!("all/{}", name(5)), failing_upload());
    class
        .lab
        .write("export.csv", format!("Last Name,First Name,Username,file\nQ,Ada,aq,{}\n", name(2)));
    assert_says(&class.grade("all 2A --roster export.csv"), &["counts as you have chosen"]);
    assert_eq!(class.finals("results"), ["10"]);
}

#[test]
fn a_named_attempt_stays_until_a_newer_one_arrives() {
    let class = Class::graded();
    class.copy("download", "newer");
    fs::remove_file(class.path("newer").join(FIRST)).expect("her first upload");
    class.lab.write("newer/ada_4101_900005_lab.zip", failing_upload());
    for (text, points) in [
        ("newer", "0"),
        (&format!("download/{FIRST}"), "10"),
        ("newer", "10"),
        ("download", "10"),
        ("newer", "10"),
    ] {
        class.grade(text);
        assert_eq!(class.finals("results")[0], points, "{text}");
    }
    class.lab.write("newest/ada_4101_900009_lab.zip", failing_upload());
    assert_says(&class.grade("newest"), &["ada_4101 from 10 to 0: a decision is taken back"]);
}

#[test]
fn an_attempt_in_the_table_stays_for_good() {
    let class = Class::graded();
    class.decide("results", &format!("student,attempt\nada,{FIRST}\n"));
    class.lab.write("newer/ada_4101_900005_lab.zip", failing_upload());
    assert_says(&class.grade("newer"), &["counts as you have chosen"]);
    assert_eq!(class.finals("results")[0], "10");
    class.assert_stops(
        "results",
        class.grading("newer/ada_4101_900005_lab.zip"),
        &[FIRST, "900005"],
    );
    assert_says(
        &class.decide("results", "student,attempt\nada,other.zip\n"),
        &["no grade for ada_4101: the attempt `other.zip` is not graded yet"],
    );
    class.assert_stops("results", class.grading("download"), &["neither in the download nor"]);
}

/// Ada and Bo are partners, and so are Cyd and Dov. Bo has sent an archive without code.
fn teams() -> Class {
    let class = Class::new();
    class
        .lab
        .write("export.csv", export("Lab 2A (1),team,days_late", [",a,", ",a,", ",b,2", ",b,"]));
    class
}

#[test]
fn a_note_displaces_no_upload_and_partners_are_equally_late() {
    let class = teams();
    class.lab.write("download/dov_4104_900002_partner.txt", "Cyd has our lab.");
    let output = class.grade(&format!("download {FLAGS}"));
    assert!(
        !output.err.contains("no roster says") && !output.err.contains("different grades"),
        "{}",
        output.err
    );
    class.lab.write("note/ada_4101_900007_note.zip", upload(false));
    for text in ["download/bo_4102_900001_lab.zip", "note", "download"] {
        assert!(class.grade(text).code <= 1, "{text}");
        assert_eq!(class.finals("results"), ["10", "10", "8", "8"], "{text}");
    }
    class.lab.write("damaged/cyd_4103_900008_lab.zip", &upload(true)[..40]);
    assert_says(&class.grade("damaged"), &["`cyd_4103_900008_lab.zip` has no sources"]);
    assert!(!output.err.contains(&format!("`{FIRST}` has no sources")), "{}", output.err);
    assert_says(
        &class.decide("results", "student,days_late\ndov,0\n"),
        &["different grades: cyd_4103 8, dov_4104 10"],
    );
}

#[test]
fn two_uploads_of_a_team_need_a_choice_unless_they_have_the_same_code() {
    for is_typed in [true, false] {
        let class = teams();
        class.lab.write("download/bo_4102_900001_lab.zip", failing_upload());
        class.lab.write("download/dov_4104_900002_lab.zip", upload(true));
        let all = format!("download {FLAGS}");
        class.assert_stops("results", class.grading(&all), &[FIRST, "bo_4102_900001_lab.zip"]);
        if is_typed {
            class.lab.write("results/decisions.csv", format!("student,attempt\nbo,{FIRST}\n"));
        } else {
            class.grade(&format!("download/{FIRST} {FLAGS}"));
        }
        for _ in 0..2 {
            let output = class.grade(&all);
            assert_eq!(
                (output.code, class.finals("results").join(" ")),
                (0, "10 10 8 8".to_owned()),
                "{}",
                output.err
            );
        }
    }
}
