//! Builds cargo's packages of the last commit: the program, and the libraries that it or an adapter needs.

use std::path::PathBuf;

use anyhow::Result;
use cargo_metadata::{MetadataCommand, Package};
use xshell::{Shell, cmd};

use super::LICENCES;
use crate::shell;

/// Writes the packages into `target/packages`, and returns their paths.
pub(crate) fn build(sh: &Shell) -> Result<Vec<PathBuf>> {
    // Work in a copy. In a checkout, the grader would carry a forgotten `lab.tar` instead of its sources.
    let folder = tempfile::tempdir()?;
    let copy = shell::at(sh, &folder);
    let lab = copy.create_dir("framework/grader")?.join("lab.tar");
    cmd!(sh, "git archive --output {lab} HEAD").run()?;
    cmd!(copy, "tar xf {lab}").run()?;

    let members = MetadataCommand::new().current_dir(folder.path()).no_deps().exec()?.packages;
    let is_public = |package: &&Package| package.publish.is_none();
    let public: Vec<&Package> = members.iter().filter(is_public).collect();
    for package in &public {
        for licence in LICENCES {
            copy.copy_file(licence, package.manifest_path.with_file_name(licence))?;
        }
    }
    // `install::package` builds them as a user would, so cargo need not build each one too.
    let names = public.iter().map(|it| format!("--package={}", it.name));
    cmd!(copy, "cargo package --quiet --locked --no-verify --target-dir target {names...}")
        .run()?;

    let packages = shell::empty_folder(sh, "target/packages")?;
    let mut files = Vec::new();
    for Package { name, version, .. } in public {
        let file = format!("{name}-{version}.crate");
        copy.copy_file(format!("target/package/{file}"), &packages)?;
        files.push(packages.join(file));
    }
    Ok(files)
}
