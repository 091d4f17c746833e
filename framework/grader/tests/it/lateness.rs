//! The late penalty belongs to the upload that is graded, and the tables show every late upload.

use crate::canvas_class::{Class, FLAGS, assert_says, points, upload};
use crate::common::zip;
use crate::small_lab::HONEST;

fn with_policy(more: &str) -> Class {
    let class = Class::new();
    class.lab.write("late.toml", format!("{}[late]\npercent_off = [10, 20]\n{more}\n", points(10)));
    class
}

fn lateness(class: &Class) -> Vec<String> {
    class.lab.columns("results/scores.csv", &["final", "grader_lateness"])
}

/// Writes a Moodle export, with a status and the time of an upload for each student.
fn moodle(class: &Class, students: &[(&str, &str)]) {
    let mut text =
        "Identifier,Full name,Status,Grade,Maximum grade,Last modified (submission)\n".to_owned();
    for (number, (status, time)) in (1..).zip(students) {
        text += &format!("Participant {number},Kit,{status},,10,{time}\n");
        class
            .lab
            .write(&format!("moodle/Kit_{number}_assignsubmission_file/lab.zip"), upload(true));
    }
    class.lab.write("export.csv", text);
}

#[test]
fn a_grace_period_costs_nothing_and_a_draft_is_named() {
    let class = with_policy("grace_minutes = 15");
    moodle(
        &class,
        &["Submitted - 15 mins late", "Submitted - 15 mins 1 sec late", "Draft (not submitted)"]
            .map(|it| (it, "Monday")),
    );
    assert_says(&class.grade(&format!("moodle {FLAGS}")), &["Kit_3 is a draft"]);
    assert_eq!(lateness(&class), ["10 late, without a penalty", "9 1 day late", "10 a draft"]);
}

#[test]
fn a_deadline_counts_for_the_time_of_the_attempt_with_code() {
    for deadline in ["\"2026-11-02 23:59\"", "2026-11-02T23:59:59", "2026-11-02 23:59"] {
        let class = with_policy(&format!("deadline = {deadline}"));
        for (user, time, has_code) in
            [("a", "02-23-59-30", true), ("a", "04-09-00-00", false), ("b", "09-09-00-00", true)]
        {
            class
                .lab
                .write(&format!("all/Lab_{user}_attempt_2026-11-{time}_lab.zip"), upload(has_code));
        }
        class.grade("all 2A --grading late.toml");
        assert_eq!(
            lateness(&class),
            ["10 2026-11-02 23:59:30", "8 2026-11-09 09:00:00, 7 days late"]
        );
    }
    let class = with_policy("deadline = \"Monday\"");
    class.assert_stops(
        "results",
        class.grading("download --grading late.toml"),
        &["not a local time"],
    );
}

#[test]
fn the_tables_mark_every_late_upload() {
    let class = Class::new();
    (10..22).for_each(|id| {
        class.lab.write(&format!("many/pat_LATE_50{id}_9200{id}_lab.zip"), upload(false))
    });
    let output = class.grade("many 2A");
    for table in [output.out, class.lab.read("scores.csv"), class.lab.read("class.html")] {
        assert_eq!(table.matches("marked late").count(), 12, "{table}");
    }
}

#[test]
fn old_code_does_not_pay_for_a_new_upload_on_gradescope() {
    let class = Class::new();
    let export = |row: &str| {
        class.lab.write(
            "export.csv",
            format!(
                "Name,SID,Total Score,Submission ID,Lateness (H:M:S)\nAda,1,,{row}\nBo,2,,302,00:00:00\n"
            ),
        )
    };
    (301..303)
        .for_each(|it| class.lab.write(&format!("all/submission_{it}/lab.zip"), upload(true)));
    let text = format!("all {FLAGS}");
    for _ in 0..2 {
        export("777,58:01:00");
        class.assert_stops(
            "results",
            class.grading(&text),
            &["older than the export", "Ada: the export names upload 777"],
        );
        export("301,00:00:00");
        class.grade(&text);
    }
    export("777,58:01:00");
    class.decide("results", "student,days_late\nAda,0\n");
    assert_eq!(class.grade(&text).code, 0);
    assert_eq!(class.finals("results"), ["10", "10"]);
}

#[test]
fn old_code_does_not_pay_for_a_new_upload_on_moodle() {
    let class = Class::new();
    let text = format!("moodle {FLAGS}");
    moodle(&class, &[("Submitted", "Monday")]);
    class.grade(&text);
    moodle(&class, &[("Submitted - 2 days late", "Thursday")]);
    class.assert_stops("results", class.grading(&text), &["`Thursday`", "`Monday`"]);

    let new_code = zip(&[("raft/src/lib.rs", format!("{HONEST}// More.\n"))]);
    class.lab.write("moodle/Kit_1_assignsubmission_file/lab.zip", &new_code);
    class.grade("moodle");
    class.grade(&text);
    assert_eq!(class.finals("results"), ["8"], "the export may come after its download");
    moodle(&class, &[("Submitted", "Monday")]);
    class.lab.write("moodle/Kit_1_assignsubmission_file/lab.zip", new_code);
    class.assert_stops("results", class.grading(&text), &["the code is that of `Thursday`"]);
}

const GRADESCOPE: &str = "Name,SID,Total Score,Submission ID,Lateness (H:M:S),team";

#[test]
fn an_activated_submission_counts_with_its_own_lateness() {
    let class = Class::new();
    class.lab.write("later/submission_777/lab.zip", upload(true));
    class.lab.write("later/submission_302/lab.zip", upload(false));
    class.lab.write("earlier/submission_301/lab.zip", upload(false));
    class.lab.write("export.csv", format!("{GRADESCOPE}\nAda,1,,777,58:01:00\nBo,2,,302,\n"));
    class.grade(&format!("later {FLAGS}"));
    assert_eq!(lateness(&class)[0], "8 3 days late");

    class.lab.write("export.csv", format!("{GRADESCOPE}\nAda,1,,301,00:00:00\nBo,2,,302,\n"));
    class.assert_stops(
        "results",
        class.grading(&format!("later {FLAGS}")),
        &["Ada: the export names upload 301"],
    );
    assert_says(&class.grade(&format!("earlier {FLAGS}")), &["Ada from 8 to 0"]);

    class.lab.write("new.csv", format!("{GRADESCOPE}\nAda,1,,777,58:01:00\nBo,2,,302,\n"));
    class.grade("later --roster new.csv");
    class.lab.write("earlier/submission_302/lab.zip", upload(false));
    class.assert_stops("results", class.grading(&format!("earlier {FLAGS}")), &["still counts"]);
}

#[test]
fn a_partners_note_does_not_date_the_teams_code() {
    let class = Class::new();
    for (number, has_code) in [(301, false), (302, true), (303, false)] {
        class.lab.write(&format!("all/submission_{number}/lab.zip"), upload(has_code));
    }
    let rows = "Ada,1,,301,00:00:00,t\nBo,2,,302,05:00:00,t\nCyd,3,,303,58:00:00,t";
    class.lab.write("export.csv", format!("{GRADESCOPE}\n{rows}\n"));
    class.grade(&format!("all {FLAGS}"));
    assert_eq!(lateness(&class), ["9 1 day late"; 3]);
}

#[test]
fn a_mailed_file_does_not_pay_for_a_later_upload() {
    let class = Class::new();
    class.lab.write("mail/20261.zip", upload(true));
    class.lab.write("export.csv", format!("{GRADESCOPE}\nAda,20261,,,\n"));
    class.grade(&format!("mail {FLAGS}"));
    class.lab.write("all/submission_301/lab.zip", upload(false));
    class.lab.write("all/submission_302/lab.zip", upload(false));
    class.lab.write("export.csv", format!("{GRADESCOPE}\nAda,20261,,301,58:00:00\nBo,2,,302,\n"));
    class.grade(&format!("all {FLAGS}"));
    class.grade(&format!("all {FLAGS}"));
    assert_eq!(class.finals("results")[0], "", "nothing says how late the mail was");
    assert!(!class.lab.read("scores.csv").contains("3 days late"));
}

#[test]
fn a_whole_day_on_moodle_hides_the_minutes_after_it() {
    let class = Class::new();
    moodle(
        &class,
        &["Submitted - 23 hours 59 mins late", "Submitted - 1 day late"].map(|it| (it, "Monday")),
    );
    class.grade(&format!("moodle {FLAGS}"));
    assert_eq!(lateness(&class), ["9 1 day late", "8 2 days late"]);
}

#[test]
fn notes_name_only_the_late_uploads_that_cost_nothing() {
    let class = Class::new();
    class.lab.write("download/dov_LATE_4104_900003_lab.zip", upload(true));
    let output = class.grade("download 2A --grading late.toml");
    assert_says(&output, &["no grade for cyd_4103, dov_4104"]);
    class.decide("results", "student,days_late\ndov_4104,2\ncyd_4103,0\n");
    let output = class.grade("download").err;
    assert!(!output.contains("no grade for") && !output.contains("no late policy"), "{output}");

    let note = "cyd_4103, dov_4104 handed in late, but these results have no late policy";
    assert_says(&class.grade("download 2B --out second"), &[note]);
    assert_says(&class.run("merge results second"), &[&format!("2B: {note}")]);
}

#[test]
fn a_punctual_copy_of_the_teams_code_stays_punctual() {
    let class = Class::new();
    moodle(&class, &[("Submitted - 3 hours late", "Tuesday,t"), ("Submitted", "Monday,t")]);
    let export = std::fs::read_to_string(class.path("export.csv")).expect("the worksheet");
    class.lab.write("export.csv", export.replacen('\n', ",team\n", 1));
    class.grade(&format!("moodle {FLAGS}"));
    assert_eq!(class.finals("results"), ["9", "10"]);
}

#[test]
fn a_partner_does_not_pay_for_an_upload_that_does_not_count() {
    let class = Class::new();
    class.lab.write("all/Ada_1_assignsubmission_file/lab.zip", upload(true));
    for row in ["Submitted,Monday", "Submitted - 3 hours late,Tuesday"] {
        let headings =
            "Identifier,Full name,Grade,Maximum grade,team,Status,Last modified (submission)";
        class.lab.write(
            "export.csv",
            format!("{headings}\nP 1,Ada,,10,t,{row}\nP 2,Bo,,10,t,No submission,-\n"),
        );
        assert_eq!(class.grade(&format!("all {FLAGS}")).code, 0);
        class.decide("results", "student,days_late\nAda,0\n");
    }
    assert_eq!(class.finals("results"), ["10", "10"]);
}
