//! Probes: changes that make a mutant report its real state and messages. An audit compares those
//! with what the failure reports claim.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;

use crate::Change;
use crate::catalogue::{CatalogueError, parse};
use crate::change::apply_after;

#[derive(Deserialize)]
struct File {
    probe: Vec<Probe>,
}

#[derive(Deserialize)]
struct Probe {
    /// The probe applies only if the mutant's version of the file contains this text.
    #[serde(default)]
    only_with: String,
    #[serde(flatten)]
    change: Change,
}

/// Adds the probes of the workspace at `root` to the `texts` of a mutant.
///
/// # Errors
/// If a probe does not match the sources.
pub fn with_probes(
    texts: BTreeMap<String, String>,
    root: &Path,
) -> Result<BTreeMap<String, String>, CatalogueError> {
    let File { probe } = parse(&root.join("selftest/reports/probes.toml"))?;
    let applies =
        |it: &Probe| texts.get(&it.change.file).is_some_and(|text| text.contains(&it.only_with));
    let changes: Vec<Change> = probe.into_iter().filter(applies).map(|it| it.change).collect();
    apply_after(texts, &changes, root)
}
