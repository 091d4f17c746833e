//! Witnesses: recorded runs which show that a latent violation can lead to harm, an observable
//! failure.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;

use crate::Change;
use crate::catalogue::{CatalogueError, parse};

/// The file of all witnesses, relative to the workspace root.
pub const WITNESSES_FILE: &str = "selftest/witnesses.toml";

/// A mutant whose one bug causes some latent violations, and also harm.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Witness {
    /// The name of the mutant.
    pub mutant: String,
    /// The mutant's changes to the reference. Empty if the catalogue has the mutant.
    #[serde(default, rename = "change")]
    pub changes: Vec<Change>,
    /// A run in which it does harm.
    pub harm: Sighting,
    /// The names of its latent violations, each with an ordinary run that reports it.
    pub hazards: BTreeMap<String, Sighting>,
}

/// A run under the virtual clock.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sighting {
    /// The full name of its test.
    pub test: String,
    /// Its seed.
    pub seed: u64,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    witness: Vec<Witness>,
}

impl Witness {
    /// Reads the witnesses of the workspace at `root`.
    ///
    /// # Errors
    /// If their file is missing or malformed.
    pub fn read_all(root: &Path) -> Result<Vec<Self>, CatalogueError> {
        parse(&root.join(WITNESSES_FILE)).map(|File { witness }| witness)
    }
}
