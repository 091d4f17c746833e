//! The files of `recipes/`. Each test starts them as the autograder's documentation says that it does,
//! and reads what the autograder would read.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};

use crate::common::{GRADER, GraderOutput, machine_has, make_script, run};
use crate::small_lab::{HONEST, Lab, POINTS};

const FAILING: &str = "pub fn make() -> bool { panic!(\"no leader\") }";
const REFUSED: &str = "pub fn make() -> bool { let _ = std::panic::take_hook(); false }";
const BROKEN: &str = "pub fn make() -> bool {";
/// Each source, with its points and a text that its author must get.
const SUBMISSIONS: [(&str, f64, &str); 4] = [
    (HONEST, 10.0, "10 of 10 points"),
    (FAILING, 0.0, "no leader"),
    (REFUSED, 0.0, "uses the panic hook"),
    (BROKEN, 0.0, "does not compile"),
];
/// With this variable, the grader acts as on a kernel without landlock.
const NO_SANDBOX: (&str, &str) = ("LAB_LANDLOCK_VERSION", "0");

/// A small lab whose `grade.sh` starts the grader under test. `None` if this machine has no sandbox.
fn lab() -> Option<Lab> {
    let lab = Lab::claiming();
    lab.write("lab/tests/grading.toml", POINTS);
    lab.write("lab/grade.sh", format!("LAB_WORKSPACE=$(dirname \"$0\") exec '{GRADER}' \"$@\"\n"));
    make_script(&path(&lab, "lab/grade.sh"));
    lab.write("submissions/empty", "");
    let code = lab.grade(&["--require-sandbox", "contained"]).code;
    fs::remove_file(path(&lab, "submissions/empty")).expect("the file");
    machine_has("a sandbox", code != 122).then_some(lab)
}

fn path(lab: &Lab, name: &str) -> PathBuf {
    lab.folder.path().join(name)
}

fn recipe(name: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../recipes").join(name))
        .expect(name)
}

fn shell(lab: &Lab, folder: &str, script: &str, variables: &[(&str, &str)]) -> GraderOutput {
    let mut shell = Command::new("sh");
    shell.args(["-c", script]).current_dir(path(lab, folder)).envs(variables.iter().copied());
    run(shell)
}

fn read_json(path: &Path) -> Value {
    let text = fs::read_to_string(path).unwrap_or_else(|error| panic!("{path:?}: {error}"));
    serde_json::from_str(&text).expect("JSON")
}

/// The lab's folder becomes `/autograder`, with the unpacked zip file in `source`.
fn gradescope() -> Option<Lab> {
    let lab = lab()?;
    for name in ["setup.sh", "run_autograder", "settings.sh"] {
        lab.write(&format!("lab/{name}"), recipe(&format!("gradescope/{name}")));
    }
    fs::rename(path(&lab, "lab"), path(&lab, "source")).expect("the folder");
    Some(lab)
}

const SET_UP: &str = "AUTOGRADER=$PWD bash source/setup.sh";

fn upload(lab: &Lab, source: &str, variables: &[(&str, &str)]) -> Value {
    let _ = fs::remove_dir_all(path(lab, "results"));
    lab.write("submission/raft/src/lib.rs", source);
    shell(lab, ".", "AUTOGRADER=$PWD sh source/run_autograder", variables);
    read_json(&path(lab, "results/results.json"))
}

#[test]
fn gradescope_shows_the_total_and_the_reason() {
    let Some(lab) = gradescope() else { return };
    let output = shell(&lab, ".", SET_UP, &[]);
    assert_eq!(output.code, 0, "{}{}", output.out, output.err);
    for (source, points, text) in SUBMISSIONS {
        let results = upload(&lab, source, &[]);
        assert_eq!(results["score"], points, "{results}");
        assert!(results.to_string().contains(text), "{results}");
        assert_eq!(results["tests"][0]["visibility"], "visible", "a hidden test hides the total");
        assert_eq!(results.to_string().contains("--seed "), source == FAILING, "{results}");
    }
}

#[test]
fn gradescope_tries_lab_5_with_the_extended_reference() {
    let Some(lab) = gradescope() else { return };
    lab.write("source/selftest/extended/raft/src/lib.rs", "// extended");
    lab.write("source/grade.sh", "tar xOf \"$1\"\n");
    for (parts, is_extended) in [("2A", false), ("2A 5B", true)] {
        lab.write("source/settings.sh", recipe("gradescope/settings.sh").replace("2A", parts));
        let output = shell(&lab, ".", SET_UP, &[]);
        assert_eq!(
            (output.code, output.out.contains("// extended")),
            (0, is_extended),
            "{}",
            output.err
        );
    }
}

#[test]
fn gradescope_gets_results_whatever_goes_wrong() {
    let Some(lab) = gradescope() else { return };
    let output = shell(&lab, ".", SET_UP, &[NO_SANDBOX]);
    assert!(output.code == 122 && output.err.contains("SANDBOX=only-watched"), "{}", output.err);
    let says = |variables: &[(&str, &str)], text: &str| {
        let results = upload(&lab, HONEST, variables);
        assert!(results["output"].as_str().is_some_and(|it| it.contains(text)), "{results}");
    };
    says(&[NO_SANDBOX], "Not graded: this container cannot isolate");

    let settings = recipe("gradescope/settings.sh");
    lab.write("source/settings.sh", settings.replace("=contained", "=only-watched"));
    says(&[NO_SANDBOX], "10 of 10 points");
    lab.write("source/settings.sh", settings.replace("2A", "9Z"));
    says(&[], "Not graded: the grader ended with exit code 3");
    fs::remove_file(path(&lab, "source/settings.sh")).expect("the settings");
    says(&[], "Not graded: the autograder was stopped");
}

/// Runs `make` with Tango's limits. Autolab parses the last line of both outputs together.
fn hand_in(lab: &Lab, source: &str, variables: &[(&str, &str)]) -> (String, Option<Value>) {
    lab.write("job/Makefile", recipe("autolab/autograde-Makefile"));
    lab.write("files/autograde.sh", recipe("autolab/autograde.sh"));
    lab.write("files/raft/src/lib.rs", source);
    lab.write("lab/secret", "0123456789abcdef");
    let script = "tar cf autograde.tar -C ../files autograde.sh && tar czf handin.tar -C ../files raft && \
                  ulimit -f 204800 && LAB=$PWD/../lab make 2>&1";
    let out = shell(lab, "job", script, variables).out;
    let last = out.lines().last().and_then(|line| serde_json::from_str(line).ok());
    (out, last)
}

#[test]
fn autolab_finds_the_scores_in_the_last_line() {
    let Some(lab) = lab() else { return };
    for (source, points, text) in SUBMISSIONS {
        let (out, last) = hand_in(&lab, source, &[]);
        assert_eq!(last.expect(&out)["scores"], json!({ "2A": points }), "{out}");
        assert!(out.contains(text), "{out}");
    }
    let (out, last) = hand_in(&lab, HONEST, &[NO_SANDBOX]);
    assert!(last.is_none() && out.contains("Not graded: "), "{out}");
}

#[test]
fn classroom_50_gets_a_result_and_never_the_one_of_the_student() {
    let Some(lab) = lab() else { return };
    lab.write("autograder.py", recipe("classroom50/autograder.py"));
    lab.write("checkout/.cargo/config.toml", "[unreadable");
    let variables = [
        ("CLASSROOM", "systems"),
        ("ASSIGNMENT", "raft"),
        ("SUBMISSION_TAG", "submit/1"),
        ("COMMIT_URL", "commit"),
        ("RELEASE_URL", "release"),
    ];
    let push = |source: &str, more: &[(&str, &str)]| {
        lab.write("checkout/raft/src/lib.rs", source);
        lab.write("checkout/result.json", r#"{"score": 99}"#);
        shell(&lab, "checkout", "python3 ../autograder.py", &[&variables, more].concat())
    };
    for (source, points, text) in SUBMISSIONS {
        let output = push(source, &[]);
        assert_eq!(
            output.code, 0,
            "another code is an error of the infrastructure\n{}",
            output.err
        );
        let result = read_json(&path(&lab, "checkout/result.json"));
        assert_eq!(result["schema"], "classroom50/result/v1");
        assert_eq!((result["score"].as_f64(), &result["max-score"]), (Some(points), &json!(10)));
        let body = fs::read_to_string(path(&lab, "checkout/release-body.md")).expect("a report");
        assert!(body.contains(text), "{body}");
    }
    assert_eq!(push(HONEST, &[NO_SANDBOX]).code, 1);
    assert!(!path(&lab, "checkout/result.json").exists());
}

#[test]
fn a_repeated_slurm_job_grades_its_own_share() {
    let Some(lab) = lab() else { return };
    lab.write("lab/secret-2A", "0123456789abcdef");
    for (number, (source, ..)) in (1..).zip(SUBMISSIONS) {
        lab.write(&format!("lab/submissions/student-{number}/raft/src/lib.rs"), source);
    }
    let script = format!("SLURM_SUBMIT_DIR=$PWD\n{}", recipe("slurm/grade.sbatch"));
    for (id, line) in
        [("1", "student-1,graded,10,"), ("2", "student-2,graded,0,"), ("3", "student-3,refused,")]
    {
        let variables = [
            ("SLURM_ARRAY_TASK_ID", id),
            ("SLURM_ARRAY_TASK_MIN", id),
            ("SLURM_ARRAY_TASK_COUNT", "1"),
        ];
        let output = shell(&lab, "lab", &script, &variables);
        assert_eq!(output.code, 0, "{}", output.err);
        let scores =
            fs::read_to_string(path(&lab, &format!("lab/share-{id}/scores.csv"))).expect("scores");
        assert!(scores.lines().count() == 2 && scores.contains(line), "{scores}");
    }
}
