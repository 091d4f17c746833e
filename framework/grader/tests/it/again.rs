//! Grades one student again. The lines of all others must not change.

use crate::common::{grader, run};
use crate::small_lab::{GOOD, HONEST, Lab};

#[test]
fn a_student_who_is_graded_again_changes_no_other_line() {
    let lab = Lab::claiming();
    ["ann", "bob", "cleo"].iter().for_each(|name| lab.submit(name, HONEST));
    lab.write("submissions/roster.csv", "file,student_id\nann,1\nbob,2\n");
    lab.grade(&[]);
    let lines = || -> Vec<String> { lab.read("scores.csv").lines().map(str::to_owned).collect() };
    let summary = || lab.json("summary.json")["submissions"].clone();
    let lines_before = lines();
    let summary_before = summary();

    lab.submit("bob", "pub fn make() -> bool {");
    let output = run(lab.command("submissions/bob", "results", &[]));
    assert_eq!(output.code, 5, "{}", output.err);
    assert!(
        !output.out.contains("ann"),
        "the output has only the submission that was graded now\n{}",
        output.out
    );

    let changed: Vec<usize> = (0..4).filter(|line| lines()[*line] != lines_before[*line]).collect();
    assert_eq!((lines().len(), changed), (4, vec![2]), "{}", lab.read("scores.csv"));
    assert!(!lab.read("bob/junit.xml").contains("-0.0"), "no runs take no time");
    assert!(!lab.read("bob/results.json").contains("-0.0"), "no runs take no time");
    assert!(lines()[2].starts_with("bob,does not compile,0,"), "{}", lines()[2]);
    let changed: Vec<usize> =
        (0..3).filter(|index| summary()[*index] != summary_before[*index]).collect();
    assert_eq!(changed, [1], "{}", summary());
    assert_eq!(lab.read("class.html").matches("\"name\":").count(), 3);

    let log = lab.read("ann/runs.jsonl");
    lab.submit("bob", HONEST);
    lab.write("lab/tests/.grading.toml.swp", "an editor is open");
    lab.grade(&[]);
    assert_eq!(lab.read("ann/runs.jsonl"), log, "no run of ann was repeated");
    assert!(!lab.folder.path().join("results/bob/build.txt").exists(), "it compiles now");
}

#[test]
fn the_time_of_a_submission_is_that_of_its_own_runs() {
    let lab = Lab::new();
    ["ann", "bob"].iter().for_each(|name| lab.submit(name, GOOD));
    lab.grade(&[]);
    let report = lab.json("ann/grading.json");
    let runs = report["parts"][0]["tests"][0]["runs"].as_array().expect("runs");
    let sum: f64 = runs.iter().filter_map(|run| run["wall_s"].as_f64()).sum();
    let wall = report["wall_s"].as_f64().expect("a number");
    assert!(sum > 0.0 && (wall - sum).abs() < 1e-4, "{wall} s, and {sum} s for the runs");
}

#[test]
fn a_test_that_got_no_more_runs_is_complete_when_its_log_is_read_again() {
    let lab = Lab::new();
    ["ann", "bob"].iter().for_each(|name| lab.submit(name, GOOD));
    lab.grade(&["--runs", "8", "--clock", "both"]); // none of these runs sends a record
    assert!(lab.read("scores.csv").contains("ann,graded,0,"), "{}", lab.read("scores.csv"));
    let mut merge = grader();
    merge.current_dir(&lab.folder).args(["merge", "results", "--out", "merged"]);
    let output = run(merge);
    assert_eq!(output.code, 1, "some runs failed, and nobody interrupted them\n{}", output.out);
    assert!(output.out.contains("5/5"), "the first five runs count\n{}", output.out);
    let merged = std::fs::read_to_string(lab.folder.path().join("merged/scores.csv"));
    assert_eq!(merged.expect("the merged table"), lab.read("scores.csv"));
}

#[test]
fn a_merge_names_what_is_missing_and_can_write_into_a_share() {
    let lab = Lab::new();
    ["ann", "bob"].iter().for_each(|name| lab.submit(name, GOOD));
    lab.grade(&["--shard", "1/2", "--seed", "1"]);
    lab.grade_to("second", &["--shard", "2/2", "--seed", "1"]);
    let merge = |shares: &[&str]| {
        let mut merge = grader();
        merge.current_dir(&lab.folder).args(["merge", "--out", "results"]).args(shares);
        run(merge).err
    };
    // The first machine stopped before the last run.
    let log = lab.read("ann/runs.jsonl");
    let (log, _) = log.trim_end().rsplit_once('\n').expect("several lines");
    lab.write("results/ann/runs.jsonl", log);

    let output = merge(&["results"]);
    assert!(output.contains("no submission of share 2/2"), "{output}");
    assert!(!merge(&["results", "second"]).contains("note"), "no share is missing");
    assert_eq!(lab.read("ann/runs.jsonl"), log, "the first share keeps its files");
    let scores = lab.read("scores.csv");
    let marked: Vec<_> = scores.lines().skip(1).map(|line| line.contains("incomplete")).collect();
    assert_eq!(marked, [true, false], "{scores}");
}

#[test]
fn a_job_of_an_array_grades_its_share_or_the_submission_that_it_names() {
    let lab = Lab::new();
    ["ann", "bob"].iter().for_each(|name| lab.submit(name, GOOD));
    for (submissions, graded) in
        [("submissions", [false, true]), ("submissions/ann", [true, false])]
    {
        let mut job = lab.command(submissions, "results", &["--seed", "1"]);
        job.env("CI_NODE_INDEX", "2").env("CI_NODE_TOTAL", "2");
        let output = run(job);
        assert_eq!(["ann", "bob"].map(|name| output.out.contains(name)), graded, "{}", output.err);
    }
}

#[test]
fn a_second_merge_keeps_what_was_graded_in_its_folder() {
    let lab = Lab::new();
    ["ann", "bob"].iter().for_each(|name| lab.submit(name, "pub fn make() {"));
    lab.grade_to("first", &["--shard", "1/2", "--seed", "1"]);
    lab.grade_to("second", &["--shard", "2/2", "--seed", "1"]);
    let merge = || {
        let mut merge = grader();
        merge.current_dir(&lab.folder).args(["merge", "first", "second", "--out", "results"]);
        run(merge).err
    };
    assert_eq!(merge(), "ready to import results/scores.csv\n");

    // Ann is graded again in the merged folder, and Bob in his shard. Cleo is in no shard.
    ["ann", "bob", "cleo"].iter().for_each(|name| lab.submit(name, GOOD));
    run(lab.command("submissions/ann", "results", &[]));
    run(lab.command("submissions/bob", "second", &["--shard", "2/2", "--seed", "1"]));
    run(lab.command("submissions/cleo", "results", &[]));
    let output = merge();
    assert_eq!(lab.read("scores.csv").matches(",graded,").count(), 3, "{}", lab.read("scores.csv"));
    assert!(
        output.contains("ann: `results` has 0 points for `ann`, which is later")
            && !output.contains("bob"),
        "{output}"
    );
    assert!(!lab.folder.path().join("results/bob/build.txt").exists(), "it compiles now");

    lab.write("secret", "more than sixteen bytes");
    run(lab.command("submissions/bob", "second", &["--secret", "secret"]));
    let output = merge();
    assert!(output.contains("they differ in the secret"), "{output}");
    assert!(!output.contains("--battery"), "a grading has no use for it\n{output}");
}
