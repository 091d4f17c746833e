//! Runs the scripts in `xtask/python`.

use std::ffi::OsStr;

use anyhow::Result;
use tempfile::NamedTempFile;
use xshell::{Shell, cmd};

use crate::figures::Figures;
use crate::setup::Toolset;

/// Runs `script`, and adds the figures that it publishes with `figures.py`.
pub(crate) fn run(
    sh: &Shell,
    script: &str,
    arguments: impl IntoIterator<Item = impl AsRef<OsStr>>,
    figures: &mut Figures,
) -> Result<()> {
    let published = NamedTempFile::new()?;
    let python = cmd!(sh, "python3 -B -u xtask/python/{script}.py {arguments...}");
    python.env("XTASK_FIGURES", published.path()).run()?;
    for line in sh.read_file(&published)?.lines() {
        figures.facts.push(serde_json::from_str(line)?);
    }
    Ok(())
}

pub(crate) fn reports(sh: &Shell, set: &str, seed: u64, figures: &mut Figures) -> Result<()> {
    if !matches!(set, "several" | "habits") {
        Toolset::Mutants.require(sh)?;
    }
    run(sh, "reports", [set, "--seed", &seed.to_string()], figures)
}
