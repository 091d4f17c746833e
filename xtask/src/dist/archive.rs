//! Builds the release archive for this machine.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use lab_mutants::{Catalogue, GUIDE_FILE, guide};
use regex_lite::Regex;
use xshell::{Shell, cmd};

use super::{LICENCES, notices};
use crate::checks::go;
use crate::shell::{self, root};

const VERSION: &str = env!("CARGO_PKG_VERSION");
pub(crate) const NOTICES: &str = "THIRD-PARTY-NOTICES.txt";

/// Builds `target/raftlab-VERSION-TARGET.tar.gz`. With glibc, the name ends in the oldest version
/// that can start its programs, such as `-glibc2.28`.
pub(crate) fn build(sh: &Shell) -> Result<PathBuf> {
    let stage = shell::empty_folder(sh, "target/archive")?;
    cmd!(sh, "cargo install --locked --path framework/grader --root {stage} --target-dir target --no-track")
        .run()?;
    let program = stage.join("bin/raftlab");
    let runner = go::build_runner(sh)?;
    let name = format!("raftlab-{VERSION}-{}", platform(sh, [&program, &runner])?);

    let folder = sh.create_dir(stage.join(&name))?;
    let texts = ["CHANGELOG.md", "README.md", "docs", "recipes"];
    cmd!(sh, "cp -r {program} {texts...} {LICENCES...} {folder}").run()?;
    sh.copy_file(runner, folder.join(format!("raftlab-go-{VERSION}")))?;
    sh.write_file(folder.join(GUIDE_FILE), guide(&Catalogue::read(&root())?))?;
    let manifests = ["framework/grader/Cargo.toml", "framework/go/Cargo.toml"];
    sh.write_file(folder.join(NOTICES), notices::text(sh, &manifests)?)?;

    let archive = root().join(format!("target/{name}.tar.gz"));
    cmd!(sh, "tar czf {archive} -C {stage} {name}").run()?;
    Ok(archive)
}

fn platform(sh: &Shell, programs: [&Path; 2]) -> Result<String> {
    let host = cmd!(sh, "rustc --print host-tuple").read()?;
    if !host.ends_with("linux-gnu") {
        return Ok(host);
    }
    let needs = cmd!(sh, "readelf --version-info {programs...}").read()?;
    Ok(format!("{host}-glibc2.{}", newest_glibc(&needs)?))
}

/// The highest minor version of glibc in the output of `readelf`.
fn newest_glibc(needs: &str) -> Result<u32> {
    let version = Regex::new(r"GLIBC_2\.(\d+)")?;
    let minors = version.captures_iter(needs).filter_map(|found| found[1].parse().ok());
    minors.max().context("the programs need no version of glibc")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_of_glibc_are_compared_as_numbers() {
        let needs = "Name: GLIBC_2.9  Name: GLIBC_2.34  Name: GLIBC_2.2.5  Name: GCC_4.42";
        assert_eq!(newest_glibc(needs).ok(), Some(34));
        assert!(newest_glibc("Name: GCC_3.0").is_err());
    }
}
