//! A student has one line, and no grading silently loses or mixes results.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use crate::common::{GRADER, GraderOutput, run, zip};
use crate::small_lab::{CLAIMING, HONEST, Lab, PANICKING, POINTS};

fn archive(source: &str) -> Vec<u8> {
    zip(&[("raft/src/lib.rs", source)])
}

fn grade(lab: &Lab, path: &str) -> GraderOutput {
    run(lab.command(path, "results", &[]))
}

fn totals(lab: &Lab) -> Vec<String> {
    lab.columns("results/scores.csv", &["submission", "total"])
}

#[test]
fn a_late_student_never_takes_the_line_of_another() {
    let lab = Lab::claiming();
    lab.write("submissions/Wen Lio.zip", archive(HONEST));
    lab.grade(&[]);
    for (file, path, source) in [
        ("submissions/Wen Lio.tar", "submissions/Wen Lio.tar", PANICKING),
        ("submissions/cyd/lab.zip", "submissions/cyd", HONEST),
        ("submissions/dov/lab.zip", "submissions/dov/lab.zip", PANICKING),
        ("mail/first/lab.zip", "mail/first/lab.zip", HONEST),
        ("mail/second/lab.zip", "mail/second/lab.zip", PANICKING),
    ] {
        lab.write(file, archive(source));
        grade(&lab, path);
    }
    let expected = ["Wen_Lio 10", "Wen_Lio-2 0", "cyd 10", "dov 0", "lab 10", "lab-2 0"];
    assert_eq!(totals(&lab), expected);
    assert!(!lab.grade(&[]).err.contains("built"), "each has the same identity in the class");
    assert_eq!(totals(&lab), expected);
}

#[test]
fn a_new_file_replaces_results_with_a_word_and_a_way_back() {
    let lab = Lab::claiming();
    lab.write("submissions/ann.zip", archive(HONEST));
    lab.grade(&[]);
    assert_eq!(lab.run(&["undo", "submissions"]).code, 3, "it has no results");
    std::fs::remove_file(lab.folder.path().join("submissions/ann.zip")).expect("the old file");
    lab.write("submissions/ann.tgz", archive(PANICKING));
    let output = lab.grade(&[]);
    for text in ["` takes the place of `", "ann from 10 to 0", "undo results"] {
        assert!(output.err.contains(text), "`{text}` is not in\n{}", output.err);
    }
    for expected in ["ann 0", "ann 10", "ann 0"] {
        assert_eq!(totals(&lab), [expected]);
        assert_eq!(lab.run(&["undo", "results"]).code, 0);
    }
}

#[test]
fn the_latest_attempt_with_code_counts_unless_another_is_named() {
    let lab = Lab::claiming();
    let name = |minute: u32| format!("Lab_aq_attempt_2026-11-02-21-{minute}-05_lab.zip");
    lab.write(&format!("submissions/{}", name(10)), archive(PANICKING));
    lab.write(&format!("submissions/{}", name(11)), archive(HONEST));
    lab.write(&format!("submissions/{}", name(12)), zip(&[("screenshot.png", "")]));
    lab.write(&format!("old/{}", name(10)), archive(PANICKING));
    lab.grade(&[]);
    assert!(lab.read("aq/report.md").contains(&format!("`{}` counts", name(11))));
    assert!(grade(&lab, "old").err.contains("still counts"));
    assert_eq!(totals(&lab), ["aq 10"]);
    grade(&lab, &format!("submissions/{}", name(10)));
    assert_eq!(totals(&lab), ["aq 0"]);
}

#[test]
fn a_group_is_graded_once_and_each_member_has_a_line() {
    let lab = Lab::claiming();
    lab.write("points.toml", format!("{POINTS}[late]\npercent_off = [50]\n"));
    lab.write("submissions/team.zip", archive(HONEST));
    lab.write(
        "submissions/roster.csv",
        "file,id,days_late,total\nteam.zip,1,0,a\nteam.zip,2,1,b\n",
    );
    let output = lab.grade(&[]);
    assert!(
        output.err.contains("1 of 1\n") && output.err.contains("`roster_total`"),
        "{}",
        output.err
    );
    let lines = || lab.columns("results/scores.csv", &["id", "total", "final", "roster_total"]);
    assert_eq!(lines(), ["1 10 10 a", "2 10 5 b"]);
    lab.write("submissions/team.zip", archive(PANICKING));
    grade(&lab, "submissions/team.zip");
    assert_eq!(lines(), ["1 0 0 a", "2 0 0 b"]);
}

#[test]
fn an_interrupted_grading_after_an_update_keeps_the_old_points() {
    let lab = Lab::claiming();
    ["ann", "bob"].iter().for_each(|name| lab.submit(name, HONEST));
    lab.grade(&[]);
    let hangs = CLAIMING.replace("let fails =", "loop { std::thread::park() }\nlet fails =");
    lab.write("lab/tests/src/lib.rs", hangs);
    let mut command = lab.command("submissions", "results", &[]);
    let mut grader =
        command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("a grader");
    let mut output =
        BufReader::new(grader.stderr.take().expect("a pipe")).lines().map_while(Result::ok);
    assert!(output.any(|line| line.starts_with("changed the lab")));
    Command::new("kill").args(["-INT", &grader.id().to_string()]).status().expect("kill");
    assert!(output.any(|line| line.contains("no result in `results` has changed")));
    assert_eq!(grader.wait().expect("its end").code(), Some(130));
    assert_eq!(totals(&lab), ["ann 10", "bob 10"]);
}

#[test]
fn a_table_with_two_scales_or_frameworks_says_so() {
    let lab = Lab::claiming();
    ["ann", "bob", "cleo"].iter().for_each(|name| lab.submit(name, HONEST));
    assert!(!lab.grade(&[]).err.contains("mixed"));
    lab.write("points.toml", POINTS.replace("= 10\n", "= 6\n"));
    let output = grade(&lab, "submissions/bob");
    let note =
        "graded with another scale of points than ann: 6 points for 2A, not 10 points for 2A";
    assert!(output.err.contains(note) && lab.read("class.html").contains(note), "{}", output.err);
    assert_eq!(lab.columns("results/scores.csv", &["grader_note"]), ["", note, ""]);
    lab.write("lab/tests/src/lib.rs", format!("{CLAIMING}// An update.\n"));
    assert!(grade(&lab, "submissions/bob").err.contains("another framework than ann"));
}

#[test]
fn a_class_can_have_more_students_than_a_process_has_files() {
    let lab = Lab::new();
    (0..200).for_each(|number| lab.write(&format!("submissions/s{number}.zip"), "x"));
    let mut shell = Command::new("sh");
    let script = "ulimit -Sn 100 && exec \"$0\" submissions --out results --grading points.toml";
    shell.args(["-c", script, GRADER]).current_dir(&lab.folder).env("LAB_WORKSPACE", "lab");
    assert_eq!(run(shell).code, 124, "none can be opened");
    assert_eq!(totals(&lab).len(), 200);
}

#[test]
fn a_late_batch_with_a_roster_of_its_own_changes_only_its_lines() {
    let lab = Lab::claiming();
    lab.submit("ann", HONEST);
    lab.write("submissions/roster.csv", "file,id\nann,1\nBob.zip,2\ncleo.zip,3\n");
    lab.grade(&[]);
    // Bob's archive has notes whose name looks like that of a file from Canvas.
    lab.write("late/bob.zip", zip(&[("raft/src/lib.rs", HONEST), ("notes_2026_1102_a.txt", "")]));
    lab.write("late/roster.csv", "file,id\nbob.zip,2\n");
    for path in ["late", "late/bob.zip"] {
        grade(&lab, path);
        assert_eq!(totals(&lab), ["ann 10", "bob 10", "cleo 0"]);
    }
}

#[test]
fn a_converted_upload_stays_the_same_students() {
    let lab = Lab::claiming();
    lab.write("submissions/ann.7z", b"7z\xbc\xaf\x27\x1c\0\x04");
    grade(&lab, "submissions");
    lab.assert_found("ann", "not_graded", "bsdtar");
    lab.write("submissions/ann.7z.tar", zip(&[("raft/src/lib.rs", HONEST)]));
    for path in ["submissions", "submissions/ann.7z.tar"] {
        grade(&lab, path);
        assert_eq!(totals(&lab), ["ann 10"]);
    }
}
