//! Builds the release archive for this machine.

use std::path::PathBuf;

use anyhow::Result;
use lab_mutants::{Catalogue, GUIDE_FILE, guide};
use xshell::{Shell, cmd};

use crate::checks::go;
use crate::shell::{self, root};

/// Builds `target/raftlab-VERSION-TARGET.tar.gz`.
pub(crate) fn build(sh: &Shell) -> Result<PathBuf> {
    let stage = shell::empty_folder(sh, "target/archive")?;
    cmd!(sh, "cargo install --locked --path framework/grader --root {stage} --target-dir target --no-track")
        .run()?;
    let host = cmd!(sh, "rustc --print host-tuple").read()?;
    let name = format!("raftlab-{}-{host}", env!("CARGO_PKG_VERSION"));
    let folder = sh.create_dir(stage.join(&name))?;
    let texts = ["CHANGELOG.md", "LICENSE-APACHE", "LICENSE-MIT", "README.md", "docs", "recipes"];
    cmd!(sh, "cp -r {stage}/bin/raftlab {texts...} {folder}").run()?;
    let runner = folder.join(concat!("raftlab-go-", env!("CARGO_PKG_VERSION")));
    sh.copy_file(go::build_runner(sh)?, runner)?;
    sh.write_file(folder.join(GUIDE_FILE), guide(&Catalogue::read(&root())?))?;
    let archive = root().join(format!("target/{name}.tar.gz"));
    cmd!(sh, "tar czf {archive} -C {stage} {name}").run()?;
    Ok(archive)
}
