//! Checks the runner for Go solutions, which is a separate cargo workspace and Go module.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use xshell::{Shell, cmd};

use crate::setup::{NEWEST_GO, OLDEST_GO, Tool};
use crate::shell::{self, ExitCodes, find, root};

pub(crate) const SOLUTION: &str = "framework/go/tests/fixtures/src";

/// A copy of `sh` that has this release of Go on its PATH.
pub(crate) fn with_go(sh: &Shell, go: Tool) -> Result<Shell> {
    ensure!(
        go.is_installed(sh),
        "Go is not installed; with micromamba, `cargo xtask setup` installs it"
    );
    let sh = sh.clone();
    shell::prepend_path(&sh, &go.prefix().join("bin"))?;
    for (name, value) in [("CGO_ENABLED", "0"), ("GOROOT", ""), ("GOTOOLCHAIN", "local")] {
        sh.set_var(name, value);
    }
    Ok(sh)
}

pub(crate) fn packages(sh: &Shell) -> Result<()> {
    let sh = shell::at(&with_go(sh, NEWEST_GO)?, "framework/go");
    let unformatted = cmd!(sh, "gofmt -l .").read()?;
    ensure!(unformatted.is_empty(), "run `gofmt -w go`; it would change\n{unformatted}");
    cmd!(sh, "go vet ./...").run()?;
    let solution = shell::at(&sh, root().join(SOLUTION));
    cmd!(solution, "go vet ./...").run()?;
    // The packages that need the build overlay are vetted by one of these tests.
    Ok(cmd!(sh, "go test -count=1 ./...").run()?)
}

pub(crate) fn lints(sh: &Shell) -> Result<()> {
    let sh = shell::at(sh, "framework/go");
    cmd!(sh, "cargo fmt --check").run()?;
    let clippy = cmd!(sh, "cargo clippy --quiet --locked --all-targets -- -D warnings");
    Ok(clippy.env("CARGO_TARGET_DIR", root().join("target/go-lints")).run()?)
}

pub(crate) fn command(sh: &Shell) -> Result<()> {
    for go in [NEWEST_GO, OLDEST_GO] {
        try_command(&with_go(sh, go)?, Path::new("./grade.sh"))?;
    }
    Ok(())
}

/// Tests the correct Go solution with `grader`, which is `grade.sh` or an installed program.
pub(crate) fn try_command(sh: &Shell, grader: &Path) -> Result<()> {
    let solution = root().join(SOLUTION);
    let command = cmd!(sh, "{grader} go {solution} 2A 2B 2D::snapshot_install_crash --seed 1");
    let output = command.env_remove("LAB_WORKSPACE").read_expecting(&[0])?;
    println!("{}", find("^found .*", &output)?);
    println!("{}", find("^result  no bug and no risk found in 14 runs", &output)?);
    Ok(())
}

/// The folder in which `./grade.sh go` builds the runner.
fn target_folder(sh: &Shell) -> Result<PathBuf> {
    let in_home = || Some(env::home_dir()?.join(".cache"));
    let cache = sh.var_os("XDG_CACHE_HOME").map(PathBuf::from).or_else(in_home);
    Ok(cache.context("there is no home folder")?.join("raftlab/go"))
}

pub(crate) fn build_runner(sh: &Shell) -> Result<PathBuf> {
    let sh = shell::at(sh, "framework/go");
    let target = target_folder(&sh)?;
    cmd!(sh, "cargo build --release --locked --target-dir {target}").run()?;
    Ok(target.join("release/raftlab-go"))
}

pub(crate) fn runner(sh: &Shell) -> Result<()> {
    let sh = shell::at(&with_go(sh, NEWEST_GO)?, "framework/go");
    let target = target_folder(&sh)?;
    Ok(cmd!(sh, "cargo test --release --locked --target-dir {target}").run()?)
}
