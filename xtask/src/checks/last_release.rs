//! Checks the promise that programs which follow the last release's manual keep working.

use std::path::Path;

use anyhow::Result;
use xshell::{Shell, cmd};

use super::install;
use crate::shell::{self, ExitCodes, edit, find};
use crate::workspace;

/// The files of that release. CONTRIBUTING.md has the command that packs them.
const ARCHIVE: &str = "xtask/fixtures/last-release.tar.gz";
const FOLDER: &str = "target/last-release";
const CRATES: [&str; 5] = ["kvsrv", "raft", "kvraft", "shardctrler", "shardkv"];
const ONE_RUN: [&str; 8] = ["--clock", "virtual", "--runs", "1", "--seed", "1", "--profile", "dev"];

pub(crate) fn check(sh: &Shell) -> Result<()> {
    let folder = shell::empty_folder(sh, FOLDER)?;
    let release = sh.create_dir(folder.join("files"))?;
    cmd!(sh, "tar -xz --touch -f {ARCHIVE} -C {release}").run()?;
    reference_passes_with_hidden_tests(sh, &release)?;
    skeletons_build(sh, &release)?;
    adapter_passes(sh, &release)
}

/// The guide says to write hidden tests like the battery's scenarios, so these must compile too.
fn reference_passes_with_hidden_tests(sh: &Shell, release: &Path) -> Result<()> {
    let guide = sh.read_file(release.join("docs/instructor-guide.md"))?;
    let hidden = sh.create_dir(format!("{FOLDER}/hidden"))?;
    let example = shell::listing("../hidden/mod.rs", &guide)?;
    sh.write_file(hidden.join("mod.rs"), format!("{example}#[allow(unused)]\nmod scenarios;\n"))?;
    cmd!(sh, "cp -r {release}/tests/src/scenarios {hidden}").run()?;

    let points = release.join("tests/grading.toml");
    let hidden_points = shell::listing("../hidden/grading.toml", &guide)?;
    sh.write_file(&points, sh.read_file(&points)? + hidden_points)?;

    let submission = sh.create_dir(format!("{FOLDER}/reference"))?;
    for name in CRATES {
        cmd!(sh, "cp -r {release}/{name} {submission}").run()?;
    }
    let grade =
        cmd!(sh, "./grade.sh {submission} --grading {points} --hidden {hidden} {ONE_RUN...}");
    let results = format!("{FOLDER}/reference-results");
    grade.args(["--out", &results]).run()?;
    find("2H::leader_is_cut_off", &sh.read_file(format!("{results}/reference/grading.json"))?)
        .map(drop)
}

/// Exit code 1 means that the submission was built, and that its tests failed.
fn skeletons_build(sh: &Shell, release: &Path) -> Result<()> {
    let tests = ["1A", "2A", "3A", "4A", "4B"];
    let grade = cmd!(sh, "./grade.sh {release}/handout {tests...} {ONE_RUN...}");
    grade.arg("--out").arg(format!("{FOLDER}/skeleton-results")).read_expecting(&[1]).map(drop)
}

/// The adapter becomes a member of a copy of the project, so that it can reuse the project's build.
fn adapter_passes(sh: &Shell, release: &Path) -> Result<()> {
    let project = shell::at(sh, sh.create_dir(format!("{FOLDER}/project"))?);
    workspace::copy_project(&project.current_dir())?;
    workspace::share_build(&project.current_dir())?;
    let adapter = shell::at(&project, project.create_dir("my-raft")?);
    install::write_adapter(&adapter, release, "workspace = true")?;
    edit(&project, "Cargo.toml", "members = [", "members = [\"my-raft\",")?;
    let test = cmd!(adapter, "cargo test --offline --test battery -- 2A 2B 2C 2D --seed 1");
    find("test result: ok. [1-9]", &test.read_expecting(&[0])?).map(drop)
}
