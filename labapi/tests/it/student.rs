//! The compiler's messages for a submission: it cannot name the hosts' side, and it must have all
//! parts of the contract.
//!
//! Each file in `tests/student/` is compiled as a student's crate, with the dependencies of a
//! student's manifest. Lines that begin with `//~` must occur in the compiler's output. A file
//! without such lines must compile.
//!
//! The files only look for our own messages, because the compiler's wording changes from version to
//! version.

use std::env::consts::DLL_SUFFIX;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The framework crates in the manifests of `raft` and `kvraft`.
const STUDENT_CRATES: [&str; 4] = ["labapi", "labgob", "labrpc", "labrt"];

#[test]
fn a_submission_compiles_or_gets_a_clear_error() {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    let dependencies = dependencies(here.parent().expect("the workspace"));
    let mut wrong = Vec::new();
    for case in cases(&here.join("tests/student")) {
        let name = case.file_stem().expect("a file").to_string_lossy().into_owned();
        let source = fs::read_to_string(&case).expect("a readable case");
        let (compiles, output) = check(&case, &dependencies);

        let expected: Vec<_> =
            source.lines().filter_map(|line| line.strip_prefix("//~ ")).collect();
        if compiles != expected.is_empty() {
            wrong.push(format!("{name}: compiles: {compiles}\n{output}"));
        }
        for text in expected.into_iter().filter(|text| !output.contains(text)) {
            wrong.push(format!("{name}: the compiler's output does not contain: {text}\n{output}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn cases(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("the folder of cases");
    let mut cases: Vec<_> = entries.map(|entry| entry.expect("a readable entry").path()).collect();
    cases.sort();
    assert!(cases.iter().any(|case| case.ends_with("accepted.rs")), "accepted.rs is missing");
    cases
}

/// The options that name the student's dependencies, as `cargo test` has built them.
fn dependencies(workspace: &Path) -> Vec<String> {
    // The same command as the reader's: another selection of crates has other features, and cargo
    // would build most of them again.
    let built = Command::new(env!("CARGO"))
        .args(["test", "--no-run", "--offline", "--quiet", "--message-format", "json"])
        .current_dir(workspace)
        .output()
        .expect("cargo runs");
    assert!(built.status.success(), "{}", String::from_utf8_lossy(&built.stderr));
    let messages = String::from_utf8_lossy(&built.stdout);
    let libraries: Vec<_> = messages.split('"').filter(|word| word.ends_with(".rlib")).collect();
    let mut options = Vec::new();
    for name in STUDENT_CRATES.into_iter().chain(["serde"]) {
        let is_it = |file: &&&str| {
            let file = Path::new(file).file_stem().unwrap_or_default().to_string_lossy();
            file.strip_prefix("lib").and_then(|file| file.split('-').next()) == Some(name)
        };
        let file = libraries.iter().find(is_it).unwrap_or_else(|| panic!("no library of {name}"));
        options.extend(["--extern".to_owned(), format!("{name}={file}")]);
    }
    // Each crate has a folder of its own.
    for file in
        messages.split('"').filter(|word| word.ends_with(".rlib") || word.ends_with(DLL_SUFFIX))
    {
        let folder = Path::new(file).parent().expect("a folder");
        options.extend(["-L".to_owned(), format!("dependency={}", folder.display())]);
    }
    options
}

fn check(case: &Path, dependencies: &[String]) -> (bool, String) {
    let output = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()))
        .args(["--edition", "2024", "--crate-name", "student", "--crate-type", "lib"])
        .args(["--emit", "metadata", "--out-dir", env!("CARGO_TARGET_TMPDIR")])
        .args(dependencies)
        .arg(case)
        .output()
        .expect("the compiler runs");
    (output.status.success(), String::from_utf8_lossy(&output.stderr).into_owned())
}
