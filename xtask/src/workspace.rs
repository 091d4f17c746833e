//! Makes copies of the project that reuse its build.

use std::fs;
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use anyhow::Result;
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
    share(&shell::new()?, workspace)
}

/// Like `share_build`, for a hand-out. A hand-out has the harness in another folder, so cargo would
/// not reuse the project's build. This shares the build of another hand-out instead.
///
/// # Errors
/// If the project is not built, or the hand-out does not compile.
pub fn share_build_with_hand_out(hand_out: &Path) -> Result<()> {
    static IS_BUILT: Mutex<bool> = Mutex::new(false);
    let sh = shell::new()?;
    let lab = shell::at(&sh, sh.create_dir("target/built-hand-out")?);
    let mut is_built = IS_BUILT.lock().unwrap_or_else(PoisonError::into_inner);
    if !*is_built {
        build_hand_out(&sh, &lab)?;
        *is_built = true;
    }
    drop(is_built);
    share(&lab, hand_out)
}

/// Writes a hand-out into `lab`, and builds all but the students' crates, which differ for each user.
fn build_hand_out(project: &Shell, lab: &Shell) -> Result<()> {
    let folder = lab.current_dir();
    let new = shell::empty_folder(project, "target/new-hand-out")?;
    cmd!(project, "./grade.sh handout {new}").quiet().ignore_stderr().run()?;
    if lab.path_exists("target") {
        fs::rename(folder.join("target"), new.join("target"))?;
    } else {
        share(project, &new)?;
    }
    fs::remove_dir_all(&folder)?;
    fs::rename(new, folder)?;
    Ok(cmd!(lab, "cargo build --quiet -p lab-tests -p grader").quiet().run()?)
}

/// Copies or links the debug build of `built` into the target folder of `workspace`.
fn share(built: &Shell, workspace: &Path) -> Result<()> {
    let sh = built.clone();
    let deps = sh.create_dir(workspace.join("target/debug/deps"))?;
    let mut copied = vec![".fingerprint".to_owned(), "build".to_owned()];
    sh.change_dir("target/debug");
    for file in sh.read_dir("deps")? {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        let is_library = [".rlib", ".rmeta", ".so"].iter().any(|it| name.ends_with(it));
        let is_program = ["raftlab-", "lab_serve-", "xtask-"].iter().any(|it| name.starts_with(it));
        // Cargo replaces a library, and never writes into one, so a hard link is safe.
        if is_program || (is_library && fs::hard_link(&file, deps.join(&*name)).is_err()) {
            copied.push(format!("deps/{name}"));
        }
    }
    Ok(cmd!(sh, "cp --parents -a --remove-destination {copied...} {deps}/..").quiet().run()?)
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
