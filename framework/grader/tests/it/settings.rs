//! The user's settings of cargo change no grading, and those of the caller's folder are never read.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::common::{GraderOutput, make_script, run};
use crate::small_lab::{HONEST, Lab};

/// Settings that move the build, or would break it in the sandbox.
const SETTINGS: &str = r#"
[build]
target = "wasm32-unknown-unknown"
target-dir = "elsewhere"
build-dir = "{cargo-cache-home}/build"
rustc-wrapper = "no-such-sccache"
rustflags = ["-Dwarnings"]
incremental = true
[target.'cfg(unix)']
linker = "no-such-linker"
"#;

#[test]
fn submissions_are_graded_whatever_the_settings_of_cargo_say() {
    for file in ["home/config.toml", "lab/.cargo/config.toml", ".cargo/config.toml"] {
        let lab = Lab::claiming();
        lab.write(file, SETTINGS);
        lab.submit("ann", &format!("{HONEST}fn unused() {{}}\n"));
        lab.submit("bob", "compile_error!(include_str!(\"../../tests/src/lib.rs\"));");
        let mut command = lab.command("submissions", "results", &[]);
        command.env("CARGO_HOME", lab.folder.path().join("home"));
        command.env("CARGO_BUILD_TARGET", "wasm32-wasip1").env("RUSTC_WRAPPER", "no-such-wrapper");
        let output = run(command);
        assert_eq!(output.code, 1, "{file}\n{}", output.err);
        assert_eq!(lab.json("ann/grading.json")["points"], 10.0, "{file}");
        lab.assert_found("bob", "refused", "not among its own sources");
    }
}

/// A folder with a student's checkout, and a lab with the real `grade.sh` and a grader that only
/// prints its folder.
fn with_grade_sh(lab: &str) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let wrapper = folder.path().join("student/wrapper");
    for (name, text) in [
        (format!("{lab}/grade.sh"), include_str!("../../../../grade.sh")),
        (format!("{lab}/Cargo.toml"), "[package]\nname = \"raftlab\"\nedition = \"2024\"\n"),
        (format!("{lab}/src/main.rs"), r#"fn main() { print!("{:?}", std::env::current_dir()) }"#),
        ("student/wrapper".to_owned(), "touch \"$0.ran\"\nexec \"$@\"\n"),
        ("student/.cargo/config.toml".to_owned(), &format!("build.rustc-wrapper = {wrapper:?}\n")),
    ] {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        fs::write(path, text).expect("a file");
    }
    make_script(&wrapper);
    folder
}

fn grade_sh(from: &Path, script: &str) -> GraderOutput {
    let mut shell = Command::new("sh");
    shell.arg(script).current_dir(from).env_remove("CARGO_TARGET_DIR");
    run(shell)
}

#[test]
fn grade_sh_ignores_the_settings_in_the_folder_of_its_caller() {
    let folder = with_grade_sh("the \"lab\"");
    let student = folder.path().join("student");
    let output = grade_sh(&student, "../the \"lab\"/grade.sh");
    assert!(
        output.out.contains("student"),
        "the grader starts in the caller's folder\n{}",
        output.err
    );
    assert!(!student.join("wrapper.ran").exists());

    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["check", "--manifest-path", "../the \"lab\"/Cargo.toml"]).current_dir(&student);
    run(cargo);
    assert!(student.join("wrapper.ran").exists(), "cargo itself obeys these settings");
}

#[test]
fn grade_sh_blames_an_old_compiler_and_not_the_code() {
    let folder = with_grade_sh("lab");
    let lab = folder.path().join("lab");
    fs::write(lab.join("src/main.rs"), "no Rust").expect("a file");
    let manifest = fs::read_to_string(lab.join("Cargo.toml")).expect("a file");
    let error_with = |version: &str, args: &[&str]| {
        let manifest = format!("{manifest}rust-version = \"{version}\"\n");
        fs::write(lab.join("Cargo.toml"), manifest).expect("a file");
        let mut shell = Command::new("sh");
        shell.arg("grade.sh").args(args).current_dir(&lab).env_remove("CARGO_TARGET_DIR");
        let output = run(shell);
        assert_eq!(output.code, 120, "{}", output.err);
        output.err
    };
    for args in [&["2A"], &["cluster"]] {
        let error = error_with("1.9999", args);
        assert!(error.contains("needs Rust 1.9999") && error.contains("rustup update"), "{error}");
    }
    let error = error_with(env!("CARGO_PKG_RUST_VERSION"), &["2A"]);
    assert!(error.contains("error[grader]") && !error.contains("rustup update"), "{error}");
}

#[test]
fn grade_sh_refuses_a_lab_below_the_settings_of_its_caller() {
    let folder = with_grade_sh("student/tools/lab");
    let student = folder.path().join("student");
    let output = grade_sh(&student, "tools/lab/grade.sh");
    assert!(
        output.code == 3 && output.err.contains("student/.cargo/config.toml"),
        "{}",
        output.err
    );
    assert!(!student.join("wrapper.ran").exists());
    fs::remove_dir_all(student.join(".cargo")).expect("the settings");
    assert_eq!(grade_sh(&student, "tools/lab/grade.sh").code, 0);
}

#[test]
fn grade_sh_finds_the_grader_wherever_cargo_puts_it() {
    let folder = with_grade_sh("lab");
    let lab = folder.path().join("lab");
    fs::create_dir(lab.join(".cargo")).expect("a folder");
    let settings =
        "[build]\ntarget = \"wasm32-wasip1\"\ntarget-dir = \"out\"\nbuild-dir = \"parts\"\n";
    fs::write(lab.join(".cargo/config.toml"), settings).expect("a file");
    let output = grade_sh(&lab, "grade.sh");
    assert!(output.code == 0 && output.out.contains("lab"), "{}", output.err);
}

#[test]
fn grade_sh_builds_a_server_for_this_machine_whatever_target_is_set() {
    let folder = with_grade_sh("lab");
    let lab = folder.path().join("lab");
    let manifest = "[package]\nname = \"lab-serve\"\nedition = \"2024\"\n";
    fs::write(lab.join("Cargo.toml"), manifest).expect("a file");
    let mut shell = Command::new("sh");
    shell.args(["grade.sh", "cluster"]).current_dir(&lab).env_remove("CARGO_TARGET_DIR");
    shell.env("CARGO_BUILD_TARGET", "wasm32-wasip1");
    let output = run(shell);
    assert!(output.code == 0 && output.out.contains("lab"), "{}", output.err);
}
