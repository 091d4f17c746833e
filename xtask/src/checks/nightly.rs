//! Grades submissions with the nightly toolchain and a separate build folder. The grader must still
//! refuse the submissions that use something banned.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use xshell::{Shell, cmd};

use crate::setup::Toolset;
use crate::shell::{self, ExitCodes, find};
use crate::workspace;

const CARGO_SETTINGS: &str = r#"
[build]
build-dir = "{workspace-root}/target/parts"
"#;

/// A name, a crate, the code that is added to it, and a pattern for the line in `scores.csv`.
const SUBMISSIONS: [(&str, &str, &str, &str); 4] = [
    ("ann", "raft", "", "graded,15,[1-9]"),
    ("bob", "kvraft", r#"fn wrong() -> u64 { "no number" }"#, "graded,15,0,"),
    (
        "cleo",
        "raft",
        r#"pub fn leave() { let _ = std::env::set_current_dir(".."); }"#,
        "refused,.*the working folder",
    ),
    (
        "dan",
        "raft",
        r#"pub const TESTS: &str = include_str!("../../tests/grading.toml");"#,
        "refused,.*not among its own sources",
    ),
];

pub(crate) fn check(sh: &Shell) -> Result<()> {
    Toolset::Nightly.require(sh)?;
    let scratch = tempfile::tempdir()?;
    let folder = scratch.path();
    cmd!(sh, "chmod 755 {folder}").run()?; // the sandbox gives each build its own user
    workspace::copy(sh, &[], &folder.join("lab"))?;
    for (name, krate, code, _) in SUBMISSIONS {
        let submission = folder.join("class").join(name);
        workspace::copy(sh, &["raft", "kvraft"], &submission)?;
        let file = submission.join(krate).join("src/lib.rs");
        sh.write_file(&file, sh.read_file(&file)? + code)?;
    }

    // Make a cargo home that has its own settings, but shares the user's downloads.
    let default_home = std::env::home_dir().map(|home| home.join(".cargo"));
    let own_home = sh.var_os("CARGO_HOME").map(PathBuf::from).or(default_home);
    let own_home = own_home.context("neither CARGO_HOME nor HOME is set")?;
    sh.write_file(folder.join("home/config.toml"), CARGO_SETTINGS)?;
    cmd!(sh, "ln -s {own_home}/registry {folder}/home/registry").run()?;

    let sh = shell::at(sh, folder.join("lab"));
    let output = cmd!(sh, "./grade.sh ../class 2A 3A::speed --clock virtual --runs 1 --out ../out")
        .env("CARGO_HOME", folder.join("home"))
        .env("RUSTUP_TOOLCHAIN", "nightly")
        .env_remove("CARGO")
        .read_expecting(&[1])?;
    println!("{output}");
    ensure!(find("^warning with", &output).is_err(), "a ban does not work with this toolchain");
    let scores = sh.read_file("../out/scores.csv")?;
    for (name, _, _, expected) in SUBMISSIONS {
        find(&format!("^{name},{expected}"), &scores)?;
    }
    Ok(())
}
