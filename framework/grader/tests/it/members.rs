//! A submission is built with the framework and an instructor's crates, and without the lab's tools.

use std::fs;
use std::process::Command;

use crate::handout::{handout, project};
use crate::small_lab::{HONEST, Lab};

/// The library of `own/direct`, which `raft` depends on.
const DIRECT: &str = "pub use {inherited::*, patched::*};";

/// A lab with an instructor's four crates, and with a tool that nothing needs.
fn lab() -> Lab {
    let lab = Lab::claiming();
    let read = |name: &str| fs::read_to_string(lab.folder.path().join(name)).expect(name);
    let members = r#""tests", "own/*", "./inherited", "patched", "unused", "xtask"]
        default-members = ["tests", "xtask"]
        dependencies = { inherited.path = "inherited", xtask.path = "xtask" }
        [patch.crates-io]
        patched.path = "patched""#;
    lab.write("lab/Cargo.toml", read("lab/Cargo.toml").replace("\"tests\"]", members));
    lab.write("lab/.cargo/config.toml", "[alias]\ntool = 'run -p tool --'\n");
    let raft = read("lab/raft/Cargo.toml") + "[dependencies]\ndirect.path = '../own/direct'\n";
    lab.write("lab/raft/Cargo.toml", raft);
    for (folder, dependencies, code) in [
        ("own/direct", "inherited.workspace = true\npatched = '0.0.0'", DIRECT),
        ("inherited", "", "pub const YES: bool = true;"),
        ("patched", "", "pub const NO: bool = false;"),
        ("unused", "", ""),
        ("xtask", "raft.path = '../raft'", ""),
    ] {
        let name = folder.trim_start_matches("own/");
        let head = format!("[package]\nname = '{name}'\nedition = '2024'\n[dependencies]\n");
        lab.write(&format!("lab/{folder}/Cargo.toml"), head + dependencies);
        lab.write(&format!("lab/{folder}/src/lib.rs"), code);
    }
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["generate-lockfile", "--offline"]).current_dir(lab.folder.path().join("lab"));
    let output = cargo.output().expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    lab
}

#[test]
fn a_build_has_the_crates_of_an_instructor_and_no_tool() {
    let lab = lab();
    let reading = |file| format!("{HONEST}const _: &str = include_str!(\"../../{file}\");");
    lab.submit("ann", "pub fn make() -> bool { direct::YES && direct::NO }");
    lab.submit("kept", &reading("unused/Cargo.toml"));
    lab.submit("xtask", &reading("xtask/Cargo.toml"));
    lab.submit("alias", &reading(".cargo/config.toml"));
    lab.grade(&[]);
    lab.assert_found("ann", "graded", "");
    lab.assert_found("kept", "refused", "not among its own sources");
    lab.assert_found("xtask", "does_not_compile", "couldn't read");
    lab.assert_found("alias", "does_not_compile", "couldn't read");
}

#[test]
fn results_depend_on_the_crates_of_an_instructor_and_on_no_tool() {
    let lab = lab();
    lab.submit("ann", HONEST);
    lab.grade(&[]);
    for (folder, is_graded_again) in [("xtask", false), ("inherited", true)] {
        lab.write(&format!("lab/{folder}/src/more.rs"), "");
        let output = lab.grade(&[]);
        assert_eq!(output.code, 0, "{}", output.err);
        assert_eq!(
            output.err.contains("changed the lab"),
            is_graded_again,
            "{folder}: {}",
            output.err
        );
    }
}

#[test]
fn a_build_with_the_labs_own_manifests_needs_no_tool_either() {
    let lab = lab();
    lab.write("lab/raft/build.rs", "fn main() {}");
    lab.submit("ann", HONEST);
    let output = lab.grade(&[]);
    assert!(output.err.contains("with the lab's own manifests"), "{}", output.err);
    lab.assert_found("ann", "graded", "");
}

#[test]
fn a_hand_out_has_no_member_and_no_settings_that_are_not_listed() {
    let [lab, folder] = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
    let manifest = fs::read_to_string(project().join("Cargo.toml")).expect("the manifest");
    let manifest = manifest.replace("members = [", "members = [\"new-tool\",");
    fs::write(lab.path().join("Cargo.toml"), manifest).expect("a file");
    for (folder, file) in [("new-tool", "Cargo.toml"), (".cargo", "config.toml")] {
        fs::create_dir(lab.path().join(folder)).expect("a folder");
        fs::write(lab.path().join(folder).join(file), "").expect("a file");
    }
    for entry in fs::read_dir(project()).expect("the project").flatten() {
        let link = lab.path().join(entry.file_name());
        if !link.exists() {
            std::os::unix::fs::symlink(entry.path(), link).expect("a link");
        }
    }
    assert_eq!(handout(lab.path(), folder.path()).code, 0);
    assert!(!folder.path().join("new-tool").exists());
    let settings = fs::read_to_string(folder.path().join(".cargo/config.toml")).expect("a file");
    assert_eq!(settings, include_str!("../../../../handout/.cargo/config.toml"));
    let manifest = fs::read_to_string(folder.path().join("Cargo.toml")).expect("its manifest");
    assert!(!manifest.contains("new-tool"), "{manifest}");
}
