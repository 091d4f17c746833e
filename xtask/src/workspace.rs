//! Makes copies of the project that reuse its build.

use std::fs;
use std::path::Path;

use anyhow::Result;
use walkdir::WalkDir;
use xshell::{Shell, cmd};

use crate::shell;

/// The files that match these git pathspecs, including new ones that git does not ignore. Git also lists
/// deleted files until the deletion is staged, so those are left out.
pub(crate) fn files(sh: &Shell, pathspecs: &[&str]) -> Result<Vec<String>> {
    let list = cmd!(sh, "git ls-files -z --cached --others --exclude-standard {pathspecs...}");
    let list = list.read()?;
    Ok(list.split_terminator('\0').filter(|it| sh.path_exists(it)).map(str::to_owned).collect())
}

/// Copies files of the project with their exact modification times, so that cargo does not build
/// them again.
pub(crate) fn copy(sh: &Shell, pathspecs: &[&str], to: &Path) -> Result<()> {
    let list = files(sh, pathspecs)?.join("\0");
    sh.create_dir(to)?;
    Ok(cmd!(sh, "xargs -0 cp --parents -a -t {to}").stdin(list).quiet().run()?)
}

/// The files of the project that match these git pathspecs, whether they are committed or not.
///
/// # Errors
/// If the project is no git repository.
pub fn project_files(pathspecs: &[&str]) -> Result<Vec<String>> {
    files(&shell::new()?, pathspecs)
}

/// Copies all files of the project, committed or not, with their exact modification times.
///
/// # Errors
/// If the project is no git repository, or a file cannot be copied.
pub fn copy_project(to: &Path) -> Result<()> {
    copy(&shell::new()?, &[], to)
}

/// Gives `workspace` the libraries that this project has built. If its framework has the same files with
/// the same times, cargo compiles only the rest.
///
/// # Errors
/// If the project is not built, or a file cannot be copied.
pub fn share_build(workspace: &Path) -> Result<()> {
    let root = shell::root();
    for entry in WalkDir::new(root.join("target/debug/build")) {
        let entry = entry?;
        let from = entry.path();
        let name = entry.file_name().to_string_lossy();
        let to = workspace.join(from.strip_prefix(&root)?);
        if entry.file_type().is_dir() {
            fs::create_dir_all(to)?;
            continue;
        }
        let about = fs::metadata(from)?;
        let is_library = [".rlib", ".rmeta", ".so"].iter().any(|it| name.ends_with(it));
        // A copy needs none of the test programs. Only they have a hash and no extension.
        if from.extension().is_none()
            && name.contains('-')
            && from.parent().is_some_and(|it| it.ends_with("out"))
        {
            continue;
        }
        // An earlier call may have left a link, through which a copy would change the original.
        if to.exists() {
            fs::remove_file(&to)?;
        }
        // Cargo replaces a library, and never writes into one, so a hard link is safe.
        if !is_library || fs::hard_link(from, &to).is_err() {
            fs::copy(from, &to)?;
            fs::File::open(&to)?.set_modified(about.modified()?)?;
        }
    }
    Ok(())
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn a_copy_has_new_files_but_no_deleted_or_ignored_ones() -> Result<()> {
        let from = tempfile::tempdir()?;
        let to = tempfile::tempdir()?;
        let sh = &shell::at(&Shell::new()?, &from);
        for file in ["kept", "deleted", "new", "ignored"] {
            sh.write_file(file, "")?;
        }
        sh.write_file(".gitignore", "ignored")?;
        cmd!(sh, "git init -q").run()?;
        cmd!(sh, "git add kept deleted").run()?;
        sh.remove_path("deleted")?;

        copy(sh, &[], to.path())?;
        assert_eq!(cmd!(sh, "ls").arg(to.path()).read()?, "kept\nnew");
        Ok(())
    }
}
