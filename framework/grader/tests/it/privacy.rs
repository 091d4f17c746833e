//! The instructor's private data stays out of students' files and out of Git.

use std::process::Command;

use crate::canvas_class::{Class, FLAGS, export};
use crate::common::zip;
use crate::release_files::Release;
use crate::small_lab::Lab;

#[test]
fn git_ignores_every_folder_of_results() {
    let class = Class::graded();
    class.grade("download 2B --roster export.csv --out second");
    class.run("merge results second --out term");
    let git = |args: &[&str]| {
        let output = Command::new("git").args(args).current_dir(&class.lab.folder).output();
        String::from_utf8(output.expect("git runs").stdout).expect("text")
    };
    git(&["init"]);
    let status = git(&["status", "--porcelain"]);
    assert!(status.contains("export.csv"), "{status}");
    assert!(!["results", "second", "term"].iter().any(|it| status.contains(it)), "{status}");
}

/// The files in the students' folders that contain `text`.
fn leaks(lab: &Lab, folder: &str, text: &str) -> Vec<String> {
    let script = r#"cd "$0" && grep -rlF "$1" -- *_41*/"#;
    let mut grep = Command::new("sh");
    let output = grep.args(["-c", script, folder, text]).current_dir(&lab.folder).output();
    let found = String::from_utf8(output.expect("grep runs").stdout).expect("text");
    found.lines().map(str::to_owned).collect()
}

#[test]
fn a_reason_is_only_in_the_tables() {
    let class = Class::graded();
    class.decide("results", "student,adjustment,reason\nada_4101,-1,has a tumour\n");
    assert!(class.lab.read("scores.csv").contains("tumour"));
    assert!(!leaks(&class.lab, "results", "adjusted by -1").is_empty());
    assert_eq!(leaks(&class.lab, "results", "tumour"), [""; 0]);
}

#[test]
fn a_similarity_to_the_reference_is_only_in_the_tables() {
    let class = Class::new();
    let steps =
        "let a = 1; let b = a + 2; let c = b * a; let d = (c - b, [a; 3]); d.0 == 9 && d.1[0] < c";
    let reference = format!("pub fn make() -> bool {{ {steps} }}\n");
    class.lab.write("lab/raft/src/lib.rs", &reference);
    class.lab.write("lab/handout/raft/src/lib.rs", "");
    class.lab.write("download/ada_4101_900001_lab.zip", zip(&[("raft/src/lib.rs", reference)]));
    class.grade(&format!("download {FLAGS}"));
    class.decide("results", "student,adjustment\nada_4101,1\n");
    class.grade("download 2B --roster export.csv --out second");
    class.run("merge results second --out term");
    for folder in ["results", "term"] {
        let column = class.lab.columns(&format!("{folder}/scores.csv"), &["grader_similarity"]);
        assert!(column[0].contains("100 % of raft") && column[2].is_empty(), "{column:?}");
        assert_eq!(leaks(&class.lab, folder, "reference solution"), [""; 0]);
    }
}

#[test]
fn the_next_command_removes_private_facts_from_the_reports_of_0_9_0() {
    let lab = Lab::claiming();
    Release::unpack("0.9.0").copy("grading", &lab.folder.path().join("results"));
    assert!(!leaks(&lab, "results", "missed the demo").is_empty());
    lab.run(&["decide", "results"]);
    assert_eq!(leaks(&lab, "results", "missed the demo"), [""; 0]);
    let logs = leaks(&lab, "results", "reference solution");
    assert!(logs.iter().all(|file| file.ends_with("runs.jsonl")), "{logs:?}");
    let scores = lab.read("scores.csv");
    assert!(scores.contains("missed the demo") && scores.contains("100 % of raft"), "{scores}");
}

#[test]
fn only_its_student_reads_a_comment() {
    let class = Class::new();
    class.lab.write("export.csv", export("Lab 2A (1),team", [",t", ",t", ",", ","]));
    class.grade("download 2A --roster export.csv");
    class.decide("results", "student,comment\nada_4101,<b>See me</b>\n");
    assert_eq!(
        leaks(&class.lab, "results", "See me").iter().filter(|it| !it.starts_with("ada")).count(),
        0
    );
    assert!(class.lab.read("ada_4101/report.html").contains("&lt;b&gt;See me"));
    assert!(!class.lab.read("ada_4101/report.md").contains("has decided"));
    class.grade("download");
    assert!(class.lab.read("ada_4101/report.md").contains("See me"), "a regrade keeps it");
    assert_eq!(class.decide("results", "student,comment\nnobody,hello\n").code, 3);
}

#[test]
fn a_private_column_comment_of_an_earlier_release_stays_private() {
    let lab = Lab::claiming();
    Release::unpack("0.9.0").copy("grading", &lab.folder.path().join("results"));
    for file in ["results/decisions.csv", "results/.decisions.csv"] {
        lab.write(file, "student,adjustment,comment\naquill,-1.5,probably cheats\n");
    }
    for command in ["decide", "decide", "undo"] {
        assert_eq!(lab.run(&[command, "results"]).code, 0);
        assert_eq!(leaks(&lab, "results", "cheats"), [""; 0]);
        assert_eq!(lab.columns("results/decisions.csv", &["private_comment"]), ["probably cheats"]);
    }
}
