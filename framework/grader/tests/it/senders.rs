//! Points go to a student only by an exact ID or name, and the files of a submission stay together.

use crate::canvas_class::{Class, assert_says, export, upload};
use crate::common::zip;
use crate::small_lab::PANICKING;

fn lines(class: &Class, columns: &[&str]) -> Vec<String> {
    class.lab.columns("results/scores.csv", columns)
}

#[test]
fn a_group_does_not_get_the_upload_of_a_group_with_a_similar_name() {
    let class = Class::new();
    class.lab.write("moodle/T1-12_501_assignsubmission_file/lab.zip", upload(true));
    class.lab.write("moodle/Default group_assignsubmission_file/lab.zip", upload(false));
    let rows = "Participant 1,Ada,T1-12,,10\nParticipant 501,Bo,T11-2,,10\nParticipant 3,Cyd,Default group,,10";
    class
        .lab
        .write("groups.csv", format!("Identifier,Full name,Group,Grade,Maximum grade\n{rows}\n"));
    class.grade("moodle 2A --roster groups.csv");
    assert_eq!(
        lines(&class, &["Full name", "status", "total"]),
        ["Ada graded 10", "Bo no submission 0", "Cyd refused 0"]
    );
}

#[test]
fn a_suggestion_gives_points_when_it_is_confirmed_and_none_when_that_is_corrected() {
    let class = Class::new();
    class.lab.write("d2l/51-8 - Ada Quill - Nov 2, 2026 910 PM/lab.zip", upload(false));
    class.lab.write("d2l/52-8 - Wen Lio - Nov 2, 2026 910 PM/lab.zip", upload(true));
    let grade = |column: &str, [first, second]: [&str; 2]| {
        let head = format!("OrgDefinedId,Last Name,First Name,Lab 2A Points Grade,{column}");
        class.lab.write(
            "d2l.csv",
            format!("{head}\n#1,Quill,Ada,,\n#2,Lio,Wen,,{first}\n#3,Lio,Wen,,{second}\n"),
        );
        let output = class.grade("d2l 2A --roster d2l.csv");
        (
            output,
            class.lab.columns("results/gradebook.csv", &["OrgDefinedId", "Lab 2A Points Grade"]),
        )
    };
    let (output, points) = grade("Email", ["", ""]);
    assert!(output.out.contains("may be this student's; to confirm it"), "{}", output.out);
    assert_says(&output, &["lacks the points of Wen_Lio_52"]);
    assert_eq!(points, ["#1 0"]);
    assert_eq!(grade("file", ["52", ""]).1, ["#1 0", "#2 10"]);
    assert_eq!(
        grade("Email", ["", ""]).1,
        ["#1 0", "#2 10"],
        "the next export keeps the confirmation"
    );
    let (output, points) = grade("file", ["", "52"]);
    assert_says(&output, &["from 10 to none"]);
    assert_eq!(points, ["#1 0", "#3 10"]);
    assert_eq!(lines(&class, &["OrgDefinedId"]).len(), 3, "one line for each student");
}

#[test]
fn the_files_of_a_submission_on_canvas_belong_together() {
    let class = Class::punctual();
    let wrong = zip(&[("raft/src/lib.rs", PANICKING)]);
    class.lab.write("download/ada_4101_900002_logs.7z", b"7z\xbc\xaf\x27\x1c\0\x04");
    class.lab.write("download/ada_4101_900003_kvraft.zip", zip(&[("kvraft/src/lib.rs", "")]));
    class.lab.write("download/cyd_4103_900002_first-try.zip", &wrong);
    class.grade("download 2A");
    assert_eq!(lines(&class, &["status"]), ["graded", "refused", "not graded"]);
    assert!(class.path("results/ada_4101/sources/kvraft").exists());
    class.lab.assert_found("cyd_4103", "not_graded", "`lab.zip` and `first-try.zip`");

    for text in ["download/cyd_4103_900001_lab.zip", "download"] {
        class.grade(text);
        assert_eq!(class.finals("results"), ["10", "0", "10"], "the instructor's choice stays");
    }
    // A later download is unpacked into the same folder.
    class.lab.write("download/ada_4101_900009_lab-1.zip", &wrong);
    for _ in 0..2 {
        class.grade("download");
        assert_eq!(lines(&class, &["status", "total"])[0], "graded 0");
    }
}

#[test]
fn a_file_that_came_by_mail_counts_until_another_is_named() {
    let class = Class::graded();
    class.lab.write("mail/4102.zip", upload(true));
    class.grade("mail/4102.zip");
    assert_says(&class.grade("download"), &["`4102.zip` still counts"]);
    class.decide("results", "student,days_late\nbo,0\n");
    assert_eq!(class.finals("results"), ["10", "10", "8", "0"]);
}

#[test]
fn a_group_on_canvas_may_have_a_number_in_its_name() {
    let class = Class::new();
    class.lab.write("teams/team_12_4101_900001_lab.zip", upload(false));
    class
        .lab
        .write("teams.csv", export("Lab 2A (1),team", [",Team_12", ",Team_12", ",Team_1_2", ","]));
    class.grade("teams 2A --roster teams.csv");
    assert_eq!(
        lines(&class, &["status"]),
        ["refused", "refused", "no submission", "no submission"]
    );
}

#[test]
fn a_table_that_matches_no_upload_stops_the_grading() {
    let class = Class::new();
    for (upload_name, table, says) in [
        (
            "moodle/Ada Quill_7001_assignsubmission_file/lab.zip",
            "First name,Last name,Email address,Lab 2A (Real)\nAda,Quill,a@example.org,-\n"
                .to_owned(),
            ["your own table, whose column `First name`", "Moodle's export"],
        ),
        (
            "classroom/lab-2a-aquill/lab.zip",
            "assignment_name,github_username,roster_identifier\nlab-2a,aquill,1\n".to_owned(),
            ["your own table, whose column `assignment_name`", "a column `file`"],
        ),
        (
            "anonymous/LATE_anon_Xk3bP_900001_lab.zip",
            export("Lab 2A (1)", [""; 4]),
            ["an export of Canvas", "download is anonymous"],
        ),
    ] {
        class.lab.write(upload_name, upload(true));
        class.lab.write("table.csv", table);
        let (download, _) = upload_name.split_once('/').expect("a folder");
        let output = class.grade(&format!("{download} 2A --roster table.csv"));
        assert_says(&output, &says);
        assert!(output.code == 3 && !class.path("results").exists(), "{}", output.err);
    }
}

#[test]
fn an_upload_that_cannot_be_opened_gets_no_row_until_it_is_converted() {
    let class = Class::new();
    class.lab.write("packed/ada_4101_900001_lab.7z", b"7z\xbc\xaf\x27\x1c\0\x04");
    class.lab.write("packed/bo_4102_900001_lab.zip", upload(false));
    class.lab.write("packed/cyd_4103_900001_lab.zip", upload(true));
    class.lab.write("packed.csv", export("Lab 2A (1)", [""; 4]));
    let rows = || {
        class.grade("packed 2A --roster packed.csv");
        let mut rows = class.lab.columns("results/gradebook.csv", &["ID", "Lab 2A (1)"]);
        rows.retain(|row| row.starts_with("41"));
        rows
    };
    assert_eq!(rows(), ["4102 0", "4103 10"]);
    class.lab.write("packed/ada_4101_900001_lab.7z.tar", upload(true));
    assert_eq!(rows(), ["4101 10", "4102 0", "4103 10"]);
}
