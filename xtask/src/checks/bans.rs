//! Runs clippy on a fixture that uses everything that `clippy.toml` bans. Clippy must report each
//! ban with its reason.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use xshell::{Shell, cmd};

use crate::shell::{ExitCodes, find};

const FIXTURE: &str = "labrt/tests/fixtures/foreign";

#[derive(Deserialize)]
struct Ban {
    path: String,
    reason: String,
}

pub(crate) fn check(sh: &Shell) -> Result<()> {
    let output = cmd!(sh, "cargo clippy --quiet --offline --manifest-path {FIXTURE}/Cargo.toml")
        .args(["--target-dir", "target/bans"])
        .env("CLIPPY_CONF_DIR", sh.current_dir())
        .read_expecting(&[0]);
    sh.remove_path(format!("{FIXTURE}/Cargo.lock"))?;
    let count = compare(&sh.read_file("clippy.toml")?, &output?)?;
    println!("clippy reports all {count} entries of clippy.toml");
    Ok(())
}

/// Checks that clippy's `output` reports each ban in `settings`. Returns the number of bans.
fn compare(settings: &str, output: &str) -> Result<usize> {
    let lists: BTreeMap<String, Vec<Ban>> = toml::from_str(settings).context("clippy.toml")?;
    for Ban { path, reason } in lists.values().flatten() {
        find(&format!("use of a disallowed [a-z]+ `{path}`"), output)
            .with_context(|| format!("{path} is misspelt, or {FIXTURE} does not use it"))?;
        ensure!(output.contains(reason), "clippy reports {path} without its reason");
    }
    Ok(lists.values().flatten().count())
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_ban_needs_its_warning_and_its_reason() {
        let settings = "disallowed-types = [{ path = 'std::sync::Once', reason = 'shared' }]";
        let compare = |output| super::compare(settings, output).map_err(|it| it.to_string());
        assert_eq!(compare("use of a disallowed type `std::sync::Once`: shared"), Ok(1));
        let other_type = compare("use of a disallowed type `std::sync::OnceLock`: shared");
        assert!(other_type.is_err_and(|it| it.contains("does not use it")));
        let no_reason = compare("use of a disallowed type `std::sync::Once`");
        assert!(no_reason.is_err_and(|it| it.contains("without its reason")));
    }
}
