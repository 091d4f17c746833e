//! The grader on a student's laptop: edited manifests, stray files, CRLF, few open files, odd folders.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::common::{self, Fixture, run};
use crate::small_lab::{GOOD, Lab};

fn project() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).expect("the workspace")
}

const USES_HELPER: &str = "pub fn make() {\n    helper::help();\n}\n";

/// A lab whose student has added a crate to `raft/Cargo.toml`, and uses it.
fn lab_with_an_added_crate() -> Lab {
    let lab = Lab::new();
    let read = |name: &str| fs::read_to_string(lab.folder.path().join(name)).expect(name);
    let root = read("lab/Cargo.toml").replace("\"tests\"]", "\"tests\", \"framework/harness\"]");
    lab.write("lab/Cargo.toml", root);
    lab.write(
        "lab/framework/harness/Cargo.toml",
        "[package]\nname = \"helper\"\nedition = \"2024\"\n",
    );
    lab.write("lab/framework/harness/src/lib.rs", "pub fn help() {}\n");
    let manifest = read("lab/raft/Cargo.toml");
    lab.write("lab/framework/harness/bans/manifests/raft.toml", &manifest);
    lab.write(
        "lab/raft/Cargo.toml",
        manifest + "[dependencies]\nhelper.path = \"../framework/harness\"\n",
    );
    lab.write("lab/raft/src/lib.rs", USES_HELPER);
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["generate-lockfile", "--offline"]).current_dir(lab.folder.path().join("lab"));
    assert!(cargo.output().expect("cargo runs").status.success());
    lab
}

#[test]
fn a_self_check_does_not_have_the_crate_that_its_student_added() {
    let lab = lab_with_an_added_crate();
    lab.submit("with", USES_HELPER);
    lab.submit("without", GOOD);
    let output = lab.grade(&[]);
    assert!(output.err.contains("warning raft/Cargo.toml adds `helper` to [dep"), "{}", output.err);
    lab.assert_found("with", "does_not_compile", "a submission cannot add dependencies");
    lab.assert_found("without", "graded", "");
}

#[test]
fn a_grading_has_the_crate_that_the_instructor_added_to_the_project() {
    let lab = lab_with_an_added_crate();
    lab.write("lab/handout/workspace.toml", "");
    lab.submit("with", USES_HELPER);
    let output = lab.grade(&[]);
    assert!(!output.err.contains("adds `helper`"), "{}", output.err);
    lab.assert_found("with", "graded", "");
}

#[test]
fn a_self_check_does_not_run_the_build_script_of_its_student() {
    let lab = Lab::new();
    let source = "pub fn make() {\n    println!(env!(\"NAME\"));\n}\n";
    lab.write("lab/raft/build.rs", "fn main() { println!(\"cargo::rustc-env=NAME=ann\"); }");
    lab.write("lab/raft/src/lib.rs", source);
    lab.submit("ann", source);
    lab.grade(&[]);
    lab.assert_found("ann", "does_not_compile", "environment variable `NAME` not defined");
}

#[test]
fn a_hand_out_keeps_a_copy_of_each_manifest() {
    let folder = tempfile::Builder::new().prefix("mes études ").tempdir().expect("a folder");
    let mut command = common::grader();
    command.env("LAB_WORKSPACE", project()).arg("handout").arg(folder.path());
    assert_eq!(run(command).code, 0);
    assert!(folder.path().join(".gitattributes").exists());
    assert_eq!(lab_bans::warnings(folder.path()), [""; 0]);
    for krate in lab_report::places::STUDENT_CRATES {
        let copy =
            fs::read(folder.path().join(format!("framework/harness/bans/manifests/{krate}.toml")));
        let original = fs::read(project().join(krate).join("Cargo.toml"));
        assert!(copy.expect("a copy") == original.expect("a manifest"), "{krate}");
    }

    let manifest = folder.path().join("Cargo.toml");
    let text = fs::read_to_string(&manifest).expect("a manifest");
    fs::write(manifest, text.replace("\"alloc\", \"derive\"", "\"derive\", \"rc\""))
        .expect("a file");
    let warnings = lab_bans::warnings(folder.path()).concat();
    assert!(warnings.starts_with("Cargo.toml changes `serde` in [workspace.dep"), "{warnings}");
}

#[test]
fn files_of_macos_and_of_editors_in_the_working_tree_stop_no_grading() {
    let lab = Lab::new();
    for name in [".DS_Store", "._lib.rs", ".lib.rs.swp"] {
        lab.write(&format!("lab/raft/src/{name}"), b"\0\x05\xff\xfe");
    }
    lab.submit("broken", "pub fn make(");
    lab.submit("good", GOOD);
    lab.grade(&[]);
    lab.assert_found("broken", "does_not_compile", "unclosed delimiter");
    lab.assert_found("good", "graded", "");
}

#[test]
fn a_lab_may_be_in_a_folder_with_blanks_and_accents() {
    let lab = Lab::new();
    let folder = lab.folder.path().join("Zoë's études #1");
    fs::rename(lab.folder.path().join("lab"), &folder).expect("a new name");
    lab.submit("broken", "pub fn make() -> u8 { \"\" }");
    lab.submit("good", GOOD);
    let mut command = lab.command("submissions", "results", &[]);
    command.env("LAB_WORKSPACE", folder);
    run(command);
    lab.assert_found("broken", "does_not_compile", "raft/src/lib.rs:1:23");
    lab.assert_found("good", "graded", "");
}

#[test]
fn a_folder_in_which_the_sandbox_forbids_everything_is_named() {
    let lab = Lab::new();
    lab.submit("good", GOOD);
    let grade = |args: &[&str]| {
        let mut command = lab.command("submissions", "results", args);
        command.env("LAB_SANDBOX_WITHOUT", "folder-rules");
        run(command)
    };
    let output = grade(&[]);
    let has_rules = output.err.contains("sandbox: contained") && !output.err.contains("is too old");
    if common::machine_has("Landlock for builds", has_rules) {
        assert_eq!(output.code, 3, "{}", output.err);
        assert!(output.err.contains("such as WSL's `/mnt/c`"), "{}", output.err);
    }
    grade(&["--sandbox", "only-watched"]);
    lab.assert_found("good", "graded", "");
}

#[test]
fn sh_can_run_a_script_with_crlf() {
    let folder = tempfile::tempdir().expect("a folder");
    let script = fs::read_to_string(project().join("grade.sh")).expect("the script");
    fs::write(folder.path().join("grade.sh"), script.replace('\n', "\r\n")).expect("a file");
    fs::create_dir_all(folder.path().join("framework/grader/help")).expect("a folder");
    fs::write(folder.path().join("framework/grader/help/stress.txt"), "the help").expect("a file");
    let mut shell = Command::new("sh");
    shell.args(["grade.sh", "stress", "--help"]).current_dir(&folder);
    let output = run(shell);
    assert_eq!((output.code, output.out.as_str(), output.err.as_str()), (0, "the help", ""));
}

#[test]
fn the_script_builds_no_grader_if_the_installed_one_has_its_sources() {
    let folder = tempfile::tempdir().expect("a folder");
    let bin = folder.path().join("bin");
    fs::create_dir(&bin).expect("a folder");
    fs::copy(project().join("grade.sh"), folder.path().join("grade.sh")).expect("the script");
    let path = format!("{}:{}", bin.display(), std::env::var("PATH").expect("a PATH"));
    for (answer, is_used) in [
        ("echo yes", true),
        ("echo no", false),
        ("echo 'error: unexpected argument' >&2; exit 3", false),
        ("sh grade.sh \"$@\"", false),
    ] {
        let script = format!(
            "#!/bin/sh\nif [ \"$1\" = --has-sources-of ]; then {answer}; else echo \"ran $*\"; fi\n"
        );
        // Another process writes the program, so no other test's child can hold it open.
        let mut shell = Command::new("sh");
        let install = "printf %s \"$0\" >bin/raftlab && chmod +x bin/raftlab && sh grade.sh 2A";
        shell.args(["-c", install, &script]).current_dir(&folder).env("PATH", &path);
        let output = run(shell);
        let seen = (output.out == "ran 2A\n", output.err.contains("build   the grader"));
        assert_eq!(seen, (is_used, !is_used), "{answer}: {}{}", output.out, output.err);
    }
}

#[test]
fn many_jobs_work_with_few_open_files() {
    let note = "allows 64 open files (`ulimit -Hn`), so the grader runs 2 jobs at once";
    for (limit, is_noted) in [("ulimit -Sn 64", false), ("ulimit -n 64", true)] {
        let fixture = Fixture::new(&["passes"]);
        let grader =
            fixture.subcommand("stress", &["--clock", "real", "--runs", "50", "--jobs", "50"]);
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("{limit} && exec \"$@\""), "sh"]).current_dir(&fixture.folder);
        shell.arg(grader.get_program()).args(grader.get_args());
        shell.envs(grader.get_envs().filter_map(|(name, value)| Some((name, value?))));
        let output = run(shell);
        assert_eq!(output.code, 0, "{limit}: {}{}", output.out, output.err);
        assert_eq!(output.err.contains(note), is_noted, "{limit}: {}", output.err);
    }
}

#[test]
fn a_hand_out_may_be_below_the_project_or_a_hand_out_and_no_other_settings() {
    let folder = tempfile::tempdir().expect("a folder");
    for name in ["lab/.cargo", ".cargo"] {
        fs::create_dir_all(folder.path().join(name)).expect("a folder");
    }
    fs::copy(project().join("grade.sh"), folder.path().join("lab/grade.sh")).expect("the script");
    let in_project = fs::read_to_string(project().join(".cargo/config.toml")).unwrap_or_default();
    let in_hand_out = include_str!("../../../../handout/.cargo/config.toml");
    fs::write(folder.path().join("lab/.cargo/config.toml"), in_hand_out).expect("a file");
    let alias = "# A comment.\n\n[alias]\nxtask = \"run --package xtask --\"\n";
    for (settings, is_refused) in [
        (in_project, false),
        (in_hand_out.to_owned(), false),
        (format!("{in_hand_out}linker = \"cc\"\n"), true),
        (alias.to_owned(), false),
        (format!("{alias}[build]\njobs = 1\n"), true),
        (alias.replace("xtask =", "clippy ="), true),
    ] {
        fs::write(folder.path().join(".cargo/config.toml"), &settings).expect("a file");
        let mut shell = Command::new("sh");
        shell.arg("lab/grade.sh").current_dir(&folder);
        let output = run(shell);
        assert_eq!(output.err.contains("cargo would obey"), is_refused, "{settings}{}", output.err);
    }
}
