//! Checks that programs written against earlier releases still work.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use cargo_metadata::semver::Version;
use xshell::{Shell, cmd};

use crate::{shell, workspace};

const ARCHIVES: &str = "framework/grader/tests/releases";
const REFERENCE: &str = "reference.tar.gz";

/// Unpacks the files of a release, and returns their folder.
pub(super) fn unpack(sh: &Shell, version: &str) -> Result<PathBuf> {
    let folder = shell::empty_folder(sh, format!("target/releases/{version}"))?;
    cmd!(sh, "tar -xz --touch -f {ARCHIVES}/{version}.tar.gz -C {folder}").quiet().run()?;
    Ok(folder)
}

/// The folders of the releases that have `file`. The newest is the last.
pub(super) fn releases_with(sh: &Shell, file: &str) -> Result<Vec<PathBuf>> {
    let mut versions = Vec::new();
    for path in sh.read_dir(ARCHIVES)? {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if let Some(version) = name.strip_suffix(".tar.gz") {
            versions.push(Version::parse(version).with_context(|| format!("{ARCHIVES}/{name}"))?);
        }
    }
    versions.sort();
    let unpacked = versions.iter().map(|version| unpack(sh, &version.to_string()));
    let mut releases = unpacked.collect::<Result<Vec<_>>>()?;
    releases.retain(|release| release.join(file).exists());
    ensure!(!releases.is_empty(), "no release has {file}");
    Ok(releases)
}

pub(crate) fn newest_reference(sh: &Shell) -> Result<()> {
    let releases = releases_with(sh, REFERENCE)?;
    grade_references(sh, &releases[releases.len() - 1..], &["--profile", "dev"])
}

pub(crate) fn earlier_references(sh: &Shell) -> Result<()> {
    let releases = releases_with(sh, REFERENCE)?;
    grade_references(sh, &releases[..releases.len() - 1], &[])
}

pub(crate) fn optimised_references(sh: &Shell) -> Result<()> {
    grade_references(sh, &releases_with(sh, REFERENCE)?, &["--profile", "release"])
}

/// Grades each release's reference as a submission, with that release's points file.
fn grade_references(sh: &Shell, releases: &[PathBuf], flags: &[&str]) -> Result<()> {
    for release in releases {
        let results = shell::empty_folder(sh, "target/released-references")?;
        cmd!(
            sh,
            "./grade.sh {release}/{REFERENCE} --grading {release}/grading.toml --out {results}"
        )
        .args(["--clock", "virtual", "--runs", "1", "--seed", "1"])
        .args(flags)
        .run()?;
    }
    Ok(())
}

/// Runs each release's `tests` crate, the largest user of the public API, against the current
/// crates.
pub(crate) fn tests(sh: &Shell) -> Result<()> {
    cmd!(sh, "cargo test --quiet --no-run --test battery").run()?;
    for release in releases_with(sh, "tests.tar.gz")? {
        let copy = shell::empty_folder(sh, "target/released-tests")?;
        workspace::copy(sh, &[":!tests"], &copy)?;
        workspace::copy(sh, &["tests/extensions"], &copy)?;
        workspace::share_build(&copy)?;
        let in_copy = shell::at(sh, &copy);
        cmd!(in_copy, "tar -xz --touch -f {release}/tests.tar.gz").run()?;
        // The reference cannot pass a release's tests of lab 5, but they must compile.
        if in_copy.read_file("tests/Cargo.toml")?.contains("lab-extensions") {
            cmd!(in_copy, "cargo build --offline -p lab-extensions").run()?;
        }
        cmd!(in_copy, "cargo test --offline --test battery -- --seed 1 --quiet").run()?;
        sh.remove_path(copy)?;
    }
    Ok(())
}
