//! The command line: the arguments and flags that the grader accepts, and its errors for others.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::common;
use crate::common::{Fixture, grader, run};

#[test]
fn help_names_every_exit_code() {
    let output = Fixture::new(&["passes"]).run(&["--help"]);
    assert_eq!(output.code, 0, "{}", output.err);
    for code in ["0  ", "1  ", "2  ", "3  ", "4  ", "5  ", "120..124", "130  "] {
        assert!(
            output.out.contains(&format!("\n  {code}")),
            "{code} is missing in\n{}",
            output.out
        );
    }
}

/// `grade.sh` prints these texts without building anything.
#[test]
fn grade_sh_prints_the_same_help() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    for command in [
        "grade",
        "watch",
        "explain",
        "stress",
        "merge",
        "mutants",
        "replay",
        "handout",
        "gradescope",
        "decide",
        "undo",
        "history",
    ] {
        let mut grader = grader();
        let message = if command == "grade" { &["--help"][..] } else { &[command, "--help"] };
        let output = run({
            grader.args(message);
            grader
        });
        let file = root.join(format!("framework/grader/help/{command}.txt"));
        let text = std::fs::read_to_string(&file).unwrap_or_default();
        assert!(
            output.out == text,
            "{} is not the grader's help; write it again with\n  \
             cargo run -q -p raftlab -- {} > framework/grader/help/{command}.txt",
            file.display(),
            message.join(" ")
        );
        let mut door = Command::new("/bin/sh");
        door.arg(root.join("grade.sh")).args(message).env("PATH", "/usr/bin:/bin");
        assert_eq!(run(door).out, text, "grade.sh prints the same text, and does not need cargo");
    }
}

#[test]
fn an_unknown_flag_is_a_usage_error() {
    let output = Fixture::new(&["passes"]).run(&["--cores", "2"]);
    assert_eq!(output.code, 3, "the exit code is not clap's own 2\n{}", output.err);
    assert!(output.err.contains("unexpected argument '--cores'"), "{}", output.err);
    let output = Fixture::new(&["passes"]).run(&["--runs", "0"]);
    assert_eq!(output.code, 3, "zero runs are refused\n{}", output.err);
}

#[test]
fn an_unknown_part_is_a_usage_error() {
    let output = Fixture::new(&["passes"]).run(&["2E"]);
    assert_eq!((output.code, output.out.as_str()), (3, ""), "{}", output.err);
    assert_eq!(
        output.err,
        "error[usage]: there is no part and no test `2E`\n  \
         there are the parts 2A\n\
         run     ./grade.sh --help\n\
         means   nothing was run, and no result was changed; exit code 3\n"
    );
    let output = Fixture::new(&["passes", "fails"]).run(&["2a::pass"]);
    assert_eq!(output.code, 3, "{}", output.err);
    assert!(output.err.contains("\n  part 2A has 2A::passes, 2A::fails\n"), "{}", output.err);
}

#[test]
fn a_word_that_selects_nothing_gets_its_likeliest_meaning() {
    let fixture = Fixture::new(&["passes"]);
    for (word, advice) in
        [("2a", "`2A`"), ("pases", "`passes`"), ("wach", "`watch`"), ("points.toml", "--out DIR")]
    {
        let output = fixture.run(&[word]);
        assert!(
            output.err.contains(&format!("\nrun     the same command with {advice}")),
            "{}",
            output.err
        );
    }
}

#[test]
fn a_part_without_tests_is_an_error() {
    let fixture = Fixture::new(&["passes"]);
    let fixture = fixture.changed(
        "[part.2A]",
        "[part.3A]\ntitle = \"later\"\npoints = 0\ncurve = \"quadratic\"\n[part.2A]",
    );
    let output = fixture.run(&["3A"]);
    assert_eq!(output.code, 4, "{}", output.err);
    assert_eq!(
        output.err,
        "error[selection]: nothing to grade: part 3A has no tests\n\
         run     ./grade.sh        without a part, to grade all parts\n\
         means   nothing was graded; exit code 4\n"
    );
}

#[test]
fn all_names_of_parts_and_tests_select_them() {
    let fixture = Fixture::new(&["passes", "passes_too", "fails"]);
    for (text, counts) in [
        (&["2A"][..], "3 runs: 2 passed, 1 failed"),
        (&["2A::passes"], "1 run: 1 passed"),
        (&["passes"], "1 run: 1 passed"),
        (&["passes", "2A::passes_too", "passes"], "2 runs: 2 passed"),
    ] {
        let output = fixture.run(&[&["--clock", "virtual", "--runs", "1"], text].concat());
        assert_eq!(output.counts(), counts, "{text:?}");
    }
}

#[test]
fn runs_use_consecutive_seeds() {
    let fixture = Fixture::new(&["fails_on_odd_seeds"]);
    let output = fixture.run(&["--clock", "virtual", "--seed", "6", "--runs", "5"]);
    assert_eq!(output.counts(), "5 runs: 3 passed, 2 failed", "6, 8 and 10 are even");
    assert!(
        output.out.contains("3.6 / 10"),
        "three of five runs passed, and the curve is a square\n{}",
        output.out
    );
}

#[test]
fn clocks_are_weighted() {
    let output = Fixture::new(&["fails_under_the_real_clock"]).run(&[]);
    assert_eq!(output.counts(), "3 runs: 2 passed, 1 failed", "two virtual, one real");
    assert!(output.out.contains("8 / 10"), "the virtual clock counts 80 percent\n{}", output.out);
}

#[test]
fn the_real_clock_judges_counts_only_if_the_virtual_one_has_not_accepted_them() {
    let fixture = Fixture::new(&["sends_more_under_the_real_clock"]);
    assert_eq!(fixture.run(&[]).counts(), "3 runs: 3 passed");
    assert_eq!(fixture.run(&["--clock", "real"]).counts(), "1 run: 0 passed, 1 failed");
    assert_eq!(
        Fixture::new(&["always_sends_more"]).run(&[]).counts(),
        "3 runs: 0 passed, 3 failed"
    );
}

#[test]
fn a_flag_sets_how_many_runs_overlap() {
    let fixture = Fixture::new(&["waits_slowly"]);
    let args = ["--clock", "real", "--runs", "8"];
    let wide = fixture.run(&[&args[..], &["--real-jobs", "8"]].concat());
    let narrow = fixture.run(&[&args[..], &["--real-jobs", "1"]].concat());
    assert_eq!((wide.code, narrow.code), (0, 0), "{}{}", wide.out, narrow.out);
    let eight_waits = std::time::Duration::from_millis(8 * 300);
    assert!(eight_waits < narrow.wall, "the runs come one after the other: {:?}", narrow.wall);
    assert!(wide.wall < eight_waits, "at once: {:?}", wide.wall);
}

#[test]
fn a_file_that_is_no_battery_is_an_infrastructure_error() {
    let fixture = Fixture::new(&["passes"]);
    std::fs::remove_file(fixture.path("battery")).expect("the file exists");
    std::os::unix::fs::symlink("/bin/false", fixture.path("battery")).expect("another battery");
    let output = fixture.run(&[]);
    assert_eq!(output.code, 121, "{}", output.err);
    assert!(
        output.err.contains("`./battery` does not list its tests: exit code 1"),
        "{}",
        output.err
    );
    std::fs::remove_file(fixture.path("battery")).expect("the file exists");
    let output = fixture.run(&[]);
    assert_eq!(output.code, 121, "{}", output.err);
    assert!(output.err.contains("No such file or directory"), "{}", output.err);
}

/// A very small workspace, with a battery that needs `raft`.
fn workspace(raft: &str) -> tempfile::TempDir {
    let folder = tempfile::TempDir::new().expect("a folder");
    let write = |name: &str, text: &str| {
        let path: PathBuf = folder.path().join(name);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        std::fs::write(path, text).expect("a file");
    };
    let package = |name: &str| format!("[package]\nname = \"{name}\"\nedition = \"2024\"\n");
    write(
        "Cargo.toml",
        "[workspace]\nresolver = \"3\"\nmembers = [\"framework/grader\", \"raft\", \"tests\"]\n\
         [profile.stress]\ninherits = \"dev\"\n",
    );
    write("framework/grader/Cargo.toml", &package("raftlab"));
    write("framework/grader/src/lib.rs", "");
    write("raft/Cargo.toml", &package("raft"));
    write("raft/src/lib.rs", raft);
    let needs = "[dependencies]\nraft = { path = \"../raft\" }\n[[test]]\nname = \"battery\"\n\
                 harness = false\n";
    write("tests/Cargo.toml", &format!("{}{needs}", package("lab-tests")));
    write("tests/src/lib.rs", "");
    write("tests/tests/battery.rs", "fn main() { println!(\"2A::passes: test\"); raft::make() }");
    folder
}

fn grade(workspace: &Path) -> common::GraderOutput {
    let points = Fixture::new(&["passes"]);
    let mut command = grader();
    command
        .arg("--workspace")
        .arg(workspace)
        .arg("--grading")
        .arg(points.path("points.toml"))
        .env_remove("CARGO_TARGET_DIR");
    run(command)
}

#[test]
fn the_advice_after_a_build_error_shows_that_error() {
    for file in ["raft/src/lib.rs", "tests/tests/battery.rs"] {
        let folder = workspace("pub fn make() {}\n");
        std::fs::write(folder.path().join(file), "pub fn main() { voted() }").expect("a file");
        let output = grade(folder.path());
        let advice = output.err.lines().find_map(|line| line.strip_prefix("run     "));
        let mut shell = Command::new("sh");
        shell.args(["-c", advice.expect(&output.err)]).env_remove("CARGO_TARGET_DIR");
        let repeated = run(shell).err;
        assert!(repeated.contains("cannot find function `voted`"), "{file}: {repeated}");
    }
}

#[test]
fn compiler_errors_are_reported_in_a_few_lines() {
    let folder = workspace("pub fn make() {\n    let _: u64 = Some(1_u64);\n    voted();\n}\n");
    let output = grade(folder.path());
    assert_eq!(output.code, 5, "{}", output.err);
    for line in [
        "error[build]: the working tree does not compile: 2 errors in raft",
        "  raft/src/lib.rs:2:18  expected `u64`, found `Option<u64>`",
        "  raft/src/lib.rs:3:5   cannot find function `voted` in this scope",
        "means   no test was run; exit code 5",
    ] {
        assert!(
            output.err.lines().any(|output| output == line),
            "`{line}` is missing in\n{}",
            output.err
        );
    }
    assert_eq!(
        output.err.lines().count(),
        6,
        "five lines and the progress of the build\n{}",
        output.err
    );
}

#[test]
fn a_workspace_that_compiles_is_tested() {
    let folder = workspace("pub fn make() {}\n");
    let output = grade(folder.path());
    // The battery lists its test, and sends no record.
    assert_eq!((output.code, output.counts().as_str()), (1, "3 runs: 0 passed, 3 aborted"));
}

#[test]
fn a_grading_and_a_short_stress_run_use_the_build_of_cargo_test() {
    let folder = workspace("pub fn make() {}\n");
    // Every compilation leaves a line in this file.
    let wrapper = folder.path().join("wrapper");
    std::fs::write(&wrapper, "case $* in *.rs*) echo >>compiled ;; esac\nexec \"$@\"\n")
        .expect("a file");
    common::make_script(&wrapper);
    let points = Fixture::new(&["passes"]);
    let compiled = |mut command: Command| {
        command.current_dir(&folder).env("RUSTC_WRAPPER", &wrapper).env_remove("CARGO_TARGET_DIR");
        let output = run(command);
        (std::fs::remove_file(folder.path().join("compiled")).is_ok(), output.err)
    };
    let grade = |args: &[&str]| {
        let mut command = grader();
        command.args(args).arg("--grading").arg(points.path("points.toml"));
        compiled(command)
    };
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--no-run"]);
    assert!(compiled(cargo).0, "the first build compiles");
    assert!(!grade(&["--clock", "virtual"]).0);
    assert!(!grade(&["stress", "--runs", "2", "--out", "short"]).0);

    let (has_compiled, err) =
        grade(&["stress", "--duration", "1h", "--runs", "900000", "--until-fail", "--out", "a"]);
    assert!(!has_compiled, "the first failure may come at once\n{err}");
    let (has_compiled, err) =
        grade(&["stress", "--runs", "100000", "--shard", "1/50000", "--out", "b"]);
    assert!(has_compiled && err.contains("an optimised build"), "{err}");
    let (_, err) =
        grade(&["stress", "--runs", "100000", "--shard", "1/50000", "--out", "short", "--resume"]);
    assert!(err.contains("resumed 2 runs"), "it keeps the build of the earlier runs\n{err}");
    let (has_compiled, err) = grade(&["stress", "--runs", "2", "--out", "b", "--resume"]);
    assert!(!has_compiled && err.contains("stress  1 tests"), "an optimised one too\n{err}");
}

#[test]
fn a_workspace_that_cargo_refuses_is_an_infrastructure_error() {
    let folder = workspace("pub fn make() {}\n");
    std::fs::write(folder.path().join("Cargo.toml"), "[workspace").expect("a file");
    let output = grade(folder.path());
    assert_eq!(output.code, 121, "{}", output.err);
    assert!(output.err.contains("names no error in the code"), "{}", output.err);
}

#[test]
fn grade_sh_and_the_grader_report_a_missing_toolchain() {
    let door = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../grade.sh");
    // All programs that grade.sh needs, but not cargo, which some systems have in /usr/bin.
    let tools = tempfile::tempdir().expect("a folder");
    for tool in ["cat", "dirname"] {
        let from = Path::new("/usr/bin").join(tool);
        std::os::unix::fs::symlink(from, tools.path().join(tool)).expect("a link");
    }
    let mut command = Command::new("/bin/sh");
    command.arg(door).env("PATH", tools.path()).env_remove("CARGO");
    let output = run(command);
    assert_eq!(output.code, 120, "{}", output.err);
    assert!(output.err.starts_with("error[toolchain]: cargo is not"), "{}", output.err);

    let folder = workspace("");
    let mut command = grader();
    let points = Fixture::new(&["passes"]);
    command.arg("--workspace").arg(folder.path()).arg("--grading").arg(points.path("points.toml"));
    command.env_remove("CARGO").env("PATH", "/nowhere");
    let output = run(command);
    assert_eq!(output.code, 120, "{}", output.err);
    assert!(output.err.starts_with("error[toolchain]: cargo cannot be started"), "{}", output.err);
}

/// Building the runner takes minutes. This test has no cargo on the PATH, so no build can begin.
#[test]
fn the_go_command_answers_wrong_use_before_it_builds() {
    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    for (lab, word, code, expected) in [
        (&*project, "--help", 0, "Usage: ./grade.sh go [OPTIONS]"),
        (&project, "no-such-folder", 3, "`no-such-folder` is not a folder"),
        (&project, ".", 120, "`go` cannot be started"),
        (Path::new("."), ".", 3, "a hand-out cannot run Go solutions"),
    ] {
        let mut command = grader();
        command
            .args(["go", word])
            .env("LAB_WORKSPACE", lab)
            .env("PATH", "/nowhere")
            .env_remove("CARGO");
        let output = run(command);
        assert_eq!(output.code, code, "{}", output.err);
        assert!((output.out + &output.err).contains(expected), "{word}: {}", output.err);
    }
}

#[test]
fn with_out_the_word_go_names_a_folder_of_submissions() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut command = grader();
    command.args(["go", "--out", "results"]).current_dir(&folder);
    command.env("LAB_WORKSPACE", Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."));
    let output = run(command);
    assert!(output.err.contains("`./go`"), "{}", output.err);
}
