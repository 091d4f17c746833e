//! Correct but unfinished solutions, each with the tests that it must pass at its deadline.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use serde::Deserialize;
use walkdir::WalkDir;

use crate::Change;
use crate::catalogue::{CatalogueError, parse, unreadable};
use crate::change::apply_after;

const FOLDER: &str = "selftest/deadlines";

/// A solution that a student may hand in at a deadline.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Unfinished {
    /// Its name.
    pub name: String,
    /// A sentence that says which parts are written.
    pub about: String,
    /// The parts and tests that it must pass.
    pub due: Vec<String>,
    /// The folders whose files are copied over the skeletons, in this order.
    #[serde(default)]
    pub overlays: Vec<PathBuf>,
    /// The changes to the reference, if it has no overlays.
    #[serde(default, rename = "change")]
    pub changes: Vec<Change>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    solution: Vec<Unfinished>,
}

/// An overlay's `changes.toml`: its changes to the files of earlier overlays.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Edits {
    change: Vec<Change>,
}

impl Unfinished {
    /// Reads the solutions of the workspace at `root`. There are none if a course has removed them.
    ///
    /// # Errors
    /// If their file is malformed.
    pub fn read_all(root: &Path) -> Result<Vec<Self>, CatalogueError> {
        let folder = root.join(FOLDER);
        if !folder.exists() {
            return Ok(Vec::new());
        }
        let File { mut solution } = parse(&folder.join("solutions.toml"))?;
        for overlay in solution.iter_mut().flat_map(|it| &mut it.overlays) {
            *overlay = folder.join(&overlay);
        }
        Ok(solution)
    }

    /// The text of each file that its overlays write, by its path in a hand-out.
    ///
    /// # Errors
    /// If an overlay cannot be read, or if one of its changes does not fit.
    pub fn files(&self) -> Result<BTreeMap<String, String>, CatalogueError> {
        let mut files = BTreeMap::new();
        for overlay in &self.overlays {
            add_sources(overlay, "", &mut files).map_err(|error| unreadable(overlay, &error))?;
            let edits = overlay.join("changes.toml");
            if edits.exists() {
                let Edits { change } = parse(&edits)?;
                files = apply_after(files, &change, overlay)?;
            }
        }
        Ok(files)
    }
}

pub(crate) fn add_sources(
    folder: &Path,
    prefix: &str,
    files: &mut BTreeMap<String, String>,
) -> io::Result<()> {
    for entry in WalkDir::new(folder).min_depth(1) {
        let path = entry?.into_path();
        let below = path.strip_prefix(folder).map_err(io::Error::other)?;
        let name = format!("{prefix}{}", below.to_string_lossy().replace('\\', "/"));
        if name.ends_with(".rs") && !name.contains("/.") {
            files.insert(name, fs::read_to_string(path)?);
        }
    }
    Ok(())
}
