//! A grading that ends before it is finished: its output, and what the next grading does with its
//! results.

use std::fs;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use crate::common::run;
use crate::small_lab::{GOOD, Lab};

/// The compiler never finishes this source.
const ENDLESS: &str =
    "#![allow(long_running_const_eval)]\nconst _: () = loop {};\npub fn make() {}\n";

/// Waits until `is_so` returns true. On a timeout it stops the grader, whose compiler would run
/// forever.
fn wait_until(what: &str, grader: &Child, is_so: impl Fn() -> bool) {
    let began = Instant::now();
    while !is_so() {
        if Duration::from_secs(120) < began.elapsed() {
            signal(grader, "-INT");
            panic!("no {what} after two minutes");
        }
        std::thread::sleep(Duration::from_millis(20));
    }
}

fn signal(grader: &Child, name: &str) {
    let status = Command::new("kill").args([name, &grader.id().to_string()]).status();
    assert!(status.expect("kill").success(), "the grader still runs");
}

#[test]
fn a_submission_that_was_not_built_before_ctrl_c_is_not_graded() {
    let lab = Lab::new();
    lab.submit("ann", ENDLESS);
    let mut command = lab.command("submissions", "results", &[]);
    let grader = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("a grader");
    let staged = lab.folder.path().join("results/.new/ann/report.md");
    wait_until("report of ann", &grader, || staged.exists());
    signal(&grader, "-INT");
    let output = grader.wait_with_output().expect("it ends");
    assert_eq!(output.status.code(), Some(130));
    let table = String::from_utf8(output.stdout).expect("text");
    assert!(table.contains("\n  ann         not graded  ? / 10"), "{table}");
    assert!(lab.read("scores.csv").contains("ann,not graded,,,10,10,\"incomplete"));
    assert_eq!(lab.json("summary.json")["submissions"][0]["status"], "not_begun");
    assert!(lab.read("ann/report.md").contains("None of its tests has run yet."));

    lab.submit("ann", GOOD);
    assert_eq!(lab.grade(&[]).code, 1);
    lab.assert_found("ann", "graded", "");
}

#[test]
fn a_grading_under_nohup_outlives_its_terminal() {
    let lab = Lab::new();
    lab.submit("ann", GOOD);
    let command = lab.command("submissions", "results", &[]);
    let mut nohup = Command::new("nohup");
    nohup.arg(command.get_program()).args(command.get_args()).current_dir(lab.folder.path());
    nohup.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let grader = nohup.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("a grader");
    wait_until("folder of results", &grader, || lab.folder.path().join("results").exists());
    signal(&grader, "-HUP");
    assert_eq!(grader.wait_with_output().expect("it ends").status.code(), Some(1));
    lab.assert_found("ann", "graded", "");
}

#[test]
fn the_next_grading_removes_what_a_killed_one_left() {
    let lab = Lab::new();
    lab.submit("ann", ENDLESS);
    lab.write("temporary/foreign", "");
    let temporary = lab.folder.path().join("temporary");
    let names = |folder: &str| -> Vec<String> {
        let entries = fs::read_dir(lab.folder.path().join(folder)).into_iter().flatten().flatten();
        entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect()
    };
    let left = || names("temporary").len() - 1 + count(&names("lab/target/grading"), "lab-grader-");

    let mut command = lab.command("submissions", "results", &[]);
    command.env("TMPDIR", &temporary).stdout(Stdio::null()).stderr(Stdio::null());
    let mut grader = command.spawn().expect("a grader");
    wait_until("build", &grader, || 2 == left());
    signal(&grader, "-KILL");
    grader.wait().expect("its end");
    assert_eq!(left(), 2, "nothing can remove them yet");

    lab.submit("ann", GOOD);
    let mut command = lab.command("submissions", "results", &[]);
    let output = run({
        command.env("TMPDIR", &temporary);
        command
    });
    assert_eq!((output.code, left()), (1, 0), "{}", output.err);
    assert_eq!(names("temporary"), ["foreign"]);
    lab.assert_found("ann", "graded", "");
}

fn count(names: &[String], prefix: &str) -> usize {
    names.iter().filter(|name| name.starts_with(prefix)).count()
}
