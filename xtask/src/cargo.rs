//! Asks cargo for the programs that it builds.

use std::path::PathBuf;

use anyhow::{Context, Result};
use cargo_metadata::Message;
use xshell::Cmd;

/// The flag that a command for [`executable`] needs.
pub(crate) const JSON: &str = "--message-format=json-render-diagnostics";

/// Runs `build`, and returns the last program that it reports.
pub(crate) fn executable(build: Cmd<'_>) -> Result<PathBuf> {
    eprintln!("$ {build}");
    let messages = build.read()?;
    let programs = Message::parse_stream(messages.as_bytes()).filter_map(|message| match message {
        Ok(Message::CompilerArtifact(artifact)) => artifact.executable,
        _ => None,
    });
    Ok(programs.last().with_context(|| format!("`{build}` built no program"))?.into())
}
