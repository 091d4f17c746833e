//! Runs commands in the project, and checks their exit codes and output.

use std::env;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};

use anyhow::{Context, Result, ensure};
use regex_lite::Regex;
use serde::de::DeserializeOwned;
use xshell::{Cmd, Shell};

/// The exit codes with which the grader gives a verdict: passed, failed and inconclusive.
pub(crate) const VERDICTS: &[i32] = &[0, 1, 2];

/// The project's root. The variable that cargo sets at run time wins over the compiled-in path,
/// because cargo reuses the build after the folder has moved.
pub(crate) fn root() -> PathBuf {
    let package = env::var_os("CARGO_MANIFEST_DIR").unwrap_or(env!("CARGO_MANIFEST_DIR").into());
    let mut root = PathBuf::from(package);
    root.pop();
    root
}

/// A shell in the project's root, which finds the programs that `setup` has installed.
pub(crate) fn new() -> Result<Shell> {
    let sh = Shell::new()?;
    sh.change_dir(root());
    prepend_path(&sh, &root().join("target/tools/bin"))?;
    // Cargo would confuse the project with its copies if they shared a target folder.
    if sh.var_os("CARGO_TARGET_DIR").is_some() {
        sh.set_var("CARGO_TARGET_DIR", "target");
    }
    Ok(sh)
}

pub(crate) fn prepend_path(sh: &Shell, folder: &Path) -> Result<()> {
    let old = sh.var_os("PATH").unwrap_or_default();
    let folders = [folder.to_owned()].into_iter().chain(env::split_paths(&old));
    sh.set_var("PATH", env::join_paths(folders)?);
    Ok(())
}

/// A copy of `sh` in another folder.
pub(crate) fn at(sh: &Shell, folder: impl AsRef<Path>) -> Shell {
    let copy = sh.clone();
    copy.change_dir(folder);
    copy
}

/// Empties or creates `folder`, and returns its absolute path.
pub(crate) fn empty_folder(sh: &Shell, folder: impl AsRef<Path>) -> Result<PathBuf> {
    sh.remove_path(&folder)?;
    Ok(sh.create_dir(folder)?)
}

/// Replaces the first `old` in `file`.
pub(crate) fn edit(sh: &Shell, file: &str, old: &str, new: &str) -> Result<()> {
    let text = sh.read_file(file)?;
    ensure!(text.contains(old), "{file} no longer has `{old}`");
    Ok(sh.write_file(file, text.replacen(old, new, 1))?)
}

pub(crate) fn read_json<T: DeserializeOwned>(sh: &Shell, file: impl AsRef<Path>) -> Result<T> {
    serde_json::from_str(&sh.read_file(&file)?)
        .with_context(|| format!("{} is malformed", file.as_ref().display()))
}

/// The first group of `pattern` in `text`, or the whole match if it has no group. `^` starts a line.
pub(crate) fn find<'a>(pattern: &str, text: &'a str) -> Result<&'a str> {
    let captures = Regex::new(&format!("(?m){pattern}"))?.captures(text);
    let found = captures.and_then(|it| it.get(1).or(it.get(0)));
    Ok(found.with_context(|| format!("expected `{pattern}` in\n{}", tail(text)))?.as_str())
}

/// The code block of a `page` of the manual whose first line is a comment with the name of `file`.
pub(crate) fn listing<'a>(file: &str, page: &'a str) -> Result<&'a str> {
    find(&format!(r"(?s)^((?:#|//) {file}\s.*?)^```"), page)
}

pub(crate) fn tail(text: &str) -> String {
    let lines: Vec<_> = text.lines().collect();
    lines[lines.len().saturating_sub(40)..].join("\n")
}

/// Runs commands that may, or must, exit with a code other than 0.
pub(crate) trait ExitCodes {
    fn run_expecting(self, codes: &[i32]) -> Result<()>;

    /// Returns stdout and stderr together. Their last lines are printed only if the exit code is
    /// unexpected.
    fn read_expecting(self, codes: &[i32]) -> Result<String>;
}

impl ExitCodes for Cmd<'_> {
    fn run_expecting(self, codes: &[i32]) -> Result<()> {
        let line = self.to_string();
        eprintln!("$ {line}");
        let status = Command::from(self).stdin(Stdio::null()).status();
        check_status(&line, status.with_context(|| format!("cannot start `{line}`"))?, codes)
    }

    fn read_expecting(self, codes: &[i32]) -> Result<String> {
        let line = self.to_string();
        let (mut reader, writer) = std::io::pipe()?;
        let mut child = Command::from(self)
            .stdin(Stdio::null())
            .stdout(writer.try_clone()?)
            .stderr(writer)
            .spawn()
            .with_context(|| format!("cannot start `{line}`"))?;
        let mut bytes = Vec::new();
        reader.read_to_end(&mut bytes)?;
        let output = String::from_utf8_lossy(&bytes).into_owned();
        check_status(&line, child.wait()?, codes)
            .inspect_err(|_| eprintln!("{}", tail(&output)))?;
        Ok(output)
    }
}

fn check_status(line: &str, status: ExitStatus, codes: &[i32]) -> Result<()> {
    let is_expected = status.code().is_some_and(|code| codes.contains(&code));
    ensure!(is_expected, "`{line}` ended with {status}; expected an exit code in {codes:?}");
    Ok(())
}

#[cfg(all(test, unix))]
mod tests {
    use xshell::cmd;

    use super::*;

    #[test]
    fn only_the_expected_exit_codes_pass() -> Result<()> {
        let sh = new()?;
        let run = |script: &str| cmd!(sh, "sh -c {script}").read_expecting(&[1]);
        assert_eq!(run("echo out; echo err >&2; exit 1")?, "out\nerr\n");
        for (script, message) in [("true", "exit status: 0"), ("kill -9 $$", "signal: 9")] {
            assert!(run(script).expect_err(script).to_string().contains(message), "{script}");
        }
        Ok(())
    }

    #[test]
    fn missing_output_is_an_error() -> Result<()> {
        assert_eq!(find(r"^kills: (\d+)", "total\nkills: 20")?, "20");
        assert!(find("^PASS", "no PASS").is_err(), "it is not at the start of a line");
        Ok(())
    }
}
