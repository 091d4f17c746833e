//! The files that earlier releases have written still open.

use std::fs;
use std::path::Path;

use crate::canvas_class::Class;
use crate::common::{Fixture, GraderOutput, grader, run, zip};
use crate::release_files::Release;
use crate::small_lab::{HONEST, Lab, POINTS};

const RELEASES: [&str; 8] =
    ["0.1.0", "0.2.0", "0.3.0", "0.3.1", "0.6.0", "0.7.0", "0.8.0", "0.9.0"];
/// The releases whose stored gradings have only `ann` and `bob`. Later ones have a class on Canvas.
const WITHOUT_ROSTER: [&str; 3] = ["0.1.0", "0.2.0", "0.3.0"];

fn merge(results: &Path, out: &Path) -> GraderOutput {
    let mut command = grader();
    command.arg("merge").arg(results).arg("--out").arg(out);
    run(command)
}

#[test]
fn a_merge_of_an_old_grading_has_the_same_scores() {
    for release in WITHOUT_ROSTER {
        let folder = tempfile::tempdir().expect("a folder");
        let files = Release::unpack(release);
        let mut from = files.path("grading");
        let scores = fs::read_to_string(from.join("scores.csv")).expect("the old scores");
        for name in ["once", "twice"] {
            let out = folder.path().join(name);
            let output = merge(&from, &out);
            assert_eq!(output.code, 1, "{release}: bob fails\n{}{}", output.out, output.err);
            assert!(output.out.contains("6/6"), "{release}: his runs are there\n{}", output.out);
            assert_eq!(fs::read_to_string(out.join("scores.csv")).expect("scores"), scores);
            from = out;
        }
    }
}

#[test]
fn a_student_who_is_added_to_an_old_grading_removes_nobody() {
    for release in WITHOUT_ROSTER {
        let lab = Lab::claiming();
        Release::unpack(release).copy("grading", &lab.folder.path().join("results"));
        lab.submit("cleo", HONEST);
        let output = lab.grade(&[]);
        let scores = lab.read("scores.csv");
        let expected = ["ann graded 15 15", "bob graded 0 15", "cleo graded 10 10"];
        let lines = lab.columns("results/scores.csv", &["submission", "status", "total", "of"]);
        assert_eq!(lines, expected, "{release}\n{}", output.err);
        assert!(scores.contains("graded with another framework than ann"), "{scores}");
    }
}

/// A lab whose folder of results is the stored grading of `release`.
fn lab_with(release: &str) -> Lab {
    let lab = Lab::claiming();
    Release::unpack(release).copy("grading", &lab.folder.path().join("results"));
    lab
}

/// Checks that each line of `new` begins with that of `old`. A later release may add columns at the
/// end.
#[track_caller]
fn assert_extends(new: &str, old: &str) {
    assert_eq!(new.lines().count(), old.lines().count(), "{new}");
    for (new, old) in new.lines().zip(old.lines()) {
        assert!(format!("{new},").starts_with(&format!("{old},")), "{new}\n{old}");
    }
}

fn final_points(lab: &Lab, folder: &str) -> Vec<String> {
    lab.columns(&format!("{folder}/scores.csv"), &["final"])
}

#[test]
fn an_old_class_is_merged_and_its_last_grading_is_undone() {
    for release in ["0.3.1", "0.4.0"] {
        let lab = lab_with(release);
        let scores = lab.read("scores.csv");
        lab.run(&["merge", "results", "--out", "copy"]);
        assert_extends(&lab.read("../copy/scores.csv"), &scores);
        let imported = |file: &str| lab.columns(file, &["ID", "Lab 2A (3301)"]).split_off(1);
        assert_eq!(imported("copy/gradebook.csv"), ["4101 15", "4102 15", "4103 12"], "{release}");
        assert!(lab.run(&["history", "results"]).out.contains("ostrombo_4102"), "{release}");

        let output = lab.run(&["undo", "results"]);
        assert!(output.err.contains("the points of ostrombo_4102 from 15 to 0"), "{}", output.err);
        assert_eq!(final_points(&lab, "results"), ["0", "0", "0", "15", "12"], "{release}");
        assert_eq!(imported("results/gradebook-changes.csv"), ["4102 0"], "{release}");
        lab.run(&["undo", "results"]);
        assert_eq!(final_points(&lab, "results"), ["0", "15", "0", "15", "12"], "{release}");
    }
}

#[test]
fn a_ledger_of_0_6_0_keeps_its_scores_its_history_and_its_settings() {
    let lab = lab_with("0.6.0");
    let scores = lab.read("scores.csv");
    lab.run(&["merge", "results", "--out", "copy"]);
    assert_extends(&lab.read("../copy/scores.csv"), &scores);
    let history = lab.run(&["history", "results"]).out;
    for text in ["the points of perrindov_4105 from none to 15", "/course/late.toml"] {
        assert!(history.contains(text), "`{text}` is not in\n{history}");
    }

    lab.run(&["undo", "results"]);
    assert_eq!(final_points(&lab, "results"), ["0", "0", "15", "12"], "without the late student");
    lab.run(&["undo", "results"]);
    assert_eq!(final_points(&lab, "results"), ["0", "15", "15", "12"]);
}

#[test]
fn a_term_of_0_6_0_keeps_its_deadlines_when_one_is_corrected() {
    let lab = lab_with("0.6.0");
    Release::unpack("0.6.0").copy("term", &lab.folder.path().join("term"));
    Release::unpack("0.6.0").copy("grading", &lab.folder.path().join("2A"));
    let totals = || lab.columns("term/gradebook.csv", &["ID", "Raft total (3303)"]).split_off(1);
    let output = lab.run(&["merge", "2A", "--out", "term", "--no-scale"]);
    // The export has a manually entered grade and an excused student. Release 0.6.0 ignored both in
    // the total.
    for change in ["ostrombo_4102 from 30 to 39", "perrindov_4105 from 45 to 30"] {
        assert!(output.err.contains(change), "{}", output.err);
    }
    assert_eq!(totals(), ["4101 45", "4102 39", "4103 42", "4105 30"]);
    lab.write("term/decisions.csv", "student\n");
    lab.run(&["decide", "term"]);
    assert_eq!(final_points(&lab, "term"), ["30", "45", "45", "42"]);

    lab.run(&["undo", "2A"]);
    let output = lab.run(&["merge", "2A", "--out", "term"]);
    assert_eq!(final_points(&lab, "term"), ["30", "30", "45", "42"], "{}", output.err);
}

#[test]
fn the_decisions_of_0_7_0_outlast_a_merge_with_an_older_copy() {
    let lab = lab_with("0.7.0");
    Release::unpack("0.7.0").copy("assistant", &lab.folder.path().join("assistant"));
    let output = lab.run(&["merge", "assistant", "--out", "results"]);
    assert!(
        output.code == 1 && !output.err.contains("has lost") && !output.err.contains("adopted"),
        "{}",
        output.err
    );
    assert_eq!(final_points(&lab, "results"), ["9", "", "15", "15"]);
    lab.write("results/decisions.csv", "student\n");
    lab.run(&["decide", "results"]);
    assert_eq!(
        final_points(&lab, "results"),
        ["0", "0", "15", "12"],
        "its export has counted once"
    );
}

#[test]
fn the_applied_decisions_of_0_7_0_are_merged_and_undone() {
    let lab = Lab::claiming();
    Release::unpack("0.7.0").copy("decided", &lab.folder.path().join("results"));
    let scores = lab.read("scores.csv");
    lab.run(&["merge", "results", "--out", "copy"]);
    assert_extends(&lab.read("../copy/scores.csv"), &scores);
    let history = lab.run(&["history", "results"]).out;
    assert!(history.contains("the points of quillada_4101 from 15 to 13.5"), "{history}");

    lab.run(&["undo", "results"]);
    assert_eq!(final_points(&lab, "results"), ["9", "15", "15", "12"], "without the adjustment");
    lab.run(&["undo", "results"]);
    assert_eq!(final_points(&lab, "results"), ["9", "15", "13.5", "12"]);
}

#[test]
fn a_term_of_0_7_0_keeps_its_bonus_and_its_excuse_when_a_deadline_is_corrected() {
    let lab = Lab::claiming();
    Release::unpack("0.7.0").copy("term", &lab.folder.path().join("term"));
    Release::unpack("0.7.0").copy("decided", &lab.folder.path().join("2A"));
    let totals = || lab.columns("term/scores.csv", &["final", "of"]);
    let output = lab.run(&["merge", "2A", "--out", "term"]);
    assert_eq!(totals(), ["39 45", "15 15", "43.5 45", "43 45"], "{}", output.err);

    lab.run(&["undo", "2A"]);
    let output = lab.run(&["merge", "2A", "--out", "term"]);
    assert_eq!(totals(), ["39 45", "15 15", "45 45", "43 45"], "{}", output.err);
}

#[test]
fn a_class_of_0_8_0_keeps_its_scaled_grades_and_its_adjustment_is_undone() {
    let lab = lab_with("0.8.0");
    let imported = |file: &str| lab.columns(file, &["ID", "Elections (51)"]).split_off(1);
    lab.run(&["merge", "results", "--out", "copy"]);
    assert_extends(&lab.read("../copy/scores.csv"), &lab.read("scores.csv"));
    assert_eq!(imported("copy/gradebook.csv"), ["4101 90", "4102 0", "4103 80"]);
    let history = lab.run(&["history", "results"]).out;
    assert!(history.contains("the points of quillada_4101 from 15 to 13.5"), "{history}");

    // The fixture leaves out this large file. `undo` only moves it.
    lab.write("results/.previous/2/feedback.zip", "");
    lab.run(&["undo", "results"]);
    assert_eq!(imported("results/gradebook.csv"), ["4101 100", "4102 0", "4103 80"]);
}

#[test]
fn a_scaled_column_of_0_8_0_keeps_its_scale_and_its_manual_grade() {
    let lab = Lab::claiming();
    Release::unpack("0.8.0").copy("scaled", &lab.folder.path().join("results"));
    let imported = |file: &str| lab.columns(file, &["ID", "Lab 2A (3301)"]).split_off(1);
    lab.run(&["merge", "results", "--out", "copy"]);
    assert_extends(&lab.read("../copy/scores.csv"), &lab.read("scores.csv"));
    assert_eq!(imported("copy/gradebook.csv"), ["4101 100", "4102 50", "4103 80"]);

    lab.run(&["undo", "results"]);
    assert_eq!(imported("results/gradebook.csv"), ["4101 100", "4102 0", "4103 80"]);
}

#[test]
fn a_class_of_0_9_0_keeps_its_grades_and_its_adjustment_is_undone() {
    let lab = lab_with("0.9.0");
    let imported = |file: &str| lab.columns(file, &["ID", "Lab 2A (3301)"]).split_off(1);
    lab.run(&["merge", "results", "--out", "copy"]);
    assert_extends(&lab.read("../copy/scores.csv"), &lab.read("scores.csv"));
    assert_eq!(imported("copy/gradebook.csv"), ["4101 13.5", "4102 0", "4103 12"]);

    lab.run(&["undo", "results"]);
    assert_eq!(imported("results/gradebook.csv"), ["4101 15", "4102 0", "4103 12"]);
}

#[test]
fn tables_that_0_9_0_kept_in_utf_16_without_a_byte_order_mark_open() {
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        let lab = lab_with("0.9.0");
        for name in [".roster", "decisions.csv", ".decisions.csv"] {
            let text = lab.read(name).replace('\u{feff}', "");
            let wide: Vec<u8> = text.encode_utf16().flat_map(order).collect();
            lab.write(&format!("results/{name}"), wide);
        }
        let output = lab.run(&["merge", "results", "--out", "copy"]);
        assert!(output.code <= 1, "{}", output.err);
        let imported = lab.columns("copy/gradebook.csv", &["ID", "Lab 2A (3301)"]).split_off(1);
        assert_eq!(imported, ["4101 13.5", "4102 0", "4103 12"]);
    }
}

/// Before 0.4.0, a term had only the copies of its deadlines, and their order was not stored.
#[test]
fn an_old_term_takes_a_further_deadline() {
    let class = Class::new();
    class.lab.write("term/deadlines/.keep", "");
    Release::unpack("0.3.1").copy("grading", &class.path("term/deadlines/2A"));
    class.grade("late/bo_4102_900002_lab.zip 2B");
    let output = class.run("merge results --out term");
    assert_eq!(class.finals("term"), ["0", "25", "0", "15", "12"], "{}", output.err);
}

#[test]
fn a_folder_without_settings_asks_for_the_flags_that_it_had() {
    let lab = lab_with("0.3.1");
    lab.write("lab/tests/grading.toml", POINTS);
    lab.write("late.toml", format!("{POINTS}[late]\npercent_off = [10, 20]\n"));
    lab.write("secret", "more than sixteen bytes");
    lab.write("perrindov_4105_900020_lab.zip", zip(&[("raft/src/lib.rs", HONEST)]));
    let grade = |flags: &[&str]| {
        lab.run(
            &[&["perrindov_4105_900020_lab.zip", "--out", "results", "--clock", "virtual"], flags]
                .concat(),
        )
    };
    let flags = ["--grading", "late.toml", "--secret", "secret"];
    for given_count in [0, 2] {
        let output = grade(&flags[..given_count]);
        let asks = format!("the same command with {} FILE", flags[given_count]);
        assert!(output.code == 3 && output.err.contains(&asks), "{}", output.err);
    }
    for flags in [&flags[..], &[]] {
        assert_eq!(grade(flags).code, 0);
        assert_eq!(final_points(&lab, "results"), ["0", "15", "10", "15", "12"]);
    }
    lab.run(&["decide", "results", "--no-scale"]);
    assert_eq!(lab.columns("results/gradebook-changes.csv", &["ID"]), ["", "4105"]);
}

#[test]
fn a_folder_of_a_later_format_is_left_alone() {
    let lab = lab_with("0.4.0");
    lab.write(
        "results/.settings.json",
        lab.read(".settings.json").replace("\"format\": 1", "\"format\": 2"),
    );
    lab.submit("ann", HONEST);
    let output = lab.grade(&[]);
    assert!(output.code == 3 && output.err.contains("it has format 2"), "{}", output.err);
}

#[test]
fn an_old_stress_run_is_merged_and_resumed() {
    for release in RELEASES {
        let fixture = Fixture::new(&["passes"]);
        let output = merge(&Release::unpack(release).path("stress"), &fixture.path("merged"));
        assert!(
            output.out.contains("total 60 runs: 60 passed"),
            "{release}\n{}{}",
            output.out,
            output.err
        );

        // Within one release, only the same battery continues a log.
        if release == env!("CARGO_PKG_VERSION") {
            continue;
        }
        let log = Release::unpack(release).read("stress/runs.jsonl");
        fs::create_dir(fixture.path("old")).expect("a folder");
        fs::write(fixture.path("old/runs.jsonl"), log.replace("re_election", "passes"))
            .expect("a log");
        for runs in [25, 30] {
            let args = ["--runs", &runs.to_string(), "--out", "old", "--resume"];
            let output = run(fixture.subcommand("stress", &args));
            let total = format!("total {} runs", 40 + runs);
            assert!(output.out.contains(&total), "{release}\n{}{}", output.out, output.err);
            // Release 0.2.0 calls itself 0.1.0, and only later ones have a hash.
            let version = match release {
                "0.3.0" => "0.3.0 (34293db7)",
                "0.3.1" => "0.3.1 (ccf26921)",
                "0.6.0" => "0.6.0 (98406729)",
                "0.7.0" => "0.7.0 (2048baac)",
                "0.8.0" => "0.8.0 (76e7b00f)",
                "0.9.0" => "0.9.0 (6f372516)",
                _ => "0.1.0",
            };
            let earlier = format!("; with runs of framework {version}, build ");
            assert!(output.out.contains(&earlier), "{}", output.out);
        }
    }
}

#[test]
fn failures_of_a_stress_run_in_format_1_are_counted() {
    let fixture = Fixture::new(&["fails"]);
    let mut log = Release::unpack("0.1.0").read("stress/runs.jsonl");
    for (seed, kind) in [(21, "fail"), (22, "unconfirmed")] {
        let line = serde_json::json!({
            "line": "not_passed", "test": "2A::fails", "seed": seed, "kind": kind, "rule": "C4",
            "event_hash": "0000000000000bad", "signature": "FAIL  rule C4\nexpected #", "kept": null,
        });
        log.push_str(&format!("{line}\n"));
    }
    fs::create_dir(fixture.path("old")).expect("a folder");
    fs::write(fixture.path("old/runs.jsonl"), log).expect("a log");
    let output = merge(&fixture.path("old"), &fixture.path("merged"));
    for text in ["60 passed, 1 failed, 1 inconclusive", "   expected #\n", "--seed 21 --expect 0"] {
        assert!(output.out.contains(text), "`{text}` is not in\n{}{}", output.out, output.err);
    }
    let output = run(fixture.subcommand("replay", &["fails", "--seed", "21", "--results", "old"]));
    assert!(output.out.contains("same    as expected"), "{}{}", output.out, output.err);
}

#[test]
fn an_old_file_of_points_fits_the_tests_of_today() {
    let today = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/grading.toml");
    let today: toml::Table =
        toml::from_str(&fs::read_to_string(today).expect("points")).expect("TOML");
    let mut names = String::new();
    for (name, part) in today["part"].as_table().expect("parts") {
        for test in part["tests"].as_table().expect("tests").keys() {
            names.push_str(&format!("{name}::{test}\n"));
        }
    }
    for release in RELEASES {
        let points = Release::unpack(release).read("grading.toml");
        let fixture = Fixture::with_points(&[], &points);
        fs::write(fixture.path("battery.tests"), &names).expect("the list");
        let output = fixture.run(&["2A::initial_election", "--clock", "virtual", "--runs", "1"]);
        // The fake battery does not know the test, so its run is aborted.
        assert!(
            output.out.contains("total 0 of 4 points"),
            "{release}\n{}{}",
            output.out,
            output.err
        );
    }
}
