//! The solution that a mutant or a variant changes.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;

use crate::Change;
use crate::catalogue::{CatalogueError, unreadable};
use crate::change::apply_after;
use crate::deadlines::add_sources;

/// The folder whose `raft/src` is the reference of lab 5. A hand-out does not have it.
pub const EXTENDED_FOLDER: &str = "selftest/extended";

/// The value of the key `base`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BaseSolution {
    /// The reference of labs 1 to 4.
    #[default]
    Plain,
    /// The plain reference, overlaid with the files in [`EXTENDED_FOLDER`].
    Extended,
    /// The extended reference with joint consensus.
    Joint,
}

impl BaseSolution {
    /// Applies `changes` to this solution. Returns each file that differs from the workspace at
    /// `root`.
    ///
    /// # Errors
    /// If a file cannot be read, or if a change does not match.
    pub fn with(
        self,
        changes: &[Change],
        root: &Path,
    ) -> Result<BTreeMap<String, String>, CatalogueError> {
        let mut files = BTreeMap::new();
        let overlays: &[&str] = match self {
            Self::Plain => &[],
            Self::Extended => &["raft"],
            Self::Joint => &["raft", "joint"],
        };
        for overlay in overlays {
            let folder = root.join(EXTENDED_FOLDER).join(overlay);
            add_sources(&folder, "raft/", &mut files)
                .map_err(|error| unreadable(&folder, &error))?;
        }
        apply_after(files, changes, root)
    }
}
