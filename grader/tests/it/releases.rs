//! The files and the commands of earlier releases still work. `.ci/releases` grades their references.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::common::{Fixture, GraderOutput, grader, run};
use crate::small_lab::{HONEST, Lab};

const RELEASES: [&str; 3] = ["0.1.0", "0.2.0", "0.3.0"];

fn of_release(release: &str, path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases").join(release).join(path)
}

fn copy(from: &Path, to: &Path) {
    let copied = Command::new("cp").arg("-r").arg(from).arg(to).status();
    assert!(copied.is_ok_and(|status| status.success()), "a copy of {}", from.display());
}

fn merge(results: &Path, out: &Path) -> GraderOutput {
    let mut command = grader();
    command.arg("merge").arg(results).arg("--out").arg(out);
    run(command)
}

#[test]
fn a_merge_of_an_old_grading_has_the_same_scores() {
    for release in RELEASES {
        let folder = tempfile::tempdir().expect("a folder");
        let mut from = of_release(release, "grading");
        let scores = fs::read_to_string(from.join("scores.csv")).expect("the old scores");
        for name in ["once", "twice"] {
            let out = folder.path().join(name);
            let said = merge(&from, &out);
            assert_eq!(said.code, 1, "{release}: bob fails\n{}{}", said.out, said.err);
            assert!(said.out.contains("6/6"), "{release}: his runs are there\n{}", said.out);
            assert_eq!(fs::read_to_string(out.join("scores.csv")).expect("scores"), scores);
            from = out;
        }
    }
}

#[test]
fn a_student_who_is_added_to_an_old_grading_removes_nobody() {
    for release in RELEASES {
        let lab = Lab::claiming();
        copy(&of_release(release, "grading"), &lab.folder.path().join("results"));
        lab.submit("cleo", HONEST);
        let said = lab.grade(&[]);
        let scores = lab.read("scores.csv");
        let expected = ["ann graded 15 15", "bob graded 0 15", "cleo graded 10 10"];
        let lines = lab.columns("results/scores.csv", &["submission", "status", "total", "of"]);
        assert_eq!(lines, expected, "{release}\n{}", said.err);
        assert!(scores.contains("graded with another framework than ann"), "{scores}");
    }
}

#[test]
fn an_old_stress_run_is_merged_and_resumed() {
    for release in RELEASES {
        let fixture = Fixture::new(&["passes"]);
        let said = merge(&of_release(release, "stress"), &fixture.path("merged"));
        assert!(
            said.out.contains("total 60 runs: 60 passed"),
            "{release}\n{}{}",
            said.out,
            said.err
        );

        let log = fs::read_to_string(of_release(release, "stress/runs.jsonl")).expect("the log");
        fs::create_dir(fixture.path("old")).expect("a folder");
        fs::write(fixture.path("old/runs.jsonl"), log.replace("re_election", "passes"))
            .expect("a log");
        for runs in [25, 30] {
            let args = ["--runs", &runs.to_string(), "--out", "old", "--resume"];
            let said = run(fixture.subcommand("stress", &args));
            let total = format!("total {} runs", 40 + runs);
            assert!(said.out.contains(&total), "{release}\n{}{}", said.out, said.err);
            // Release 0.2.0 calls itself 0.1.0, and only later ones have a hash.
            let version = if release == "0.3.0" { "0.3.0 (34293db7)" } else { "0.1.0" };
            let earlier = format!("; with runs of framework {version}, build ");
            assert!(said.out.contains(&earlier), "{}", said.out);
        }
    }
}

#[test]
fn failures_of_a_stress_run_in_format_1_are_counted() {
    let fixture = Fixture::new(&["fails"]);
    let mut log = fs::read_to_string(of_release("0.1.0", "stress/runs.jsonl")).expect("the log");
    for (seed, kind) in [(21, "fail"), (22, "unconfirmed")] {
        let line = serde_json::json!({
            "line": "not_passed", "test": "2A::fails", "seed": seed, "kind": kind, "rule": "C4",
            "event_hash": "0000000000000bad", "signature": "FAIL  rule C4\nexpected #", "kept": null,
        });
        log.push_str(&format!("{line}\n"));
    }
    fs::create_dir(fixture.path("old")).expect("a folder");
    fs::write(fixture.path("old/runs.jsonl"), log).expect("a log");
    let said = merge(&fixture.path("old"), &fixture.path("merged"));
    for text in ["60 passed, 1 failed, 1 inconclusive", "   expected #\n", "--seed 21 --expect 0"] {
        assert!(said.out.contains(text), "`{text}` is not in\n{}{}", said.out, said.err);
    }
    let said = run(fixture.subcommand("replay", &["fails", "--seed", "21", "--results", "old"]));
    assert!(said.out.contains("same    as expected"), "{}{}", said.out, said.err);
}

#[test]
fn an_old_file_of_points_fits_the_tests_of_today() {
    let today = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/grading.toml");
    let today: toml::Table =
        toml::from_str(&fs::read_to_string(today).expect("points")).expect("TOML");
    let mut names = String::new();
    for (name, part) in today["part"].as_table().expect("parts") {
        for test in part["tests"].as_table().expect("tests").keys() {
            names.push_str(&format!("{name}::{test}\n"));
        }
    }
    for release in RELEASES {
        let points = fs::read_to_string(of_release(release, "grading.toml")).expect("points");
        let fixture = Fixture::with_points(&[], &points);
        fs::write(fixture.path("battery.tests"), &names).expect("the list");
        let said = fixture.run(&["2A::initial_election", "--clock", "virtual", "--runs", "1"]);
        // The fake battery does not know the test, so its run is aborted.
        assert!(said.out.contains("total 0 of 4 points"), "{release}\n{}{}", said.out, said.err);
    }
}

#[test]
fn an_edition_is_accepted_with_a_note() {
    let fixture = Fixture::new(&["passes"]);
    for (command, flag) in [("replay", "--seed"), ("stress", "--runs")] {
        let said = run(fixture.subcommand(command, &["passes", flag, "1", "--edition", "2025"]));
        assert_eq!(said.code, 0, "{}", said.err);
        assert!(said.err.contains("note    --edition 2025 has no effect"), "{}", said.err);
    }
}
