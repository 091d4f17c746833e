//! The grader reads only the tables that are meant for it, up to its limits.

use crate::canvas_class::{ALL, Class, FLAGS, LAB, assert_says, export, upload};

#[test]
fn an_export_counts_among_the_submissions_but_not_next_to_a_single_one() {
    let class = Class::new();
    class.lab.write("mail/4101.zip", upload(true));
    class.lab.write("mail/grades.csv", export(LAB, [""; 4]));
    class.grade("mail/4101.zip 2A");
    assert!(!class.path("results/.roster").exists());
    let output = class.grade("mail 2A --out class");
    assert!(class.path("class/.roster").exists(), "{}", output.err);
}

#[test]
fn a_table_beyond_a_limit_is_refused() {
    let class = Class::graded();
    let rows = |count: usize| (0..count).map(|at| format!("s{at},\n")).collect::<String>();
    for (text, limit) in [
        (format!("student,points\n{}", rows(50_001)), "at most 50000 rows"),
        (format!("student{}\n", ",x".repeat(5_000)), "at most 5000 columns"),
        (format!("student\n{}", "x".repeat(16 << 20)), "at most 16 MiB"),
    ] {
        class.lab.write("large.csv", &text);
        class.assert_stops("results", class.grading("download --roster large.csv"), &[limit]);
        class.lab.write("results/decisions.csv", &text);
        assert_says(&class.run("decide results"), &[limit]);
    }
    let padded = format!("student,points{}\nbo,5\n{}", ",".repeat(6_000), ",,\n".repeat(60_000));
    class.decide("results", &padded);
    assert_eq!(class.finals("results")[1], "5", "empty rows and columns do not count");
}

#[test]
fn a_canvas_export_without_its_names_is_refused() {
    let class = Class::graded();
    class.lab.write("cut.csv", format!("ID,SIS Login ID,{LAB}\n4101,ada,\n"));
    let grading = class.grading("download --roster cut.csv");
    class.assert_stops("results", grading, &["lacks the column `Student`"]);
}

#[test]
fn the_cells_of_a_roster_stay_text_and_its_logins_stay_logins() {
    let class = Class::new();
    let rows = "Ada\u{1b}[2J\u{202e},4101,+pia,\nBo,4102,=cmd|x,\n";
    class.lab.write("export.csv", format!("Student,ID,SIS Login ID,{LAB}\n{rows}"));
    class.grade(&format!("download {FLAGS}"));
    assert!(!class.lab.read("scores.csv").contains(['\u{1b}', '\u{202e}']));
    assert_eq!(class.lab.columns(ALL, &["SIS Login ID"]), ["+pia", "'=cmd|x"]);
}
