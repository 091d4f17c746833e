//! Copies of the project that reuse its build.

use std::fs;
use std::path::Path;

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::shell;

/// The files that match these git pathspecs, including new ones that git does not ignore.
pub(crate) fn files(sh: &Shell, pathspecs: &[&str]) -> Result<Vec<String>> {
    let list = cmd!(sh, "git ls-files -z --cached --others --exclude-standard {pathspecs...}");
    let list = list.read()?;
    Ok(list.split_terminator('\0').filter(|it| sh.path_exists(it)).map(str::to_owned).collect())
}

/// Copies files of the project with their exact times, so that cargo knows what is built.
pub(crate) fn copy(sh: &Shell, pathspecs: &[&str], to: &Path) -> Result<()> {
    let list = files(sh, pathspecs)?.join("\0");
    sh.create_dir(to)?;
    Ok(cmd!(sh, "xargs -0 cp --parents -a -t {to}").stdin(list).quiet().run()?)
}

/// Gives `workspace` the libraries that this project has built. If its framework has the same files with
/// the same times, as a hand-out does, cargo compiles only the rest.
///
/// # Errors
/// If the project is not built, or a file cannot be copied.
pub fn share_build(workspace: &Path) -> Result<()> {
    let sh = shell::new()?;
    let deps = sh.create_dir(workspace.join("target/debug/deps"))?;
    let mut copied = vec![".fingerprint".to_owned(), "build".to_owned()];
    sh.change_dir("target/debug");
    for file in sh.read_dir("deps")? {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        let is_library = [".rlib", ".rmeta", ".so"].iter().any(|it| name.ends_with(it));
        let is_program = ["raftlab-", "lab_serve-", "xtask-"].iter().any(|it| name.starts_with(it));
        // Cargo replaces a library, and never writes into one, so a link is safe.
        if is_program || (is_library && fs::hard_link(&file, deps.join(&*name)).is_err()) {
            copied.push(format!("deps/{name}"));
        }
    }
    Ok(cmd!(sh, "cp --parents -a --remove-destination {copied...} {deps}/..").quiet().run()?)
}
