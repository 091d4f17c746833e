//! A grade does not depend on a student's name, and nobody knows the seeds beforehand.

use serde_json::Value;

use crate::canvas_class::assert_says;
use crate::common::{Fixture, run, zip};
use crate::release_files::Release;
use crate::small_lab::{CLAIMING, HONEST, Lab, POINTS};

fn seeds(lab: &Lab, folder: &str) -> Vec<u64> {
    let report = lab.json(&format!("../{folder}/grading.json"));
    let runs = report["parts"][0]["tests"][0]["runs"].as_array().expect("runs");
    runs.iter().map(|run| &run["seed"]).filter_map(Value::as_u64).collect()
}

#[test]
fn a_new_folder_keeps_its_own_secret_and_the_code_decides_the_seeds() {
    let lab = Lab::claiming();
    lab.submit("ann", HONEST);
    lab.submit("bob", &format!("// Bob's\r\n{}", HONEST.replace('\n', "\r\n")));
    lab.submit("cyd", &HONEST.replace("false", "1 < 0"));
    lab.grade(&[]);
    let first = seeds(&lab, "results/ann");
    assert!(first.len() == 2 && first != [1, 2], "{first:?}");
    assert_eq!(seeds(&lab, "results/bob"), first);
    assert_ne!(seeds(&lab, "results/cyd"), first);
    assert_says(&lab.grade(&[]), &["saved   nothing"]);

    lab.run(&["merge", "results", "--out", "copy"]);
    lab.submit("dov", HONEST);
    lab.grade_to("copy", &[]);
    assert_eq!(seeds(&lab, "copy/dov"), first, "a merge keeps the secret");
    lab.grade_to("other", &[]);
    assert_ne!(seeds(&lab, "other/ann"), first);
}

#[test]
fn shares_need_a_common_secret_or_public_seeds() {
    let lab = Lab::claiming();
    lab.submit("ann", HONEST);
    lab.submit("bob", HONEST);
    let output = lab.grade(&["--shard", "1/2"]);
    assert_says(&output, &["--secret secret", "--seed 1"]);
    assert!(output.code == 3 && !lab.folder.path().join("results").exists());

    for flags in [&["--shard", "1/2", "--seed", "7"][..], &["--shard", "1/2"]] {
        assert_eq!(lab.grade(flags).code, 0);
        assert_eq!(seeds(&lab, "results/ann"), [7, 8]);
    }
}

#[test]
fn a_stored_folder_keeps_its_seeds() {
    let lab = Lab::claiming();
    let release = Release::unpack("0.9.0");
    release.copy("grading", &lab.folder.path().join("results"));
    lab.write("secret", release.read("secret"));
    lab.write("lab/tests/src/lib.rs", CLAIMING.replace("passes", "initial_election"));
    lab.write("points.toml", POINTS.replace("passes = 10", "initial_election = 10"));
    let before = seeds(&lab, "results/quillada_4101");
    let upload = zip(&[("raft/src/lib.rs", HONEST)]);
    for name in ["quillada_4101_900001", "ostrombo_4102_900002", "varncyd_LATE_4103_900003"] {
        lab.write(&format!("submissions/{name}_lab.zip"), &upload);
    }
    let output = lab.grade(&["--secret", "secret"]);
    assert!(lab.read("quillada_4101/report.md").contains("of 10 points"), "{}", output.err);
    assert_eq!(seeds(&lab, "results/quillada_4101"), before);
}

#[test]
fn only_a_test_with_mixed_results_gets_further_runs() {
    let fixture = Fixture::new(&["passes", "fails", "fails_on_odd_seeds"])
        .changed("real = 1\n", "real = 1\nmixed = 12\n");
    let counts = |flags: &[&str]| {
        fixture.run(&[&["--clock", "virtual", "--json", "out.json"], flags].concat());
        let text = std::fs::read_to_string(fixture.path("out.json")).expect("the results");
        let report: Value = serde_json::from_str(&text).expect("JSON");
        [0, 1, 2].map(|at| report["parts"][0]["tests"][at]["virtual"]["counted"].clone())
    };
    assert_eq!(counts(&[]), [2, 2, 12]);
    assert_eq!(counts(&["--runs", "4"]), [4, 4, 4]);
}

#[test]
fn further_runs_are_stored_and_reused() {
    let lab = Lab::claiming();
    let fails = "let fails = order.contains(\"\\\"seed\\\":1,\") || ";
    lab.write("lab/tests/src/lib.rs", CLAIMING.replace("let fails = ", fails));
    lab.write("points.toml", POINTS.replace("real = 1\n", "real = 1\nmixed = 10\n"));
    lab.submit("ann", HONEST);
    lab.grade(&["--seed", "1"]);
    assert_eq!(lab.columns("results/scores.csv", &["total"]), ["8.1"]);
    let output = lab.grade(&[]);
    assert!(
        output.err.contains("saved   nothing") && !output.err.contains("built in"),
        "{}",
        output.err
    );
    lab.run(&["merge", "results", "--out", "copy"]);
    assert_eq!(lab.columns("copy/scores.csv", &["total"]), ["8.1"]);
}

#[test]
fn the_number_of_runs_has_a_limit() {
    let by_flag = Fixture::new(&["passes"]).run(&["--runs", "100000000"]);
    let by_file = Fixture::new(&["passes"]).changed("virtual = 2", "virtual = 10001").run(&[]);
    for output in [by_flag, by_file] {
        assert_says(&output, &["1 to 10000 runs"]);
        assert_eq!(output.code, 3);
    }
}

#[test]
fn identical_code_gets_identical_points_under_the_real_clock_too() {
    let lab = Lab::claiming();
    let by_chance = "pub fn make() -> bool {\n    \
        let now = std::time::UNIX_EPOCH.elapsed().unwrap();\n    \
        assert!(now.as_micros() % 2 == 0);\n    false\n}\n";
    lab.write("points.toml", POINTS.replace("real = 1\n", "real = 12\n"));
    let flags = ["--clock", "real", "--profile", "release"];
    ["ann", "bob"].iter().for_each(|name| lab.submit(name, by_chance));
    lab.grade(&flags);
    lab.submit("cyd", by_chance);
    run(lab.command("submissions/cyd", "results", &flags));
    let verdicts = |name: &str| {
        let report = lab.json(&format!("{name}/grading.json"));
        let runs = report["parts"][0]["tests"][0]["runs"].as_array().expect("runs");
        runs.iter().map(|run| run["verdict"].clone()).collect::<Vec<_>>()
    };
    assert_eq!(verdicts("ann").len(), 12);
    assert_eq!([verdicts("bob"), verdicts("cyd")], [verdicts("ann"), verdicts("ann")]);
}
