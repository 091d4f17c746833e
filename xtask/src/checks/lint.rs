//! Formatters, linters and type checkers.

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::setup::ACTIONLINT;
use crate::workspace;

/// `format` prints a note for a longer file, which probably has more than one job.
const LINES_ADVISED_MAX: usize = 450;

pub(crate) fn format(sh: &Shell) -> Result<()> {
    for file in workspace::files(sh, &["*.rs", ":!*/fixtures/*"])? {
        let line_count = sh.read_file(&file)?.lines().count();
        if line_count > LINES_ADVISED_MAX {
            println!("note: {file} has {line_count} lines; split it if it has several jobs");
        }
    }
    Ok(cmd!(sh, "cargo fmt --all --check").run()?)
}

pub(crate) fn clippy(sh: &Shell) -> Result<()> {
    // `--all-targets` leaves out the tests that a plain `cargo test` does not run.
    for targets in ["--all-targets", "--test=*"] {
        cmd!(sh, "cargo clippy --workspace --quiet {targets} -- -D warnings").run()?;
    }
    Ok(())
}

pub(crate) fn docs(sh: &Shell) -> Result<()> {
    let rustdoc = cmd!(sh, "cargo doc --workspace --no-deps --quiet");
    Ok(rustdoc.env("RUSTDOCFLAGS", "-D warnings").run()?)
}

pub(crate) fn workflows(sh: &Shell) -> Result<()> {
    if !ACTIONLINT.is_installed(sh) {
        let why = "actionlint is not installed; with micromamba, `cargo xtask setup` installs it";
        ensure!(sh.var_os("CI").is_none(), why);
        println!("note: the workflows are not checked: {why}");
        return Ok(());
    }
    Ok(cmd!(sh, "actionlint").run()?)
}

pub(crate) fn scripts(sh: &Shell) -> Result<()> {
    shell_scripts(sh)?;
    javascript(sh)?;
    python(sh)
}

/// The matching files, without those that predate the linters.
fn linted(sh: &Shell, pathspecs: &[&str]) -> Result<Vec<String>> {
    let unlinted = sh.read_file(".ci/unlinted")?;
    let mut files = workspace::files(sh, pathspecs)?;
    files.retain(|file| !unlinted.lines().any(|line| line == file));
    Ok(files)
}

fn shell_scripts(sh: &Shell) -> Result<()> {
    let mut scripts = linted(sh, &[])?;
    scripts.retain(|file| {
        let text = sh.read_file(file).unwrap_or_default(); // some files are binary
        let first_line = text.lines().next().unwrap_or_default();
        file.ends_with(".sh") || (first_line.starts_with("#!") && first_line.ends_with("sh"))
    });
    Ok(cmd!(sh, "shellcheck --external-sources {scripts...}").run()?)
}

fn javascript(sh: &Shell) -> Result<()> {
    let bin = sh.current_dir().join("xtask/js/node_modules/.bin");
    let all = linted(sh, &["*.js", "*.mjs"])?;
    cmd!(sh, "{bin}/eslint --config xtask/js/eslint.config.mjs {all...}").run()?;
    let sources = linted(sh, &["*.js", "*.mjs", "*.d.ts", ":!*.test.*js"])?;
    let tsc = cmd!(sh, "{bin}/tsc --strict --allowJs --checkJs --noEmit --skipLibCheck");
    tsc.args(["--target", "esnext", "--module", "nodenext"])
        .args(["--typeRoots", "xtask/js/node_modules/@types", "--types", "node"])
        .args(sources)
        .run()?;
    Ok(())
}

fn python(sh: &Shell) -> Result<()> {
    let all = linted(sh, &["*.py"])?;
    cmd!(sh, "ruff check --quiet --no-cache {all...}").run()?;
    let sources = linted(sh, &["*.py", ":!*/test_*.py"])?;
    Ok(cmd!(sh, "mypy --strict --no-error-summary --cache-dir target/mypy {sources...}").run()?)
}
