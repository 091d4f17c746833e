//! An instructor's own tests. They are in a folder outside the lab, and only the copies of the
//! framework in which submissions are built get them.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use super::binding;
use crate::error::{GradeError, Indented};
use crate::lab::student_crates;
use crate::support::digest::digest;
use crate::support::files::files_below;

/// The folder of their sources, next to the file that binds the battery.
const FOLDER: &str = "hidden";

#[derive(Debug)]
pub(super) struct HiddenTests {
    /// The `.rs` files, by their paths in the folder.
    files: BTreeMap<String, Vec<u8>>,
    /// The file with `pub const TESTS`.
    root: String,
}

pub(super) fn wrong(folder: &Path, fact: String, remedy: &str) -> GradeError {
    let what = format!("the hidden tests in `{}` cannot be used", folder.display());
    GradeError::Config { what, facts: Indented(fact), remedy: remedy.to_owned() }
}

impl HiddenTests {
    pub(super) fn read(folder: &Path) -> Result<Self, GradeError> {
        let read = || -> io::Result<_> {
            let mut files = BTreeMap::new();
            for file in files_below(folder)? {
                let name = file.strip_prefix(folder).unwrap_or(&file).to_string_lossy();
                if student_crates::is_source(&file) {
                    files.insert(name.into_owned(), fs::read(&file)?);
                }
            }
            Ok(files)
        };
        let files =
            read().map_err(|error| wrong(folder, error.to_string(), "name their folder"))?;
        let usual = ["mod.rs", "lib.rs"].into_iter().find(|name| files.contains_key(*name));
        let only = if files.len() == 1 { files.keys().next() } else { None };
        let Some(root) = usual.map(str::to_owned).or(only.cloned()) else {
            let remedy = "write `pub const TESTS: &[lab_harness::Test]` into it";
            return Err(wrong(folder, "there is no file `mod.rs`".to_owned(), remedy));
        };
        Ok(HiddenTests { files, root })
    }

    pub(super) fn digest(&self) -> String {
        digest(self.files.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice())))
    }

    /// Adds the tests to the battery in this copy of the framework.
    pub(super) fn add_to(&self, workspace: &Path) -> io::Result<()> {
        let folder = workspace.join(binding::FILE).with_file_name(FOLDER);
        for (name, bytes) in &self.files {
            let path = folder.join(name);
            fs::create_dir_all(path.parent().unwrap_or(&folder))?;
            fs::write(path, bytes)?;
        }
        let root = format!("{FOLDER}/{}", self.root);
        let code = format!("use hidden::TESTS as OWN_TESTS;\n#[path = {root:?}]\nmod hidden;");
        binding::replace_constant(workspace, "OWN_TESTS", &code)
    }
}
